import { awaitedLater } from '@samsa/stdx'
import type {
  ConsumerGroupMetadata,
  TopicPartitionOffset,
} from '../consumer/offset-and-metadata.ts'
import type { OperationOptions } from '../retry.ts'
import { TransactionStateError } from '../transaction/transaction-errors.ts'
import type { Transactions } from '../transaction/transactions.ts'
import type { WrittenRun } from './delivery.ts'
import type { BatchRecord, Data, ProducerRecord } from './records/outgoing-record.ts'
import type { RecordMetadata } from './records/record-metadata.ts'

/**
 * The transaction that `transaction()` passes to its function. When that has ended, each method
 * rejects with a TransactionStateError.
 */
export interface Transaction<K = Data, V = Data> {
  /**
   * {@link Producer.send} within the transaction. It need not be awaited: if the record fails, so
   * does the commit.
   */
  send(record: ProducerRecord<K, V>): Promise<RecordMetadata>
  /**
   * {@link Producer.sendBatch} within the transaction. It need not be awaited: if a record fails,
   * so does the commit.
   */
  sendBatch(topic: string, records: Iterable<BatchRecord<K, V>>): Promise<WrittenRun[]>
  /**
   * Commits a consumer's offsets together with the transaction (KIP-447). Each offset is that of
   * the next record to read; `group` comes from `consumer.groupMetadata()`. If it fails, so does the
   * commit.
   */
  sendOffsets(offsets: readonly TopicPartitionOffset[], group: ConsumerGroupMetadata): Promise<void>
}

/** The methods of the producer that a transaction uses. */
interface TransactionalProducer<K, V> extends Transaction<K, V> {
  sendOffsets(
    offsets: readonly TopicPartitionOffset[],
    group: ConsumerGroupMetadata,
    options?: OperationOptions,
  ): Promise<void>
  commitTransaction(options: OperationOptions): Promise<void>
  abortTransaction(options: OperationOptions): Promise<void>
}

/**
 * Begins a transaction, runs `work` and commits. If `work` throws or the commit fails, aborts the
 * transaction and throws the error.
 */
export async function runTransaction<K, V, T>(
  producer: TransactionalProducer<K, V>,
  transactions: Transactions,
  work: (transaction: Transaction<K, V>) => Promise<T>,
  options: OperationOptions,
): Promise<T> {
  transactions.begin()
  let outcome: 'commit' | 'abort' | undefined
  const sentOffsets: Promise<void>[] = []
  /** If the function does not await a call that fails, the commit reports the failure. */
  const within = <R>(call: () => Promise<R>): Promise<R> => {
    if (outcome === undefined) return awaitedLater(call())
    // The producer may be in its next transaction.
    const late = Promise.reject(new TransactionStateError('This transaction has already ended'))
    return outcome === 'abort' ? awaitedLater(late) : late
  }
  try {
    const result = await work({
      send: (record) => within(() => producer.send(record)),
      sendBatch: (topic, records) => within(() => producer.sendBatch(topic, records)),
      sendOffsets: (offsets, group) =>
        within(() => {
          const sent = producer.sendOffsets(offsets, group, options)
          sentOffsets.push(sent)
          return sent
        }),
    })
    outcome = 'commit'
    await Promise.all(sentOffsets)
    await producer.commitTransaction(options)
    return result
  } catch (error) {
    outcome = 'abort'
    const { state } = transactions.core
    if (state === 'IN_TRANSACTION' || state === 'ABORTABLE_ERROR')
      await producer.abortTransaction(options)
    throw error
  }
}
