import type { LeaderEpochs } from '../partition/leader-epochs.ts'
import { isGivenUp } from './segment-health.ts'
import type { ReadChecks, Segment } from '../segments/segment.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'
import type { SequenceBounds } from './batch-sequence.ts'

/**
 * Records are trusted for at most this time after they were appended. In a log that is read
 * regularly, they are for at least half of it.
 */
const FRESH_MS = 10 * 60_000

interface Mark {
  /** The records from here on were appended after `timeMs`. */
  offset: number
  readonly timeMs: number
}

/**
 * Decides which reads of a log are checked. Records that this process has just appended were
 * checked then, and are still in the page cache: they are sent without a copy. All others may have
 * come from the device (docs/internals/adr/0042).
 */
export class LogReadChecks implements ReadChecks {
  readonly #log: SegmentedLog
  readonly #epochs: LeaderEpochs
  readonly #onSuspect: (segment: Segment) => void
  #older: Mark
  #newer: Mark

  constructor(log: SegmentedLog, epochs: LeaderEpochs, onSuspect: (segment: Segment) => void) {
    this.#log = log
    this.#epochs = epochs
    this.#onSuspect = onSuspect
    this.#older = this.#newer = this.#markNow()
  }

  isFresh(segment: Segment, offset: number): boolean {
    const nowMs = this.#log.home.monotonicMs()
    // The marks move when they are used, so that appends do not pay for them.
    if (nowMs - this.#newer.timeMs > FRESH_MS / 2)
      [this.#older, this.#newer] = [this.#newer, this.#markNow()]
    if (nowMs - this.#older.timeMs > FRESH_MS) this.#older = this.#newer
    if (offset < this.#older.offset) return false
    if (segment === this.#log.active) return true
    const { closedModifiedMs } = segment.health
    return closedModifiedMs !== undefined && closedModifiedMs === segment.modifiedMs
  }

  distrust(segment: Segment): void {
    if (segment === this.#log.active) this.#older = this.#newer = this.#markNow()
    else segment.health.closedModifiedMs = undefined
  }

  get awaitsTransactions(): boolean {
    return !this.#log.replayDamage.segments.every(({ health }) => isGivenUp(health))
  }

  truncatedTo(offset: number): void {
    for (const mark of [this.#older, this.#newer]) mark.offset = Math.min(mark.offset, offset)
  }

  suspect(segment: Segment, offset?: number): void {
    if (offset !== undefined) segment.health.suspectOffsets.add(offset)
    this.#onSuspect(segment)
  }

  boundsOf(segment: Segment): SequenceBounds {
    const endOffset = this.#log.endOf(this.#log.segments.floorIndex(segment.baseOffset))
    const { hasGaps, ignoresEpochs } = segment.health
    return {
      endOffset,
      hasGaps: hasGaps || this.#log.config.cleanupPolicy.includes('compact'),
      epochs: ignoresEpochs ? [] : this.#epochs.entries,
    }
  }

  #markNow(): Mark {
    return { offset: this.#log.logEndOffset, timeMs: this.#log.home.monotonicMs() }
  }
}
