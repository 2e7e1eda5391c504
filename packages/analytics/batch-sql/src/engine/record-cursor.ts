import {
  boundedRecordAt,
  oversizedBatch,
  RECORD_LIMITS,
  RecordBatch,
  RecordCursor,
} from '@samsa/protocol/reading'
import { sumOf } from '@samsa/stdx'
import type { PlainRecord, Range } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { host, readInto } from './host.ts'

export interface TopicRecord extends PlainRecord {
  readonly partition: number
}

/** Some records of one partition. After `next()` has returned true, it stands at one of them. */
export interface Batch {
  readonly partition: number
  readonly count: number
  readonly timestamp: number
  next(): boolean
  /** The current record as an object, which stays valid. */
  record(): TopicRecord
}

/** The records of some ranges, one batch at a time. They are only fetched when they are needed. */
export function* readBatches(topic: string, ranges: readonly Range[]): Generator<Batch, void> {
  if (ranges.every(({ from, to }) => from >= to)) return
  const scan = host('openScan', topic, ranges)
  const memory = new FetchMemory()
  try {
    for (
      let pieces = host('nextPieces', scan);
      pieces !== undefined;
      pieces = host('nextPieces', scan)
    ) {
      const bytes = readInto(memory.take(sumOf(pieces, ({ batchBytes }) => batchBytes)))
      let at = 0
      for (const piece of pieces) {
        if (piece.records.length > 0) yield new ListedBatch(piece.partition, piece.records)
        for (const end = at + piece.batchBytes; at < end;) {
          const batch = new RecordBatch(bytes, at)
          at = batch.end
          yield openBatch(topic, batch, piece, memory)
        }
      }
    }
  } finally {
    host('closeScan', scan)
  }
}

export function* recordsOf(batch: Batch): Generator<TopicRecord, void> {
  while (batch.next()) yield batch.record()
}

/** One buffer serves fetch after fetch, unless a record still points into it. */
class FetchMemory {
  isShared = false
  #bytes = Buffer.alloc(0)

  take(length: number): Buffer {
    if (this.isShared || length > this.#bytes.length) this.#bytes = Buffer.allocUnsafeSlow(length)
    this.isShared = false
    return this.#bytes.subarray(0, length)
  }
}

/** Checks the records up to the end of the range, so that none of a corrupt batch is used. */
function openBatch(
  topic: string,
  batch: RecordBatch,
  { partition, from, to }: Range,
  memory: FetchMemory,
): Batch {
  const { baseOffset } = batch
  const all = batch.cursorWithin(RECORD_LIMITS.batchBytes)
  if (all === undefined) return new ListedBatch(partition, [oversizedBatch(batch)])
  let [start, end, count] = [0, 0, 0]
  while (all.next() && baseOffset + all.offsetDelta < to) {
    if (count === 0 && baseOffset + all.offsetDelta < from) continue
    if (count++ === 0) start = all.start
    end = all.end
  }
  if (all.error !== undefined)
    throw new QueryError(
      `The batch at offset ${baseOffset} of ${topic}-${partition} is corrupt: ${all.error}`,
    )
  const cursor = new RecordCursor(all.buffer, start, end, count)
  return new EncodedBatch(partition, count, batch, cursor, memory)
}

/** Records as the broker has sent them. */
export class EncodedBatch implements Batch {
  readonly partition: number
  readonly count: number
  /** Its bytes are only valid until the next batch is read. */
  readonly cursor: RecordCursor
  readonly #batch: RecordBatch
  readonly #memory: FetchMemory
  readonly #baseOffset: number
  readonly #baseTimestamp: number
  readonly #hasAppendTime: boolean

  constructor(
    partition: number,
    count: number,
    batch: RecordBatch,
    cursor: RecordCursor,
    memory: FetchMemory,
  ) {
    this.partition = partition
    this.count = count
    this.cursor = cursor
    this.#batch = batch
    this.#memory = memory
    this.#baseOffset = batch.baseOffset
    this.#hasAppendTime = batch.timestampType === 'LogAppendTime'
    this.#baseTimestamp = this.#hasAppendTime ? batch.maxTimestamp : batch.baseTimestamp
  }

  get offset(): number {
    return this.#baseOffset + this.cursor.offsetDelta
  }

  get timestamp(): number {
    return this.#baseTimestamp + (this.#hasAppendTime ? 0 : this.cursor.timestampDelta)
  }

  next(): boolean {
    return this.cursor.next()
  }

  record(): TopicRecord {
    this.#memory.isShared = true
    return inPartition(this.partition, boundedRecordAt(this.#batch, this.cursor))
  }
}

/** Records that the host has rewritten, or the one that stands for an oversized batch. */
class ListedBatch implements Batch {
  readonly partition: number
  readonly count: number
  readonly #records: readonly PlainRecord[]
  #index = -1

  constructor(partition: number, records: readonly PlainRecord[]) {
    this.partition = partition
    this.count = records.length
    this.#records = records
  }

  get timestamp(): number {
    return this.#records[this.#index]!.timestamp
  }

  next(): boolean {
    return ++this.#index < this.count
  }

  record(): TopicRecord {
    return inPartition(this.partition, this.#records[this.#index]!)
  }
}

function inPartition(partition: number, record: PlainRecord): TopicRecord {
  const { offset, timestamp, key, value, headers, overLimit } = record
  return { partition, offset, timestamp, key, value, headers, overLimit }
}
