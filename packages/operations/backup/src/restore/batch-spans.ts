// A broker takes a missing offset between two batches for damage, unless the topic is compacted. So
// a restored batch also spans the offsets behind it that have no record, as after compaction.
import { BatchBuilder, RecordBatch } from '@samsa/protocol'
import { withOnly } from '../batch-rebuilding.ts'

/** A header has 31 bits for it. Empty batches cover the rest of a longer gap. */
const MAX_SPAN = 2 ** 30

/** Turns stored batches into ones that cover every offset from a first one on. */
export class BatchSpans {
  readonly #emit: (batch: RecordBatch) => void
  #nextOffset: number
  /** It waits for the offset of the next one. */
  #held: RecordBatch | undefined

  constructor(fromOffset: number, emit: (batch: RecordBatch) => void) {
    this.#nextOffset = fromOffset
    this.#emit = emit
  }

  /** Leaves out the records below the first offset. */
  add(stored: RecordBatch): void {
    // Without its old delete horizon, a tombstone stays for another `delete.retention.ms`.
    const isAsStored = stored.baseOffset >= this.#nextOffset && stored.deleteHorizonMs === undefined
    const batch = isAsStored
      ? new RecordBatch(Buffer.from(stored.bytes))
      : withOnly(stored, () => true, this.#nextOffset)
    if (batch === undefined) return
    this.coverUpTo(batch.baseOffset)
    this.#held = batch
    this.#nextOffset = batch.nextOffset
  }

  coverUpTo(endOffset: number): void {
    while (this.#held !== undefined || this.#nextOffset < endOffset) {
      const batch = this.#held ?? emptyBatchAt(this.#nextOffset)
      this.#held = undefined
      this.#nextOffset = Math.max(
        batch.nextOffset,
        Math.min(endOffset, batch.baseOffset + MAX_SPAN),
      )
      batch.setLastOffsetDelta(this.#nextOffset - 1 - batch.baseOffset)
      this.#emit(batch)
    }
  }
}

function emptyBatchAt(baseOffset: number): RecordBatch {
  return new RecordBatch(new BatchBuilder({ baseOffset }, 0).build(0))
}
