import { apis, ZERO_UUID } from '@samsa/protocol'
import type {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponse,
  Input,
} from '@samsa/protocol'
import type { TopicImage } from '@samsa/metadata'
import { invalidTopicName, isInternalTopic } from '@samsa/stdx'
import { authorizedOperations } from '../security/authorization/authorized-operations.ts'
import { eachOf, found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { describePlacement } from './partition-placement.ts'

/**
 * 0 first version (KIP-966). Returns topics ordered by name, with a limited number of partitions
 * and a cursor for the rest.
 */
export const describeTopicPartitions = brokerHandler(apis.DescribeTopicPartitions, {
  needs: [eachOf('Topic', 'Describe'), found('Topic', 'Describe')],
  handle: (context, request, call) =>
    respondInTurns(context, call, describeTopics(context, request, call)),
})

function* describeTopics(
  context: BrokerContext,
  request: DescribeTopicPartitionsRequest,
  call: Call<typeof DescribeTopicPartitionsResponse>,
): Generator<void, Input<typeof DescribeTopicPartitionsResponse>> {
  const { cursor } = request
  const from = cursor?.topicName ?? ''
  const all = request.topics.length === 0
  const asked = all
    ? Array.from(context.metadata.image.topics.byName, ([name]) => name)
    : request.topics.map((topic) => topic.name)
  const names = [...new Set(asked)].filter((name) => name >= from).sort((a, b) => (a < b ? -1 : 1))
  const isCursorNegative = cursor !== null && cursor.partitionIndex < 0
  const isCursorElsewhere = cursor !== null && !all && !names.includes(cursor.topicName)
  if (isCursorNegative || isCursorElsewhere) {
    return { topics: request.topics.map(({ name }) => ({ errorCode: code.INVALID_REQUEST, name })) }
  }
  const visible: string[] = []
  const denied: TopicResult[] = []
  for (const name of names) {
    if (
      all
        ? call.access.has('Describe', 'Topic', name)
        : call.access.allows('Describe', 'Topic', name)
    )
      visible.push(name)
    else if (!all) denied.push({ errorCode: code.TOPIC_AUTHORIZATION_FAILED, name })
    yield
  }
  const { topics = [], nextCursor = null } = yield* page(context, request, visible, call)
  return { topics: [...topics, ...denied], nextCursor }
}

/** Describes the topics until the limit of partitions is reached. */
function* page(
  context: BrokerContext,
  request: DescribeTopicPartitionsRequest,
  names: readonly string[],
  call: Call,
): Generator<void, Input<typeof DescribeTopicPartitionsResponse>> {
  const { cursor } = request
  const limit = context.config.current.get('max.request.partition.size.limit')
  let left = Math.max(1, Math.min(limit, request.responsePartitionLimit))
  const topics: TopicResult[] = []
  for (const name of names) {
    yield
    if (left === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } }
    const topic = context.metadata.topic(name)
    const topicAuthorizedOperations = authorizedOperations(call.access, 'Topic', name)
    if (topic === undefined) {
      if (request.topics.length > 0) topics.push({ ...notFound(name), topicAuthorizedOperations })
      continue
    }
    const first = cursor !== null && name === cursor.topicName ? cursor.partitionIndex : 0
    const end = Math.min(topic.partitions.length, first + left)
    topics.push({
      ...describe(context, topic, first, end, call.listenerName),
      topicAuthorizedOperations,
    })
    if (end < topic.partitions.length)
      return { topics, nextCursor: { topicName: name, partitionIndex: end } }
    left -= Math.max(0, end - first)
  }
  return { topics }
}

type TopicResult = NonNullable<
  NonNullable<Input<typeof DescribeTopicPartitionsResponse>['topics']>[number]
>

function notFound(name: string): TopicResult {
  return {
    errorCode:
      invalidTopicName(name) === undefined
        ? code.UNKNOWN_TOPIC_OR_PARTITION
        : code.INVALID_TOPIC_EXCEPTION,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
  }
}

function describe(
  context: BrokerContext,
  topic: TopicImage,
  first: number,
  end: number,
  listenerName: string,
): TopicResult {
  const partitions: NonNullable<TopicResult['partitions']>[number][] = []
  for (let i = first; i < end; i++) {
    const partition = topic.partitions[i]
    if (partition === undefined) continue
    const { leaderId, leaderError, offlineReplicas } = describePlacement(
      context.metadata,
      partition,
      listenerName,
    )
    partitions.push({
      errorCode: leaderError,
      partitionIndex: i,
      leaderId,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: partition.replicas,
      isrNodes: partition.isr,
      eligibleLeaderReplicas: partition.elr,
      lastKnownElr: partition.lastKnownElr,
      offlineReplicas,
    })
  }
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions,
  }
}
