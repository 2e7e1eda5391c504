import type { FetchedRecords } from '@samsa/client'
import { DELAY_HEADERS } from '@samsa/config'
import type { DueTime, Place } from '@samsa/config'
import { boundedRecordAt, RECORD_LIMITS } from '@samsa/protocol'
import type {
  CompressionType,
  HeaderInput,
  Record,
  RecordBatch,
  RecordCursor,
} from '@samsa/protocol'

interface Origin {
  /**
   * Of its batch. Without it a producer could write far more to the topic than its quota has
   * counted.
   */
  readonly compression?: CompressionType | undefined
  /** Why it goes to the topic of rejected records. */
  readonly rejection?: string | undefined
}

/** A record as the queue has it. It is a view of its batch. */
export type FetchedRecord = Pick<Record, 'offset' | 'timestamp' | 'key' | 'value' | 'headers'> &
  Origin

/** A record as its topic will get it. It has its own memory. */
export interface QueuedRecord extends Place, Origin {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly HeaderInput[]
  readonly isInvalid: boolean
  /** An estimate of its memory. */
  readonly sizeBytes: number
}

const OBJECT_BYTES = 200
const OWN_HEADERS: ReadonlySet<string> = new Set(Object.values(DELAY_HEADERS))

/**
 * Decompresses one batch at a time. A batch that cannot be read becomes one rejected record, so
 * that it holds up no others.
 */
export function* decodeRecords(
  fetched: FetchedRecords,
  fromOffset: number,
): Generator<FetchedRecord, void> {
  for (const batch of fetched.batches()) {
    const cursor = batch.cursor({ maxDecompressedBytes: RECORD_LIMITS.batchBytes })
    const compression = batch.compressionType
    while (cursor.next()) {
      const record = recordAt(batch, cursor)
      if (record.offset >= fromOffset)
        yield compression === 'none' ? record : Object.assign(record, { compression })
    }
    if (cursor.error === undefined) continue
    const rejection = `The value is a whole batch of the queue, which cannot be read: ${cursor.error}`
    yield {
      offset: batch.lastOffset,
      timestamp: batch.maxTimestamp,
      key: null,
      value: Buffer.from(batch.bytes),
      headers: [],
      rejection,
    }
  }
}

function recordAt(batch: RecordBatch, cursor: RecordCursor): FetchedRecord {
  const record = boundedRecordAt(batch, cursor)
  if (record.overLimit === undefined) return record
  const rejection = `The value is a whole record of the queue. ${record.overLimit}`
  return { ...record, value: cursor.buffer.subarray(cursor.start, cursor.end), rejection }
}

/**
 * Valid delay headers are removed, so that a record that is sent to a queue again is not delayed by
 * accident.
 */
export function queuedRecord(record: FetchedRecord, { dueMs, problem }: DueTime): QueuedRecord {
  const [key, value] = [copy(record.key), copy(record.value)]
  const kept =
    problem === undefined
      ? record.headers.filter((header) => !OWN_HEADERS.has(header.key))
      : record.headers
  const added =
    problem === undefined
      ? { key: DELAY_HEADERS.dueAt, value: String(dueMs) }
      : { key: DELAY_HEADERS.error, value: problem }
  const headers = [...kept.map((header) => ({ key: header.key, value: copy(header.value) })), added]
  let sizeBytes = 2 * OBJECT_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers)
    sizeBytes += OBJECT_BYTES + header.key.length + (header.value?.length ?? 0)
  const { offset, compression, rejection } = record
  return {
    dueMs,
    offset,
    key,
    value,
    headers,
    isInvalid: problem !== undefined,
    sizeBytes,
    compression,
    rejection,
  }
}

/** A view would keep the whole fetch response in memory. */
function copy(bytes: Uint8Array | null): Uint8Array | null {
  return bytes && new Uint8Array(bytes)
}
