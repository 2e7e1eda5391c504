import type { Clock, Timer } from '@samsa/ports'

const KIB = 1024
/** There is a turn for each of these in the memory for turns. */
const TURN_BYTES = 4096 * KIB
const LEAST_TURN_BYTES = 1024 * KIB
const LEAST_KEPT_BYTES = 32 * KIB
/** While others wait, a reader fetches for this long, and has as long again to read the rest. */
const TURN_MS = 500
/** A turn begins with its first fetch, or at the latest after this time. */
const START_MS = 2000
const CHECK_MS = 50

/** One reader's part of a {@link SharedPrefetch}. */
export interface PrefetchShare {
  readonly hasTurn: boolean
  /** Whether it has a turn that is not about to end. */
  readonly mayFetchBacklog: boolean
  /** Its present `prefetch.max.bytes`. */
  readonly maxBytes: number
  /** The size of the fetched records that it may keep without a turn. */
  readonly keptBytes: number
  /** Takes a free turn, or joins the queue for one. */
  request(): void
  /** Notes that it fetches a backlog. */
  use(): void
  /** Ends its turn, if it has one. */
  release(): void
  /** Leaves for good. */
  close(): void
}

interface Reader {
  readonly changed: () => void
  /** The length of its turns so far. The reader with the least goes next. */
  usedMs: number
  beginsAtMs: number
}

/**
 * The memory for the fetched records of many readers on one event loop (ADR 0083). Equal parts would
 * not do, because a broker returns at least one batch. So readers with a backlog take turns, and
 * the others keep only a few records. A turn ends by the clock, whatever its reader waits for.
 */
export class SharedPrefetch {
  readonly #clock: Clock
  readonly #totalBytes: number
  readonly #maxTurns: number
  readonly #readers = new Set<Reader>()
  readonly #holders = new Set<Reader>()
  readonly #waiters = new Set<Reader>()
  /** That of the last reader that got a turn. An idle reader cannot save up more than a turn. */
  #usedMs = 0
  #check: Timer | undefined

  constructor(clock: Clock, totalBytes: number) {
    this.#clock = clock
    this.#totalBytes = totalBytes
    this.#maxTurns = Math.max(1, Math.floor(this.#bytesForTurns / TURN_BYTES))
  }

  /** The number of readers that wait for a turn. */
  get waiting(): number {
    return this.#waiters.size
  }

  /**
   * Adds a reader. `changed` is called soon after its wait has ended, or after its turn was taken
   * away. It must then free what exceeds `keptBytes`.
   */
  join(changed: () => void): PrefetchShare {
    const reader = { changed, usedMs: 0, beginsAtMs: 0 }
    const hasTurn = (): boolean => this.#holders.has(reader)
    const isEnding = (): boolean => this.waiting > 0 && this.#heldMs(reader) >= TURN_MS
    const keptBytes = (): number =>
      Math.max(LEAST_KEPT_BYTES, (this.#totalBytes - this.#bytesForTurns) / this.#readers.size)
    const turnBytes = (): number =>
      Math.max(LEAST_TURN_BYTES, this.#bytesForTurns / (this.#holders.size + this.waiting))
    this.#readers.add(reader)
    return {
      get hasTurn() {
        return hasTurn()
      },
      get mayFetchBacklog() {
        return hasTurn() && !isEnding()
      },
      get maxBytes() {
        // A response takes a quarter of a consumer's memory, so this lets it be kept.
        return hasTurn() ? turnBytes() : 3 * keptBytes()
      },
      get keptBytes() {
        return keptBytes()
      },
      request: () => this.#request(reader),
      use: () => void (reader.beginsAtMs = Math.min(reader.beginsAtMs, this.#clock.monotonicMs())),
      release: () => this.#release(reader),
      close: () => {
        this.#readers.delete(reader)
        this.#waiters.delete(reader)
        this.#release(reader)
      },
    }
  }

  get #bytesForTurns(): number {
    return 0.75 * this.#totalBytes
  }

  #heldMs({ beginsAtMs }: Reader): number {
    return Math.max(0, this.#clock.monotonicMs() - beginsAtMs)
  }

  #request(reader: Reader): void {
    const hasAsked = this.#holders.has(reader) || this.#waiters.has(reader)
    if (hasAsked || !this.#readers.has(reader)) return
    reader.usedMs = Math.max(reader.usedMs, this.#usedMs - TURN_MS)
    if (this.#holders.size < this.#maxTurns) return this.#grant(reader)
    this.#waiters.add(reader)
    this.#checkLater()
  }

  #grant(reader: Reader): void {
    this.#waiters.delete(reader)
    this.#holders.add(reader)
    this.#usedMs = Math.max(this.#usedMs, reader.usedMs)
    reader.beginsAtMs = this.#clock.monotonicMs() + START_MS
  }

  #release(reader: Reader): void {
    if (!this.#holders.delete(reader) || this.waiting === 0) return
    reader.usedMs += CHECK_MS + Math.min(2 * TURN_MS, this.#heldMs(reader))
    const next = this.#waiters
      .values()
      .reduce((least, waiter) => (waiter.usedMs < least.usedMs ? waiter : least))
    this.#grant(next)
    this.#clock.after(0, next.changed)
  }

  #checkLater(): void {
    this.#check ??= this.#clock.after(CHECK_MS, () => {
      this.#check = undefined
      for (const holder of this.#holders) {
        if (this.waiting === 0 || this.#heldMs(holder) < 2 * TURN_MS) continue
        this.#release(holder)
        holder.changed()
      }
      if (this.waiting > 0) this.#checkLater()
    })
  }
}
