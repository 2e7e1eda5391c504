import { AsyncLocalStorage } from 'node:async_hooks'
import { AbortableTransactionError, KafkaClientError, ProducerFencedError } from '@samsa/client'
import type { Admin, Kafka, Producer, ProducerConfig } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { Clock } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import type { ApplicationOptions } from './application-options.ts'
import { TransactionLimit } from './transaction-limit.ts'

export type AnyProducer = Producer<unknown, unknown>

type PoolOptions = Pick<ApplicationOptions, 'transactionalIdPrefix' | 'maxOpenTransactions'>

interface Slot {
  producer: AnyProducer | undefined
  isBusy: boolean
  /** When it got its producer. A transaction without records does not count as a use of the id. */
  sinceMs: number
}

interface Scope {
  readonly producer: AnyProducer
  state: 'open' | 'committing' | 'aborted'
  /** The parts of the work that are running. */
  readonly parts: Set<Promise<unknown>>
  /** Of a part of the work. It aborts the transaction, even if it was caught. */
  failure?: { readonly error: unknown }
}

/**
 * A transaction has failed, but not because of its work. It may have been committed or not, and its
 * producer has been closed.
 */
export class TransactionFailedError extends Error {
  constructor(cause: unknown) {
    super(`The transaction has failed: ${messageOf(cause)}`, { cause })
    this.name = 'TransactionFailedError'
  }
}

/** The coordinator has ended a transaction that took longer than `transaction.timeout.ms`. */
export class TransactionTimeoutError extends Error {
  constructor(elapsedMs: number, timeoutMs: number, cause: unknown) {
    super(
      `The transaction took ${Math.ceil(elapsedMs)} ms, longer than transaction.timeout.ms (${timeoutMs}): do less in it, or raise transactionTimeoutMs of the application's producer`,
      { cause },
    )
    this.name = 'TransactionTimeoutError'
  }
}

/**
 * The producers of an application: one that all plain sends share, and a pool with one for each
 * open transaction.
 */
export class Producers {
  readonly plain: AnyProducer
  /** For the template. Listeners have their `concurrency`, and must not wait for their callers. */
  readonly limit: TransactionLimit
  readonly #kafka: Kafka
  readonly #clock: Clock
  readonly #config: ProducerConfig<unknown, unknown>
  readonly #prefix: string | undefined
  readonly #scope = new AsyncLocalStorage<Scope | undefined>()
  /**
   * By the number in the transactional id. A number is used again, because its next producer ends
   * what the last one left open.
   */
  readonly #pool: Slot[] = []
  #recovery: Promise<void> | undefined
  #isClosed = false

  constructor(
    kafka: Kafka,
    clock: Clock,
    config: ProducerConfig<unknown, unknown>,
    { transactionalIdPrefix, maxOpenTransactions = MAX_OPEN_TRANSACTIONS }: PoolOptions,
  ) {
    if (config.transactionalId !== undefined)
      throw new TypeError(
        'Set transactionalIdPrefix of the application in place of transactionalId of its producer',
      )
    this.#kafka = kafka
    this.#clock = clock
    this.#config = config
    this.#prefix = transactionalIdPrefix
    this.plain = kafka.producer(config)
    this.limit = new TransactionLimit(clock, maxOpenTransactions, this.plain.maxBlockMs)
  }

  get allowsTransactions(): boolean {
    return this.#prefix !== undefined
  }

  /** The producer of the caller's transaction, or else the plain one. */
  get current(): AnyProducer {
    const scope = this.#scope.getStore()
    if (scope?.state === 'aborted') throw new Error(ABORTED)
    if (scope?.state === 'committing')
      throw new Error('The transaction of this call has already ended: await the send within it')
    return scope?.producer ?? this.plain
  }

  /** What is left of the work of an aborted transaction still belongs to it. */
  get isInTransaction(): boolean {
    const scope = this.#scope.getStore()
    return scope !== undefined && scope.state !== 'committing'
  }

  /**
   * Runs `work` as a part of the caller's transaction, if there is one. That is aborted if `work`
   * fails.
   */
  async join<T>(work: () => T | Promise<T>): Promise<T> {
    const scope = this.#scope.getStore()
    if (scope?.state === 'aborted') throw new Error(ABORTED)
    try {
      return await work()
    } catch (error) {
      if (scope !== undefined) scope.failure ??= { error }
      throw error
    }
  }

  /** Like `join`, and the commit waits for `work` even if the caller does not. */
  async nest<T>(work: () => T | Promise<T>): Promise<T> {
    const scope = this.#scope.getStore()
    const part = this.join(work)
    scope?.parts.add(part)
    return await part.finally(() => scope?.parts.delete(part))
  }

  /** Runs `work`, and all that it starts, outside the caller's transaction. */
  outside<T>(work: () => T): T {
    return this.#scope.run(undefined, work)
  }

  /**
   * Aborts the transactions that a crashed process with this prefix has left open. Their offsets
   * would hold up the listeners until the transactions time out, and no producer of the pool would
   * end them before, because those are only created for a record. A failure only costs that time.
   */
  async recover(admin: Admin): Promise<void> {
    if (this.#prefix === undefined) return
    await (this.#recovery ??= this.#abortLeftovers(admin, this.#pool.length))
  }

  /** The numbers have no gaps, so the first unknown id is the end. */
  async #abortLeftovers(admin: Admin, number: number): Promise<void> {
    const id = `${this.#prefix}${number}`
    const found = (await admin.describeTransactions([id], { timeoutMs: ABORT_TIMEOUT_MS })).get(id)
    if (KafkaClientError.is(found, 'UNSUPPORTED_VERSION'))
      return await this.#fenceAll(admin, number)
    if (found === undefined || found instanceof Error) return
    if (found.state === 'Ongoing') await admin.fenceProducers([id], { timeoutMs: ABORT_TIMEOUT_MS })
    await this.#abortLeftovers(admin, number + 1)
  }

  /**
   * Before Kafka 3.0, only fencing shows whether an id was in use. It also creates the id, so each
   * start finds one more, up to a limit.
   */
  async #fenceAll(admin: Admin, first: number): Promise<void> {
    for (let number = first; number < MOST_FENCED_IDS; number++) {
      const id = `${this.#prefix}${number}`
      const fenced = (await admin.fenceProducers([id], { timeoutMs: ABORT_TIMEOUT_MS })).get(id)
      if (fenced instanceof Error || fenced?.producerEpoch === 0) return
    }
  }

  /**
   * Runs `work` in a new transaction, after `prepare`. If `work` throws or one of its records
   * fails, aborts and rejects with that error. Rejects with a TransactionFailedError after all
   * other failures.
   */
  async transaction<T>(
    work: () => T | Promise<T>,
    prepare?: (producer: AnyProducer) => Promise<void>,
  ): Promise<T> {
    if (this.#prefix === undefined)
      throw new TypeError('Transactions need the option transactionalIdPrefix')
    if (this.#isClosed) throw new TransactionFailedError('the application is closed')
    const slot = this.#freeSlot()
    const isNew = slot.producer === undefined
    const transactionalId = `${this.#prefix}${this.#pool.indexOf(slot)}`
    const producer = (slot.producer ??= this.#kafka.producer({ ...this.#config, transactionalId }))
    slot.isBusy = true
    let outcome: Outcome<T>
    try {
      if (isNew)
        await Promise.allSettled([this.#recovery]).then(
          async () => await producer.initTransactions(),
        )
      producer.beginTransaction()
      await prepare?.(producer)
      outcome = await this.#complete(producer, work)
    } catch (error) {
      slot.producer = undefined
      await producer.close({ timeoutMs: ABORT_TIMEOUT_MS }).catch(() => undefined)
      throw new TransactionFailedError(error)
    } finally {
      slot.isBusy = false
    }
    if ('error' in outcome) throw outcome.error
    return outcome.result
  }

  async close(timeoutMs: number): Promise<void> {
    this.#isClosed = true
    this.limit.close()
    try {
      await Promise.all(
        [{ producer: this.plain }, ...this.#pool].map(
          async ({ producer }) => await producer?.close({ timeoutMs }),
        ),
      )
    } finally {
      // Until then async hooks keep the storage, and copy its value to every new promise.
      this.#scope.disable()
    }
  }

  #freeSlot(): Slot {
    const nowMs = this.#clock.monotonicMs()
    const free = this.#pool.find(({ isBusy }) => !isBusy)
    const slot = free ?? { producer: undefined, isBusy: false, sinceMs: nowMs }
    if (free === undefined) this.#pool.push(slot)
    if (nowMs - slot.sinceMs > MAX_AGE_MS) {
      void slot.producer?.close({ timeoutMs: 0 }).catch(() => undefined)
      slot.producer = undefined
    }
    if (slot.producer === undefined) slot.sinceMs = nowMs
    return slot
  }

  /** Returns an error only if the transaction is aborted for certain. */
  async #complete<T>(producer: AnyProducer, work: () => T | Promise<T>): Promise<Outcome<T>> {
    const scope: Scope = { producer, state: 'open', parts: new Set() }
    const startMs = this.#clock.monotonicMs()
    try {
      const result = await this.#scope.run(scope, work)
      // This includes parts that are added in the meantime.
      for (const part of scope.parts) await part
      if (scope.failure !== undefined) throw scope.failure.error
      scope.state = 'committing'
      await producer.commitTransaction()
      return { result }
    } catch (error) {
      const isOfWork = scope.state === 'open' || error instanceof AbortableTransactionError
      scope.state = 'aborted'
      const elapsedMs = this.#clock.monotonicMs() - startMs
      const isOutage = [error, scope.failure?.error].some(toolkit.failsAnyRecord)
      const isTooSlow = elapsedMs > producer.transactionTimeoutMs && !isOutage
      const fail = (cause: unknown): never => {
        if (!isTooSlow || !isEndedByCoordinator(cause)) throw cause
        throw new TransactionTimeoutError(elapsedMs, producer.transactionTimeoutMs, cause)
      }
      if (!isOfWork || ENDED_BY_COORDINATOR.has(errorNameOf(error))) fail(error)
      await producer.abortTransaction().catch(fail)
      return { error }
    }
  }
}

function isEndedByCoordinator(error: unknown): boolean {
  return error instanceof ProducerFencedError || ENDED_BY_COORDINATOR.has(errorNameOf(error))
}

function errorNameOf(error: unknown): string {
  return toolkit.findCause(error, KafkaClientError)?.errorName ?? ''
}

type Outcome<T> = { readonly result: T } | { readonly error: unknown }

const ABORTED = 'The transaction of this call has been aborted'
const ABORT_TIMEOUT_MS = 5000
/** Brokers forget an unused transactional id, by default after a week. Its producer then fails. */
const MAX_AGE_MS = 3_600_000
const MAX_OPEN_TRANSACTIONS = 100
const MOST_FENCED_IDS = 32
/**
 * A send fails with one of these if the transaction has timed out, for example while a broker was
 * down. Before Kafka 2.5, a commit fails with the last two if the group has rebalanced.
 */
const ENDED_BY_COORDINATOR: ReadonlySet<string> = new Set([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'ILLEGAL_GENERATION',
  'UNKNOWN_MEMBER_ID',
])
