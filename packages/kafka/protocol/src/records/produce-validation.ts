import { asBuffer } from '@samsa/stdx'
import type { CompressionType } from '../compression/compression-type.ts'
import { errors } from '../errors/errors.ts'
import { LOG_OVERHEAD, MAGIC_AT, NO_TIMESTAMP, RECORD_BATCH_OVERHEAD } from './batch-layout.ts'
import { batchSizeAt } from './batch-reader.ts'
import type { BatchSummary } from './batch-summary.ts'
import { cursorOver, invalid, openContent, walkContent, walkPieces } from './produce-content.ts'
import type {
  InvalidProduce,
  ProduceValidation,
  ProduceValidationOptions,
} from './produce-outcome.ts'
import { rebuildBatch } from './produce-rebuild.ts'
import { findRecordErrors, timestampsMayBeOut } from './produce-record-errors.ts'
import { DEFAULT_MAX_DECOMPRESSED_BYTES, RecordBatch } from './record-batch.ts'
import { recordsInPieces } from './record-stream.ts'
import { RecordWalk } from './record-walk.ts'

/** The walk's result, reused: validation is synchronous. */
const sharedWalk = new RecordWalk()
/** Larger batches are not held in memory, unless they must be rebuilt. */
const MAX_WHOLE_BYTES = 16 * 1024 * 1024

/**
 * The limits for work on the event loop, one or two milliseconds: bytes decompressed, bytes
 * compressed and records checked individually.
 */
const BRIEF = {
  bytes: 8 * 1024 * 1024,
  decompressedBytes: 2 * 1024 * 1024,
  compressedBytes: 64 * 1024,
  records: 10_000,
}

/**
 * Validates a producer's batch for one partition, and assigns offsets, leader epoch and time, in
 * place where Kafka does (`UnifiedLog.analyzeAndValidateRecords`, then `LogValidator`). An
 * incomplete trailing batch is dropped, as in Kafka. Never throws on input. A small batch can
 * expand to gigabytes, which takes seconds: see `validateBriefly`.
 */
export function validateProducedBatch(
  records: Uint8Array,
  options: ProduceValidationOptions,
): ProduceValidation {
  const outcome = validate(records, options, options.maxWholeBytes ?? MAX_WHOLE_BYTES, false)
  if (outcome === undefined) throw new Error('a validation without a limit was given up')
  return outcome
}

/**
 * Like `validateProducedBatch`, within a few milliseconds. If that is not enough, returns undefined
 * and leaves `records` unchanged for a worker.
 */
export function validateBriefly(
  records: Uint8Array,
  options: ProduceValidationOptions,
): ProduceValidation | undefined {
  return validate(records, options, BRIEF.decompressedBytes, true)
}

function validate(
  records: Uint8Array,
  options: ProduceValidationOptions,
  maxWholeBytes: number,
  isBrief: boolean,
): ProduceValidation | undefined {
  const buffer = asBuffer(records)
  if (isBrief && buffer.length > BRIEF.bytes) return undefined
  const batch = new RecordBatch(buffer)
  const rejected = checkBytes(buffer, batch, options) ?? checkHeader(batch, options)
  if (rejected !== undefined) return rejected
  const source = batch.compressionType as CompressionType
  const count = batch.recordCount
  const { summary } = options
  if (summary?.crc === batch.crc && isSummaryEnough(batch, source, summary, options))
    return assign(batch, batch, summary, count, options)
  const content = openContent(batch, source, maxWholeBytes, options)
  if (content === 'large' && isBrief) return undefined
  if (content !== 'large' && 'errorCode' in content) return content
  const walk = sharedWalk
  const fault =
    content === 'large'
      ? walkPieces(batch, walk, options)
      : walkContent(content, count, source, walk, options)
  if (fault !== undefined) return fault

  const target = targetOf(options.compressionType, source)
  const keepsCodec = source === target || (source === 'none' && batch.isControlBatch)
  const isInPlace = keepsCodec && walk.isInOrder
  if (needsRecordChecks(batch, walk, options)) {
    if (isBrief && count > BRIEF.records) return undefined
    const iterator =
      content === 'large' ? recordsInPieces(batch, options) : cursorOver(content, count)
    const faults = findRecordErrors(batch, iterator, keepsCodec && source !== 'none', options)
    if (faults !== undefined) return faults
  }
  // Kafka tries to rewrite such a batch but has skipped its keys by then, and fails. (Uncompressed,
  // it stores the wrong offsets; we correct them.)
  if (!walk.isInOrder && keepsCodec && source !== 'none') {
    return invalid(
      errors.UNKNOWN_SERVER_ERROR.code,
      'Offset deltas of a compressed batch are not 0, 1, 2 …',
    )
  }
  if (isInPlace) return assign(batch, batch, walk, count, options)
  const whole =
    content === 'large'
      ? openContent(batch, source, DEFAULT_MAX_DECOMPRESSED_BYTES, options)
      : content
  if (whole === 'large') return beyondMemory(options)
  if ('errorCode' in whole) return whole
  if (isBrief && target !== 'none' && whole.limit - whole.start > BRIEF.compressedBytes)
    return undefined
  const rebuilt = rebuildBatch(
    batch,
    whole.payload,
    whole.start,
    whole.limit,
    walk,
    target,
    options,
  )
  if (rebuilt.sizeInBytes > options.maxMessageBytes) {
    return invalid(
      errors.MESSAGE_TOO_LARGE.code,
      `Message batch size is ${rebuilt.sizeInBytes} bytes in append to partition ${options.topicPartition} which exceeds the maximum configured size of ${options.maxMessageBytes}.`,
    )
  }
  return assign(batch, rebuilt, walk, count, options)
}

/** Whether the batch is stored as it is, and none of its records can break a rule of the topic. */
function isSummaryEnough(
  batch: RecordBatch,
  source: CompressionType,
  summary: BatchSummary,
  options: ProduceValidationOptions,
): boolean {
  if (targetOf(options.compressionType, source) !== source) return false
  if (summary.decompressedBytes > (options.maxRecordBytes ?? Infinity)) return false
  return !needsRecordChecks(batch, summary, options)
}

function needsRecordChecks(
  batch: RecordBatch,
  walk: RecordWalk | BatchSummary,
  options: ProduceValidationOptions,
): boolean {
  return (options.isCompacted && walk.keylessCount > 0) || timestampsMayBeOut(batch, walk, options)
}

/** Checks size, base offset and CRC, as for every appended batch. */
function checkBytes(
  buffer: Buffer,
  batch: RecordBatch,
  options: ProduceValidationOptions,
): InvalidProduce | undefined {
  const size = batchSizeAt(buffer, 0, buffer.length)
  if (typeof size === 'string') return invalid(errors.CORRUPT_MESSAGE.code, size)
  if (size < 0 || size > buffer.length)
    return invalid(errors.INVALID_RECORD.code, 'Record batch has no batches at all')
  if (buffer[MAGIC_AT] !== 2)
    return invalid(errors.INVALID_RECORD.code, `Magic ${buffer[MAGIC_AT]} is not supported`)
  if (size < RECORD_BATCH_OVERHEAD) return tooSmall(size)
  if (options.origin === 'client' && batch.baseOffset !== 0) {
    return invalid(
      errors.INVALID_RECORD.code,
      `The baseOffset of the record batch in the append to ${options.topicPartition} should be 0, but it is ${batch.baseOffset}`,
    )
  }
  if (size > options.maxMessageBytes) {
    return invalid(
      errors.MESSAGE_TOO_LARGE.code,
      `The record batch size in the append to ${options.topicPartition} is ${size} bytes which exceeds the maximum configured value of ${options.maxMessageBytes}).`,
    )
  }
  if (options.summary?.crc !== batch.crc && !batch.isCrcValid) {
    return invalid(
      errors.CORRUPT_MESSAGE.code,
      `Record is corrupt (stored crc = ${batch.crc}) in topic partition ${options.topicPartition}.`,
    )
  }
  if (batch.compressionType === undefined) {
    return invalid(
      errors.UNKNOWN_SERVER_ERROR.code,
      `Unknown compression type id: ${batch.compressionId}`,
    )
  }
  const second = batchSizeAt(buffer, size, buffer.length)
  if (typeof second === 'string') return invalid(errors.CORRUPT_MESSAGE.code, second)
  if (second >= 0 && second <= buffer.length - size) {
    return invalid(errors.INVALID_RECORD.code, 'Compressed outer record has more than one batch')
  }
  return undefined
}

/** The checks that apply only to batches of clients. */
function checkHeader(
  batch: RecordBatch,
  options: ProduceValidationOptions,
): InvalidProduce | undefined {
  const count = batch.recordCount
  if (options.origin !== 'client') {
    return count < 0
      ? invalid(errors.INVALID_RECORD.code, `Found invalid record count ${count} in magic v2 batch`)
      : undefined
  }
  const fault = headerFault(batch, count, batch.lastOffsetDelta + 1)
  return fault === undefined
    ? undefined
    : invalid(errors.INVALID_RECORD.code, `${fault} in topic partition ${options.topicPartition}`)
}

function headerFault(
  batch: RecordBatch,
  count: number,
  countFromOffsets: number,
): string | undefined {
  if (countFromOffsets <= 0)
    return `Batch has an invalid offset range: [${batch.baseOffset}, ${batch.lastOffset}]`
  if (count <= 0) return `Invalid reported count for record batch: ${count}`
  if (countFromOffsets !== count) {
    return `Inconsistent batch offset range [${batch.baseOffset}, ${batch.lastOffset}] and count of records ${count}`
  }
  if (batch.isControlBatch) return 'Clients are not allowed to write control records'
  if (batch.hasProducerId && batch.baseSequence < 0) {
    return `Invalid sequence number ${batch.baseSequence} in record batch with producerId ${batch.producerId}`
  }
  return undefined
}

function assign(
  batch: RecordBatch,
  accepted: RecordBatch,
  walk: RecordWalk | BatchSummary,
  count: number,
  options: ProduceValidationOptions,
): ProduceValidation {
  const isLogAppendTime = options.timestampType === 'LogAppendTime'
  const isRebuilt = accepted !== batch
  const lastOffset = options.baseOffset + count - 1
  const latest =
    batch.timestampType === 'LogAppendTime'
      ? batch.maxTimestamp
      : count === 0
        ? NO_TIMESTAMP
        : batch.baseTimestamp + walk.maxTimestampDelta
  const maxTimestampMs = isLogAppendTime ? options.nowMs : Math.max(latest, NO_TIMESTAMP)
  if (!isRebuilt) accepted.setMaxTimestamp(options.timestampType, maxTimestampMs)
  accepted.setLastOffset(lastOffset)
  accepted.setPartitionLeaderEpoch(options.partitionLeaderEpoch)
  return {
    errorCode: 0,
    records:
      accepted.start === 0 && accepted.buffer.length === accepted.sizeInBytes
        ? accepted.buffer
        : accepted.bytes,
    batch: accepted,
    baseOffset: options.baseOffset,
    lastOffset,
    recordCount: count,
    maxTimestampMs,
    offsetOfMaxTimestamp: isLogAppendTime ? lastOffset : options.baseOffset + walk.indexOfMax,
    logAppendTimeMs: isLogAppendTime ? options.nowMs : -1,
    isRebuilt,
  }
}

function targetOf(
  wanted: ProduceValidationOptions['compressionType'],
  source: CompressionType,
): CompressionType {
  return wanted === 'producer' ? source : wanted === 'uncompressed' ? 'none' : wanted
}

/** Kafka accepts such a batch and holds it in memory. Samsa rejects it. */
function beyondMemory({ topicPartition }: ProduceValidationOptions): InvalidProduce {
  return invalid(
    errors.MESSAGE_TOO_LARGE.code,
    `The records for ${topicPartition} must be rebuilt and are larger than ${DEFAULT_MAX_DECOMPRESSED_BYTES} bytes without compression`,
  )
}

function tooSmall(size: number): InvalidProduce {
  return invalid(
    errors.CORRUPT_MESSAGE.code,
    `Record size ${size - LOG_OVERHEAD} is less than the minimum record overhead (${RECORD_BATCH_OVERHEAD - LOG_OVERHEAD})`,
  )
}
