import { DiskError, isPassing, orIncomplete } from '@samsa/ports'
import type { Disk } from '@samsa/ports'
import { batchHeader } from '@samsa/protocol'
import { unlessThrown } from '@samsa/stdx'
import {
  OFFSET_INDEX_SUFFIX,
  offsetName,
  SEGMENT_SUFFIXES,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-name.ts'
import type { SegmentName } from '../files/file-name.ts'
import { SegmentHealth } from '../integrity/segment-health.ts'
import type { EarlyIndexWrites } from './early-index-writes.ts'
import { IndexFile } from './index-file.ts'
import { MAX_RELATIVE_OFFSET, OffsetIndex } from './offset-index.ts'
import { RecentBatches } from './recent-batches.ts'
import { ReadHeat } from './read-heat.ts'
import type { WrittenBytes } from './read-heat.ts'
import { SegmentFile } from './segment-file.ts'
import type { OpenFiles } from '../files/open-files.ts'
import type { DirectoryQueue } from '../queue/queue-api.ts'
import { TimeIndex } from './time-index.ts'
import type { TimestampOffset } from './time-index.ts'
import { TransactionIndex } from './transaction-index.ts'
import type { SequenceBounds } from '../integrity/batch-sequence.ts'

/**
 * Index entries are written to the files when this many wait: a page of the offset index. They may
 * be written early when an eighth of them waits.
 */
const ENTRIES_PER_WRITE = 512
/** Readers this near to the end do not ask the system, which costs as much as their read. */
const TAIL_BYTES = 64 * 1024

/**
 * Where the segments of one log live; shared by them, so that a rename of the folder reaches all.
 */
export interface SegmentHome {
  readonly disk: Disk
  readonly queue: DirectoryQueue
  readonly openFiles: OpenFiles
  readonly folder: { readonly path: string }
  readonly written: WrittenBytes
  readonly earlyIndexWrites: EarlyIndexWrites
  readonly monotonicMs: () => number
  /** Set once the log is loaded, if its reads are checked. */
  checks?: ReadChecks
}

/** Decides which reads of a log are checked for damage, and takes the reports of damage. */
export interface ReadChecks {
  /**
   * Whether the records from `offset` on are new, and no other program has written to their file.
   */
  isFresh(segment: Segment, offset: number): boolean
  /**
   * A part of the segment has left the page cache. Read-ahead may bring other parts back, so being
   * cached proves nothing any more.
   */
  distrust(segment: Segment): void
  /**
   * Whether it is unknown which transactions were aborted, until damaged batches that a replay has
   * missed are repaired or given up.
   */
  readonly awaitsTransactions: boolean
  /** Reports damage. With an offset, reads from there wait until the segment has been examined. */
  suspect(segment: Segment, offset?: number): void
  truncatedTo(offset: number): void
  /** The offsets and epochs that the batches of the segment may have. */
  boundsOf(segment: Segment): SequenceBounds
}

export interface SegmentLimits {
  readonly segmentIndexBytes: number
  readonly indexIntervalBytes: number
}

export interface BatchPosition {
  readonly position: number
  readonly sizeBytes: number
}

/**
 * A `.log` file with its indexes: all batches from `baseOffset` to the next segment's (Kafka's
 * LogSegment).
 */
export class Segment {
  readonly baseOffset: number
  file: SegmentFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  readonly transactionIndex: TransactionIndex
  readonly jitterMs: number
  sizeBytes: number
  createdMs: number
  /** Bytes of this segment were written or cut since its last fdatasync. */
  isDirty = false
  /** Whether its bytes are likely in the page cache. */
  readonly heat: ReadHeat
  /** The index files were written since their last fdatasync; only a sealed segment's matter. */
  indexesDirty = false
  /** An fdatasync is under way: what it covers is not safe yet. */
  isSyncing = false
  readonly recent = new RecentBatches()
  #health: SegmentHealth | undefined
  readonly #home: SegmentHome
  readonly #name: SegmentName
  readonly #segmentIndexBytes: number
  readonly #indexIntervalBytes: number
  /**
   * The index files have room for more entries. After a start that is made when first needed: most
   * partitions stay idle.
   */
  #indexesHaveRoom = false
  /** Has no files yet. */
  #isNew = false
  #bytesSinceIndexEntry = 0
  /**
   * Largest timestamp and the last offset of its batch; undefined until the time index was asked.
   */
  #largest: { timestampMs: number; offset: number } | undefined
  /**
   * The first batch's largest timestamp: rolling by time counts from it. undefined: not read yet.
   */
  #firstTimestampMs: number | undefined

  constructor(
    home: SegmentHome,
    baseOffset: number,
    limits: SegmentLimits,
    state: {
      sizeBytes: number
      createdMs: number
      jitterMs: number
      hasTransactionIndex: boolean
      suffix?: string
    },
  ) {
    const name = { base: offsetName(baseOffset), suffix: state.suffix ?? '' }
    const indexFile = (kind: string): IndexFile => new IndexFile(home.disk, home.folder, name, kind)
    this.baseOffset = baseOffset
    this.#home = home
    this.#name = name
    this.heat = new ReadHeat(home.written)
    this.#segmentIndexBytes = limits.segmentIndexBytes
    this.#indexIntervalBytes = limits.indexIntervalBytes
    this.file = new SegmentFile(home.disk, home.openFiles, home.folder, name)
    this.offsetIndex = new OffsetIndex(
      indexFile(OFFSET_INDEX_SUFFIX),
      baseOffset,
      limits.segmentIndexBytes,
    )
    this.timeIndex = new TimeIndex(
      indexFile(TIME_INDEX_SUFFIX),
      baseOffset,
      limits.segmentIndexBytes,
    )
    this.transactionIndex = new TransactionIndex(
      indexFile(TRANSACTION_INDEX_SUFFIX),
      !state.hasTransactionIndex,
    )
    this.sizeBytes = state.sizeBytes
    this.createdMs = state.createdMs
    this.jitterMs = state.jitterMs
  }

  /**
   * A new, empty segment. At offset 0 its files are made by the first append, since most partitions
   * of a large cluster stay empty; further on its name may be the only sign of where the log ends.
   */
  static create(
    home: SegmentHome,
    baseOffset: number,
    limits: SegmentLimits,
    nowMs: number,
    jitterMs: number,
  ): Segment {
    const segment = new Segment(home, baseOffset, limits, {
      sizeBytes: 0,
      createdMs: nowMs,
      jitterMs,
      hasTransactionIndex: false,
    })
    segment.#largest = { timestampMs: -1, offset: baseOffset }
    segment.#isNew = true
    try {
      if (baseOffset > 0) segment.#makeFiles()
    } catch (error) {
      segment.file.close()
      throw error
    }
    return segment
  }

  /** The files get their usual names. */
  dropSuffix(): void {
    const { disk, folder } = this.#home
    const base = `${folder.path}/${this.#name.base}`
    for (const kind of SEGMENT_SUFFIXES) {
      if (disk.stat(base + kind + this.#name.suffix) !== undefined)
        disk.rename(base + kind + this.#name.suffix, base + kind)
    }
    this.#name.suffix = ''
  }

  get health(): SegmentHealth {
    return (this.#health ??= new SegmentHealth())
  }

  /**
   * A repair has renamed another `.log` file into place. Readers that have retained the old one
   * keep it.
   */
  fileReplaced(sizeBytes: number): void {
    this.file.close()
    this.file = new SegmentFile(
      this.#home.disk,
      this.#home.openFiles,
      this.#home.folder,
      this.#name,
    )
    this.sizeBytes = sizeBytes
    this.recent.clear()
    this.health.damage = []
  }

  /** The same for the offset and time indexes of a sealed segment. */
  indexesReplaced(): void {
    this.unloadIndexes()
    this.#largest = undefined
    this.#firstTimestampMs = undefined
  }

  /**
   * Something of this segment may not survive a loss of power. The indexes of the active one are
   * rebuilt, so they do not count.
   */
  isUnsafe(isActive: boolean): boolean {
    return this.isDirty || this.isSyncing || (!isActive && this.indexesDirty)
  }

  monotonicMs(): number {
    return this.#home.monotonicMs()
  }

  /** Whether a range is probably in the page cache. */
  isWarm(position: number, length: number): boolean {
    const isHot = this.heat.isHot(position)
    const left = this.sizeBytes - position
    if (left <= 0 || (isHot && left < TAIL_BYTES)) return true
    if (this.heat.isLoading) return false
    return this.file.isCached(position, Math.min(length, left)) ?? isHot
  }

  get hasFiles(): boolean {
    return !this.#isNew
  }

  canHold(offset: number): boolean {
    const relative = offset - this.baseOffset
    return relative >= 0 && relative <= MAX_RELATIVE_OFFSET
  }

  /**
   * Writes whole batches at the end with one call, then notes them in the indexes.
   * On a disk error nothing is counted: recovery truncates the partial write.
   */
  append(bytes: Uint8Array, indexIntervalBytes: number): void {
    if (this.#isNew) this.#makeFiles()
    if (!this.#indexesHaveRoom) this.#makeRoom()
    this.file.get().write([bytes], this.sizeBytes)
    this.isDirty = true
    this.heat.wrote(this.sizeBytes, bytes.length)
    this.#noteBatches(bytes, indexIntervalBytes)
  }

  /** Indexes the batches that begin at the current end. */
  #noteBatches(bytes: Uint8Array, indexIntervalBytes: number): void {
    const unindexedBytes = this.#bytesSinceIndexEntry + bytes.length
    for (let at = 0; at < bytes.length;) {
      const sizeBytes = batchHeader.sizeBytes(bytes, at)
      this.noteBatch(bytes, at, sizeBytes, indexIntervalBytes)
      at += sizeBytes
    }
    const hasNewEntries = this.#bytesSinceIndexEntry < unindexedBytes
    if (!hasNewEntries) return
    const { unwrittenCount, count } = this.offsetIndex
    try {
      if (unwrittenCount >= ENTRIES_PER_WRITE) this.writeIndexes()
      else if (unwrittenCount >= count >>> 3) this.writeIndexesEarly()
    } catch (error) {
      // The batches are written and noted. Their entries can wait for the next ones.
      if (!(error instanceof DiskError && isPassing(error))) throw error
    }
  }

  noteBatch(bytes: Uint8Array, at: number, sizeBytes: number, indexIntervalBytes: number): void {
    const baseOffset = batchHeader.baseOffset(bytes, at)
    const lastOffset = baseOffset + batchHeader.lastOffsetDelta(bytes, at)
    const maxTimestamp = batchHeader.maxTimestamp(bytes, at)
    const position = this.sizeBytes
    const largest = (this.#largest ??= { ...this.timeIndex.lastEntry })
    // In place, since a new object would outlive the young generation in a slow partition.
    if (maxTimestamp > largest.timestampMs) {
      largest.timestampMs = maxTimestamp
      largest.offset = lastOffset
    }
    if (position === 0) this.#firstTimestampMs = maxTimestamp
    if (this.#bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(lastOffset, position)
      this.timeIndex.maybeAppend(largest.timestampMs, largest.offset)
      this.#bytesSinceIndexEntry = 0
    }
    this.#bytesSinceIndexEntry += sizeBytes
    this.sizeBytes = position + sizeBytes
    this.recent.add(baseOffset, position)
  }

  /** Writes entries that could still wait, unless the node has done that too often lately. */
  writeIndexesEarly(): void {
    if (this.offsetIndex.unwrittenCount > 0 && this.#home.earlyIndexWrites.admit())
      this.writeIndexes()
    else this.transactionIndex.writeOut()
  }

  writeIndexes(): void {
    this.transactionIndex.writeOut()
    if (this.offsetIndex.unwrittenCount === 0 && this.timeIndex.unwrittenCount === 0) return
    this.offsetIndex.writeOut()
    this.timeIndex.writeOut()
    this.indexesDirty = true
  }

  /** Whether `largest` reads no file. */
  get knowsLargest(): boolean {
    return this.#largest !== undefined || this.timeIndex.isLoaded
  }

  get largest(): TimestampOffset {
    return (this.#largest ??= this.timeIndex.lastEntry)
  }

  /** The largest record timestamp, or the file's time of change where records have none. */
  get largestTimestampMs(): number {
    const { timestampMs } = this.largest
    return timestampMs >= 0 ? timestampMs : this.modifiedMs
  }

  /**
   * The timestamp of the batch that the time index names as the newest, or the file's time of
   * change if damage hides that batch.
   */
  newestBatchTimestampMs(): number {
    let timestampMs: number | undefined
    this.file.scanHeaders(
      this.positionOf(this.largest.offset),
      this.sizeBytes,
      (bytes, at, start) => {
        const isDamaged =
          this.#health?.damage.some(({ position, end }) => position <= start && start < end) ===
          true
        if (!isDamaged) timestampMs = batchHeader.maxTimestamp(bytes, at)
        return false
      },
    )
    return timestampMs ?? this.modifiedMs
  }

  get modifiedMs(): number {
    return this.#home.disk.stat(this.file.path)?.modifiedMs ?? 0
  }

  /** Notes the time of the last write of a sealed segment. Without it, its reads are checked. */
  noteClosed(): void {
    const isUntouched = !this.file.isClosed && (this.#health?.damage.length ?? 0) === 0
    if (isUntouched) this.health.closedModifiedMs = unlessThrown(() => this.modifiedMs)
  }

  /** How long this segment has been filling, by record time where records have it. */
  ageMs(nowMs: number, recordTimestampMs: number): number {
    const first = this.firstTimestampMs
    return first >= 0 ? recordTimestampMs - first : nowMs - this.createdMs
  }

  get firstTimestampMs(): number {
    if (this.#firstTimestampMs !== undefined) return this.#firstTimestampMs
    let first = -1
    this.file.scanHeaders(0, this.sizeBytes, (bytes, at) => {
      first = batchHeader.maxTimestamp(bytes, at)
      return false
    })
    if (this.sizeBytes > 0) this.#firstTimestampMs = first
    return first
  }

  /**
   * The batch that holds `offset`, or the first one after it; undefined if the segment ends before.
   */
  find(offset: number): BatchPosition | undefined {
    const known = this.recent.positionOf(offset)
    if (known > 0) return { position: known, sizeBytes: this.file.batchSizeAt(known) }
    let found: BatchPosition | undefined
    this.file.scanHeaders(
      this.indexedPosition(offset),
      this.sizeBytes,
      (bytes, at, position, sizeBytes) => {
        if (batchHeader.lastOffset(bytes, at) < offset) return true
        found = { position, sizeBytes }
        return false
      },
    )
    return found
  }

  /** Where the last indexed batch that ends at or below `offset` begins; 0 if there is none. */
  indexedPosition(offset: number): number {
    for (
      let entry = this.offsetIndex.floor(offset);
      entry !== undefined;
      entry = this.offsetIndex.floor(entry.lastOffset - 1)
    ) {
      if (this.#lastOffsetAt(entry.position) === entry.lastOffset) return entry.position
      const { checks } = this.#home
      if (checks === undefined) {
        this.rebuildIndexes()
        return this.offsetIndex.floor(offset)?.position ?? 0
      }
      // The batch may be the damaged one. A scan decides that, and until then an earlier entry
      // serves.
      if (this.health.damage.length === 0) checks.suspect(this)
    }
    return 0
  }

  #lastOffsetAt(position: number): number | undefined {
    let lastOffset: number | undefined
    this.file.scanHeaders(position, this.sizeBytes, (bytes, at) => {
      lastOffset = batchHeader.lastOffset(bytes, at)
      return false
    })
    return lastOffset
  }

  /** Rebuilds the offset and time indexes from the batch headers. The transaction index is kept. */
  rebuildIndexes(): void {
    const end = this.sizeBytes
    this.offsetIndex.reset()
    this.timeIndex.reset()
    this.recent.clear()
    this.sizeBytes = 0
    this.#bytesSinceIndexEntry = 0
    this.#largest = { timestampMs: -1, offset: this.baseOffset }
    this.#indexesHaveRoom = false
    orIncomplete('A rebuild of indexes', () =>
      this.file.scanHeaders(0, end, (bytes, at, _position, sizeBytes) => {
        this.noteBatch(bytes, at, sizeBytes, this.#indexIntervalBytes)
        return true
      }),
    )
    this.sizeBytes = end
    this.indexesDirty = true
    this.writeIndexes()
  }

  /** The position of that batch without looking at its size; the segment's end if there is none. */
  positionOf(offset: number): number {
    const known = this.recent.positionOf(offset)
    // The first header is always read, so that a reader notices a file that was overwritten.
    return known > 0 ? known : (this.find(offset)?.position ?? this.sizeBytes)
  }

  /** The first offset of the batch that holds `offset`; `offset` itself if no batch does. */
  batchStartOffset(offset: number): number {
    let start = offset
    this.file.scanHeaders(this.positionOf(offset), this.sizeBytes, (bytes, at) => {
      const baseOffset = batchHeader.baseOffset(bytes, at)
      if (baseOffset >= this.baseOffset && baseOffset < offset) start = baseOffset
      return false
    })
    return start
  }

  /**
   * Where the batch with the byte at `position` begins; -1 if the index does not have that batch.
   * It is noted for the reader's next fetch.
   */
  startOfBatchAt(position: number): number {
    const entry = this.offsetIndex.floorByPosition(position)
    let found = -1
    if (entry === undefined) return found
    this.file.scanHeaders(entry.position, this.sizeBytes, (bytes, at, start, sizeBytes) => {
      if (batchHeader.lastOffset(bytes, at) === entry.lastOffset && start + sizeBytes > position) {
        found = start
        this.recent.add(batchHeader.baseOffset(bytes, at), start)
      }
      return false
    })
    return found
  }

  /** Whether the batches are contiguous from the position of `offset` to the end. */
  isWholeFrom(offset: number): boolean {
    return (
      this.file.scanHeaders(this.indexedPosition(offset), this.sizeBytes, () => true) >=
      this.sizeBytes
    )
  }

  /** The offset after the last batch. */
  nextOffset(): number {
    let next = this.baseOffset
    this.file.scanHeaders(
      this.indexedPosition(this.offsetIndex.lastOffset),
      this.sizeBytes,
      (bytes, at) => {
        next = batchHeader.lastOffset(bytes, at) + 1
        return true
      },
    )
    return next
  }

  /**
   * Keeps the batches below `offset`, which end at `knownPosition` if that is given. Returns the
   * number of bytes removed.
   */
  truncateTo(offset: number, nowMs: number, knownPosition?: number): number {
    if (this.#isNew) return 0
    const position = knownPosition ?? this.positionOf(offset)
    const cut = this.sizeBytes - position
    this.offsetIndex.truncateTo(offset)
    this.timeIndex.truncateTo(offset)
    this.transactionIndex.truncateTo(offset)
    this.#makeRoom()
    this.file.get().truncate(position)
    this.sizeBytes = position
    this.recent.clear()
    this.#health = undefined
    this.#firstTimestampMs = undefined
    if (position === 0) this.createdMs = nowMs
    this.#bytesSinceIndexEntry = 0
    this.#largest = this.#largestAfterCut()
    this.isDirty = true
    this.indexesDirty = true
    return cut
  }

  /**
   * A later segment takes over: the last time entry is written and the indexes lose their unused
   * room.
   */
  seal(): void {
    if (this.#isNew) this.#makeFiles()
    const { timestampMs, offset } = this.largest
    this.timeIndex.maybeAppend(timestampMs, offset)
    this.offsetIndex.trim()
    this.timeIndex.trim()
    this.transactionIndex.writeOut()
    this.indexesDirty = true
    this.#indexesHaveRoom = false
  }

  /** Empties the indexes before recovery reads the segment again. */
  resetForRecovery(): void {
    this.offsetIndex.reset()
    this.timeIndex.reset()
    this.transactionIndex.reset()
    this.recent.clear()
    this.sizeBytes = 0
    this.#bytesSinceIndexEntry = 0
    this.#largest = { timestampMs: -1, offset: this.baseOffset }
    this.#firstTimestampMs = undefined
    this.#indexesHaveRoom = false
    this.isDirty = true
    this.indexesDirty = true
  }

  /**
   * The active segment of a log that is closed cleanly: as sealed, if anything was written since it
   * was opened.
   */
  finish(): void {
    if (this.#isNew) return
    const hasUnwrittenEntries =
      this.offsetIndex.unwrittenCount > 0 || this.timeIndex.unwrittenCount > 0
    if (this.#indexesHaveRoom || hasUnwrittenEntries) this.seal()
  }

  /** Gives the memory of a sealed segment's indexes back; they are read again when needed. */
  unloadIndexes(): void {
    this.offsetIndex.unload()
    this.timeIndex.unload()
  }

  #makeFiles(): void {
    const file = this.file.get()
    if (file.size() > 0) file.truncate(0)
    this.offsetIndex.create()
    this.timeIndex.create()
    this.#indexesHaveRoom = true
    this.#isNew = false
  }

  #makeRoom(): void {
    this.offsetIndex.preallocate(this.#segmentIndexBytes)
    this.timeIndex.preallocate(this.#segmentIndexBytes)
    this.#indexesHaveRoom = true
  }

  /** Renames all files by appending the suffix. */
  rename(suffix: string): void {
    const base = `${this.#home.folder.path}/${offsetName(this.baseOffset)}`
    for (const kind of SEGMENT_SUFFIXES) {
      if (this.#home.disk.stat(base + kind) !== undefined)
        this.#home.disk.rename(base + kind, base + kind + suffix)
    }
  }

  /** After a truncation, reads the timestamps of the batches past the last time index entry. */
  #largestAfterCut(): TimestampOffset {
    let largest = this.timeIndex.lastEntry
    this.file.scanHeaders(this.indexedPosition(largest.offset), this.sizeBytes, (bytes, at) => {
      const timestampMs = batchHeader.maxTimestamp(bytes, at)
      if (timestampMs > largest.timestampMs)
        largest = { timestampMs, offset: batchHeader.lastOffset(bytes, at) }
      return true
    })
    return largest
  }
}
