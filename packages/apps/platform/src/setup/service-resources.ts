import { reservedFor } from '@samsa/auth'
import type { ReservedResource } from '@samsa/auth'
import { CONNECT_GROUP, sqlCommandTopic } from './catalog.ts'
import type { ServiceName } from './catalog.ts'

/**
 * The state of the registry. Confluent's has the same names, so they are reserved only where a node
 * hosts ours.
 */
export function registryResources(group = 'schema-registry'): ReservedResource[] {
  return reservedFor('registry', { Topic: ['_schemas'], Group: [group], TransactionalId: [group] })
}

/** The state of a Connect cluster. `setting` returns the value of a worker's key. */
export function connectResources(
  group: string,
  setting?: (key: string) => string | undefined,
  service = 'connect',
): ReservedResource[] {
  const topic = (subject: string, suffix: string): string =>
    setting?.(`${subject}.storage.topic`) ?? `${group}-${suffix}`
  return reservedFor(service, {
    Topic: [topic('config', 'configs'), topic('offset', 'offsets'), topic('status', 'status')],
    Group: [group],
    TransactionalId: [`connect-cluster-${group}`],
  })
}

/** What a node with these settings and services reserves, besides `ALWAYS_RESERVED`. */
export function hostedResources(
  properties: ReadonlyMap<string, string>,
  hosted: readonly { name: ServiceName }[],
): ReservedResource[] {
  const setting = (key: string): string | undefined => properties.get(key)?.trim() || undefined
  const topicAt = (service: string, key: string): ReservedResource[] => {
    const name = setting(key)
    return name === undefined ? [] : reservedFor(service, { Topic: [name] })
  }
  const connectGroup = setting('connect.group.id') ?? CONNECT_GROUP
  const byService: Record<ServiceName, ReservedResource[]> = {
    registry: registryResources(),
    connect: [
      ...connectResources(connectGroup, (key) => setting(`connect.${key}`)),
      ...connectResources(`${connectGroup}_java`, undefined, 'connect-java'),
    ],
    console: topicAt('console', 'console.audit.topic'),
    monitor: topicAt('monitor', 'monitor.state.topic'),
    gateway: [],
    sql: reservedFor('sql', { Topic: [sqlCommandTopic(setting('sql.service.id'))] }),
  }
  return [...hosted.flatMap(({ name }) => byService[name]), ...topicAt('audit', 'audit.log.topic')]
}
