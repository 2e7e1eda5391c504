import { AVAILABLE, sizeOf } from '../state-batches.ts'
import type { OffsetRange } from '../state-batches.ts'
import type { InFlightRecords, Span } from './in-flight-records.ts'

/** What a fetch asks of one partition. */
export interface Demand {
  readonly maxRecords: number
  /** The preferred size of the acquired ranges. */
  readonly batchSize: number
  /** `record_limit` (KIP-1206). Otherwise `maxRecords` is rounded up to the end of a batch. */
  readonly isExact: boolean
}

export interface Limits {
  /** `share.partition.max.record.locks`: how far deliveries may run ahead of the start offset. */
  readonly maxRecordLocks: number
  /** `share.delivery.count.limit` */
  readonly deliveryCountLimit: number
}

/** A record batch of the log. */
export interface LogBatch extends OffsetRange {
  /** It belongs to an aborted transaction, and the group reads only committed records. */
  readonly isAborted: boolean
  /**
   * Only for a batch that is empty, or spans many offsets without a record: the known long runs
   * of them, which no member gets. A delivery is not extended to the end of such a batch.
   */
  readonly longGaps?: readonly OffsetRange[] | undefined
}

export interface AcquiredRange extends OffsetRange {
  readonly deliveryCount: number
}

/**
 * Available records that a fetch would get. `deliveryCount` is the number of their deliveries so
 * far.
 */
export interface Choice extends AcquiredRange {
  /** How far the range may grow to end with a batch of the log. */
  readonly maxOffset: number
}

/**
 * Chooses the lowest available records within `readable`. It changes nothing, so it serves both to
 * plan a read and to acquire its records.
 */
export function choose(
  records: InFlightRecords,
  readable: OffsetRange,
  demand: Demand,
  limits: Limits,
): Choice[] {
  const chosen: Choice[] = []
  let count = 0
  const take = (range: OffsetRange, deliveryCount: number, most: number): void => {
    const firstOffset = Math.max(range.firstOffset, readable.firstOffset)
    const maxOffset = Math.min(range.lastOffset, readable.lastOffset)
    const lastOffset = Math.min(maxOffset, firstOffset + most - 1)
    if (lastOffset < firstOffset) return
    chosen.push({ firstOffset, lastOffset, deliveryCount, maxOffset })
    count += lastOffset - firstOffset + 1
  }
  let previous: Span | undefined
  let suspectLimit = Infinity
  for (const span of records.spans) {
    if (span.deliveryState !== AVAILABLE || span.lastOffset < readable.firstOffset) continue
    const limit = limitOfSuspects(span, limits.deliveryCountLimit)
    const isSameDelivery = span.delivery === previous?.delivery
    const isFull = count >= demand.maxRecords || Math.min(limit, suspectLimit) < Infinity
    if (count > 0 && isFull && !isSameDelivery) return chosen
    suspectLimit = Math.min(suspectLimit, limit)
    const most = demand.isExact || span.deliveryCount === 0 ? demand.maxRecords : Infinity
    take(span, span.deliveryCount, Math.min(most, suspectLimit) - count)
    previous = span
  }
  const { startOffset, endOffset } = records
  const room = limits.maxRecordLocks - (endOffset - startOffset)
  if (suspectLimit === Infinity)
    take(
      { firstOffset: endOffset, lastOffset: Infinity },
      0,
      Math.min(room, demand.maxRecords - count),
    )
  return chosen
}

/**
 * One bad record can make a consumer fail with its whole batch. So after half of their deliveries,
 * records come apart from others, in groups that halve each time, and alone in their last delivery.
 * Returns the size of such a group, or Infinity.
 */
function limitOfSuspects({ deliveryCount, delivery }: Span, deliveryCountLimit: number): number {
  const halvings = deliveryCount - Math.max(2, Math.ceil(deliveryCountLimit / 2)) + 1
  if (halvings <= 0) return Infinity
  return deliveryCount === deliveryCountLimit - 1
    ? 1
    : Math.max(1, Math.floor(sizeOf(delivery) / 2 ** halvings))
}

/**
 * Extends a first delivery to the end of a batch, and divides it between batches into ranges of
 * about `batchSize`.
 */
export function alignedToBatches(
  choice: Choice,
  batches: readonly LogBatch[],
  batchSize: number,
): OffsetRange[] {
  const ranges: OffsetRange[] = []
  let { firstOffset, lastOffset } = choice
  for (const batch of batches) {
    if (batch.firstOffset > choice.lastOffset) break
    if (batch.firstOffset - firstOffset >= Math.max(1, batchSize)) {
      ranges.push({ firstOffset, lastOffset: batch.firstOffset - 1 })
      firstOffset = batch.firstOffset
    }
    if (batch.longGaps === undefined)
      lastOffset = Math.max(lastOffset, Math.min(batch.lastOffset, choice.maxOffset))
  }
  ranges.push({ firstOffset, lastOffset })
  return ranges
}
