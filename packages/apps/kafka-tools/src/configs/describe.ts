import { compareText, invalidTopicName, javaHashCode, ownValue } from '@samsa/stdx'
import type { ConfigResourceType, ConfigSource } from '@samsa/client'
import { javaDouble } from '@samsa/values/decimal'
import { hashOrder } from '../java/hash-order.ts'
import { illegalArgument } from '../java/java-error.ts'
import type { Access } from '../cluster/cluster-access.ts'
import { describeConfigs, listConfigResources } from '../cluster/configs.ts'
import {
  asJavaError,
  awaited,
  isClientError,
  java,
  javaFuture,
  kafkaError,
  KafkaError,
} from '../cluster/kafka-error.ts'
import { describeQuotas, QUOTA_TYPES } from '../cluster/quotas.ts'
import { listTopics, liveBrokers } from '../cluster/topics.ts'
import type { ToolIo } from '../tool-io.ts'
import { isInt } from './checks.ts'
import type { Entities } from './entities.ts'

interface Kind {
  readonly resource: ConfigResourceType
  /** The source that `--describe` shows without `--all`; undefined for all sources. */
  readonly source: (name: string) => ConfigSource | undefined
}

const KINDS: Readonly<Record<string, Kind>> = {
  topics: { resource: 'TOPIC', source: () => 'DYNAMIC_TOPIC_CONFIG' },
  brokers: {
    resource: 'BROKER',
    source: (name) => (name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG'),
  },
  'broker-loggers': { resource: 'BROKER_LOGGER', source: () => undefined },
  'client-metrics': { resource: 'CLIENT_METRICS', source: () => 'DYNAMIC_CLIENT_METRICS_CONFIG' },
  groups: { resource: 'GROUP', source: () => 'DYNAMIC_GROUP_CONFIG' },
}
const QUOTA_NAMES = [
  ['user', 'user-principal'],
  ['client-id', 'client-id'],
  ['ip', 'ip'],
] as const

export async function describeEntities(
  io: ToolIo,
  access: Access,
  entities: Entities,
  all: boolean,
): Promise<void> {
  const [type = '', name] = [entities.types[0], entities.names[0]]
  const kind = ownValue(KINDS, type)
  if (kind !== undefined) {
    await describeResources(io, access, { type, kind, name, all })
    return
  }
  await printQuotas(io, access, entities)
  if (type === 'ips' || entities.types.includes('clients') || entities.names.includes('')) return
  for (const [user, outcome] of await javaFuture(
    access.admin.describeUserScramCredentials(entities.names),
    'describeUserScramCredentials',
  )) {
    if (isClientError(outcome, 'RESOURCE_NOT_FOUND')) continue
    if (outcome instanceof Error) {
      const text = asJavaError(outcome).toString()
      io.out(
        `Error retrieving SCRAM credential configs for user-principal '${user}': ExecutionException: ${text}\n`,
      )
    } else {
      const text = outcome
        .map((credential) => `${credential.mechanism}=iterations=${credential.iterations}`)
        .join(', ')
      io.out(`SCRAM credential configs for user-principal '${user}' are ${text}\n`)
    }
  }
}

interface Wanted {
  readonly type: string
  readonly kind: Kind
  readonly name: string | undefined
  readonly all: boolean
}

async function describeResources(io: ToolIo, access: Access, wanted: Wanted): Promise<void> {
  const { type, kind, name, all } = wanted
  if (!all && name !== undefined && !(await exists(access, type, name))) {
    io.out(`The ${type.slice(0, -1)} '${name}' doesn't exist and doesn't have dynamic config.\n`)
    return
  }
  for (const entity of name === undefined ? await everyEntity(access, type) : [name]) {
    io.out(
      entity === ''
        ? `Default configs for ${type} in the cluster are:\n`
        : `${all ? 'All' : 'Dynamic'} configs for ${type.slice(0, -1)} ${entity} are:\n`,
    )
    validateName(type, entity)
    const source = all ? undefined : kind.source(entity)
    const configs = (await awaited(describeConfigs(access, kind.resource, entity, true)))
      .filter((config) => source === undefined || config.source === source)
      .sort((a, b) => compareText(a.name, b.name))
    for (const config of configs) {
      const synonyms = config.synonyms
        .map((synonym) => `${synonym.source}:${synonym.name}=${synonym.value}`)
        .join(', ')
      io.out(
        `  ${config.name}=${config.value} sensitive=${config.isSensitive} synonyms={${synonyms}}\n`,
      )
    }
  }
}

async function exists(access: Access, type: string, name: string): Promise<boolean> {
  switch (type) {
    case 'topics': {
      const invalid = invalidTopicName(name)
      if (invalid !== undefined) throw kafkaError('INVALID_TOPIC_EXCEPTION', invalid)
      return (await awaited(listTopics(access))).some((topic) => topic.name === name)
    }
    case 'brokers':
    case 'broker-loggers':
      return (
        name === '' ||
        (await awaited(liveBrokers(access))).some((broker) => String(broker.id) === name)
      )
    case 'client-metrics':
      return (await awaited(listConfigResources(access, 'CLIENT_METRICS'))).includes(name)
    default:
      return (
        (await awaited(groupIds(access))).includes(name) ||
        (await groupResources(access)).includes(name)
      )
  }
}

async function everyEntity(access: Access, type: string): Promise<string[]> {
  switch (type) {
    case 'topics':
      return hashOrder(
        (await awaited(listTopics(access))).map((topic) => topic.name),
        javaHashCode,
      )
    case 'brokers':
    case 'broker-loggers':
      return [...(await awaited(liveBrokers(access))).map((broker) => String(broker.id)), '']
    case 'client-metrics':
      return await awaited(listConfigResources(access, 'CLIENT_METRICS'))
    default:
      return [...new Set([...(await awaited(groupIds(access))), ...(await groupResources(access))])]
  }
}

async function groupIds({ admin }: Access): Promise<string[]> {
  const { groups, errors } = await java(admin.listGroups(), 'listGroups')
  if (errors[0] !== undefined) throw asJavaError(errors[0], 'listGroups')
  return groups.map((group) => group.groupId)
}

/** Empty if the broker is too old to list them, or the caller is not authorized (KIP-1142). */
async function groupResources(access: Access): Promise<string[]> {
  try {
    return await listConfigResources(access, 'GROUP')
  } catch (error) {
    if (
      error instanceof KafkaError &&
      ['UnsupportedVersionException', 'ClusterAuthorizationException'].includes(error.simpleName)
    )
      return []
    throw error
  }
}

function validateName(type: string, entity: string): void {
  if (entity === '') return
  if (type === 'topics') {
    const invalid = invalidTopicName(entity)
    if (invalid !== undefined) throw kafkaError('INVALID_TOPIC_EXCEPTION', invalid)
  }
  const isBadBrokerId = (type === 'brokers' || type === 'broker-loggers') && !isInt(entity)
  if (isBadBrokerId)
    throw illegalArgument(
      `The entity name for ${type} must be a valid integer broker id, found: ${entity}`,
    )
}

async function printQuotas(io: ToolIo, access: Access, { types, names }: Entities): Promise<void> {
  if (names.length > types.length)
    throw illegalArgument('More entity names specified than entity types')
  const filters = types.map((type, at) => ({ type: QUOTA_TYPES[type] ?? 'user', name: names[at] }))
  for (const quota of await awaited(describeQuotas(access, filters))) {
    const entity = QUOTA_NAMES.flatMap(([type, label]) => {
      const name = quota.entity.get(type)
      if (name === undefined) return []
      return [name === null ? `the default ${label}` : `${label} '${name}'`]
    })
    io.out(
      `Quota configs for ${entity.join(', ')} are ${quota.values.map(([key, value]) => `${key}=${javaDouble(value)}`).join(', ')}\n`,
    )
  }
}
