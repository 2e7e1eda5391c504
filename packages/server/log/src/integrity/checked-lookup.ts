import { batchHeader, Rejection } from '@samsa/protocol'
import { isIntact } from '../recovery/batch-scan.ts'
import type { ReadChecks, Segment } from '../segments/segment.ts'
import { LARGE_BATCH_BYTES } from './batch-sequence.ts'
import type { SequenceBounds } from './batch-sequence.ts'
import { BEING_REPAIRED } from './integrity-api.ts'

const LOST = new Rejection('CORRUPT_MESSAGE', 'The records are damaged, and no replica has a copy')

export interface CheckedStart {
  /** The segment's size if it has no batch at or above the offset. */
  readonly position: number
  /** The offset after the batch before. */
  readonly nextOffset: number
}

/**
 * Finds the batch that holds `offset`, or the first one after it. Unlike `Segment.find` it does not
 * trust the headers on the way: a damaged one could make it skip records.
 */
export function checkedStart(
  checks: ReadChecks,
  segment: Segment,
  offset: number,
): CheckedStart | Rejection {
  const { damage, suspectOffsets } = segment.health
  const before = damage.findLast(({ firstOffset }) => firstOffset <= offset)
  if (before !== undefined && offset < before.nextOffset)
    return before.isLost ? LOST : BEING_REPAIRED
  if (suspectOffsets.has(offset)) return BEING_REPAIRED
  const bounds = checks.boundsOf(segment)
  const indexed = segment.indexedPosition(offset)
  const start =
    before !== undefined && before.end >= indexed
      ? walk(segment, offset, bounds, before.end, before.nextOffset)
      : walk(segment, offset, bounds, indexed, indexed === 0 ? segment.baseOffset : undefined)
  if (start !== undefined && !lacksItsEnd(segment, start, bounds.endOffset)) return start
  checks.suspect(segment, offset)
  return BEING_REPAIRED
}

/**
 * Where a truncation to `offset` must cut if a damaged header hides that offset: behind the last
 * sound batch. Undefined if it can cut as usual. A gap alone is no damage, since the log may have
 * been compacted once; a base offset that has grown also overlaps the next batch.
 */
export function cutBeforeDamage(
  checks: ReadChecks,
  segment: Segment,
  offset: number,
): CheckedStart | undefined {
  const { endOffset } = checks.boundsOf(segment)
  const from = segment.indexedPosition(offset)
  let nextOffset = from === 0 ? segment.baseOffset : undefined
  let last:
    | (CheckedStart & { readonly sizeBytes: number; readonly followsGap: boolean })
    | undefined
  let isConfirmed = false
  const isLastDamaged = (): boolean =>
    last !== undefined && !isIntactAt(segment, last.position, last.sizeBytes)
  const position = segment.file.scanHeaders(
    from,
    segment.sizeBytes,
    (bytes, at, start, sizeBytes) => {
      const baseOffset = batchHeader.baseOffset(bytes, at)
      const lastOffset = batchHeader.lastOffset(bytes, at)
      nextOffset ??= baseOffset
      const followsGap = baseOffset > nextOffset
      const isOutOfOrder =
        baseOffset < nextOffset || lastOffset < baseOffset || lastOffset >= endOffset
      if (isOutOfOrder) return false
      if (followsGap && isLastDamaged()) return false
      isConfirmed = nextOffset > offset
      last = { position: start, nextOffset, sizeBytes, followsGap }
      nextOffset = lastOffset + 1
      return !isConfirmed
    },
  )
  if (isConfirmed) return undefined
  const isWhole = position >= segment.sizeBytes
  const endsAtGap = last?.followsGap === true && !isWhole
  if (isLastDamaged() || endsAtGap) return last
  return isWhole || nextOffset === undefined || nextOffset > offset
    ? undefined
    : { position, nextOffset }
}

/**
 * `firstOffset` is undefined where the index has confirmed the first header. Returns undefined if a
 * header is damaged.
 */
function walk(
  segment: Segment,
  offset: number,
  { endOffset, hasGaps }: SequenceBounds,
  from: number,
  firstOffset: number | undefined,
): CheckedStart | undefined {
  let nextOffset = firstOffset
  /** Their last offsets decide whether the gaps are real, so their CRCs are checked. */
  const beforeGaps: (readonly [position: number, sizeBytes: number])[] = []
  let previous: (typeof beforeGaps)[number] | undefined
  let foundBytes: number | undefined
  const position = segment.file.scanHeaders(
    from,
    segment.sizeBytes,
    (bytes, at, start, sizeBytes) => {
      const baseOffset = batchHeader.baseOffset(bytes, at)
      const lastOffset = batchHeader.lastOffset(bytes, at)
      nextOffset ??= baseOffset
      if (baseOffset < nextOffset || lastOffset < baseOffset || lastOffset >= endOffset)
        return false
      if (baseOffset > nextOffset && !hasGaps) return false
      if (baseOffset > nextOffset && previous !== undefined) beforeGaps.push(previous)
      if (lastOffset >= offset) {
        foundBytes = sizeBytes
        return false
      }
      nextOffset = lastOffset + 1
      previous = [start, sizeBytes]
      return true
    },
  )
  if (foundBytes === undefined) {
    if (position < segment.sizeBytes) return undefined
    if (previous !== undefined) beforeGaps.push(previous)
  } else if (!hasPlausibleSize(segment, position, foundBytes)) return undefined
  const isSound = beforeGaps.every(([start, sizeBytes]) => isIntactAt(segment, start, sizeBytes))
  return isSound ? { position, nextOffset: nextOffset ?? segment.baseOffset } : undefined
}

function hasPlausibleSize(segment: Segment, position: number, sizeBytes: number): boolean {
  const end = position + sizeBytes
  if (sizeBytes <= LARGE_BATCH_BYTES || end === segment.sizeBytes) return true
  let isHeader = false
  segment.file.scanHeaders(end, segment.sizeBytes, (bytes, at) => {
    isHeader =
      batchHeader.magic(bytes, at) === 2 && segment.canHold(batchHeader.baseOffset(bytes, at))
    return false
  })
  return isHeader
}

function isIntactAt(segment: Segment, position: number, sizeBytes: number): boolean {
  if (!hasPlausibleSize(segment, position, sizeBytes)) return false
  const bytes = new Uint8Array(sizeBytes)
  return (
    segment.file.get().read(bytes, 0, sizeBytes, position) === sizeBytes &&
    isIntact(bytes, 0, sizeBytes)
  )
}

/** Whether the file ends with a whole batch, but the index has later ones. */
function lacksItsEnd(
  segment: Segment,
  { position, nextOffset }: CheckedStart,
  endOffset: number,
): boolean {
  if (position < segment.sizeBytes) return false
  const last = segment.offsetIndex.floor(endOffset - 1)
  return last !== undefined && last.position >= position && last.lastOffset >= nextOffset
}

/**
 * As `OffsetIndex.upperBoundOffset`, but undefined if the batch does not confirm the entry. A bound
 * that is too low hides aborted transactions.
 */
export function confirmedUpperBound(segment: Segment, position: number): number | undefined {
  const offset = segment.offsetIndex.upperBoundOffset(position)
  return offset !== undefined && segment.indexedPosition(offset) >= position ? offset : undefined
}
