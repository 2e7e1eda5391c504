import type { HttpService, HttpServiceHost } from '@samsa/service-kit'
import { MonitorApi } from './http/monitor-api.ts'
import type { MonitorApiOptions } from './http/monitor-api.ts'
import { Monitor } from './monitor.ts'
import type { LagReports } from './reports.ts'
import { completeSettings, monitorKeys } from './settings.ts'

/**
 * The lag monitor with its HTTP API, as a service. A console in the same thread reads `reports`.
 * Throws a ConfigError for an invalid setting.
 */
export function startMonitorService(
  host: HttpServiceHost & Pick<MonitorApiOptions, 'logging'>,
): HttpService & { readonly reports: LagReports } {
  const { cluster, logger } = host
  const monitor = new Monitor({ cluster, logger, config: readMonitorSettings(host) })
  const api = new MonitorApi(monitor, host)
  return {
    reports: monitor,
    accept: (connection) => api.accept(connection),
    async close() {
      api.close()
      await monitor.close()
    },
  }
}

/** The first step of `startMonitorService`. */
export function readMonitorSettings({
  settings,
  logger,
}: Pick<HttpServiceHost, 'settings' | 'logger'>) {
  const config = completeSettings(settings.read(monitorKeys))
  settings.warnOfUnread(logger)
  return config
}
