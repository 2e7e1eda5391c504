import type { Job } from '@samsa/ports'
import {
  BatchReader,
  errorCodes,
  RECORD_BATCH_OVERHEAD,
  recordsInPieces,
  RESTORED_BATCHES,
} from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import type { BatchProblem } from './rejected-batch.ts'

/** Larger batches are not held in memory. */
const MAX_WHOLE_BYTES = 16 * 1024 * 1024

export interface RestoreInput {
  readonly records: Uint8Array
  /** `max.decompressed.message.bytes` */
  readonly maxRecordBytes: number
}

/**
 * Validates the batches of a restore in a worker. They are a producer's, but with offsets, and
 * without a record at some of them, as after compaction. Between them no offset may be missing,
 * since that counts as damage. Returns them with the right maximum timestamps.
 */
export default function checkRestored(input: RestoreInput): Uint8Array | BatchProblem {
  const { records, maxRecordBytes } = input
  const reader = new BatchReader(records)
  let count = 0
  let expected: Expected | undefined
  for (let batch = reader.next(); batch !== undefined; batch = reader.next()) {
    const { baseOffset, producerId } = batch
    expected ??= { firstOffset: baseOffset, nextOffset: baseOffset, producerId }
    if (++count > RESTORED_BATCHES.maxCount) return invalid('There are too many batches.')
    const problem = headerProblem(batch, expected) ?? checkRecords(batch, maxRecordBytes)
    if (problem !== undefined) return invalid(`The batch at offset ${baseOffset} ${problem}.`)
    expected.nextOffset = batch.nextOffset
  }
  const isWhole = count > 0 && reader.position === records.length
  return isWhole ? records : invalid(reader.error ?? 'The records are not whole batches.')
}

export const RESTORE_JOB: Job<RestoreInput, Uint8Array | BatchProblem> = {
  name: 'check restored batches',
  module: import.meta.url,
  run: checkRestored,
}

interface Expected {
  readonly firstOffset: number
  readonly producerId: number
  nextOffset: number
}

function headerProblem(batch: RecordBatch, expected: Expected): string | undefined {
  const { baseOffset, nextOffset, producerId, recordCount } = batch
  if (!batch.isCrcValid) return 'has a wrong checksum'
  if (batch.isTransactional || batch.isControlBatch) return 'belongs to a transaction'
  const isOfRestore =
    producerId >= RESTORED_BATCHES.firstProducerId && Number.isSafeInteger(producerId)
  const isNumbered = batch.producerEpoch === 0 && batch.baseSequence >= 0
  if (!isOfRestore || !isNumbered || producerId !== expected.producerId)
    return 'does not have the producer of a restore'
  if (baseOffset !== expected.nextOffset) return 'does not continue the one before it'
  const { maxEndOffset, maxOffsetSpan } = RESTORED_BATCHES
  const hasOffsets = baseOffset >= 0 && nextOffset > baseOffset && nextOffset <= maxEndOffset
  if (!hasOffsets || nextOffset - expected.firstOffset > maxOffsetSpan)
    return 'has an invalid range of offsets'
  const isBare = batch.sizeInBytes === RECORD_BATCH_OVERHEAD && !batch.isCompressed
  return recordCount > 0 || (recordCount === 0 && isBare) ? undefined : 'has a wrong record count'
}

/** Returns the problem, or corrects the maximum timestamp as for any producer. */
function checkRecords(batch: RecordBatch, maxRecordBytes: number): string | undefined {
  const records =
    batch.cursorWithin(Math.min(MAX_WHOLE_BYTES, maxRecordBytes)) ??
    recordsInPieces(batch, { maxRecordBytes })
  const { baseTimestamp, lastOffsetDelta, timestampType } = batch
  let offsetDelta = -1
  let isInOrder = true
  let latestMs = -1
  while (records.next()) {
    isInOrder &&= records.offsetDelta > offsetDelta && records.offsetDelta <= lastOffsetDelta
    offsetDelta = records.offsetDelta
    latestMs = Math.max(latestMs, baseTimestamp + records.timestampDelta)
  }
  if (records.error !== undefined) return `cannot be read: ${records.error}`
  if (!isInOrder) return 'has records outside its offsets, or out of order'
  const maxTimestampMs = timestampType === 'CreateTime' ? latestMs : batch.maxTimestamp
  if (!Number.isSafeInteger(maxTimestampMs)) return 'has an invalid timestamp'
  batch.setMaxTimestamp(timestampType, maxTimestampMs)
  return undefined
}

function invalid(reason: string): BatchProblem {
  return { errorCode: errorCodes.INVALID_RECORD, errorMessage: reason, reason }
}
