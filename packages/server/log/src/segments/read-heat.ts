/** The bytes that all logs of a node have written. It measures the age of a segment's data. */
export interface WrittenBytes {
  total: number
  /** What was written before this total may have left the page cache early. */
  evictedBelow?: number
}

/** Data written within this many bytes is assumed to be in the page cache. */
const RECENT_BYTES = 1024 * 1024 * 1024
/** A read from the page cache is never slower, one from a device hardly faster. */
const CACHED_READ_MS = 1
/** A synchronous read slower than this has waited for a device, or for a core. */
const STALLED_READ_MS = 4
/** This one shows that the cache is smaller than assumed, or was emptied. */
const EVICTED_READ_MS = 20
/** Reads in a thread that must be fast one after another before reads are synchronous again. */
const FAST_READS = { first: 8, most: 1024 }
/** More than one read-ahead of the system serves. */
const READS_IN_DOUBT = 32

/**
 * Guesses which bytes of a segment are in the page cache, where the system does not report it.
 * Recently written ones are hot. Beyond that it learns: several fast reads in a row make a segment
 * hot (a consumer catches up in cached data), and one stall makes it cold. Each stall doubles the
 * reads that it takes, since read-ahead makes some fast on any disk.
 */
export class ReadHeat {
  readonly #written: WrittenBytes
  // Two marks: the bytes from such a position on were written after the node's total was that.
  #olderPosition = 0
  #olderTotal = -Infinity
  #newerPosition = 0
  #newerTotal = -Infinity
  #fastReads = 0
  /** Counts down the reads after one that has waited long. */
  #readsInDoubt = 0
  #neededReads = FAST_READS.first

  constructor(written: WrittenBytes) {
    this.#written = written
  }

  wrote(position: number, bytes: number): void {
    if (!this.#isWithin(this.#newerTotal, RECENT_BYTES / 2) || position < this.#newerPosition) {
      this.#olderPosition = this.#newerPosition
      this.#olderTotal = this.#newerTotal
      this.#newerPosition = position
      this.#newerTotal = this.#written.total
    }
    this.#written.total += bytes
  }

  isHot(position: number): boolean {
    return (
      this.#fastReads >= this.#neededReads ||
      (position >= this.#newerPosition && this.#isWithin(this.#newerTotal, RECENT_BYTES)) ||
      (position >= this.#olderPosition && this.#isWithin(this.#olderTotal, RECENT_BYTES))
    )
  }

  /**
   * Whether the device is being read. The system then also reports pages as cached that its
   * read-ahead has only asked for.
   */
  get isLoading(): boolean {
    return this.#readsInDoubt > 0
  }

  readNow(durationMs: number): void {
    this.#noteWait(durationMs)
    if (durationMs < STALLED_READ_MS) return
    if (this.#fastReads >= this.#neededReads)
      this.#neededReads = Math.min(FAST_READS.most, 2 * this.#neededReads)
    else if (durationMs >= EVICTED_READ_MS) this.#written.evictedBelow = this.#written.total
    this.#fastReads = 0
    this.#olderTotal = this.#newerTotal = -Infinity
  }

  readCold(durationMs: number): void {
    this.#noteWait(durationMs)
    this.#fastReads = durationMs < CACHED_READ_MS ? this.#fastReads + 1 : 0
  }

  #noteWait(durationMs: number): void {
    this.#readsInDoubt =
      durationMs >= EVICTED_READ_MS ? READS_IN_DOUBT : Math.max(0, this.#readsInDoubt - 1)
  }

  #isWithin(markTotal: number, bytes: number): boolean {
    const { total, evictedBelow = 0 } = this.#written
    return markTotal >= evictedBelow && total - markTotal < bytes
  }
}
