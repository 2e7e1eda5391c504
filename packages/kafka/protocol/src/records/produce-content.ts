import { decompress } from '../compression/codec.ts'
import { CompressionError } from '../compression/compression-error.ts'
import type { CompressionType } from '../compression/compression-type.ts'
import { DecompressionBuffer } from '../compression/decompression-buffer.ts'
import { errors } from '../errors/errors.ts'
import { RECORD_BATCH_OVERHEAD } from './batch-layout.ts'
import type { InvalidProduce, ProduceValidationOptions, RejectionCode } from './produce-outcome.ts'
import type { RecordBatch } from './record-batch.ts'
import { RecordCursor } from './record-cursor.ts'
import { measureRecords } from './record-iterator.ts'
import { RecordStream, recordsInPieces } from './record-stream.ts'
import { walkRecords } from './record-walk.ts'
import type { RecordWalk } from './record-walk.ts'

/** The decompression buffer for callers that supply none. */
const sharedScratch = new DecompressionBuffer()
/** Memory above this size is released after a large batch. */
const KEPT_SCRATCH_BYTES = 4 * 1024 * 1024

/** A batch's records in memory: in the batch itself, or decompressed. */
export interface Content {
  readonly payload: Buffer
  readonly start: number
  readonly limit: number
}

/** 'large' if the records take more than `maxBytes` without compression. */
export function openContent(
  batch: RecordBatch,
  source: CompressionType,
  maxBytes: number,
  options: Pick<ProduceValidationOptions, 'scratch'>,
): Content | InvalidProduce | 'large' {
  if (source === 'none' || batch.recordCount === 0)
    return { payload: batch.buffer, start: batch.start + RECORD_BATCH_OVERHEAD, limit: batch.end }
  try {
    const payload = decompress(source, batch.recordBytes, {
      maxBytes,
      into: options.scratch ?? sharedScratch,
    })
    sharedScratch.shrink(KEPT_SCRATCH_BYTES)
    return { payload, start: 0, limit: payload.length }
  } catch (error) {
    if (!(error instanceof CompressionError)) throw error
    return error.fault === 'too-large' ? 'large' : undecompressable(error.message)
  }
}

export function cursorOver({ payload, start, limit }: Content, count: number): RecordCursor {
  return new RecordCursor(payload, start, limit, count)
}

/** Checks the structure of all records and stores their summary in `walk`. */
export function walkContent(
  content: Content,
  count: number,
  source: CompressionType,
  walk: RecordWalk,
  { maxRecordBytes = Infinity }: ProduceValidationOptions,
): InvalidProduce | undefined {
  const { payload, start, limit } = content
  // Only then can a record exceed the limit. `max.message.bytes` bounds uncompressed batches.
  if (source !== 'none' && limit - start > maxRecordBytes)
    return measured(new RecordStream([payload].values(), count, { maxRecordBytes }), walk)
  walkRecords(payload, start, limit, count, walk)
  if (walk.fault !== 'none') return malformed(cursorOver(content, count), walk, source)
  // The walk cannot represent these rare timestamps. Read the records again with the cursor, which
  // handles 64 bits.
  if (walk.hasWideTimestamps) measureRecords(cursorOver(content, count), walk)
  return undefined
}

/** The same while the records are being decompressed. */
export function walkPieces(
  batch: RecordBatch,
  walk: RecordWalk,
  options: ProduceValidationOptions,
): InvalidProduce | undefined {
  return measured(recordsInPieces(batch, options), walk)
}

function measured(records: RecordStream, walk: RecordWalk): InvalidProduce | undefined {
  measureRecords(records, walk)
  if (records.error === undefined) return undefined
  return records.isUndecompressable
    ? undecompressable(records.error)
    : invalid(errors.INVALID_RECORD.code, records.error)
}

/** Reads the records again on the slow path to find the error message. */
function malformed(
  cursor: RecordCursor,
  walk: RecordWalk,
  source: CompressionType,
): InvalidProduce {
  while (cursor.next());
  const reason = cursor.error ?? 'Found invalid record structure'
  // Kafka does not catch this exception when it reads from memory instead of a decompressing
  // stream.
  const code =
    walk.fault === 'length' && source === 'none'
      ? errors.UNKNOWN_SERVER_ERROR.code
      : errors.INVALID_RECORD.code
  return invalid(code, reason)
}

/** Kafka has no error of its own for it: the KafkaException becomes UNKNOWN_SERVER_ERROR. */
function undecompressable(reason: string): InvalidProduce {
  return invalid(errors.UNKNOWN_SERVER_ERROR.code, `Failed to decompress record stream: ${reason}`)
}

/** A rejection without errors of single records; the reason is for our log. */
export function invalid(errorCode: RejectionCode, reason: string): InvalidProduce {
  return { errorCode, reason, errorMessage: null, recordErrors: [] }
}
