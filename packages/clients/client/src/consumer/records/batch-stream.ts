import type { ConsumerEngine, Reader } from '../consumer-engine.ts'
import type { BatchSize } from './batch-size.ts'
import type { PartitionRecords } from './consumer-records.ts'
import type { TakenRecords } from '../fetch/fetch-buffer.ts'
import { watchEnds } from '../positions/partition-ends.ts'
import type { PartitionState } from '../positions/partition-state.ts'
import type { StreamOptions } from './record-stream.ts'

const WAIT_MS = 60_000

/**
 * Iterates over batches: fetched records of one partition at a time. When the caller requests the
 * next batch, the previous one counts as processed. The batch at which a loop is left is returned
 * again, except for the records that the loop has committed.
 */
export class BatchStream<K, V>
  implements AsyncIterableIterator<PartitionRecords<K, V>, undefined>, Reader
{
  readonly #engine: ConsumerEngine
  readonly #wrap: (taken: TakenRecords) => PartitionRecords<K, V>
  readonly #size: BatchSize
  readonly #signal: AbortSignal | undefined
  /** Undefined until the ends are known. */
  #isAtEnd: (() => boolean) | undefined
  #handedOut:
    | {
        readonly state: PartitionState
        readonly version: number
        readonly count: number
        readonly atMs: number
      }
    | undefined
  #hasBegun = false
  #isDone = false

  constructor(
    engine: ConsumerEngine,
    wrap: (taken: TakenRecords) => PartitionRecords<K, V>,
    size: BatchSize,
    options: StreamOptions,
  ) {
    this.#engine = engine
    this.#wrap = wrap
    this.#size = size
    this.#signal = options.signal
    if (options.untilEnd !== true) this.#isAtEnd = () => false
  }

  /**
   * Marks the previous batch as processed and waits for the next one. The iteration is done when
   * the consumer closes, or with `untilEnd` at the end of the partitions. Rejects as
   * {@link Consumer.poll} does.
   */
  async next(): Promise<IteratorResult<PartitionRecords<K, V>, undefined>> {
    if (this.#handedOut !== undefined) {
      const { state, count, atMs } = this.#handedOut
      state.finish()
      this.#size.processed(count, this.#engine.nowMs - atMs)
    }
    this.#handedOut = undefined
    const isClosedMeanwhile = this.#hasBegun && this.#engine.isClosing
    if (this.#isDone || isClosedMeanwhile) return { done: true, value: undefined }
    return await this.#engine.exclusively(this, async () => {
      this.#hasBegun = true
      const isOver = (this.#isAtEnd ??= await watchEnds(this.#engine, this.#signal))
      const options = {
        limit: this.#size.limit,
        maxPartitions: 1,
        advance: false,
        timeoutMs: WAIT_MS,
        signal: this.#signal,
        isOver,
      }
      for (;;) {
        const [taken] = await this.#engine.collect(options)
        if (taken !== undefined) {
          const { state, nextOffset, leaderEpoch } = taken
          state.handOut(nextOffset, leaderEpoch)
          this.#handedOut = {
            state,
            version: state.version,
            count: taken.count,
            atMs: this.#engine.nowMs,
          }
          return { done: false, value: this.#wrap(taken) }
        }
        if (this.#engine.isClosing || isOver()) {
          this.#isDone = true
          return { done: true, value: undefined }
        }
      }
    })
  }

  /** Ends the iteration, as `break` does. The current batch does not count as processed. */
  async return(): Promise<IteratorResult<PartitionRecords<K, V>, undefined>> {
    this.leave()
    this.#isDone = true
    return { done: true, value: undefined }
  }

  /** Returns this stream: it can be iterated only once. */
  [Symbol.asyncIterator](): this {
    return this
  }

  /** Discards the current batch. It is fetched again by the next poll or iteration. */
  leave(): void {
    const handedOut = this.#handedOut
    this.#handedOut = undefined
    if (handedOut !== undefined && handedOut.version === handedOut.state.version)
      handedOut.state.drop()
  }
}
