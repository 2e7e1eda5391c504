import { RecordCursor } from '@samsa/protocol'
import type { TimestampType } from '@samsa/protocol'

/**
 * Consecutive decompressed records of one batch: their bytes, and the fields of the batch header
 * that apply to them.
 */
export class RecordSlice {
  readonly buffer: Buffer
  readonly start: number
  readonly end: number
  readonly count: number
  readonly baseOffset: number
  readonly baseTimestamp: number
  readonly timestampType: TimestampType
  /** The timestamp of all records if the type is LogAppendTime, otherwise -1. */
  readonly logAppendTime: number
  /** The epoch of the leader that wrote the batch; -1 if it is not known. */
  readonly leaderEpoch: number

  constructor(
    place: { buffer: Buffer; start: number; end: number; count: number },
    batch: BatchInfo,
  ) {
    this.buffer = place.buffer
    this.start = place.start
    this.end = place.end
    this.count = place.count
    this.baseOffset = batch.baseOffset
    this.baseTimestamp = batch.baseTimestamp
    this.timestampType = batch.timestampType
    this.logAppendTime = batch.logAppendTime
    this.leaderEpoch = batch.leaderEpoch
  }

  /**
   * Iterates over the records without creating objects. The offset of a record is
   * `baseOffset + cursor.offsetDelta`.
   */
  cursor(): RecordCursor {
    return new RecordCursor(this.buffer, this.start, this.end, this.count)
  }

  /** The records with a lower offset. */
  before(offset: number): RecordSlice {
    const cursor = this.cursor()
    while (cursor.next()) {
      if (this.baseOffset + cursor.offsetDelta >= offset)
        return new RecordSlice(
          { buffer: this.buffer, start: this.start, end: cursor.start, count: cursor.read - 1 },
          this,
        )
    }
    return this
  }

  /**
   * The records before and after the one at `offset`; this slice if it does not contain that
   * record.
   */
  without(offset: number): RecordSlice[] {
    const cursor = this.cursor()
    while (cursor.next()) {
      if (this.baseOffset + cursor.offsetDelta !== offset) continue
      const before = {
        buffer: this.buffer,
        start: this.start,
        end: cursor.start,
        count: cursor.read - 1,
      }
      const behind = {
        buffer: this.buffer,
        start: cursor.end,
        end: this.end,
        count: this.count - cursor.read,
      }
      return [before, behind]
        .filter(({ count }) => count > 0)
        .map((place) => new RecordSlice(place, this))
    }
    return [this]
  }
}

export interface BatchInfo {
  readonly baseOffset: number
  readonly baseTimestamp: number
  readonly timestampType: TimestampType
  readonly logAppendTime: number
  readonly leaderEpoch: number
}

/** A copy is not worth its time while slices keep less than this multiple of their size in memory. */
const TOLERATED_SLACK = 2.5

export function sizeOfSlices(slices: readonly RecordSlice[]): number {
  return slices.reduce((sum, { start, end }) => sum + end - start, 0)
}

/** Returns copies if the slices would keep much larger buffers in memory. */
export function compactSlices(slices: readonly RecordSlice[]): readonly RecordSlice[] {
  const bytes = sizeOfSlices(slices)
  let keptBytes = 0
  for (const memory of new Set(slices.map(({ buffer }) => buffer.buffer)))
    keptBytes += memory.byteLength
  if (keptBytes <= TOLERATED_SLACK * bytes) return slices
  const buffer = Buffer.allocUnsafeSlow(bytes)
  let end = 0
  return slices.map((slice) => {
    const start = end
    end += slice.buffer.copy(buffer, start, slice.start, slice.end)
    return new RecordSlice({ buffer, start, end, count: slice.count }, slice)
  })
}
