import type { AbortedTransaction } from '@samsa/log'
import { batchHeader, RECORD_BATCH_OVERHEAD, RecordBatch } from '@samsa/protocol'
import type { AcquiredRange, LogBatch } from '@samsa/share'

/**
 * Java's share consumer needs memory for each offset that it acquires, and a restored batch can
 * span a billion without a record.
 */
const LONG_GAP = 1000
/** A larger batch would block the broker while it is decompressed. */
const MAX_DECODED_BYTES = 8 * 1024 * 1024

interface ReadBatch extends LogBatch {
  readonly start: number
  readonly end: number
}

/**
 * The whole batches in bytes of a log, up to the first damaged one. Consumers would reject its
 * records or use up their deliveries, although another replica may have them. The CRC does not
 * cover the offsets, so these must ascend and stay below `endOffset`.
 */
export function parseBatches(
  bytes: Uint8Array,
  endOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
): ReadBatch[] {
  const batches: ReadBatch[] = []
  const upcoming = abortedTransactions?.toSorted((a, b) => b.firstOffset - a.firstOffset) ?? []
  const aborting = new Set<number>()
  for (let start = 0, end = 0; start + RECORD_BATCH_OVERHEAD <= bytes.length; start = end) {
    end = start + batchHeader.sizeBytes(bytes, start)
    if (
      end > bytes.length ||
      end < start + RECORD_BATCH_OVERHEAD ||
      batchHeader.magic(bytes, start) !== 2
    )
      break
    const lastOffset = batchHeader.lastOffset(bytes, start)
    const firstOffset = batchHeader.baseOffset(bytes, start)
    const isInOrder = firstOffset > (batches.at(-1)?.lastOffset ?? -1) && lastOffset < endOffset
    if (!isInOrder || batchHeader.crc(bytes, start) !== batchHeader.computeCrc(bytes, start)) break
    let isAborted = false
    if (batchHeader.isTransactional(bytes, start)) {
      while ((upcoming.at(-1)?.firstOffset ?? Infinity) <= lastOffset)
        aborting.add(upcoming.pop()?.producerId ?? -1)
      const producerId = batchHeader.producerId(bytes, start)
      if (batchHeader.isControl(bytes, start)) aborting.delete(producerId)
      isAborted = aborting.has(producerId)
    }
    const count = batchHeader.recordCount(bytes, start)
    const isSparse = count === 0 || lastOffset - firstOffset - count >= LONG_GAP
    const longGaps = isSparse ? findLongGaps(new RecordBatch(bytes, start)) : undefined
    batches.push({ firstOffset, lastOffset, isAborted, longGaps, start, end })
  }
  return batches
}

/** Finds none in a batch that it cannot decode. */
function findLongGaps(batch: RecordBatch): NonNullable<LogBatch['longGaps']> {
  // A member that gets no record may not acknowledge the gap either.
  if (batch.recordCount === 0)
    return [{ firstOffset: batch.baseOffset, lastOffset: batch.lastOffset }]
  const cursor = batch.cursorWithin(MAX_DECODED_BYTES)
  if (cursor === undefined) return []
  const gaps: { firstOffset: number; lastOffset: number }[] = []
  let firstOffset = batch.baseOffset
  const reach = (offset: number): void => {
    if (offset - firstOffset >= LONG_GAP) gaps.push({ firstOffset, lastOffset: offset - 1 })
    firstOffset = offset + 1
  }
  while (cursor.next()) reach(batch.baseOffset + cursor.offsetDelta)
  reach(batch.nextOffset)
  return cursor.error === undefined ? gaps : []
}

/** Removes the batches without acquired records, in place. */
export function keepAcquired(
  bytes: Uint8Array,
  batches: readonly ReadBatch[],
  acquired: readonly AcquiredRange[],
): Uint8Array {
  let length = 0
  let index = 0
  for (const { firstOffset, lastOffset, start, end } of batches) {
    while ((acquired[index]?.lastOffset ?? Infinity) < firstOffset) index++
    if ((acquired[index]?.firstOffset ?? Infinity) > lastOffset) continue
    if (start > length) bytes.copyWithin(length, start, end)
    length += end - start
  }
  return bytes.subarray(0, length)
}
