import type { Cluster } from '../cluster.ts'
import { mayPass } from '../retry.ts'
import { Transactions } from '../transaction/transactions.ts'
import { BuilderPool } from './batches/builder-pool.ts'
import type { IncompleteBatches } from './batches/incomplete-batches.ts'
import type { QueueOptions } from './batches/partition-queue.ts'
import { RecordAppender } from './record-appender.ts'
import { ProducerMeters } from './producer-meters.ts'
import { readCompression } from './producer-settings.ts'
import { IdempotentState, TransactionalState, anonymous } from './producer-state.ts'
import type { ProducerState } from './producer-state.ts'
import type { RoomQueue } from './batches/room-queue.ts'
import { Sender } from './sender.ts'
import type { SenderOptions } from './sender.ts'
import type { ProducerSettings, ProducerValues } from './producer-settings.ts'

/**
 * If `batch.size` is not set, batches grow up to this size when their records do not have to wait
 * longer for it.
 */
const BULK_BYTES = 65_536
/**
 * Before compression, the records of a batch are at most this many times as large as `batch.size`.
 */
const MAX_COMPRESSION_RATIO = 16

export interface PipelineOptions {
  readonly cluster: Cluster
  readonly values: ProducerValues
  /** The keys that the user has set. */
  readonly given: ReadonlySet<string>
  readonly settings: ProducerSettings
  readonly room: RoomQueue
  readonly incomplete: IncompleteBatches
  readonly isFlushing: () => boolean
}

export interface ProducerPipeline {
  readonly meters: ProducerMeters
  /** Undefined without a `transactional.id`. */
  readonly transactions: Transactions | undefined
  readonly queueOptions: QueueOptions
  readonly sender: Sender
  readonly appender: RecordAppender
}

/** Creates and connects the components that take a record from its batch to the broker. */
export function createPipeline({
  cluster,
  values,
  given,
  settings,
  room,
  incomplete,
  isFlushing,
}: PipelineOptions): ProducerPipeline {
  const isCompressed = values.compressionType !== 'none'
  const isTransactional = values.transactionalId !== undefined
  const bulkBytes = given.has('batch.size') ? 0 : BULK_BYTES
  const builders = new BuilderPool(
    readCompression(values),
    Math.max(bulkBytes, values.batchSize * (isCompressed ? MAX_COMPRESSION_RATIO : 1)),
    values.bufferMemoryAllocationStrategy === 'full' ? values.batchSize : 0,
    isTransactional ? cluster.overrides.transactionCodec : undefined,
  )
  const meters = new ProducerMeters(cluster.world.clock.monotonicMs(), isTransactional)
  const { state, transactions } = createState(cluster, values, settings, () => sender)
  const queueOptions: QueueOptions = {
    batchSizeBytes: values.batchSize,
    bulkBytes,
    deliveryTimeoutMs: settings.deliveryTimeoutMs,
    builders,
    isTransactional,
    isCompressed,
    opened: (batch) => incomplete.opened(batch),
  }
  const senderOptions: SenderOptions = {
    acks: settings.acks,
    maxInFlightPerNode: values.maxInFlightRequestsPerConnection,
    maxRequestBytes: values.maxRequestSize,
    batchSizeBytes: values.batchSize,
    requestTimeoutMs: values.requestTimeoutMs,
    lingerMs: values.lingerMs,
    isFlushing: () => isFlushing() || transactions?.core.isCompleting === true,
    sendsWhenIdle: !given.has('linger.ms'),
    retries: values.retries,
    autoCreate: values.allowAutoCreateTopics,
    isCompressed,
    builders,
    meters,
    incomplete,
  }
  const sender: Sender = new Sender(cluster, state, senderOptions, (batch) => {
    room.give(batch.sizeBytes)
    transactions?.wake()
  })
  const appender = new RecordAppender(values, { cluster, sender, room, transactions, bulkBytes })
  return { meters, transactions, queueOptions, sender, appender }
}

/**
 * The state of a transactional, an idempotent or a plain producer. The sender is created after it.
 */
function createState(
  cluster: Cluster,
  { transactionalId, transactionTimeoutMs }: ProducerValues,
  settings: ProducerSettings,
  sender: () => Sender,
): { readonly state: ProducerState; readonly transactions?: Transactions } {
  if (transactionalId !== undefined) {
    const transactions = new Transactions(
      cluster,
      { transactionalId, transactionTimeoutMs },
      {
        hasBatches: () => sender().hasBatches,
        wake: () => sender().wake(),
        failWaiting: (error) => sender().failWaiting(error),
      },
    )
    return { state: new TransactionalState(transactionalId, transactions), transactions }
  }
  if (!settings.isIdempotent) return { state: anonymous }
  const state = new IdempotentState(cluster, (error) => {
    // If the brokers cannot be reached at the moment, the batches wait until `delivery.timeout.ms`
    // has passed.
    const waits = mayPass(error) && cluster.overrides.countsRetries !== true
    if (error !== undefined && !waits) sender().failWaiting(error)
    sender().wake()
  })
  return { state }
}
