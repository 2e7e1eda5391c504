import type { File, Job, JobContext } from '@samsa/ports'
import { batchHeader, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { isIntact } from './batch-scan.ts'
import { withFailures } from '../cleaning/job-outcome.ts'
import type { JobFailure } from '../cleaning/job-outcome.ts'
import { joinedBytes } from '../partition/joined-bytes.ts'
import { MAX_RELATIVE_OFFSET } from '../segments/offset-index.ts'

const READ_BYTES = 1024 * 1024
const OFFSET_BYTES = 8

export interface ScanInput {
  readonly path: string
  readonly position: number
  readonly end: number
  readonly baseOffset: number
  /** No batch may begin below. */
  readonly nextOffset: number
  /** The base offset of the next segment. */
  readonly followingOffset?: number | undefined
  /** The approximate number of bytes to read in a slice. */
  readonly budgetBytes: number
}

export interface ScanOutput {
  /** After the last intact batch. */
  readonly position: number
  /** The next batch is damaged or cut off. */
  readonly isDamaged: boolean
  readonly nextOffset: number
  /**
   * The headers of the intact batches one after another; of control batches all bytes, since their
   * markers count.
   */
  readonly headers: Uint8Array
}

/**
 * Checks every batch's CRC and that offsets increase. The rest of recovery needs only the headers.
 */
export default function scanForRecovery(
  input: ScanInput,
  { disk }: JobContext,
): ScanOutput | JobFailure {
  return withFailures(() => {
    const file = disk.open(input.path, { readOnly: true })
    try {
      const { end, baseOffset } = input
      const stopAt = Math.min(end, input.position + input.budgetBytes)
      let { position, nextOffset } = input
      let buffer = new Uint8Array(Math.min(READ_BYTES, Math.max(end - position, 0)))
      const kept: Uint8Array[] = []
      let isDamaged = false
      while (!isDamaged && position + RECORD_BATCH_OVERHEAD <= end && position < stopAt) {
        const read = file.read(buffer, 0, Math.min(buffer.length, end - position), position)
        const followingOffset = (at: number): number | undefined =>
          at + OFFSET_BYTES <= read
            ? batchHeader.baseOffset(buffer, at)
            : (readBaseOffset(file, position + at) ?? input.followingOffset)
        let used = 0
        while (used + RECORD_BATCH_OVERHEAD <= read) {
          const sizeBytes = batchHeader.sizeBytes(buffer, used)
          const hasValidSize =
            sizeBytes >= RECORD_BATCH_OVERHEAD && position + used + sizeBytes <= end
          if (hasValidSize && used + sizeBytes > read) break
          const lastOffset = batchHeader.lastOffset(buffer, used)
          const firstOffset = batchHeader.baseOffset(buffer, used)
          const isInRange =
            firstOffset >= nextOffset && lastOffset - baseOffset <= MAX_RELATIVE_OFFSET
          const isSound = hasValidSize && isInRange && isIntact(buffer, used, sizeBytes)
          // The CRC does not cover the base offset. One that has grown leaves a gap before its
          // batch, and reaches into the next one.
          const isMisplaced =
            isSound &&
            firstOffset > nextOffset &&
            followingOffset(used + sizeBytes) ===
              nextOffset + batchHeader.lastOffsetDelta(buffer, used) + 1
          isDamaged = !isSound || isMisplaced
          if (isDamaged) break
          kept.push(
            buffer.slice(
              used,
              used + (batchHeader.isControl(buffer, used) ? sizeBytes : RECORD_BATCH_OVERHEAD),
            ),
          )
          nextOffset = lastOffset + 1
          used += sizeBytes
        }
        if (used === 0 && !isDamaged) {
          const sizeBytes = read < RECORD_BATCH_OVERHEAD ? 0 : batchHeader.sizeBytes(buffer, 0)
          // Either the batch is larger than the buffer, or the file is shorter than it says.
          if (sizeBytes <= buffer.length) isDamaged = true
          else buffer = new Uint8Array(sizeBytes)
        }
        position += used
      }
      return {
        position,
        isDamaged: isDamaged || position + RECORD_BATCH_OVERHEAD > end,
        nextOffset,
        headers: joinedBytes(kept),
      }
    } finally {
      file.close()
    }
  })
}

/** Undefined if the file ends before. */
function readBaseOffset(file: File, position: number): number | undefined {
  const bytes = new Uint8Array(OFFSET_BYTES)
  const read = file.read(bytes, 0, OFFSET_BYTES, position)
  return read === OFFSET_BYTES ? batchHeader.baseOffset(bytes, 0) : undefined
}

export const SCAN_JOB: Job<ScanInput, ScanOutput | JobFailure> = {
  name: 'scan a segment for recovery',
  module: import.meta.url,
  run: scanForRecovery,
}

/** Where the next header of a scan begins. */
export function afterHeader(headers: Uint8Array, at: number): number {
  return (
    at +
    (batchHeader.isControl(headers, at)
      ? batchHeader.sizeBytes(headers, at)
      : RECORD_BATCH_OVERHEAD)
  )
}
