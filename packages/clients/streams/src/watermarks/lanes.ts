import type { RecordSlice } from '@samsa/client'
import { RecordCursor } from '@samsa/protocol'
import { present, Ring } from '@samsa/stdx'

import { copyBytes, EMPTY } from '../state/engine/bytes.ts'
import { CursorRecord, timestampOf } from '../task/fetched-record.ts'
import { Marks } from './marks.ts'
import { PAGE_BYTES } from './spool.ts'
import type { Spool, Spooled } from './spool.ts'
import { readTimeMs, readWriter, UNKNOWN_WRITER } from './stamp.ts'

/** In a lane, the offset, the timestamp and the time of arrival precede a record, as doubles. */
const PREFIX_BYTES = 24

/** The waiting records of one upstream task, in its order. */
export class Lane {
  readonly writer: number
  size = 0
  /** The offset after the last record that was processed. */
  nextOffset = -1
  /** These three describe the first record. They are Infinity if there is none. */
  offset = Infinity
  timeMs = Infinity
  arrivalMs = Infinity
  readonly #spool: Spool
  /** The pages between the one that is read and the one that is written. */
  readonly #pages = new Ring<Spooled>()
  #cursor: RecordCursor | undefined
  #tail: Buffer = EMPTY
  /** The bytes of the tail that have been written, and not been handed on. */
  #tailFrom = 0
  #tailTo = 0

  constructor(writer: number, spool: Spool) {
    this.writer = writer
    this.#spool = spool
  }

  push(record: RecordCursor, offset: number, timestamp: number, arrivalMs: number): void {
    const length = PREFIX_BYTES + record.end - record.start
    if (this.#tailTo + length > this.#tail.length) {
      if (this.#tailTo > this.#tailFrom) this.#pages.push(this.#spool.put(this.#cutTail()))
      this.#tail = Buffer.allocUnsafe(Math.max(length, this.size < 8 ? 512 : PAGE_BYTES))
      this.#tailFrom = this.#tailTo = 0
    }
    const at = this.#tailTo
    this.#tail.writeDoubleLE(offset, at)
    this.#tail.writeDoubleLE(timestamp, at + 8)
    this.#tail.writeDoubleLE(arrivalMs, at + 16)
    copyBytes(record.buffer, record.start, record.end, this.#tail, at + PREFIX_BYTES)
    this.#tailTo += length
    if (this.size++ === 0) this.#advance()
  }

  /** The first record, without its stamp. It stays valid. */
  read(): CursorRecord {
    const cursor = present(this.#cursor, 'a chosen lane has a record')
    if (this.writer !== UNKNOWN_WRITER) cursor.headerCount--
    const record = new CursorRecord(cursor)
    record.load(this.offset, cursor.buffer.readDoubleLE(cursor.start - 16))
    return record
  }

  shift(): void {
    this.nextOffset = this.offset + 1
    if (--this.size > 0) this.#advance()
    else this.clear()
  }

  clear(): void {
    for (const page of this.#pages) this.#spool.discard(page)
    this.#pages.clear()
    this.#cursor = undefined
    this.#tail = EMPTY
    this.size = this.#tailFrom = this.#tailTo = 0
    this.offset = this.timeMs = this.arrivalMs = Infinity
  }

  #cutTail(): Buffer {
    const bytes = this.#tail.subarray(this.#tailFrom, this.#tailTo)
    this.#tailFrom = this.#tailTo
    return bytes
  }

  #advance(): void {
    let buffer = this.#cursor?.buffer ?? EMPTY
    let at = this.#cursor?.end ?? 0
    if (at === buffer.length) {
      const page = this.#pages.shift()
      buffer = page === undefined ? this.#cutTail() : this.#spool.take(page)
      at = 0
    }
    const cursor = new RecordCursor(buffer, at + PREFIX_BYTES, buffer.length, 1)
    cursor.next()
    this.#cursor = cursor
    this.offset = buffer.readDoubleLE(at)
    this.timeMs = this.writer === UNKNOWN_WRITER ? buffer.readDoubleLE(at + 8) : readTimeMs(cursor)
    this.arrivalMs = buffer.readDoubleLE(at + 16)
  }
}

/** Sorts the records of a partition of a repartition topic by the task that wrote them. */
export class Lanes {
  readonly byWriter = new Map<number, Lane>()
  /** End offsets of the partition, with the monotonic time at which they were first seen. */
  readonly arrivals = new Marks<number>()
  /** The lane of the next record, until that is taken. */
  chosen: Lane | undefined
  /** The offset after the last record that was added. */
  #endOffset = -1
  readonly #spool: Spool

  /** `processed` is what `processedBeyond` has returned for `startOffset`. */
  constructor(
    spool: Spool,
    startOffset: number,
    processed: ReadonlyMap<number, number> = new Map(),
  ) {
    this.#spool = spool
    for (const [writer, count] of processed) this.of(writer).nextOffset = startOffset + count
  }

  of(writer: number): Lane {
    let lane = this.byWriter.get(writer)
    if (lane === undefined) {
      lane = new Lane(writer, this.#spool)
      this.byWriter.set(writer, lane)
    }
    return lane
  }

  /** Copies the records that have not been processed, and returns their number. */
  add(slice: RecordSlice, cursor: RecordCursor, nowMs: number): number {
    let count = 0
    let lane: Lane | undefined
    while (cursor.next()) {
      const writer = readWriter(cursor)
      const offset = slice.baseOffset + cursor.offsetDelta
      if (lane?.writer !== writer) lane = this.of(writer)
      // After the log was truncated, these offsets are those of other records.
      if (offset < this.#endOffset)
        for (const other of this.byWriter.values())
          other.nextOffset = Math.min(other.nextOffset, offset)
      this.#endOffset = offset + 1
      if (offset < lane.nextOffset) continue
      lane.push(cursor, offset, timestampOf(slice, cursor), this.arrivals.after(offset) ?? nowMs)
      count++
    }
    return count
  }

  /** The lane that has the record with the lowest offset. */
  get first(): Lane | undefined {
    let first: Lane | undefined
    for (const lane of this.byWriter.values())
      if (lane.offset < (first?.offset ?? Infinity)) first = lane
    return first
  }

  /** All records before it have been processed. It is -1 until a record is added. */
  get nextOffset(): number {
    return this.first?.offset ?? this.#endOffset
  }

  /** The writers whose next offset is beyond `offset`, each with the distance. */
  processedBeyond(offset: number): Map<number, number> {
    const ahead = this.byWriter.values().filter((lane) => lane.nextOffset > offset)
    return new Map(ahead.map((lane) => [lane.writer, lane.nextOffset - offset]))
  }

  /** Without a chosen lane, records leave in the order of their offsets. */
  read(): CursorRecord {
    this.chosen ??= present(this.first, 'a queue reads only what it has')
    return this.chosen.read()
  }

  shift(): void {
    this.chosen?.shift()
    this.chosen = undefined
  }

  close(): void {
    for (const lane of this.byWriter.values()) lane.clear()
  }
}
