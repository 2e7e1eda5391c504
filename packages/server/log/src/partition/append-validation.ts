import { INT64_MAX, RecordBatch } from '@samsa/protocol'
import type { ProduceValidationOptions } from '@samsa/protocol'
import type { LogConfig } from '../log-config.ts'
import type { AppendOptions } from '../partition-log-api.ts'
import type { AcceptedRecords } from './records-check.ts'

export interface Assigned {
  /** The bytes to write: the caller's bytes, or new ones where the batch had to be rebuilt. */
  readonly bytes: Uint8Array
  readonly lastOffset: number
  readonly maxTimestampMs: number
  readonly logAppendTimeMs: number
}

/** The topic's validation settings for a producer's or coordinator's batch. */
export function validationOptions(
  baseOffset: number,
  config: LogConfig,
  options: AppendOptions,
  topicPartition: string,
): ProduceValidationOptions {
  const level = compressionLevel(config)
  return {
    topicPartition,
    baseOffset,
    partitionLeaderEpoch: options.leaderEpoch,
    origin: options.origin === 'client' ? 'client' : 'coordinator',
    nowMs: options.nowMs,
    isCompacted: config.cleanupPolicy.includes('compact'),
    timestampType: config.messageTimestampType,
    timestampBeforeMaxMs: int64(config.messageTimestampBeforeMaxMs),
    timestampAfterMaxMs: int64(config.messageTimestampAfterMaxMs),
    compressionType: config.compressionType,
    maxMessageBytes: config.maxMessageBytes,
    maxRecordBytes: config.maxDecompressedMessageBytes,
    summary: options.summary,
    ...(level === undefined ? {} : { compressionLevel: level }),
  }
}

/** Assigns offsets and leader epoch to records that a worker has validated. */
export function assignChecked(
  accepted: AcceptedRecords,
  baseOffset: number,
  leaderEpoch: number,
): Assigned {
  const { bytes, recordCount, maxTimestampMs, logAppendTimeMs } = accepted
  const lastOffset = baseOffset + recordCount - 1
  const batch = new RecordBatch(bytes)
  batch.setLastOffset(lastOffset)
  batch.setPartitionLeaderEpoch(leaderEpoch)
  return { bytes, lastOffset, maxTimestampMs, logAppendTimeMs }
}

/**
 * Configurations saturate one below the protocol's Long.MAX_VALUE, which an error's text would
 * show.
 */
function int64(value: number): number {
  return value >= Number.MAX_SAFE_INTEGER ? INT64_MAX : value
}

function compressionLevel(config: LogConfig): number | undefined {
  switch (config.compressionType) {
    case 'gzip':
      return config.compressionGzipLevel
    case 'lz4':
      return config.compressionLz4Level
    case 'zstd':
      return config.compressionZstdLevel
    default:
      return undefined
  }
}
