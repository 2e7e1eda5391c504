import { apis } from '@samsa/protocol'
import type { AddPartitionsToTxnRequest, AddPartitionsToTxnResponse, Input } from '@samsa/protocol'
import { isInternalTopic } from '@samsa/stdx'
import { cluster, eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import type { AddPartitionsResult } from '../replicas/partitions/transactions.ts'
import { code } from '../base/error-codes.ts'
import { Gather } from '../base/gather.ts'
import { handleInTurns } from '../requests/respond-in-turns.ts'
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
      const steps = add(context, transaction, call, (resultsByTopicV3AndBelow) =>
        call.reply({ resultsByTopicV3AndBelow }),
      )
      return handleInTurns(context, call, steps)
    }
    return handleInTurns(context, call, addAll(context, request.transactions, call))
  },
})

function* addAll(
  context: BrokerContext,
  transactions: readonly AskedTransaction[],
  call: Call<typeof AddPartitionsToTxnResponse>,
): Generator<void, void> {
  const results = new Gather<TransactionResult>()
  for (const transaction of transactions) {
    const done = results.add()
    yield* add(context, transaction, call, (topicResults) =>
      done({ transactionalId: transaction.transactionalId, topicResults }),
    )
    yield
  }
  results.end((resultsByTransaction) => call.reply({ resultsByTransaction }))
}

/** Adds no partition if one does not exist, or if a client must not write to one. */
function* add(
  { metadata, transactions }: BrokerContext,
  asked: AskedTransaction,
  call: Call<typeof AddPartitionsToTxnResponse>,
  done: (results: TopicResults) => void,
): Generator<void, void> {
  const { transactionalId, producerId, producerEpoch, verifyOnly } = asked
  const isFromClient = call.apiVersion < BATCH_VERSION
  const topics = yield* partitionsByTopic(asked.topics)
  const rejection: TopicResults[number][] = []
  let isRejected = false
  for (const [name, partitions] of topics) {
    const isDenied =
      isFromClient && (isInternalTopic(name) || !call.access.allows('Write', 'Topic', name))
    const codeOf = (partition: number): number => {
      if (isDenied) return code.TOPIC_AUTHORIZATION_FAILED
      return metadata.contains(name, partition)
        ? code.OPERATION_NOT_ATTEMPTED
        : code.UNKNOWN_TOPIC_OR_PARTITION
    }
    const resultsByPartition = partitions.map((partitionIndex) => ({
      partitionIndex,
      partitionErrorCode: codeOf(partitionIndex),
    }))
    isRejected ||=
      isDenied ||
      resultsByPartition.some(
        (result) => result.partitionErrorCode !== code.OPERATION_NOT_ATTEMPTED,
      )
    rejection.push({ name, resultsByPartition })
    yield
  }
  if (isRejected) return done(rejection)
  transactions.addPartitions(
    { transactionalId, producerId, producerEpoch, topics, verifyOnly },
    (result) => done(collectResults(asked.topics, topics, result, call.apiVersion)),
    isFromClient ? CLIENT_TRANSACTION_VERSION : BROKER_TRANSACTION_VERSION,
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
