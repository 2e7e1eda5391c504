import { startGatewayService } from '@samsa/gateway'
import { issueVoucher } from '../threads/vouchers.ts'
import { connectionLimit, userConnectionLimit } from './connection-limit.ts'
import { consoleMasks } from './console-masks.ts'
import { httpHost } from './service.ts'
import type { HostedService, ServiceContext } from './service.ts'
import { userConnections } from './user-connections.ts'

export function start(context: ServiceContext): HostedService {
  const { broker, info, logger } = context
  const { cluster, ...host } = httpHost(context, 'gateway')
  const limited = connectionLimit(info.httpLimits, logger)
  return startGatewayService({
    ...host,
    ...userConnections(limited(broker.world), info),
    cluster: { ...cluster, world: limited(cluster.world) },
    limitUser: userConnectionLimit(info.httpLimits, logger),
    ownRegistryUrl: info.addresses.registry?.url,
    vouchFor: (user) =>
      issueVoucher({ key: info.voucherKey, service: 'registry' }, user, broker.world.clock.nowMs()),
    mustEncrypt: info.forClients.protocol === 'SASL_SSL',
    sharedMasks: info.ownValues.gatewayConsoleMasks ? consoleMasks(info.properties) : new Map(),
  })
}
