import { Gateway } from '@samsa/gateway'
import { checkedUrl } from '../../console/service-urls.ts'
import { connectionLimit } from './connection-limit.ts'
import { endpointOf } from './service.ts'
import type { Service, ServiceContext } from './service.ts'
import { asVisitor } from './visitors.ts'

export function start({ broker, facts, logger, properties }: ServiceContext): Service {
  const { 'schema.registry.url': givenUrl, 'authentication.method': _method, ...config } = properties
  const limited = connectionLimit(facts.httpLimits, logger)
  const cluster = broker.clusterOf(facts, 'gateway')
  const { login, web } = asVisitor(limited(broker.world), facts)
  const mustEncrypt = facts.forClients.protocol === 'SASL_SSL'
  const url = givenUrl === undefined ? facts.addresses.registry?.url : checkedUrl('gateway.schema.registry.url', givenUrl, mustEncrypt)
  const gateway = new Gateway({
    cluster: { ...cluster, world: limited(cluster.world) },
    authenticate: broker.authenticate,
    allowedHosts: endpointOf(facts, 'gateway').allowedHosts,
    registry: url === undefined ? undefined : { url, web },
    httpLimits: facts.httpLimits,
    admitAttempt: broker.admitAttempt,
    login,
    config,
    logger,
  })
  return { accept: (connection) => gateway.accept(connection), close: () => gateway.close() }
}
