import { Monitor, MonitorApi } from '@samsa/monitor'
import { endpointOf } from './service.ts'
import type { Service, ServiceContext } from './service.ts'

export function start({ broker, facts, logger, properties }: ServiceContext): Service {
  const { authenticate, logging } = broker
  const config = Object.fromEntries(Object.entries(properties).filter(([key]) => key !== 'authentication.method'))
  const monitor = new Monitor({ cluster: broker.clusterOf(facts, 'monitor'), config, logger })
  const api = new MonitorApi(monitor, { authenticate, logging, allowedHosts: endpointOf(facts, 'monitor').allowedHosts })
  return {
    reports: monitor,
    accept: (connection) => api.accept(connection),
    async close() {
      api.close()
      await monitor.close()
    },
  }
}
