import type { ConsumerEngine, Reader } from '../consumer-engine.ts'
import type { ConsumerRecord } from './consumer-record.ts'
import type { PartitionRecords, RecordIterator } from './consumer-records.ts'
import type { TakenRecords } from '../fetch/fetch-buffer.ts'
import { watchEnds } from '../positions/partition-ends.ts'
import type { PartitionState } from '../positions/partition-state.ts'

export interface StreamOptions {
  /** Aborts the iteration: the wait for records rejects with the reason of the signal. */
  readonly signal?: AbortSignal
  /**
   * Ends the iteration when it has returned all records that the partitions had at its start; it
   * may also return later ones. With `read_committed` it waits for the transactions that were open
   * then. The partitions must come from `assign`.
   */
  readonly untilEnd?: boolean
}

interface Chunk<K, V> {
  readonly state: PartitionState
  readonly version: number
  readonly records: RecordIterator<K, V>
  readonly nextOffset: number
  readonly leaderEpoch: number
}

const WAIT_MS = 60_000

/**
 * Iterates over single records. When the caller requests the next record, the previous one counts
 * as processed: the position moves with every record, and rebalances happen between two records.
 * After a revocation, pause or seek, buffered records of the partition are not returned any more.
 * An iterator cannot tell `break` from an error, so the record at which a loop is left is returned
 * again, unless the loop has committed it.
 */
export class RecordStream<K, V>
  implements AsyncIterableIterator<ConsumerRecord<K, V>, undefined>, Reader
{
  readonly #engine: ConsumerEngine
  readonly #wrap: (taken: TakenRecords) => PartitionRecords<K, V>
  readonly #signal: AbortSignal | undefined
  /** Undefined until the ends are known. */
  #isAtEnd: (() => boolean) | undefined
  #chunk: Chunk<K, V> | undefined
  #hasBegun = false
  #isDone = false

  constructor(
    engine: ConsumerEngine,
    wrap: (taken: TakenRecords) => PartitionRecords<K, V>,
    options: StreamOptions,
  ) {
    this.#engine = engine
    this.#wrap = wrap
    this.#signal = options.signal
    if (options.untilEnd !== true) this.#isAtEnd = () => false
  }

  /**
   * Marks the previous record as processed and waits for the next one. The iteration is done when
   * the consumer closes, or with `untilEnd` at the end of the partitions. Rejects as
   * {@link Consumer.poll} does.
   */
  next(): Promise<IteratorResult<ConsumerRecord<K, V>, undefined>> {
    const chunk = this.#chunk
    if (chunk === undefined) return this.#slow()
    const { state } = chunk
    state.finish()
    const isTurnDue = this.#engine.isTurnDueAfterRecord()
    const isInterrupted =
      this.#engine.wakeup.hasRung || this.#engine.isClosing || this.#signal?.aborted === true
    const isCurrent = chunk.version === state.version && state.isReadable
    const record = isCurrent && !isTurnDue && !isInterrupted ? chunk.records.take() : undefined
    if (record === undefined) return this.#slow()
    state.handOut(record.offset + 1, record.leaderEpoch ?? -1)
    this.#engine.ownership.activity++
    return Promise.resolve({ done: false, value: record })
  }

  /** Ends the iteration, as `break` does. The current record does not count as processed. */
  async return(): Promise<IteratorResult<ConsumerRecord<K, V>, undefined>> {
    this.#isDone = true
    this.leave()
    return { done: true, value: undefined }
  }

  /** Returns this stream: it can be iterated only once. */
  [Symbol.asyncIterator](): this {
    return this
  }

  async #slow(): Promise<IteratorResult<ConsumerRecord<K, V>, undefined>> {
    const isClosedMeanwhile = this.#hasBegun && this.#engine.isClosing
    if (this.#isDone || isClosedMeanwhile) return { done: true, value: undefined }
    return await this.#engine.exclusively(this, async () => {
      this.#hasBegun = true
      try {
        const isAtEnd = (this.#isAtEnd ??= await watchEnds(this.#engine, this.#signal))
        for (;;) {
          const record = await this.#advance(isAtEnd)
          if (record !== undefined) return { done: false, value: record }
          if (this.#engine.isClosing || isAtEnd()) {
            this.#isDone = true
            return { done: true, value: undefined }
          }
        }
      } catch (error) {
        // If the iterator throws, the loop does not call `return`.
        this.leave()
        throw error
      }
    })
  }

  async #advance(isOver: () => boolean): Promise<ConsumerRecord<K, V> | undefined> {
    if (this.#chunk !== undefined) {
      this.#signal?.throwIfAborted()
      if (this.#engine.isTurnDue) await this.#engine.turn()
      const attention = this.#engine.attend()
      if (attention !== undefined) await attention
      this.#engine.fetcher.send()
      const record = this.#current()
      if (record !== undefined) return record
    }
    const options = {
      limit: Infinity,
      maxPartitions: 1,
      advance: false,
      timeoutMs: WAIT_MS,
      signal: this.#signal,
      isOver,
    }
    const [taken] = await this.#engine.collect(options)
    if (taken === undefined) return undefined
    const { state, nextOffset, leaderEpoch } = taken
    const partition = this.#wrap(taken)
    this.#chunk = {
      state,
      version: state.version,
      records: partition[Symbol.iterator](),
      nextOffset,
      leaderEpoch,
    }
    return this.#current()
  }

  /** The next record of the current chunk; undefined if there is none. */
  #current(): ConsumerRecord<K, V> | undefined {
    const chunk = this.#chunk
    if (chunk === undefined) return undefined
    const { state } = chunk
    if (chunk.version !== state.version || !state.isReadable) {
      this.leave()
      return undefined
    }
    const record = chunk.records.take()
    if (record === undefined) {
      if (chunk.nextOffset > state.position) state.advance(chunk.nextOffset, chunk.leaderEpoch)
      this.#chunk = undefined
    } else state.handOut(record.offset + 1, record.leaderEpoch ?? -1)
    return record
  }

  /**
   * Discards the current record and the remaining ones. They are fetched again by the next poll or
   * iteration.
   */
  leave(): void {
    const chunk = this.#chunk
    this.#chunk = undefined
    if (chunk !== undefined && chunk.version === chunk.state.version) chunk.state.drop()
  }
}
