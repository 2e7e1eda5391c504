import { Balancer, balanceSettings, moveLines } from '@samsa/balance'
import type { Move } from '@samsa/balance'
import { Cluster } from '@samsa/client'
import { addressText } from '@samsa/stdx'
import type { HostedService, ServiceContext } from './service.ts'

/** Its principal may not read records, so it does not look for hot keys. */
export function start({ broker, info, logger, properties }: ServiceContext): HostedService {
  const settings = hostedBalanceSettings(properties)
  const cluster = new Cluster({ ...broker.clusterOf(info, 'balance'), warn() {} })
  const stopping = new AbortController()
  const balancer = new Balancer(cluster, {
    settings,
    name: `the balancer of the node at ${addressText(info.forBrokers)}`,
    signal: stopping.signal,
    report: (line) => logger.info(line),
    onMove: (move: Move) => logger.info(moveLines(move).join('; ')),
  })
  const failed = balancer.runContinuously().catch((error: unknown) => error)
  return {
    failed,
    async close() {
      stopping.abort()
      await failed
      await cluster.close()
    },
  }
}

export function hostedBalanceSettings({ enable: _enable, ...keys }: ServiceContext['properties']) {
  return balanceSettings(keys, 'balance.')
}
