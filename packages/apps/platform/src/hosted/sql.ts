import { join } from 'node:path'
import { startSqlService } from '@samsa/sql-server'
import { issueVoucher } from '../threads/vouchers.ts'
import { connectionLimit, userConnectionLimit } from './connection-limit.ts'
import { consoleMasks } from './console-masks.ts'
import { httpHost } from './service.ts'
import type { HostedService, ServiceContext } from './service.ts'
import { userConnections } from './user-connections.ts'

/**
 * Apache Kafka does not start if a log directory has a folder that is not named like a partition.
 * It takes this one for a deleted partition, and removes it. Samsa's broker does not, because of the
 * hyphen in the part after the dot.
 */
const STORES_FOLDER = 'sql-0.query-stores-delete'

export function start(context: ServiceContext): HostedService {
  const { broker, info, logger } = context
  const { cluster, ...host } = httpHost(context, 'sql')
  const limited = connectionLimit(info.httpLimits, logger)
  // The thread also holds the queries' objects, what may overdraw the budget, and garbage.
  host.settings.setDefault(
    'memory.max.bytes',
    String((info.ownValues.serviceMemoryMaxMb * 2 ** 20) / 8),
  )
  return startSqlService({
    ...host,
    ...userConnections(limited(broker.world), info),
    cluster: { ...cluster, world: limited(cluster.world) },
    stateDir: join(info.dataDirectory, STORES_FOLDER),
    lendsIdentity: info.hasServicePrincipals,
    allows: (...question) => broker.link.call('allows', ...question),
    limitUser: userConnectionLimit(info.httpLimits, logger),
    ownRegistryUrl: info.addresses.registry?.url,
    ownConnectUrl: info.addresses.connect?.url,
    vouchFor: (user, service) =>
      issueVoucher({ key: info.voucherKey, service }, user, broker.world.clock.nowMs()),
    mustEncrypt: info.forClients.protocol === 'SASL_SSL',
    sharedMasks: info.ownValues.sqlConsoleMasks ? consoleMasks(info.properties) : new Map(),
  })
}
