import { startConsoleService } from '@samsa/console'
import type { ConsoleCluster } from '@samsa/console'
import { readServiceUrls } from '../setup/service-urls.ts'
import { connectionLimit, userConnectionLimit } from './connection-limit.ts'
import { SERVICE_NAMES } from '../setup/catalog.ts'
import { hostedResources } from '../setup/service-resources.ts'
import { httpHost } from './service.ts'
import type { HostedService, ServiceContext } from './service.ts'
import { userConnections } from './user-connections.ts'

export async function start(context: ServiceContext): Promise<HostedService> {
  const { broker, info, logger, serviceNamed } = context
  const { world } = broker
  const { addresses, metricsUrl } = info
  const { cluster: auditor, ...host } = httpHost(context, 'console')
  const { settings } = host
  settings.setDefault('schema.registry.url', addresses.registry?.url)
  settings.setDefault('connect.url', addresses.connect?.url)
  settings.setDefault('ksqldb.url', addresses.sql?.url)
  const urls = readServiceUrls(settings, info.forClients.protocol === 'SASL_SSL')
  const limited = connectionLimit(info.httpLimits, logger)
  const forUsers = broker.clusterOf(info, 'console-users')
  const reserved = hostedResources(
    info.properties,
    SERVICE_NAMES.map((name) => ({ name })),
  )
  const cluster: ConsoleCluster = {
    name: info.properties.get('monitor.cluster.name') ?? 'local',
    own: { ...forUsers, world: limited(forUsers.world) },
    auditor,
    lendsIdentity: info.requiresAuthentication || info.hasAuthorizer,
    serviceTopics: reserved.filter(({ type }) => type === 'Topic').map(({ name }) => name),
    ...urls,
    ksqlAppliesMasks: urls.ksqlUrl === addresses.sql?.url && info.ownValues.sqlConsoleMasks,
    metricsUrls: metricsUrl === undefined ? [] : [metricsUrl],
    monitor: addresses.monitor && (await serviceNamed('monitor')).reports,
    limitUser: userConnectionLimit(info.httpLimits, logger),
    ...userConnections(limited(world), info),
  }
  const { isLoopback } = host.address
  return startConsoleService({ ...host, world, isLoopback, clusters: [cluster] })
}
