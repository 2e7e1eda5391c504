import type { DiskError } from '@samsa/ports'
import { batchHeader, Refusal } from '@samsa/protocol'
import type { AbortedTransaction, OffsetAtTime, ReadOptions, RecordsSlice } from '../partition-log-api.ts'
import { findBriefly } from './batch-records.ts'
import type { RecordQuery } from './batch-records.ts'
import { EMPTY_SLICE, SegmentSlice } from '../segments/records-slice.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'
import type { AbortedEntry } from '../segments/transaction-index.ts'

export interface LocatedRecords {
  readonly records: RecordsSlice
  /** All offsets in the slice are below it. Asked only where aborted transactions are wanted: it may read an index. */
  readonly upperBound: () => number
}

/** Shorter reads end exactly at their limit, as in Apache Kafka. */
const LONG_READ_BYTES = 256 * 1024

const NOTHING: LocatedRecords = { records: EMPTY_SLICE, upperBound: () => 0 }

/**
 * Finds the bytes from the batch that holds `offset` (or the first after it) up to `bound`, at most `maxBytes` of them. A first batch larger
 * than that comes whole if `minOneMessage`, otherwise nothing does. Returns undefined if the segment is damaged before the offset.
 */
export function locate(
  log: SegmentedLog,
  offset: number,
  bound: number,
  maxBytes: number,
  { minOneMessage, mayEndEarly, lastOffset }: ReadOptions,
  onFailed: (error: DiskError) => void,
): LocatedRecords | undefined {
  const { segments } = log
  if (offset >= bound) return NOTHING
  for (let index = Math.max(0, segments.floorIndex(offset)); ; index++) {
    const segment = segments.at(index)
    if (segment === undefined) return NOTHING
    const position = segment.positionOf(offset)
    if (position >= segment.sizeBytes) {
      if (!segment.isWholeFrom(offset)) return undefined
      // Compaction may have left nothing at or above the offset here.
      continue
    }
    const last = lastOffset === undefined || lastOffset + 1 >= bound ? undefined : segment.find(Math.max(offset, lastOffset))
    const available =
      Math.min(log.boundPosition(segment, index, bound), last === undefined ? Infinity : last.position + last.sizeBytes) - position
    if (available <= 0) return NOTHING
    let length = Math.min(available, maxBytes)
    const cutAt = mayEndEarly && length < available && length >= LONG_READ_BYTES ? segment.startOfBatchAt(position + length) : -1
    if (cutAt > position) length = cutAt - position
    else if (length < available) {
      const firstSize = segment.file.batchSizeAt(position)
      if (length < firstSize) length = minOneMessage ? Math.min(firstSize, available) : 0
    }
    if (length <= 0) return NOTHING
    const end = position + length
    const upperBound = (): number => segment.offsetIndex.upperBoundOffset(end) ?? log.endOf(index)
    return { records: new SegmentSlice(segment, position, length, onFailed), upperBound }
  }
}

/** The aborted transactions that overlap `[from, to)`. */
export function collectAborted(log: SegmentedLog, from: number, to: number): AbortedTransaction[] {
  return collectAbortedEntries(log, from, to).map(({ producerId, firstOffset }) => ({ producerId, firstOffset }))
}

/** The same as the transaction indexes have them. */
export function collectAbortedEntries(log: SegmentedLog, from: number, to: number): AbortedEntry[] {
  const found: AbortedEntry[] = []
  const all = log.segments.all()
  for (let index = Math.max(0, log.segments.floorIndex(from)); index < all.length; index++) {
    if ((all[index] as Segment).transactionIndex.collect(from, to, found)) break
  }
  return found
}

/** A batch that is too large to search on the event loop: `LongWork` does it in a worker. */
export interface LongSearch {
  readonly records: Uint8Array
  readonly query: RecordQuery
  readonly leaderEpoch: number
  /** Where the search continues if nothing is found. */
  readonly nextOffset: number
}

/** INVALID_RECORD: the records cannot be decompressed, or are larger than `max.decompressed.message.bytes`. */
export type SearchOutcome = OffsetAtTime | Refusal | LongSearch | undefined

/** The first record at or after a time, in the first segment that can have one, at or above `startOffset`. */
export function findByTimestamp(log: SegmentedLog, timestampMs: number, startOffset: number): SearchOutcome {
  const segment = log.segments.all().find((candidate) => candidate.largestTimestampMs >= timestampMs)
  if (segment === undefined) return undefined
  const entry = segment.timeIndex.lookup(timestampMs)
  const position = segment.indexedPosition(Math.max(entry.offset, startOffset))
  return search(segment, position, { timestampMs, startOffset, maxRecordBytes: log.config.maxDecompressedMessageBytes })
}

/** The first record with the largest timestamp of the log. */
export function findMaxTimestamp(log: SegmentedLog): SearchOutcome {
  let latest: Segment | undefined
  for (const segment of log.segments.all()) {
    if (latest === undefined || segment.largest.timestampMs > latest.largest.timestampMs) latest = segment
  }
  if (latest === undefined) return undefined
  const { timestampMs, offset } = latest.largest
  return search(latest, latest.indexedPosition(offset), {
    timestampMs,
    startOffset: 0,
    maxRecordBytes: log.config.maxDecompressedMessageBytes,
  })
}

function search(segment: Segment, position: number, query: RecordQuery): SearchOutcome {
  const { timestampMs, startOffset } = query
  let outcome: SearchOutcome
  segment.file.scanHeaders(position, segment.sizeBytes, (bytes, at, start, sizeBytes) => {
    if (batchHeader.maxTimestamp(bytes, at) < timestampMs || batchHeader.lastOffset(bytes, at) < startOffset) return true
    const leaderEpoch = batchHeader.leaderEpoch(bytes, at)
    const nextOffset = batchHeader.lastOffset(bytes, at) + 1
    const records = readBatch(segment, start, sizeBytes)
    const found = findBriefly(records, query)
    if (found === undefined) return true
    if (found === 'long') outcome = { records, query, leaderEpoch, nextOffset }
    else outcome = 'fault' in found ? new Refusal('INVALID_RECORD', found.fault) : { ...found, leaderEpoch }
    return false
  })
  return outcome
}

function readBatch(segment: Segment, position: number, sizeBytes: number): Uint8Array {
  const bytes = new Uint8Array(sizeBytes)
  const read = segment.file.get().read(bytes, 0, sizeBytes, position)
  return bytes.subarray(0, read)
}
