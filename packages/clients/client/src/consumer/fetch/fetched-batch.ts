import { boundedRecords } from '@samsa/protocol'
import type { BoundedRecord, RecordBatch } from '@samsa/protocol'
import type { Record } from '@samsa/protocol'
import type { AbortedTransactions } from './aborted-transactions.ts'

/**
 * The record batches of one partition from a fetch response. Records are decoded when they are
 * read.
 */
export class FetchedRecords {
  readonly topic: string
  readonly partition: number
  readonly highWatermark: number
  /** The offset of the next fetch. */
  readonly nextOffset: number
  readonly sizeBytes: number
  /** Whether compaction has removed offsets before the batches, between them or in them. */
  readonly hasGaps: boolean
  readonly #fromOffset: number
  readonly #batches: readonly RecordBatch[]
  readonly #checkCrcs: boolean

  constructor(
    place: {
      readonly topic: string
      readonly partition: number
      readonly fromOffset: number
      readonly highWatermark: number
    },
    batches: readonly RecordBatch[],
    checkCrcs: boolean,
    aborted?: AbortedTransactions,
  ) {
    this.topic = place.topic
    this.partition = place.partition
    this.highWatermark = place.highWatermark
    this.#fromOffset = place.fromOffset
    this.#batches =
      aborted === undefined ? batches : batches.filter((batch) => !aborted.includes(batch))
    this.#checkCrcs = checkCrcs
    this.nextOffset = batches.at(-1)?.nextOffset ?? place.fromOffset
    this.sizeBytes = batches.reduce((sum, batch) => sum + batch.sizeInBytes, 0)
    const firstOffset = Math.min(place.fromOffset, batches[0]?.baseOffset ?? Infinity)
    const count = batches.reduce((sum, batch) => sum + batch.recordCount, 0)
    this.hasGaps = count < this.nextOffset - firstOffset
  }

  /**
   * Without control batches. The first may begin before the requested offset. Throws if the CRC of
   * a batch is wrong (`check.crcs`).
   */
  *batches(): Generator<RecordBatch, void, undefined> {
    for (const batch of this.#batches) {
      if (this.#checkCrcs && !batch.isCrcValid) {
        throw new Error(
          `The batch at offset ${batch.baseOffset} of ${this.topic}-${this.partition} is corrupt: its CRC does not match`,
        )
      }
      if (!batch.isControlBatch) yield batch
    }
  }

  /**
   * Like `records`, for records of untrusted producers. One with too many headers, or a batch of
   * more than `maxBatchBytes` (32 MiB), has `overLimit`.
   */
  boundedRecords(maxBatchBytes?: number): Generator<BoundedRecord, void> {
    return boundedRecords(this.batches(), this.#fromOffset, maxBatchBytes)
  }

  /** The records of `batches` from the requested offset on. */
  *records(): Generator<Record, void, undefined> {
    for (const batch of this.batches()) {
      const cursor = batch.cursor()
      while (cursor.next()) {
        if (batch.baseOffset + cursor.offsetDelta >= this.#fromOffset) yield batch.recordAt(cursor)
      }
      if (cursor.error !== undefined)
        throw new Error(
          `The batch at offset ${batch.baseOffset} of ${this.topic}-${this.partition}: ${cursor.error}`,
        )
    }
  }
}
