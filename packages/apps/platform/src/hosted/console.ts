import { startConsoleService } from '@samsa/console'
import type { ConsoleCluster } from '@samsa/console'
import { checkServiceUrls, connectClusterOf, buildConnectUrls } from '../setup/service-urls.ts'
import { connectionLimit, userConnectionLimit } from './connection-limit.ts'
import { SERVICE_NAMES } from '../setup/catalog.ts'
import { hostedResources } from '../setup/service-resources.ts'
import { httpHost } from './service.ts'
import type { HostedService, ServiceContext } from './service.ts'
import { userConnections } from './user-connections.ts'

export async function start(context: ServiceContext): Promise<HostedService> {
  const { broker, info, logger, properties, serviceNamed } = context
  checkServiceUrls(properties, info.forClients.protocol === 'SASL_SSL')
  const { world } = broker
  const { addresses, metricsUrl } = info
  const { cluster: auditor, ...host } = httpHost(context, 'console')
  const { settings } = host
  const connectUrl = settings.text('connect.url') ?? addresses.connect?.url
  const ownSqlUrl = addresses.sql?.url
  const ksqlUrl = (settings.text('ksqldb.url') ?? ownSqlUrl) || undefined
  const sharesMasks = (info.properties.get('sql.console.masks') ?? 'true') === 'true'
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
    registryUrl: settings.text('schema.registry.url') ?? addresses.registry?.url,
    ksqlUrl,
    ksqlAppliesMasks: ksqlUrl === ownSqlUrl && sharesMasks,
    backupUrl: settings.text('backup.url') || undefined,
    connectUrls: buildConnectUrls(
      settings.unread.filter((key) => connectClusterOf(key) !== undefined),
      (key) => (key === 'connect.url' ? connectUrl : settings.text(key)),
    ),
    metricsUrls: metricsUrl === undefined ? [] : [metricsUrl],
    monitor: addresses.monitor && (await serviceNamed('monitor')).reports,
    limitUser: userConnectionLimit(info.httpLimits, logger),
    ...userConnections(limited(world), info),
  }
  const { isLoopback } = host.address
  return startConsoleService({ ...host, world, isLoopback, clusters: [cluster] })
}
