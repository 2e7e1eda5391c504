import type { FailoverReport } from '@samsa/connect-client'
import { messageOf } from '@samsa/stdx'
import { parseSettings } from '../api/settings.ts'
import type { RawConfig } from '../config/worker-config.ts'
import type { Services } from './services.ts'

async function buildReport(services: Services, raw: RawConfig): Promise<FailoverReport[]> {
  const plugin = services.findConnector(raw)?.plugin
  if (plugin?.kind !== 'source' || !plugin.failover) return []
  const { failover, settings } = plugin
  const connector = raw['name'] ?? ''
  try {
    const properties = services.config.resolve(raw)
    const outlook = await services.callPlugin(properties, (context) =>
      failover(parseSettings(settings, properties), context),
    )
    return [{ connector, ...outlook }]
  } catch (error) {
    return [{ connector, error: messageOf(error) }]
  }
}

/** Asks each connector that captures a database whether it would survive a failover. */
export async function listFailoverReports(services: Services): Promise<FailoverReport[]> {
  const stored = [...services.stores.configs.connectors.values()]
  return (await Promise.all(stored.map(({ config }) => buildReport(services, config)))).flat()
}
