import { apis } from '@samsa/protocol'
import type { AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, Input } from '@samsa/protocol'
import { isInternalTopic } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import { cluster, eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import type { AddPartitionsResult, PartitionsByTopic } from '../replicas/partitions/transactions.ts'
import { code } from '../base/error-codes.ts'
import { gatherInTurns } from '../requests/respond-in-turns.ts'
import { partitionsByTopic } from './partitions-by-topic.ts'

/** The first version that supports PRODUCER_FENCED. */
const FENCED_VERSION = 2
/** From this version on, only brokers send the request, with several transactions. */
const BATCH_VERSION = 4
/**
 * The transaction version of clients that add partitions themselves, and that of clients whose
 * broker adds them.
 */
const CLIENT_TRANSACTION_VERSION = 0
const BROKER_TRANSACTION_VERSION = 2

type AskedTransaction = AddPartitionsToTxnRequest['transactions'][number]
type AskedTopics = AskedTransaction['topics']
type TransactionResult = NonNullable<
  Input<typeof AddPartitionsToTxnResponse>['resultsByTransaction']
>[number]
type TopicResults = NonNullable<TransactionResult['topicResults']>

/**
 * 1 throttled after responding · 2 PRODUCER_FENCED · 3 flexible · 4 from brokers: batches,
 * `verifyOnly` · 5 TRANSACTION_ABORTABLE (KIP-890)
 */
export const addPartitionsToTxn = brokerHandler(apis.AddPartitionsToTxn, {
  needs: [
    cluster('ClusterAction', { when: (_request, version) => version >= 4 }),
    one('TransactionalId', 'Write', (request, version) =>
      version < 4 ? request.v3AndBelowTransactionalId : null,
    ),
    eachOf('Topic', 'Write'),
  ],
  errorResponse: ({ v3AndBelowTopics }, { errorCode }, version) =>
    version < BATCH_VERSION
      ? {
          resultsByTopicV3AndBelow: collectResults(v3AndBelowTopics, new Map(), errorCode, version),
        }
      : { errorCode },
  handle(context, request, call) {
    if (call.apiVersion < BATCH_VERSION) {
      const transaction: AskedTransaction = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        verifyOnly: false,
        topics: request.v3AndBelowTopics,
      }
      add(context, transaction, call, (resultsByTopicV3AndBelow) =>
        call.reply({ resultsByTopicV3AndBelow }),
      )
      return LATER
    }
    const addOne = (
      transaction: AskedTransaction,
      done: (result: TransactionResult) => void,
    ): void =>
      add(context, transaction, call, (topicResults) =>
        done({ transactionalId: transaction.transactionalId, topicResults }),
      )
    return gatherInTurns(context, call, request.transactions, addOne, (resultsByTransaction) =>
      call.reply({ resultsByTransaction }),
    )
  },
})

function add(
  context: BrokerContext,
  asked: AskedTransaction,
  call: Call<typeof AddPartitionsToTxnResponse>,
  done: (results: TopicResults) => void,
): void {
  const { transactionalId, producerId, producerEpoch, verifyOnly } = asked
  const topics = partitionsByTopic(asked.topics)
  const isDenied = (topic: string): boolean =>
    isInternalTopic(topic) || !call.access.allows('Write', 'Topic', topic)
  const denied = call.apiVersion < BATCH_VERSION ? [...topics.keys()].filter(isDenied) : []
  if (denied.length > 0) {
    done(
      collectResults(
        asked.topics,
        topics,
        forbidden(context, topics, new Set(denied)),
        call.apiVersion,
      ),
    )
    return
  }
  context.transactions.addPartitions(
    { transactionalId, producerId, producerEpoch, topics, verifyOnly },
    (result) => done(collectResults(asked.topics, topics, result, call.apiVersion)),
    call.apiVersion < BATCH_VERSION ? CLIENT_TRANSACTION_VERSION : BROKER_TRANSACTION_VERSION,
  )
}

/** The result if a client adds topics to which it must not write. No partition is added then. */
function forbidden(
  { metadata }: BrokerContext,
  topics: PartitionsByTopic,
  denied: ReadonlySet<string>,
): AddPartitionsResult {
  return new Map(
    Array.from(topics, ([topic, partitions]) => [
      topic,
      partitions.map((partition) => {
        if (denied.has(topic)) return code.TOPIC_AUTHORIZATION_FAILED
        return metadata.contains(topic, partition)
          ? code.OPERATION_NOT_ATTEMPTED
          : code.UNKNOWN_TOPIC_OR_PARTITION
      }),
    ]),
  )
}

/** The response. An error for all partitions is repeated for each partition of the request. */
function collectResults(
  asked: AskedTopics,
  topics: ReadonlyMap<string, readonly number[]>,
  result: AddPartitionsResult,
  apiVersion: number,
): TopicResults {
  if (typeof result !== 'number') {
    return Array.from(topics, ([name, partitions]) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex, at) => ({
        partitionIndex,
        partitionErrorCode: result.get(name)?.[at] ?? 0,
      })),
    }))
  }
  const isOld = apiVersion < FENCED_VERSION && result === code.PRODUCER_FENCED
  const partitionErrorCode = isOld ? code.INVALID_PRODUCER_EPOCH : result
  return asked.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode,
    })),
  }))
}
