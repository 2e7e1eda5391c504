import { startMonitorService } from '@samsa/monitor'
import { httpHost } from './service.ts'
import type { HostedService, ServiceContext } from './service.ts'

export function start(context: ServiceContext): HostedService {
  const host = httpHost(context, 'monitor')
  return startMonitorService({ ...host, logging: context.broker.logging })
}
