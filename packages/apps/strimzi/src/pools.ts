import { unlessEmpty } from './field.ts'
import type { Field, Fields } from './field.ts'
import { dropMetadata } from './metadata.ts'
import { convertResources, convertTemplate, dropJvmOptions } from './pods.ts'
import type { Template } from './pods.ts'
import { convertStorage } from './storage.ts'
import type { Storage } from './storage.ts'

const ROLES = ['broker', 'controller'] as const
const MAX_POOLS = 16
const MAX_REPLICAS = 1000
const MAX_NAME_LENGTH = 16

export interface Pool {
  readonly name: string
  readonly replicas: number
  readonly roles: readonly string[]
  readonly storage: Storage
  readonly resources: Fields | undefined
  readonly template: Template | undefined
}

export function convertPool(resource: Field): Pool {
  dropMetadata(resource.get('metadata'))
  const nameField = resource.get('metadata').get('name')
  const given = String(nameField.value)
  const name = given
    .replaceAll(/[^a-z0-9]/g, '')
    .replace(/^(?=\d|connect$|$)/, 'pool')
    .slice(0, MAX_NAME_LENGTH)
  if (name !== given) nameField.remark('note', `becomes ${name}`)
  const spec = resource.get('spec')
  dropJvmOptions(spec)
  const roles = spec
    .get('roles')
    .items()
    .flatMap((role) => role.oneOf(ROLES) ?? [])
  if (roles.length === 0) spec.get('roles').reject('needs a role')
  return {
    name,
    roles: [...new Set(roles)],
    ...readSize(spec),
    resources: convertResources(spec.get('resources')),
    template: convertTemplate(spec.get('template'), 'kafkaContainer'),
  }
}

/** Returns `spec.nodePools` for the spec of Strimzi's Kafka and its converted KafkaNodePools. */
export function buildNodePools(spec: Field, given: readonly Pool[]): Fields[] {
  const kafka = spec.get('kafka')
  const resources = convertResources(kafka.get('resources'))
  const { pod, container } = convertTemplate(kafka.get('template'), 'kafkaContainer')
  // Brokers come first, so that a single pool of them has the ids from 0.
  const pools = [...given, ...olderPools(spec, given)].toSorted(
    (a, b) => Number(b.roles.includes('broker')) - Number(a.roles.includes('broker')),
  )
  for (const role of ROLES)
    if (!pools.some(({ roles, replicas }) => roles.includes(role) && replicas > 0))
      spec.reject(`no node is a ${role}. Give the KafkaNodePools too`)
  if (pools.length > MAX_POOLS) spec.reject(`has more than ${MAX_POOLS} pools`)
  for (const [name, equal] of Map.groupBy(pools, (pool) => pool.name))
    if (equal.length > 1) spec.reject(`two pools would be called ${name}. Rename one`)
  const overridden = 'each pool has its own, which replaces it as in Strimzi'
  if (pools.every((pool) => pool.resources)) kafka.get('resources').drop('note', overridden)
  if (pools.every(({ template }) => template?.pod))
    kafka.get('template').get('pod').drop('note', overridden)
  if (pools.every(({ template }) => template?.container))
    kafka.get('template').get('kafkaContainer').drop('note', overridden)
  const idsPerPool = pools.some(({ replicas }) => replicas > 100) ? MAX_REPLICAS : 100
  return pools.map(({ name, replicas, roles, storage, template, ...pool }, at) => ({
    name,
    replicas,
    roles,
    firstNodeId: at * idsPerPool,
    storage,
    resources: pool.resources ?? resources,
    template: unlessEmpty({ ...(template?.pod ?? pod), ...(template?.container ?? container) }),
  }))
}

/** The nodes that a Kafka had by itself before there were KafkaNodePools and KRaft. */
function olderPools(spec: Field, given: readonly Pool[]): Pool[] {
  const [kafka, zookeeper] = [spec.get('kafka'), spec.get('zookeeper')]
  const pools: Pool[] = []
  const inherited = { resources: undefined, template: undefined }
  if (given.length === 0 && kafka.get('replicas').isPresent)
    pools.push({ name: 'kafka', roles: ['broker'], ...readSize(kafka), ...inherited })
  else kafka.dropKeys('note', ['replicas', 'storage'], 'the KafkaNodePools decide, as in Strimzi')
  if (given.some(({ roles }) => roles.includes('controller')))
    zookeeper.drop('note', 'the controllers of the KafkaNodePools take its place')
  else if (zookeeper.isPresent) {
    zookeeper.remark('note', 'becomes the pool controller, since Samsa has no ZooKeeper')
    const resources = convertResources(zookeeper.get('resources')) ?? {}
    const template = { pod: { secrets: undefined }, container: { env: undefined } }
    pools.push({
      name: 'controller',
      roles: ['controller'],
      ...readSize(zookeeper),
      resources,
      template,
    })
    zookeeper.dropRest('warning', 'does not apply to the controllers')
  }
  return pools
}

function readSize(spec: Field): Pick<Pool, 'replicas' | 'storage'> {
  return {
    replicas: spec.get('replicas').required().integer(0, MAX_REPLICAS) ?? 0,
    storage: convertStorage(spec.get('storage')),
  }
}
