import type { VerificationGuard } from '@samsa/log'
import { errorByCode, NO_PRODUCER_ID, Rejection } from '@samsa/protocol'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import type {
  UnverifiedBatches,
  Verdicts,
} from '../replicas/partitions/transaction-verification.ts'
import { produceSupport } from '../replicas/partitions/transaction-verification.ts'
import { checkProducedRecords, readProducer } from './produced-records.ts'
import type { TopicData } from './produced-records.ts'
import type { Partition } from '../replicas/partitions/partition.ts'
import { PRODUCER_SHED, shedsProducer } from './load-shedding.ts'

const SEVERAL_PRODUCERS = new Rejection(
  'INVALID_PRODUCER_ID_MAPPING',
  'Transactional records contained more than one producer ID',
)

export interface TransactionalBatches extends UnverifiedBatches {
  /** The partitions that take no new producer now. They must not join the transaction. */
  readonly shed: readonly Partition[]
}

/**
 * The transactional batches of a request; undefined if it has none. Leaves out partitions that
 * cannot be written.
 */
export function transactionalBatches(
  context: BrokerContext,
  transactionalId: string,
  topicData: readonly TopicData[],
  { apiVersion, access }: Call,
): TransactionalBatches | Rejection | undefined {
  let producer: { readonly producerId: number; readonly producerEpoch: number } | undefined
  const batches: UnverifiedBatches['batches'][number][] = []
  const shed: Partition[] = []
  for (const { name, topicId, partitionData } of topicData) {
    const topic =
      apiVersion >= 13 ? context.metadata.topicById(topicId) : context.metadata.topic(name)
    if (topic === undefined || !access.has('Write', 'Topic', topic.name)) continue
    for (const { index, records } of partitionData) {
      if (
        records === null ||
        topic.partitions[index] === undefined ||
        checkProducedRecords(records, apiVersion) !== 0
      )
        continue
      const { producerId, producerEpoch, baseSequence, isTransactional } = readProducer(records)
      if (!isTransactional || producerId <= NO_PRODUCER_ID) continue
      const isOtherProducer =
        producer !== undefined &&
        (producer.producerId !== producerId || producer.producerEpoch !== producerEpoch)
      if (isOtherProducer) return SEVERAL_PRODUCERS
      producer = { producerId, producerEpoch }
      const partition = context.partitions.topicById(topic.id)?.partitions[index]
      const log = partition?.leaderLog(-1)
      if (partition === undefined || typeof log !== 'object') continue
      if (shedsProducer(context, partition, records)) shed.push(partition)
      else batches.push({ partition, log, baseSequence })
    }
  }
  if (producer === undefined) return undefined
  return {
    transactionalId,
    ...producer,
    support: produceSupport(apiVersion),
    batches,
    shed,
    retriesConcurrent: true,
  }
}

/** The guard or the error code for a batch; undefined if it needs no verification. */
export type VerdictOf = (
  partition: Partition,
  records: Uint8Array,
) => VerificationGuard | number | undefined

/**
 * While the coordinator was asked, this broker may have become the leader of another partition.
 * That is not part of the transaction yet, so the producer must send its batch again.
 */
export function verdictsFor(
  { batches, shed }: TransactionalBatches,
  verified: Verdicts,
): VerdictOf {
  const asked = new Set(batches.map(({ partition }) => partition))
  return (partition, records) => {
    if (shed.includes(partition)) return PRODUCER_SHED.errorCode
    if (asked.has(partition) || typeof partition.leaderLog(-1) === 'number')
      return verified.get(partition)
    const { producerId, isTransactional } = readProducer(records)
    return isTransactional && producerId > NO_PRODUCER_ID ? code.NOT_LEADER_OR_FOLLOWER : undefined
  }
}

/** Converts an error of the transaction coordinator to one that clients of this version support. */
export function verificationRejection(verdict: number, apiVersion: number): Rejection {
  switch (verdict) {
    case PRODUCER_SHED.errorCode:
      return PRODUCER_SHED
    case code.INVALID_TXN_STATE:
      return { errorCode: verdict, errorMessage: 'Partition was not added to the transaction' }
    case code.CONCURRENT_TRANSACTIONS:
      return produceSupport(apiVersion) === 'add'
        ? { errorCode: verdict, errorMessage: null }
        : unverified(verdict)
    case code.NETWORK_EXCEPTION:
    case code.COORDINATOR_LOAD_IN_PROGRESS:
    case code.COORDINATOR_NOT_AVAILABLE:
    case code.NOT_COORDINATOR:
      return unverified(verdict)
    default:
      return { errorCode: verdict, errorMessage: null }
  }
}

/** NOT_ENOUGH_REPLICAS, because all producers retry after this error without a metadata request. */
function unverified(verdict: number): Rejection {
  const cause = errorByCode(verdict)?.name ?? verdict
  return new Rejection(
    'NOT_ENOUGH_REPLICAS',
    `Unable to verify the partition has been added to the transaction. Underlying error: ${cause}`,
  )
}
