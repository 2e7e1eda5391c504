import { asBuffer } from '@samsa/stdx'
import { MAGIC_AT, RECORD_BATCH_OVERHEAD } from './batch-layout.ts'
import { batchSizeAt } from './batch-reader.ts'
import { openContent } from './produce-content.ts'
import { RecordBatch } from './record-batch.ts'
import { RecordWalk, walkRecords } from './record-walk.ts'

/**
 * What validation needs to know about a compressed batch whose CRC, records and offset deltas are
 * right. It does not depend on the topic, so another thread can find it out in advance.
 */
export interface BatchSummary {
  readonly crc: number
  readonly decompressedBytes: number
  readonly minTimestampDelta: number
  readonly maxTimestampDelta: number
  /** The index of the first record with the largest timestamp. */
  readonly indexOfMax: number
  readonly keylessCount: number
}

const walk = new RecordWalk()

/**
 * Summarizes the first batch of `records`. Undefined if it is not compressed, is faulty or unusual,
 * or expands to more than `maxBytes`; `validateProducedBatch` then finds the reason. Never throws
 * on input.
 */
export function summarizeBatch(records: Uint8Array, maxBytes: number): BatchSummary | undefined {
  const buffer = asBuffer(records)
  const size = batchSizeAt(buffer, 0, buffer.length)
  if (typeof size === 'string' || size > buffer.length) return undefined
  if (size < RECORD_BATCH_OVERHEAD || buffer[MAGIC_AT] !== 2) return undefined
  const batch = new RecordBatch(buffer)
  const { compressionType, recordCount } = batch
  if (compressionType === undefined || compressionType === 'none') return undefined
  if (recordCount <= 0 || !batch.isCrcValid) return undefined
  const content = openContent(batch, compressionType, maxBytes, {})
  if (content === 'large' || 'errorCode' in content) return undefined
  walkRecords(content.payload, content.start, content.limit, recordCount, walk)
  const isUsual = walk.fault === 'none' && walk.isInOrder && !walk.hasWideTimestamps
  if (!isUsual) return undefined
  return {
    crc: batch.crc,
    decompressedBytes: content.limit - content.start,
    minTimestampDelta: walk.minTimestampDelta,
    maxTimestampDelta: walk.maxTimestampDelta,
    indexOfMax: walk.indexOfMax,
    keylessCount: walk.keylessCount,
  }
}
