import { RowTable } from '@samsa/stdx'
import { BATCHES_KEPT, ProducerEntry } from './producer-entry.ts'
import type { BatchMetadata } from './producer-entry.ts'

// The columns of a producer's row. Its batches follow, the oldest first.
/** The coordinator's epoch times `EPOCH_RANGE`, plus the producer's, which has 16 bits. */
const EPOCHS = 0
const LAST_TIMESTAMP = 1
const TRANSACTION_START = 2
const BATCHES = 3
// The columns of a batch.
const LAST_SEQUENCE = 0
const LAST_OFFSET = 1
const OFFSET_DELTA = 2
const TIMESTAMP = 3
const BATCH_WIDTH = 4

const EPOCH_RANGE = 2 ** 16
/** The row that is being written. */
const row = new Float64Array(BATCHES + BATCHES_KEPT * BATCH_WIDTH)

/**
 * The producers of a partition by id, in ascending order. Each takes about 44 bytes, and 32 for
 * each remembered batch. The entries that it returns are copies with only the last batch.
 */
export class ProducerTable {
  readonly #rows = new RowTable()

  get size(): number {
    return this.#rows.size
  }

  has(producerId: number): boolean {
    return this.#rows.find(producerId)
  }

  get(producerId: number): ProducerEntry | undefined {
    return this.#rows.find(producerId) ? this.#entry() : undefined
  }

  keys(): Iterable<number> {
    return this.#rows.keys()
  }

  *values(): Generator<ProducerEntry, void> {
    for (const _ of this.#rows.keys()) yield this.#entry()
  }

  /** A remembered batch with exactly these sequences. */
  findDuplicate(
    producerId: number,
    producerEpoch: number,
    firstSequence: number,
    lastSequence: number,
  ): BatchMetadata | undefined {
    const rows = this.#rows
    if (!this.#findInEpoch(producerId, producerEpoch)) return undefined
    for (let column = BATCHES; column < rows.valueCount; column += BATCH_WIDTH) {
      if (rows.value(column + LAST_SEQUENCE) !== lastSequence) continue
      const batch = this.#batch(column)
      if (firstSequenceOf(batch) === firstSequence) return batch
    }
    return undefined
  }

  /** Takes over what an append's working copy gathered. A new epoch forgets the earlier batches. */
  merge(next: ProducerEntry): void {
    const rows = this.#rows
    row[EPOCHS] = next.coordinatorEpoch * EPOCH_RANGE + (next.producerEpoch & 0xffff)
    row[LAST_TIMESTAMP] = next.lastTimestampMs
    row[TRANSACTION_START] = next.transactionStart
    let count = BATCHES
    if (this.#findInEpoch(next.producerId, next.producerEpoch)) {
      const end = rows.valueCount
      const room = (BATCHES_KEPT - next.batches.length) * BATCH_WIDTH
      for (let column = Math.max(BATCHES, end - room); column < end; column++)
        row[count++] = rows.value(column)
    }
    for (const batch of next.batches) {
      row[count + LAST_SEQUENCE] = batch.lastSequence
      row[count + LAST_OFFSET] = batch.lastOffset
      row[count + OFFSET_DELTA] = batch.offsetDelta
      row[count + TIMESTAMP] = batch.timestampMs
      count += BATCH_WIDTH
    }
    rows.set(next.producerId, row, count)
  }

  /**
   * Removes the producers that have no open transaction and have not written after `untilMs`. It
   * checks at most `limit` of those after `afterId`, and returns the last id if it stops early.
   */
  removeIdle(untilMs: number, afterId: number, limit: number): number | undefined {
    const rows = this.#rows
    let producerId = afterId
    for (let checked = 0, hasRow = rows.findAfter(afterId); hasRow; checked++) {
      if (checked === limit) return producerId
      producerId = rows.key
      const isIdle = rows.value(TRANSACTION_START) < 0 && rows.value(LAST_TIMESTAMP) <= untilMs
      if (isIdle) rows.delete(producerId)
      hasRow = isIdle ? rows.findAfter(producerId) : rows.next()
    }
    return undefined
  }

  #findInEpoch(producerId: number, producerEpoch: number): boolean {
    return this.#rows.find(producerId) && this.#producerEpoch() === producerEpoch
  }

  // These read the row at the cursor.

  #producerEpoch(): number {
    return (this.#rows.value(EPOCHS) << 16) >> 16
  }

  #entry(): ProducerEntry {
    const rows = this.#rows
    const entry = new ProducerEntry(rows.key)
    entry.producerEpoch = this.#producerEpoch()
    if (rows.valueCount > BATCHES)
      entry.addBatch(entry.producerEpoch, this.#batch(rows.valueCount - BATCH_WIDTH))
    entry.coordinatorEpoch = Math.floor(rows.value(EPOCHS) / EPOCH_RANGE)
    entry.lastTimestampMs = rows.value(LAST_TIMESTAMP)
    entry.transactionStart = rows.value(TRANSACTION_START)
    return entry
  }

  #batch(column: number): BatchMetadata {
    const rows = this.#rows
    return {
      lastSequence: rows.value(column + LAST_SEQUENCE),
      lastOffset: rows.value(column + LAST_OFFSET),
      offsetDelta: rows.value(column + OFFSET_DELTA),
      timestampMs: rows.value(column + TIMESTAMP),
    }
  }
}

/** Sequences wrap at 2^31. */
function firstSequenceOf(batch: BatchMetadata): number {
  const first = batch.lastSequence - batch.offsetDelta
  return first >= 0 ? first : first + 2147483648
}
