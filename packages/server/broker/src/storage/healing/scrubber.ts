import type { DynamicBrokerConfig } from '@samsa/config'
import type { ClosedSegment, LogStore, PartitionLog } from '@samsa/log'
import type { Clock, Random, Timer } from '@samsa/ports'
import { IoThrottle } from '../cleaner/io-throttle.ts'
import type { HealingCounts } from './healing-counts.ts'

/** The longest pause between two searches for segments that are due. */
const SEARCH_INTERVAL_MS = 60_000
const LOGS_PER_TURN = 200
/**
 * Above this traffic of clients the broker is not idle, and the scrubber is slower by
 * `BUSY_FACTOR`. It does not stop, or it might never finish.
 */
const BUSY_BYTES_PER_SECOND = 16 * 1024 * 1024
const BUSY_FACTOR = 8

export interface ScrubberOptions {
  readonly clock: Clock
  readonly random: Random
  readonly store: LogStore
  readonly counts: HealingCounts
  readonly config: DynamicBrokerConfig
  /** The bytes that clients have written and read so far. */
  readonly trafficBytes: () => number
  readonly onDamaged: (segment: ClosedSegment) => void
}

/**
 * Checks every closed segment once after the start or its roll, and again after each
 * `log.scrub.interval.ms`; one segment at a time.
 */
export class Scrubber {
  readonly #options: ScrubberOptions
  readonly #throttle: IoThrottle
  readonly #checkedMs = new WeakMap<ClosedSegment, number>()
  #logs: PartitionLog[] = []
  #segments: ClosedSegment[] = []
  #traffic = { bytes: 0, timeMs: 0, isBusy: false }
  #timer: Timer | undefined
  #isWaiting = false
  #isStopped = false

  constructor(options: ScrubberOptions, delayMs: number) {
    this.#options = options
    this.#throttle = new IoThrottle(1, () => options.clock.monotonicMs())
    this.#wait(delayMs)
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  /** Applies changed settings now if no pass is running. */
  wake(): void {
    if (this.#isWaiting) this.#wait(0)
  }

  #wait(delayMs: number): void {
    this.#isWaiting = true
    this.#later(delayMs, () => {
      this.#isWaiting = false
      const logs = Array.from(this.#options.store.logs()).filter(
        ({ segmentCount, isFuture }) => segmentCount > 1 && !isFuture,
      )
      // A broker that is restarted more often than a pass takes must not always check the same
      // logs.
      const first = logs.length > 1 ? this.#options.random.below(logs.length) : 0
      this.#logs = [...logs.slice(first), ...logs.slice(0, first)]
      this.#next()
    })
  }

  #next(): void {
    const { clock, store, config, counts, onDamaged } = this.#options
    const intervalMs = config.current.get('log.scrub.interval.ms')
    const isDue = (segment: ClosedSegment): boolean =>
      (this.#checkedMs.get(segment) ?? -Infinity) + intervalMs <= clock.monotonicMs()
    for (let searched = 0; this.#segments.length === 0; searched++) {
      if (searched === LOGS_PER_TURN) return this.#later(0, () => this.#next())
      const log = this.#logs.pop()
      if (log === undefined) return this.#wait(Math.min(intervalMs, SEARCH_INTERVAL_MS))
      this.#segments = store.integrity.closedSegments(log).filter(isDue)
    }
    const segment = this.#segments.pop() as ClosedSegment
    let pauseMs = 0
    segment.scan(
      (bytes) => (pauseMs = this.#pace(bytes)),
      (result) => {
        if (result !== undefined) {
          this.#checkedMs.set(segment, clock.monotonicMs())
          counts.scrubbedSegments++
          if (result.damage.length + result.damagedIndexes.length > 0) onDamaged(segment)
        }
        this.#later(pauseMs, () => this.#next())
      },
    )
  }

  #pace(bytes: number): number {
    const { clock, config, counts, trafficBytes } = this.#options
    counts.scrubbedBytes += bytes
    const timeMs = clock.monotonicMs()
    const seconds = (timeMs - this.#traffic.timeMs) / 1000
    if (seconds >= 1) {
      const isBusy = (trafficBytes() - this.#traffic.bytes) / seconds > BUSY_BYTES_PER_SECOND
      this.#traffic = { bytes: trafficBytes(), timeMs, isBusy }
    }
    this.#throttle.bytesPerSecond =
      config.current.get('log.scrub.bytes.per.second') / (this.#traffic.isBusy ? BUSY_FACTOR : 1)
    return this.#throttle.delayAfter(bytes)
  }

  #later(delayMs: number, run: () => void): void {
    this.#timer?.cancel()
    if (!this.#isStopped) this.#timer = this.#options.clock.after(delayMs, run)
  }
}
