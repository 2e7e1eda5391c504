import { CommitFailedError, KafkaClientError, TransactionAbortedError } from '@samsa/client'
import type { ErrorName, Producer, TopicPartitionOffset } from '@samsa/client'
import { endsWithin } from '@samsa/ports'
import type { Clock } from '@samsa/ports'

import type { Membership } from '../group/membership.ts'
import { CorruptStateError } from '../state/state-errors.ts'
import { TaskCorruptedError } from '../task/task-errors.ts'
import { isTransient } from './thread-clients.ts'
import type { ThreadClients } from './thread-clients.ts'

/** The transaction has timed out, or the member has lost its tasks. */
const FENCED: readonly ErrorName[] = [
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
  'STALE_MEMBER_EPOCH',
  'REBALANCE_IN_PROGRESS',
]

/** Whether the work since the last commit may succeed if it is done again. */
export function isRecoverable(error: unknown): boolean {
  const isCorrupt = error instanceof TaskCorruptedError || error instanceof CorruptStateError
  const isOfCluster = error instanceof CommitFailedError || isTransient(error)
  if (isCorrupt || isOfCluster) return true
  if (error instanceof TransactionAbortedError)
    return error.cause === undefined || isRecoverable(error.cause)
  return (
    error instanceof KafkaClientError &&
    (FENCED.some((name) => name === error.errorName) || isRecoverable(error.cause))
  )
}

const CLOSE_TIMEOUT_MS = 2000

/** The producer that the tasks of a thread share, and their transaction (KIP-447). */
export class ThreadProducer {
  client: Producer
  /** Whether records were sent since the last commit. */
  hasWritten = false
  /** The dead letters of failed tasks that wait for the metadata of their topics. None rejects. */
  readonly lastSends: Promise<void>[] = []
  readonly #clock: Clock
  readonly #clients: ThreadClients
  readonly #isTransactional: boolean
  /** The offsets that were last added to a transaction, and what ends the wait for that. */
  #sending: { offsets: readonly TopicPartitionOffset[]; fail(error: Error): void } | undefined

  constructor(clients: ThreadClients, clock: Clock, isTransactional: boolean) {
    this.#clock = clock
    this.#clients = clients
    this.#isTransactional = isTransactional
    this.client = clients.producer(isTransactional)
  }

  /** Also completes the transaction that an earlier producer of this thread has left open. */
  async initialize(): Promise<void> {
    const { signal } = this.#clients
    if (this.#isTransactional)
      await this.#clients.persist(
        'initialize transactions',
        async () => await this.client.initTransactions({ signal }),
      )
  }

  /** Call it before each record. */
  begin(): void {
    if (this.hasWritten) return
    if (this.#isTransactional) this.client.beginTransaction()
    this.hasWritten = true
  }

  /** Without a transaction, all records must have been acknowledged before. */
  async commit(offsets: readonly TopicPartitionOffset[], membership: Membership): Promise<void> {
    if (this.#isTransactional) {
      const { signal } = this.#clients
      const group = membership.groupMetadata()
      // The coordinator would accept offsets without a generation from any client.
      if (group.generationId <= 0) throw new CommitFailedError()
      this.begin()
      await new Promise((resolve, fail) => {
        this.#sending = { offsets, fail }
        this.client.sendOffsets(offsets, group, { signal }).then(resolve, fail)
      })
      await this.client.commitTransaction({ signal })
    } else await membership.commit(offsets)
    this.hasWritten = false
  }

  /** Fails a commit that has an offset of this topic, which the client would retry in vain. */
  topicDeleted(topic: string): void {
    if (this.#sending?.offsets.some((offset) => offset.topic === topic) === true)
      this.#sending.fail(new TaskCorruptedError(`The input topic ${topic} was deleted`))
  }

  /**
   * Starts again with a new producer, because the old one may be fenced or in the middle of a
   * commit.
   */
  async reset(): Promise<void> {
    // Records without a transaction cannot be taken back. They must not arrive after the tasks have
    // restored their stores.
    if (!this.#isTransactional) await this.client.flush()
    await this.close()
    this.client = this.#clients.producer(this.#isTransactional)
    this.hasWritten = false
    await this.initialize()
  }

  /** Aborts an open transaction. */
  async close(): Promise<void> {
    if (this.lastSends.length > 0)
      await endsWithin(this.#clock, CLOSE_TIMEOUT_MS, Promise.all(this.lastSends.splice(0)))
    await this.client.close({ timeoutMs: CLOSE_TIMEOUT_MS })
  }
}
