import { orIncomplete } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import { DELETED_SUFFIX, offsetName, SEGMENT_SUFFIXES } from '../files/file-name.ts'
import type { LogConfig } from '../log-config.ts'
import { Segment } from './segment.ts'
import type { SegmentHome } from './segment.ts'
import { SegmentList } from './segment-list.ts'
import { ReplayDamage } from './replay-damage.ts'
import { StartMark } from './start-mark.ts'
import { UnflushedEnds } from './unflushed-ends.ts'

export interface SegmentedLogOptions {
  readonly home: SegmentHome
  readonly config: LogConfig
  /** A uniform integer below the bound, for `segment.jitter.ms`. */
  readonly randomBelow: (bound: number) => number
  /** Runs the function after a delay, unless the process ends first. */
  readonly later: (delayMs: number, run: () => void) => void
  /** Removes the files that exist, in the background. */
  readonly removeFiles: (paths: readonly string[]) => void
}

/**
 * A sequence of segments and its end offset (Kafka's LocalLog). It handles files and indexes, but
 * not producers, epochs or readers.
 */
export class SegmentedLog {
  readonly home: SegmentHome
  readonly segments = new SegmentList()
  readonly unflushedEnds: UnflushedEnds
  readonly startMark: StartMark
  readonly replayDamage: ReplayDamage
  config: LogConfig
  logEndOffset = 0
  /** All offsets below it are durable. */
  recoveryPoint = 0
  /** Files were created or renamed since the folder was synced. */
  folderDirty = false
  /** Counts truncations, so that a flush under way does not raise the recovery point past one. */
  truncations = 0
  readonly #options: SegmentedLogOptions
  /** The base offset of a segment that a roll has failed to create. Some of its files may exist. */
  #failedRollOffset: number | undefined

  constructor(options: SegmentedLogOptions) {
    this.#options = options
    this.home = options.home
    this.config = options.config
    this.unflushedEnds = new UnflushedEnds(options.home)
    this.startMark = new StartMark(options.home)
    this.replayDamage = new ReplayDamage(options.home, this.segments)
  }

  get active(): Segment {
    return this.segments.active
  }

  /**
   * Whether the next batches need a new segment: size, age by record time, full index, offset too
   * far from the base.
   */
  shouldRoll(bytes: number, maxTimestampMs: number, lastOffset: number, nowMs: number): boolean {
    const segment = this.active
    const { segmentBytes, cleanupPolicy, maxCompactionLagMs } = this.config
    // The cleaner does not reach the active segment (KIP-354).
    const lagMs = cleanupPolicy.includes('compact') ? maxCompactionLagMs : Infinity
    const segmentMs = Math.min(this.config.segmentMs, lagMs)
    if (segment.sizeBytes > segmentBytes - bytes) return true
    if (
      segment.sizeBytes > 0 &&
      segment.ageMs(nowMs, maxTimestampMs) >
        Math.min(segmentMs, Number.MAX_SAFE_INTEGER) - segment.jitterMs
    )
      return true
    return segment.offsetIndex.isFull || segment.timeIndex.isFull || !segment.canHold(lastOffset)
  }

  /**
   * A new active segment at `baseOffset` (at least the log end). An empty active segment of that
   * name is replaced.
   */
  roll(baseOffset: number, nowMs: number): Segment {
    const base = Math.max(baseOffset, this.logEndOffset)
    const { active } = this
    this.#undoFailedRoll()
    if (active.sizeBytes > 0 && this.config.cleanupPolicy.includes('compact')) {
      // Below the log end if the log was truncated within a gap.
      const endOffset = active.nextOffset()
      if (endOffset > this.recoveryPoint) this.unflushedEnds.add(endOffset)
    }
    if (active.baseOffset === base && active.sizeBytes === 0) {
      orIncomplete('A roll', () => {
        active.file.close()
        this.#removeFiles(base)
        this.segments.add(this.createSegment(base, nowMs))
        this.segments.remove(active)
      })
    } else {
      active.seal()
      this.#failedRollOffset = base
      this.segments.add(this.createSegment(base, nowMs))
      this.#failedRollOffset = undefined
      if (this.home.checks !== undefined) this.home.queue.whenDone(() => active.noteClosed())
    }
    this.logEndOffset = base
    return this.active
  }

  /** Comes before each change. At the next start, the empty segment would hide later records. */
  #undoFailedRoll(): void {
    if (this.#failedRollOffset === undefined) return
    this.#removeFiles(this.#failedRollOffset)
    this.#failedRollOffset = undefined
  }

  createSegment(baseOffset: number, nowMs: number): Segment {
    const { segmentJitterMs, segmentMs } = this.config
    const bound = Math.min(segmentJitterMs, segmentMs, 4294967296)
    const jitterMs = bound > 0 ? this.#options.randomBelow(bound) : 0
    this.folderDirty = true
    return Segment.create(this.home, baseOffset, this.config, nowMs, jitterMs)
  }

  append(bytes: Uint8Array, lastOffset: number): void {
    assert(
      lastOffset >= this.logEndOffset,
      () => `append up to ${lastOffset} below the log end ${this.logEndOffset}`,
    )
    assert(
      this.active.canHold(lastOffset),
      () => `offset ${lastOffset} does not fit into segment ${this.active.baseOffset}`,
    )
    this.#undoFailedRoll()
    if (!this.active.hasFiles) this.folderDirty = true
    this.active.append(bytes, this.config.indexIntervalBytes)
    this.logEndOffset = lastOffset + 1
  }

  /** Raises the recovery point: everything below `offset` is on the device. */
  flushedTo(offset: number): void {
    assert(
      offset <= this.logEndOffset,
      () => `recovery point ${offset} is past the log's end ${this.logEndOffset}`,
    )
    this.unflushedEnds.keepOnly(offset, this.logEndOffset)
    this.recoveryPoint = Math.max(this.recoveryPoint, offset)
  }

  /**
   * The offset from which files would not survive a loss of power, looking also at sealed segments
   * whose indexes were not synced.
   */
  get safeRecoveryPoint(): number {
    const segments = this.segments.all()
    for (let index = 0; index < segments.length - 1; index++) {
      const segment = segments[index] as Segment
      if (segment.isUnsafe(false)) return Math.min(this.recoveryPoint, segment.baseOffset)
    }
    return this.recoveryPoint
  }

  /**
   * Where recovery must begin after a crash. Not the log's end: the active segment's indexes are
   * not on the device, and once a later segment begins there, nothing would show that this one must
   * be read again.
   */
  get crashRecoveryPoint(): number {
    const safe = this.safeRecoveryPoint
    return this.active.sizeBytes > 0 && safe >= this.logEndOffset
      ? Math.max(this.active.baseOffset, this.logEndOffset - 1)
      : safe
  }

  /** Truncates to `offset`, which must be within the log. Returns the removed segments. */
  truncateTo(offset: number, nowMs: number, knownPosition?: number): Segment[] {
    assert(offset >= this.segments.first.baseOffset, 'a truncation keeps the first segment')
    const hadFailedRoll = this.#failedRollOffset !== undefined
    this.#undoFailedRoll()
    const removed = this.segments.all().filter((segment) => segment.baseOffset > offset)
    for (const segment of removed.toReversed()) this.removeNow(segment)
    this.unflushedEnds.keepOnly(this.recoveryPoint, offset)
    // Otherwise a loss of power could bring them back behind the shortened segment.
    if (removed.length > 0 || hadFailedRoll) this.home.disk.syncDirectory(this.home.folder.path)
    this.active.truncateTo(offset, nowMs, knownPosition)
    this.logEndOffset = offset
    this.recoveryPoint = Math.min(this.recoveryPoint, offset)
    this.#truncated(offset)
    return removed
  }

  /** Removes all segments and begins at `offset`. Returns what was removed. */
  truncateFullyAndStartAt(offset: number, nowMs: number): Segment[] {
    const removed = [...this.segments.all()]
    this.#undoFailedRoll()
    for (const segment of removed.toReversed()) {
      segment.file.close()
      this.#removeFiles(segment.baseOffset)
    }
    this.unflushedEnds.keepOnly(offset, offset)
    const first = this.createSegment(offset, nowMs)
    // Only now, since even a log whose disk has failed must have a segment.
    this.segments.clear()
    this.segments.add(first)
    this.logEndOffset = offset
    this.recoveryPoint = Math.min(this.recoveryPoint, offset)
    this.#truncated(offset)
    return removed
  }

  #truncated(offset: number): void {
    this.truncations++
    this.home.checks?.truncatedTo(offset)
  }

  nextTurn(run: () => void): void {
    this.#options.later(0, run)
  }

  /**
   * Takes segments out of the log: renamed `.deleted` now, removed after `file.delete.delay.ms`.
   */
  removeLater(segments: readonly Segment[]): void {
    assert(!segments.includes(this.active), 'retention keeps the active segment')
    for (const segment of segments) {
      this.segments.remove(segment)
      segment.file.close()
      // A file that stays would come back at the next start, with a gap behind it.
      orIncomplete('A deletion of segments', () => segment.rename(DELETED_SUFFIX))
    }
    this.folderDirty = true
    const names = segments.flatMap(({ baseOffset }) =>
      SEGMENT_SUFFIXES.map((suffix) => offsetName(baseOffset) + suffix + DELETED_SUFFIX),
    )
    this.removeFilesLater(names)
  }

  removeFilesLater(names: readonly string[]): void {
    if (names.length === 0) return
    this.#options.later(this.config.fileDeleteDelayMs, () =>
      this.#options.removeFiles(names.map((name) => `${this.home.folder.path}/${name}`)),
    )
  }

  /** The next segment's base, the log end for the last one. */
  endOf(index: number): number {
    return this.segments.at(index + 1)?.baseOffset ?? this.logEndOffset
  }

  /**
   * The position in `segment` of the first batch that is not below `bound`; its size if the bound
   * is beyond it.
   */
  boundPosition(segment: Segment, index: number, bound: number): number {
    if (bound >= this.logEndOffset || bound >= this.endOf(index)) return segment.sizeBytes
    return segment.positionOf(bound)
  }

  /** Takes a segment out of the log and removes its files at once. */
  removeNow(segment: Segment): void {
    this.segments.remove(segment)
    segment.file.close()
    this.#removeFiles(segment.baseOffset)
  }

  #removeFiles(baseOffset: number): void {
    const base = `${this.home.folder.path}/${offsetName(baseOffset)}`
    for (const suffix of SEGMENT_SUFFIXES) {
      if (this.home.disk.stat(base + suffix) !== undefined) this.home.disk.remove(base + suffix)
    }
    this.folderDirty = true
  }
}
