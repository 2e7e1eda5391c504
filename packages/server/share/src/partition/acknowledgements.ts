import { Rejection } from '@samsa/protocol'
import { ACQUIRED, sizeOf } from '../state-batches.ts'
import type { OffsetRange } from '../state-batches.ts'
import type { InFlightRecords } from './in-flight-records.ts'

/** The offset has no record for consumers: it was compacted, or is a transaction marker. */
const GAP = 0
export const ACCEPT = 1
export const RELEASE = 2
export const REJECT = 3
/** KIP-1222 */
export const RENEW = 4

export interface AcknowledgementBatch extends OffsetRange {
  /** One type for all offsets, or one for each. */
  readonly acknowledgeTypes: readonly number[]
}

/** Whether the batches ascend and have the right number of known types. */
export function areWellFormed(
  batches: readonly AcknowledgementBatch[],
  mayRenew: boolean,
): boolean {
  const highest = mayRenew ? RENEW : REJECT
  return batches.every((batch, index) => {
    const { firstOffset, lastOffset, acknowledgeTypes: types } = batch
    if (firstOffset > lastOffset || firstOffset <= (batches[index - 1]?.lastOffset ?? -1))
      return false
    const coversBatch = types.length === 1 || types.length === sizeOf(batch)
    return coversBatch && types.every((type) => type >= GAP && type <= highest)
  })
}

/**
 * Why a member cannot acknowledge these records. Offsets below the start offset are never an error.
 */
export function ownershipProblem(
  records: InFlightRecords,
  memberId: string,
  batch: OffsetRange,
): Rejection | undefined {
  if (batch.lastOffset < records.startOffset) return undefined
  if (records.spans.length === 0)
    return invalidState(
      'Batch record not found. The request batch offsets are not found in the cache.',
    )
  if (batch.lastOffset >= records.endOffset) {
    const end = batch.firstOffset >= records.endOffset ? 'first' : 'last'
    return new Rejection(
      'INVALID_REQUEST',
      `Batch record not found. The ${end} offset in request is past acquired records.`,
    )
  }
  for (const span of records.overlapping(batch)) {
    if (span.deliveryState !== ACQUIRED)
      return invalidState(
        'The batch cannot be acknowledged. The batch is not in the acquired state.',
      )
    if (span.memberId !== memberId) return invalidState('Member is not the owner of batch record')
  }
  return undefined
}

/** Calls `each` for the runs of one type, leaving out offsets below `startOffset`. */
export function forEachRun(
  batch: AcknowledgementBatch,
  startOffset: number,
  onRun: (firstOffset: number, lastOffset: number, type: number) => void,
): void {
  const { firstOffset, lastOffset, acknowledgeTypes: types } = batch
  let from = types.length === 1 ? 0 : Math.max(0, startOffset - firstOffset)
  for (let index = from + 1; index <= types.length; index++) {
    if (types[index] === types[from]) continue
    onRun(
      firstOffset + from,
      index === types.length ? lastOffset : firstOffset + index - 1,
      types[from] ?? GAP,
    )
    from = index
  }
}

export function invalidState(message: string): Rejection {
  return new Rejection('INVALID_RECORD_STATE', message)
}
