import { unrestricted } from '@samsa/auth'
import { Rejection } from '@samsa/protocol'
import type { CreateTopicsRequest, CreateTopicsResponse, ErrorName, Input } from '@samsa/protocol'
import { invalidTopicName } from '@samsa/stdx'
import { ResourceType } from '../image/keys.ts'
import type { PartitionRegistration } from '../image/metadata-image.ts'
import { partitionRecord } from '../image/partition-record.ts'
import { placeReplicas } from '../placement/striped-replica-placer.ts'
import { makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { randomUuid } from '../records/random-uuid.ts'
import {
  ErrorCode,
  errorFields,
  MAX_RECORDS_PER_OPERATION,
  noError,
  lackOfHeap,
  quotaExceeded,
  tooLarge,
} from './api-error.ts'
import { alterResource, withClearElr } from './configs.ts'
import type { ControllerState } from './controller-state.ts'
import { newPartition, rejectAssignment } from './new-partition.ts'
import type { ControllerContext, ControllerResult } from './types.ts'

type CreatableTopic = CreateTopicsRequest['topics'][number]
type Response = Input<typeof CreateTopicsResponse>
type TopicResult = NonNullable<Response['topics']>[number]

const MAX_PARTITIONS_PER_REQUEST = 10_000
const CLUSTER_METADATA_TOPIC = '__cluster_metadata'
const ALL_FENCED = 'All brokers are currently fenced or in controlled shutdown.'

/**
 * CreateTopics (19): checks each topic separately, and writes the records of all valid ones in one
 * atomic batch.
 */
export function createTopics(
  state: ControllerState,
  context: ControllerContext,
  request: CreateTopicsRequest,
): ControllerResult<Response> {
  const counts = new Map<string, number>()
  for (const { name } of request.topics) counts.set(name, (counts.get(name) ?? 0) + 1)
  const { access = unrestricted } = context
  const { topics = [], denied = [] } = Object.groupBy(
    request.topics.filter(({ name }) => counts.get(name) === 1 && name !== CLUSTER_METADATA_TOPIC),
    ({ name }) => (access.allows('Create', 'Topic', name, 'Create') ? 'topics' : 'denied'),
  )
  if (partitionsAsked(state, topics) > MAX_PARTITIONS_PER_REQUEST)
    return failAll(
      request,
      new Rejection('POLICY_VIOLATION', 'Excessively large number of partitions per request.'),
    )
  const records: MetadataRecord[] = []
  const results: TopicResult[] = []
  for (const topic of topics) {
    const created = createTopic(state, context, topic)
    if (created instanceof Rejection) results.push({ name: topic.name, ...errorFields(created) })
    else {
      records.push(...created.records)
      results.push(created.result)
    }
  }
  if (records.length > MAX_RECORDS_PER_OPERATION) return failAll(request, tooLarge)
  for (const [name, count] of counts) {
    if (count > 1)
      results.push({
        name,
        errorCode: ErrorCode.INVALID_REQUEST,
        errorMessage: 'Duplicate topic name.',
      })
    else if (name === CLUSTER_METADATA_TOPIC) {
      const errorMessage = `Creation of internal topic ${CLUSTER_METADATA_TOPIC} is prohibited.`
      results.push({ name, errorCode: ErrorCode.INVALID_REQUEST, errorMessage })
    }
  }
  for (const { name } of denied)
    results.push({
      name,
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      errorMessage: 'Authorization failed.',
    })
  return {
    records: request.validateOnly ? [] : records,
    atomic: true,
    response: { topics: results },
  }
}

function failAll(request: CreateTopicsRequest, error: Rejection): ControllerResult<Response> {
  const topics = request.topics.map(({ name }) => ({ name, ...errorFields(error) }))
  return { records: [], atomic: true, response: { topics } }
}

function partitionsAsked(state: ControllerState, topics: readonly CreatableTopic[]): number {
  let total = 0
  for (const { assignments, numPartitions } of topics) {
    if (assignments.length > 0) total += assignments.length
    else if (numPartitions === -1) total += state.options.defaultNumPartitions
    else if (numPartitions > 0) total += numPartitions
  }
  return total
}

type Created =
  | { readonly records: readonly MetadataRecord[]; readonly result: TopicResult }
  | Rejection

function createTopic(
  state: ControllerState,
  context: ControllerContext,
  topic: CreatableTopic,
): Created {
  const { name } = topic
  const rejection = rejectName(state, name)
  if (rejection !== undefined) return rejection
  const nullConfigs = topic.configs
    .filter(({ value }) => value === null)
    .map((config) => config.name)
  if (nullConfigs.length > 0)
    return new Rejection(
      'INVALID_CONFIG',
      `Null value not supported for topic configs: ${nullConfigs.join(',')}`,
    )
  const configs = new Map(topic.configs.map((config) => [config.name, config.value ?? '']))
  const configRecords: MetadataRecord[] = []
  if (configs.size > 0) {
    const operations = new Map([...configs].map(([key, value]) => [key, { operation: 0, value }]))
    const altered = alterResource(
      state,
      context,
      { type: ResourceType.TOPIC, name },
      operations,
      true,
    )
    if (altered instanceof Rejection) return altered
    configRecords.push(...withClearElr(state, altered.records))
  }
  const partitions =
    topic.assignments.length > 0 ? assigned(state, topic, configs) : placed(state, topic, configs)
  if (partitions instanceof Rejection) return partitions
  const numPartitions = partitions.partitions.length
  if (context.admitsMutations?.(numPartitions) === false) return quotaExceeded
  const placements = partitions.partitions.map(({ replicas }) => replicas)
  const noRoom = lackOfHeap(context, name, placements)
  if (noRoom !== undefined) return noRoom
  const topicId = randomUuid(state.random)
  const { metadataVersion, elrEnabled } = state
  const records = [
    makeRecord('TopicRecord', 0, { name, topicId }),
    ...configRecords,
    ...partitions.partitions.map((partition, index) =>
      partitionRecord(partition, topicId, index, metadataVersion, elrEnabled),
    ),
  ]
  if (context.access?.has('DescribeConfigs', 'Topic', name) === false) {
    return {
      records,
      result: {
        name,
        topicId,
        ...errorFields(noError),
        topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      },
    }
  }
  return {
    records,
    result: { ...topicResult(state, name, configs, partitions.partitions), topicId, numPartitions },
  }
}

function rejectName(state: ControllerState, name: string): Rejection | undefined {
  // If a name has several errors, this order gives the one that Kafka returns.
  if (state.topic(name) !== undefined)
    return new Rejection('TOPIC_ALREADY_EXISTS', `Topic '${name}' already exists.`)
  const colliding = state.collidingTopic(name)
  if (colliding !== undefined)
    return new Rejection(
      'INVALID_TOPIC_EXCEPTION',
      `Topic '${name}' collides with existing topic: ${colliding}`,
    )
  const invalid = invalidTopicName(name)
  return invalid === undefined ? undefined : new Rejection('INVALID_TOPIC_EXCEPTION', invalid)
}

type Partitions = { readonly partitions: readonly PartitionRegistration[] } | Rejection

function assigned(
  state: ControllerState,
  topic: CreatableTopic,
  configs: ReadonlyMap<string, string>,
): Partitions {
  const reject = (name: ErrorName, message: string) => new Rejection(name, message)
  if (topic.replicationFactor !== -1)
    return reject(
      'INVALID_REQUEST',
      'A manual partition assignment was specified, but replication factor was not set to -1.',
    )
  if (topic.numPartitions !== -1)
    return reject(
      'INVALID_REQUEST',
      'A manual partition assignment was specified, but numPartitions was not set to -1.',
    )
  const partitions: PartitionRegistration[] = []
  const assignments = new Map<number, readonly number[]>()
  let replicationFactor: number | undefined
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (assignments.has(partitionIndex))
      return reject(
        'INVALID_REPLICA_ASSIGNMENT',
        `Found multiple manual partition assignments for partition ${partitionIndex}`,
      )
    const rejection = rejectAssignment(state, brokerIds, replicationFactor)
    if (rejection !== undefined) return rejection
    replicationFactor = brokerIds.length
    const isr = brokerIds.filter((id) => state.isActive(id))
    if (isr.length === 0)
      return reject(
        'INVALID_REPLICA_ASSIGNMENT',
        `All brokers specified in the manual partition assignment for partition ${partitionIndex} are fenced or in controlled shutdown.`,
      )
    assignments.set(partitionIndex, brokerIds)
    partitions[partitionIndex] = newPartition(state, brokerIds, isr)
  }
  for (let index = 0; index < assignments.size; index++) {
    if (!assignments.has(index))
      return reject(
        'INVALID_REPLICA_ASSIGNMENT',
        'partitions should be a consecutive 0-based integer sequence',
      )
  }
  const violation = policyViolation(state, topic.name, { assignments }, configs)
  return violation === undefined ? { partitions } : violation
}

function placed(
  state: ControllerState,
  topic: CreatableTopic,
  configs: ReadonlyMap<string, string>,
): Partitions {
  const reject = (name: ErrorName, message: string) => new Rejection(name, message)
  if (topic.replicationFactor < -1 || topic.replicationFactor === 0)
    return reject(
      'INVALID_REPLICATION_FACTOR',
      'Replication factor must be larger than 0, or -1 to use the default value.',
    )
  if (topic.numPartitions < -1 || topic.numPartitions === 0)
    return reject(
      'INVALID_PARTITIONS',
      'Number of partitions was set to an invalid non-positive value.',
    )
  const numPartitions =
    topic.numPartitions === -1 ? state.options.defaultNumPartitions : topic.numPartitions
  const replicationFactor =
    topic.replicationFactor === -1
      ? state.options.defaultReplicationFactor
      : topic.replicationFactor
  const unable = (why: string) =>
    reject(
      'INVALID_REPLICATION_FACTOR',
      `Unable to replicate the partition ${replicationFactor} time(s): ${why}`,
    )
  const placements = placeReplicas(
    state.usableBrokers(),
    numPartitions,
    replicationFactor,
    state.random,
  )
  if (typeof placements === 'string') return unable(placements)
  const partitions: PartitionRegistration[] = []
  for (const replicas of placements) {
    const isr = replicas.filter((id) => state.isActive(id))
    if (isr.length === 0) return unable(ALL_FENCED)
    partitions.push(newPartition(state, replicas, isr))
  }
  const violation = policyViolation(
    state,
    topic.name,
    { numPartitions, replicationFactor },
    configs,
  )
  return violation === undefined ? { partitions } : violation
}

function policyViolation(
  state: ControllerState,
  name: string,
  asked: {
    numPartitions?: number
    replicationFactor?: number
    assignments?: ReadonlyMap<number, readonly number[]>
  },
  configs: ReadonlyMap<string, string>,
): Rejection | undefined {
  const { numPartitions, replicationFactor, assignments } = asked
  const message = state.options.policies?.createTopic?.({
    name,
    numPartitions,
    replicationFactor,
    assignments,
    configs,
  })
  return message === undefined ? undefined : new Rejection('POLICY_VIOLATION', message)
}

function topicResult(
  state: ControllerState,
  name: string,
  configs: ReadonlyMap<string, string>,
  partitions: readonly PartitionRegistration[],
): TopicResult {
  const { configSchema, nodeId } = state.options
  const cluster = state.configs(ResourceType.BROKER, '')
  const node = state.configs(ResourceType.BROKER, String(nodeId))
  const effective = [...configSchema.resolveTopicConfigs(cluster, node, configs)].sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )
  return {
    name,
    ...errorFields(noError),
    topicConfigErrorCode: ErrorCode.NONE,
    replicationFactor: partitions[0]?.replicas.length ?? -1,
    configs: effective.map((config) => ({
      name: config.name,
      // The topic's own configs are returned as the client sent them.
      value: config.isSensitive ? null : (configs.get(config.name) ?? config.value),
      readOnly: config.readOnly,
      configSource: config.source,
      isSensitive: config.isSensitive,
    })),
  }
}
