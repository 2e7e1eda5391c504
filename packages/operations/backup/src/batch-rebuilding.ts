import { BatchBuilder, RecordBatch } from '@samsa/protocol'
import { BackupError } from './backup-error.ts'

/**
 * Calls `visit` for each record. `appendTo` copies its key, value and headers, which take
 * `sizeBytes`, without decoding them.
 */
export function eachRecord(
  batch: RecordBatch,
  visit: (
    offset: number,
    timestampMs: number,
    appendTo: (builder: BatchBuilder, offsetDelta?: number) => void,
    sizeBytes: number,
  ) => void,
): void {
  const { baseOffset, baseTimestamp, maxTimestamp } = batch
  const isLogAppendTime = batch.timestampType === 'LogAppendTime'
  const cursor = batch.cursor()
  let timestampMs = 0
  const appendTo = (builder: BatchBuilder, offsetDelta?: number): void =>
    void builder.appendEncoded(
      timestampMs,
      cursor.buffer,
      cursor.contentAt,
      cursor.end,
      offsetDelta,
    )
  while (cursor.next()) {
    timestampMs = isLogAppendTime ? maxTimestamp : baseTimestamp + cursor.timestampDelta
    visit(baseOffset + cursor.offsetDelta, timestampMs, appendTo, cursor.end - cursor.contentAt)
  }
  if (cursor.error !== undefined)
    throw new BackupError(`The batch at offset ${baseOffset} cannot be read: ${cursor.error}`)
}

export function countBelow(batch: RecordBatch, limit: number): number {
  if (limit >= batch.nextOffset) return batch.recordCount
  let count = 0
  if (limit > batch.baseOffset)
    eachRecord(batch, (offset) => void (count += offset < limit ? 1 : 0))
  return count
}

/**
 * Returns a batch with the records that pass the test, at their offsets; undefined if there are
 * none. It begins at `fromOffset` or later.
 */
export function withOnly(
  batch: RecordBatch,
  keeps: (offset: number, timestampMs: number) => boolean,
  fromOffset = 0,
): RecordBatch | undefined {
  const baseOffset = Math.max(batch.baseOffset, fromOffset)
  const { producerId, producerEpoch, baseSequence, isTransactional } = batch
  const compression = batch.compressionType ?? 'none'
  const builder = new BatchBuilder({
    baseOffset,
    producerId,
    producerEpoch,
    baseSequence,
    isTransactional,
    compression,
    ...(batch.timestampType === 'LogAppendTime' && { logAppendTimeMs: batch.maxTimestamp }),
  })
  eachRecord(batch, (offset, timestampMs, appendTo) => {
    if (offset >= baseOffset && keeps(offset, timestampMs)) appendTo(builder, offset - baseOffset)
  })
  return builder.isEmpty ? undefined : new RecordBatch(builder.build(batch.lastOffset - baseOffset))
}
