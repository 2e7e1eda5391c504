import type { Access } from '@samsa/auth'
import { DESCRIBE_TOPIC_CLIENTS, errors } from '@samsa/protocol'
import type { DescribeTopicClientsRequest, Input } from '@samsa/protocol'
import { invalidTopicName } from '@samsa/stdx'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { packedList } from '../requests/packed-list.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'

type Response = typeof DESCRIBE_TOPIC_CLIENTS.response

const FIELDS = [
  'producerId',
  'producerEpoch',
  'lastSequence',
  'lastTimestamp',
  'coordinatorEpoch',
  'currentTxnStartOffset',
] as const

/**
 * 0 first version (KIP-664). A tagged field of Samsa's own asks for the writers and readers of
 * topics.
 */
export const describeProducers = brokerHandler(DESCRIBE_TOPIC_CLIENTS, {
  needs: [eachOf('Topic', 'Read')],
  handle: (context, request, call) =>
    respondInTurns(context, call, describeAll(context, call.access, request)),
})

function* describeAll(
  context: BrokerContext,
  access: Access,
  request: DescribeTopicClientsRequest,
): Generator<void, Input<Response>> {
  const topics = []
  for (const { name, partitionIndexes } of request.topics) {
    const partitions = []
    for (const partitionIndex of partitionIndexes) {
      partitions.push({ partitionIndex, ...describe(context, access, name, partitionIndex) })
      yield
    }
    topics.push({ name, partitions })
  }
  const clients = []
  for (const topic of new Set(request.clientsOf)) {
    const meters = access.has('Read', 'Topic', topic) ? context.topicMeters.find(topic) : undefined
    for (const client of meters?.writers.all ?? [])
      clients.push({ topic, isWriter: true, ...client })
    for (const client of meters?.readers.all ?? [])
      clients.push({ topic, isWriter: false, ...client })
    yield
  }
  return { topics, hasClients: request.clientsOf.length > 0, clients }
}

type Result = Omit<
  NonNullable<NonNullable<NonNullable<Input<Response>['topics']>[number]['partitions']>[number]>,
  'partitionIndex'
>

function describe(context: BrokerContext, access: Access, topic: string, index: number): Result {
  const problem = invalidTopicName(topic)
  if (problem !== undefined)
    return { errorCode: code.INVALID_TOPIC_EXCEPTION, errorMessage: problem }
  if (!access.allows('Read', 'Topic', topic)) {
    return {
      errorCode: code.TOPIC_AUTHORIZATION_FAILED,
      errorMessage: errors.TOPIC_AUTHORIZATION_FAILED.message,
    }
  }
  if (context.metadata.topic(topic) === undefined) {
    return {
      errorCode: code.UNKNOWN_TOPIC_OR_PARTITION,
      errorMessage: errors.UNKNOWN_TOPIC_OR_PARTITION.message,
    }
  }
  const partition = context.partitions.get(topic, index)
  if (partition === undefined) {
    return {
      errorCode: context.metadata.contains(topic, index)
        ? code.NOT_LEADER_OR_FOLLOWER
        : code.UNKNOWN_TOPIC_OR_PARTITION,
    }
  }
  if (partition.log === undefined) return { errorCode: code.KAFKA_STORAGE_ERROR }
  const { log } = partition
  const producers = log.activeProducers().map((producer) => ({
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    lastSequence: producer.lastSequence,
    lastTimestamp: producer.lastTimestampMs,
    coordinatorEpoch: producer.coordinatorEpoch,
    currentTxnStartOffset: producer.currentTransactionStartOffset,
  }))
  return { errorCode: 0, activeProducers: packedList(FIELDS, log.producerIdCount, producers) }
}
