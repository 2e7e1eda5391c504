import type { Clock } from '@samsa/ports'

const KIB = 1024
/** There is a turn for each of these in the memory for turns. */
const TURN_BYTES = 4096 * KIB
const LEAST_TURN_BYTES = 1024 * KIB
const LEAST_KEPT_BYTES = 32 * KIB
/**
 * Turns are measured in ticks, and only while others wait. On a crowded event loop ticks come late,
 * so a turn is still worth its fetches and its commit.
 */
const TICK_MS = 50
/** From its first fetch, a reader may fetch for this long. Then it reads what it has. */
const FETCHING_TICKS = 10
/** A reader loses its turn if it has not used it for this long. */
const STALLED_TICKS = 20
const MOST_TICKS = 60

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
  /** Notes that it fetches or takes records of a backlog. */
  use(): void
  /** Ends its turn, if it has one. */
  release(): void
  /** Leaves for good. */
  close(): void
}

interface Reader {
  readonly changed: () => void
  /** The length of its turns so far. The reader with the least goes next. */
  usedTicks: number
  /** The ticks of the first and the last use of its turn. */
  firstTick: number
  lastTick: number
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
  #usedTicks = 0
  #tick = 0
  #isCheckPending = false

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
    const reader = { changed, usedTicks: 0, firstTick: 0, lastTick: 0 }
    const hasTurn = (): boolean => this.#holders.has(reader)
    const isEnding = (): boolean => this.waiting > 0 && this.#heldTicks(reader) >= FETCHING_TICKS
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
      use: () => {
        reader.firstTick = Math.min(reader.firstTick, this.#tick)
        reader.lastTick = this.#tick
      },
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

  #heldTicks({ firstTick }: Reader): number {
    return Math.max(0, this.#tick - firstTick)
  }

  #request(reader: Reader): void {
    const hasAsked = this.#holders.has(reader) || this.#waiters.has(reader)
    if (hasAsked || !this.#readers.has(reader)) return
    reader.usedTicks = Math.max(reader.usedTicks, this.#usedTicks - FETCHING_TICKS)
    if (this.#holders.size < this.#maxTurns) return this.#grant(reader)
    this.#waiters.add(reader)
    this.#checkLater()
  }

  #grant(reader: Reader): void {
    this.#waiters.delete(reader)
    this.#holders.add(reader)
    this.#usedTicks = Math.max(this.#usedTicks, reader.usedTicks)
    reader.firstTick = Infinity
    reader.lastTick = this.#tick
  }

  #release(reader: Reader): void {
    if (!this.#holders.delete(reader) || this.waiting === 0) return
    reader.usedTicks += 1 + this.#heldTicks(reader)
    const next = this.#waiters
      .values()
      .reduce((least, waiter) => (waiter.usedTicks < least.usedTicks ? waiter : least))
    this.#grant(next)
    this.#clock.after(0, next.changed)
  }

  #checkLater(): void {
    if (this.#isCheckPending) return
    this.#isCheckPending = true
    this.#clock.after(TICK_MS, () => {
      this.#isCheckPending = false
      this.#tick++
      for (const holder of this.#holders) {
        const isOver =
          this.#tick - holder.lastTick >= STALLED_TICKS || this.#heldTicks(holder) >= MOST_TICKS
        if (this.waiting === 0 || !isOver) continue
        this.#release(holder)
        holder.changed()
      }
      if (this.waiting > 0) this.#checkLater()
    })
  }
}
