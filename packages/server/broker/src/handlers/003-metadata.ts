import { delayedTopicsIn, topicsByQueue } from '@samsa/config'
import type { PartitionRegistration, TopicImage } from '@samsa/metadata'
import { apis, ZERO_UUID } from '@samsa/protocol'
import type { Input, MetadataRequest, MetadataResponse } from '@samsa/protocol'
import { invalidTopicName, isInternalTopic, pushAll } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import {
  authorizedOperations,
  clusterOperations,
} from '../security/authorization/authorized-operations.ts'
import { eachOf, found } from '../security/authorization/needs.ts'
import { ALL_BROKERS } from '../security/authorization/reserved-resources.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { createThrottle } from '../security/quotas/request-throttle.ts'
import { describePlacement } from './partition-placement.ts'
import { buildCaller } from '../controller/controller-caller.ts'

/**
 * 0 an empty list means all topics · 1 null means all, rack, controller · 2 cluster id · 3 throttle
 * time · 4 auto creation may be declined 5 offline replicas · 6 throttled after responding · 7
 * leader epoch · 8 authorized operations · 9 flexible · 10 topic ids · 11 no cluster operations 12
 * lookup by topic id · 13 error code at the top
 */
export const metadata = brokerHandler(apis.Metadata, {
  needs: [
    eachOf('Topic', 'Describe'),
    eachOf('Topic', 'Create', 'Create'),
    found('Topic', 'Describe'),
  ],
  handle(context, request, call) {
    context.witness.failovers.whenDecided(() =>
      respondInTurns(context, call, respond(context, request, call)),
    )
    return LATER
  },
})

function* respond(
  context: BrokerContext,
  request: MetadataRequest,
  call: Call<typeof MetadataResponse>,
): Generator<void, Input<typeof MetadataResponse>> {
  const version = call.apiVersion
  const errorCode = malformed(request.topics ?? [], version)
  if (errorCode !== 0) {
    const topics = request.topics?.map(({ name, topicId }) => ({
      errorCode,
      name: name ?? '',
      topicId,
    }))
    return { errorCode, topics: topics ?? [] }
  }
  const topics = yield* describeTopics(context, request, call)
  if (request.includeTopicAuthorizedOperations) {
    for (const topic of topics) {
      if (
        topic.errorCode === code.UNKNOWN_TOPIC_ID ||
        topic.errorCode === code.TOPIC_AUTHORIZATION_FAILED
      )
        continue
      topic.topicAuthorizedOperations = authorizedOperations(call.access, 'Topic', topic.name ?? '')
      yield
    }
  }
  const brokers = context.metadata.addresses(call.listenerName)
  return {
    brokers: brokers.map(({ id, host, port, rack }) => ({ nodeId: id, host, port, rack })),
    clusterId: context.clusterId,
    // With KRaft any live broker accepts the requests that only the controller accepted before.
    controllerId: brokers[context.world.random.below(Math.max(1, brokers.length))]?.id ?? -1,
    topics,
    clusterAuthorizedOperations: clusterOperations(
      call.access,
      request.includeClusterAuthorizedOperations,
    ),
  }
}

const PARTITIONS_A_STEP = 16

/** Returns an error code if a topic has neither a name nor, from version 12 on, an id. */
function malformed(topics: readonly MetadataRequestTopic[], version: number): number {
  const nameless = topics.some((topic) => topic.name === null)
  const hasId = topics.some((topic) => topic.topicId !== ZERO_UUID)
  if (version < 12) return nameless || hasId ? code.INVALID_REQUEST : 0
  // Kafka's handler throws an exception in this case.
  return nameless && !hasId ? code.UNKNOWN_SERVER_ERROR : 0
}

type MetadataRequestTopic = NonNullable<MetadataRequest['topics']>[number]
type TopicResult = Mutable<
  NonNullable<NonNullable<Input<typeof MetadataResponse>['topics']>[number]>
>
type Mutable<T> = { -readonly [K in keyof T]: T[K] }

function* describeTopics(
  context: BrokerContext,
  request: MetadataRequest,
  call: Call<typeof MetadataResponse>,
): Generator<void, TopicResult[]> {
  const { topics } = request
  const { access } = call
  const results: TopicResult[] = []
  const wantsAllTopics = topics === null || (call.apiVersion === 0 && topics.length === 0)
  if (wantsAllTopics) {
    for (const [name, topic] of context.metadata.image.topics.byName) {
      if (access.has('Describe', 'Topic', name)) results.push(yield* describe(context, topic, call))
      else yield
    }
    return results
  }
  const asked = topics.filter((topic) => topic.topicId !== ZERO_UUID)
  if (asked.length > 0) {
    for (const id of new Set(asked.map((topic) => topic.topicId))) {
      const topic = context.metadata.topicById(id)
      if (topic !== undefined && access.allows('Describe', 'Topic', topic.name))
        results.push(yield* describe(context, topic, call))
      else
        results.push({
          errorCode: topic === undefined ? code.UNKNOWN_TOPIC_ID : code.TOPIC_AUTHORIZATION_FAILED,
          name: null,
          topicId: id,
        })
    }
    return results
  }
  const creates =
    request.allowAutoTopicCreation && context.config.current.get('auto.create.topics.enable')
  const failed: TopicResult[] = []
  const creatable: string[] = []
  for (const name of new Set(topics.map((topic) => topic.name ?? ''))) {
    const topic = context.metadata.topic(name)
    if (!access.allows('Describe', 'Topic', name))
      failed.push({ errorCode: code.TOPIC_AUTHORIZATION_FAILED, name })
    else if (topic !== undefined) results.push(yield* describe(context, topic, call))
    else {
      let errorCode: number = code.UNKNOWN_TOPIC_OR_PARTITION
      if (creates && !access.allows('Create', 'Topic', name, 'Create'))
        errorCode = code.TOPIC_AUTHORIZATION_FAILED
      else if (invalidTopicName(name) !== undefined) errorCode = code.INVALID_TOPIC_EXCEPTION
      else if (creates) creatable.push(name)
      failed.push({ errorCode, name, isInternal: isInternalTopic(name) })
    }
    yield
  }
  if (creatable.length > 0) {
    // The creation counts for the client's mutation quota, but must not mute a connection that may
    // carry its records.
    const throttle = createThrottle(context.quotas, call.session.principal.name, call.clientId)
    const names = withoutDelayTopics(context, creatable)
    context.autoTopicCreation.create(names, { ...buildCaller(call), throttle })
  }
  pushAll(results, failed)
  return results
}

/**
 * The scheduler creates the queue of a topic with delays, and its topic of rejected records. With
 * the default configuration they would lose records, or stop the delivery.
 */
function withoutDelayTopics(context: BrokerContext, names: readonly string[]): string[] {
  const switches = context.metadata.image.configs.get(ALL_BROKERS)?.values ?? new Map()
  const delayTopics = topicsByQueue(delayedTopicsIn(switches))
  return names.filter((name) => !delayTopics.has(name))
}

function* describe(
  context: BrokerContext,
  topic: TopicImage,
  call: Call<typeof MetadataResponse>,
): Generator<void, TopicResult> {
  const partitions: NonNullable<TopicResult['partitions']>[number][] = []
  for (const [index, partition] of topic.partitions.entries()) {
    partitions.push(describePartition(context, partition, index, call))
    if (index % PARTITIONS_A_STEP === 0) yield
  }
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions,
  }
}

function describePartition(
  context: BrokerContext,
  partition: PartitionRegistration,
  partitionIndex: number,
  call: Call<typeof MetadataResponse>,
): NonNullable<TopicResult['partitions']>[number] {
  const { listenerName } = call
  const { leaderId, leaderError, offlineReplicas } = describePlacement(
    context.metadata,
    partition,
    listenerName,
  )
  // Version 0 leaves out brokers that are not alive, and returns an error for the partition.
  const hidesUnavailable = call.apiVersion === 0
  const isThere = (id: number): boolean =>
    !hidesUnavailable || context.metadata.isReachable(id, listenerName)
  const replicaNodes = hidesUnavailable ? partition.replicas.filter(isThere) : partition.replicas
  const isrNodes = hidesUnavailable ? partition.isr.filter(isThere) : partition.isr
  let errorCode = leaderError
  if (errorCode === code.LISTENER_NOT_FOUND && call.apiVersion < 6)
    errorCode = code.LEADER_NOT_AVAILABLE
  const hidden =
    replicaNodes.length < partition.replicas.length || isrNodes.length < partition.isr.length
  if (errorCode === 0 && hidden) errorCode = code.REPLICA_NOT_AVAILABLE
  return {
    errorCode,
    partitionIndex,
    leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes,
    isrNodes,
    offlineReplicas,
  }
}
