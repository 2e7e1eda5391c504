import { isRetriable } from '@samsa/client'
import type { Cluster, FetchedRecords, TopicPartition } from '@samsa/client'
import { parseDueTime, queueOf, rejectedTopicOf } from '@samsa/config'
import { backoffMs, retry, sleep } from '@samsa/ports'
import type { Logger, RetryPolicy } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { DueIndex } from './due-index.ts'
import type { IndexLimits } from './due-index.ts'
import { takeOver } from './handover.ts'
import { Outbox } from './outbox.ts'
import { queuedRecord, decodeRecords } from './queued-record.ts'
import type { FetchedRecord, QueuedRecord } from './queued-record.ts'
import { RemoteLog } from './remote-log.ts'
import { StateConflict, stateKey } from './state-log.ts'
import type { StateLog } from './state-log.ts'

export interface DeliveryDependencies extends TopicPartition {
  readonly cluster: Cluster
  readonly states: StateLog
  readonly logger: Logger
  /** The topic id of the queue. */
  readonly queueId: string
  /** Whether a link may have left the progress of its source. */
  readonly hasHandover: boolean
  readonly limits: IndexLimits
  /** The longest time between two looks at the clock. */
  readonly pollMs: number
}

/** The counts of records start at 0 when a scheduler takes the partition. */
export interface DeliveryFigures extends TopicPartition {
  readonly waiting: number
  /** How long the first waiting record has been due; 0 if none is. */
  readonly overdueMs: number
  readonly memoryBytes: number
  readonly delivered: number
  readonly invalid: number
  readonly refused: number
}

const BACKOFF = { firstMs: 50, largestMs: 2000 }
/** A failure that lasts longer than a change of the leader is logged, and again after this time. */
const WARN_MS = 15_000
const TRIM_MS = 10_000
/** The end of a batch is stored with the next batch, or after this time. */
const STORE_MS = 100
/**
 * Such a wait is not left to the broker. The clock of a test broker would stop at each of them
 * while it advances.
 */
const SHORT_WAIT_MS = 20

/**
 * Moves the records of one partition of a queue to the same partition of its topic when they are
 * due.
 */
export class PartitionDelivery {
  readonly #dependencies: DeliveryDependencies
  readonly #queue: RemoteLog
  readonly #connection: string
  readonly #stop = new AbortController()
  readonly #counts = { delivered: 0, invalid: 0, refused: 0 }
  #index: DueIndex | undefined
  #outbox: Outbox | undefined
  /** When the first record became due that has left the index and is not written yet. */
  #sendingDueMs = Infinity
  #trimmed = { offset: 0, atMs: -Infinity }
  #warnAtMs: number | undefined

  constructor(dependencies: DeliveryDependencies) {
    const { cluster, topic, partition } = dependencies
    this.#dependencies = dependencies
    this.#connection = ` ${topic}-${partition}`
    this.#queue = new RemoteLog(cluster, {
      topic: queueOf(topic),
      partition,
      topicId: dependencies.queueId,
      readCommitted: true,
      connection: this.#connection,
    })
    void this.#run()
  }

  get figures(): DeliveryFigures {
    const { topic, partition } = this.#dependencies
    const waiting = (this.#index?.waitingCount ?? 0) + (this.#outbox?.state.outbox.length ?? 0)
    const overdueMs = Math.max(
      0,
      this.#nowMs - Math.min(this.#sendingDueMs, this.#index?.nextDueMs ?? Infinity),
    )
    return {
      topic,
      partition,
      waiting,
      overdueMs,
      memoryBytes: this.#index?.loadedBytes ?? 0,
      ...this.#counts,
    }
  }

  /** Whether all records of the queue that are due at this time have been delivered. */
  async hasDelivered(atMs: number): Promise<boolean> {
    const endOffset = await this.#queue.offsetAt('latest')
    const index = this.#index
    return (
      index !== undefined &&
      index.endOffset >= endOffset &&
      Math.min(index.nextDueMs, this.#sendingDueMs) > atMs
    )
  }

  /** A batch on its way may still arrive. That is as safe as a crash. */
  stop(): void {
    this.#stop.abort()
  }

  get #nowMs(): number {
    return this.#dependencies.cluster.world.clock.nowMs()
  }

  async #run(): Promise<void> {
    const { clock, random } = this.#dependencies.cluster.world
    for (let failures = 0; !this.#stop.signal.aborted; failures++) {
      try {
        const [index, outbox] = await this.#recover()
        for (; ; failures = 0) await this.#round(index, outbox)
      } catch (error) {
        this.#index = undefined
        this.#reportFailure(error)
        await sleep(clock, backoffMs(failures, random, BACKOFF), this.#stop.signal).catch(() => {})
      }
    }
  }

  /**
   * Completes the batch of the previous scheduler, and reads the whole queue, so that overdue
   * records leave in their order.
   */
  async #recover(): Promise<[DueIndex, Outbox]> {
    const { cluster, states, queueId, topic, partition, limits } = this.#dependencies
    const key = stateKey(queueId, partition)
    const dependencies = {
      ...this.#dependencies,
      key,
      connection: this.#connection,
      persist: this.#persist,
      written: this.#written,
    }
    const outbox = (this.#outbox = new Outbox(dependencies, await states.read(key)))
    if (dependencies.hasHandover) await takeOver(dependencies, outbox)
    const logStartOffset = await this.#queue.offsetAt('earliest')
    const logEndOffset = await new RemoteLog(cluster, {
      topic: queueOf(topic),
      partition,
      connection: this.#connection,
    }).offsetAt('latest')
    await outbox.resume(await this.#recordsAt(outbox.state.outbox, logStartOffset, logEndOffset))
    this.#sendingDueMs = Infinity
    const { marks, startOffset } = outbox.state
    // The queue has lost its end. New records will have the offsets of delivered ones.
    if (marks.some(({ endOffset }) => endOffset > logEndOffset) || startOffset > logEndOffset) {
      const shortened = marks.map((mark) => ({
        ...mark,
        endOffset: Math.min(mark.endOffset, logEndOffset),
      }))
      await outbox.store({ marks: shortened, startOffset: Math.min(startOffset, logEndOffset) })
    }
    const index = (this.#index = new DueIndex(
      Math.max(outbox.state.startOffset, logStartOffset),
      outbox.state.marks,
      limits,
    ))
    for await (const fetched of this.#queue.range(
      index.endOffset,
      await this.#queue.offsetAt('latest'),
    )) {
      this.#stop.signal.throwIfAborted()
      index.append(
        decodeRecords(fetched, index.endOffset),
        fetched.nextOffset,
        fetched.sizeBytes,
        this.#nowMs,
      )
    }
    return [index, outbox]
  }

  /** Delivers what is due now, and then reads new records until the next one is due. */
  async #round(index: DueIndex, outbox: Outbox): Promise<void> {
    const nowMs = this.#nowMs
    const isIdle = index.nextDueMs > nowMs
    do await this.#step(index, outbox, nowMs)
    while (index.nextDueMs <= nowMs)
    if (isIdle && outbox.stored.batch !== undefined)
      await outbox.store({ startOffset: index.startOffset })
    const longestMs =
      outbox.stored.batch === undefined
        ? this.#dependencies.pollMs
        : Math.min(STORE_MS, this.#dependencies.pollMs)
    const waitMs =
      index.chunkToLoad(nowMs) === undefined
        ? Math.min(longestMs, Math.max(0, index.nextDueMs - this.#nowMs))
        : 0
    const fetched = await this.#queue.fetch(index.endOffset, waitMs > SHORT_WAIT_MS ? waitMs : 0)
    if (fetched !== undefined)
      index.append(
        decodeRecords(fetched, index.endOffset),
        fetched.nextOffset,
        fetched.sizeBytes,
        this.#nowMs,
      )
    else if (waitMs > 0 && waitMs <= SHORT_WAIT_MS)
      await sleep(this.#dependencies.cluster.world.clock, waitMs)
    this.#trim(outbox.stored.startOffset)
    this.#warnAtMs = undefined
  }

  async #step(index: DueIndex, outbox: Outbox, nowMs: number): Promise<void> {
    this.#stop.signal.throwIfAborted()
    const chunk = index.chunkToLoad(nowMs)
    if (chunk !== undefined)
      return index.load(chunk, await this.#read(chunk.startOffset, chunk.endOffset), nowMs)
    const { startOffset } = index
    const records = index.take(nowMs)
    if (records[0] === undefined) return
    this.#sendingDueMs = records[0].dueMs
    await outbox.deliver(records, { startOffset, marks: index.marks })
    this.#sendingDueMs = Infinity
  }

  async #read(startOffset: number, endOffset: number): Promise<Iterable<FetchedRecord>> {
    const responses: FetchedRecords[] = await Array.fromAsync(
      this.#queue.range(startOffset, endOffset),
    )
    const records = responses.values().flatMap((fetched) => decodeRecords(fetched, startOffset))
    return records.filter(({ offset }) => offset < endOffset)
  }

  /** The records at these offsets that the queue still has, in the same order. */
  async #recordsAt(
    offsets: readonly number[],
    logStartOffset: number,
    logEndOffset: number,
  ): Promise<QueuedRecord[]> {
    const found = new Map<number, QueuedRecord>()
    const wanted = new Set(offsets)
    let position = logStartOffset
    for (const offset of offsets.toSorted((a, b) => a - b)) {
      if (offset < position || offset >= logEndOffset) continue
      for await (const fetched of this.#queue.range(offset, offset + 1)) {
        position = fetched.nextOffset
        for (const record of decodeRecords(fetched, offset))
          if (wanted.has(record.offset))
            found.set(
              record.offset,
              queuedRecord(record, parseDueTime(record.timestamp, record.headers)),
            )
      }
    }
    return offsets.flatMap((offset) => found.get(offset) ?? [])
  }

  /**
   * Deletes the delivered start of the queue. A failure only costs disk space, and must not hold up
   * the delivery.
   */
  #trim(beforeOffset: number): void {
    const { topic, partition, logger } = this.#dependencies
    if (beforeOffset <= this.#trimmed.offset || this.#nowMs < this.#trimmed.atMs + TRIM_MS) return
    const trimmed = (this.#trimmed = { offset: this.#trimmed.offset, atMs: this.#nowMs })
    void this.#queue
      .deleteBefore(beforeOffset)
      .then(() => (trimmed.offset = beforeOffset))
      .catch((error: Error) => {
        if (!this.#stop.signal.aborted)
          logger.info('Delivered records stay in the queue for now', {
            topic,
            partition,
            reason: error.message,
          })
      })
  }

  readonly #persist = async <T>(work: () => Promise<T>): Promise<T> => {
    const policy: RetryPolicy = {
      isRetriable: (error) => !(error instanceof StateConflict),
      backoff: BACKOFF,
      signal: this.#stop.signal,
      onRetry: (error) => this.#reportFailure(error),
    }
    return await retry(this.#dependencies.cluster.world, policy, work)
  }

  readonly #written = (records: readonly QueuedRecord[], rejection: string | undefined): void => {
    const { topic, partition, logger } = this.#dependencies
    this.#warnAtMs = undefined
    this.#counts[rejection === undefined ? 'delivered' : 'refused'] += records.length
    this.#counts.invalid += records.filter(({ isInvalid }) => isInvalid).length
    if (rejection !== undefined)
      logger.warn('The topic has rejected a delayed record', {
        topic,
        partition,
        keptIn: rejectedTopicOf(topic),
        reason: rejection,
      })
  }

  #reportFailure(error: unknown): void {
    const { cluster, topic, partition, logger } = this.#dependencies
    const { clock } = cluster.world
    if (this.#stop.signal.aborted) return
    this.#warnAtMs ??=
      clock.monotonicMs() + (isRetriable(error) || error instanceof StateConflict ? WARN_MS : 0)
    if (clock.monotonicMs() >= this.#warnAtMs) {
      this.#warnAtMs = clock.monotonicMs() + WARN_MS
      logger.warn('Delayed records cannot be delivered now', {
        topic,
        partition,
        reason: messageOf(error),
      })
    }
  }
}
