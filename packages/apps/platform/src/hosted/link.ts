import { startLinkService } from '@samsa/link'
import type { HostedService, ServiceContext } from './service.ts'

export function start({ broker, info, logger }: ServiceContext): HostedService {
  return startLinkService({
    world: broker.world,
    cluster: broker.clusterOf(info, 'link'),
    nodeId: info.nodeId,
    logger,
    readDefinitions: () => broker.link.call('linkDefinitions'),
    report: (reports) => broker.link.notify('reportLinks', reports),
  })
}
