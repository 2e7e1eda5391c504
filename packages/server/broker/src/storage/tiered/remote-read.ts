import type {
  AbortedTransaction,
  PartitionLog,
  ReadOptions,
  ReadOutcome,
  RecordsSlice,
} from '@samsa/log'
import { batchHeader, RECORD_BATCH_OVERHEAD, Rejection } from '@samsa/protocol'
import { abortedEntries } from '@samsa/log/tier'
import type { History, PartitionId } from '@samsa/log/tier'
import { endFor } from '../../replicas/fetch/partition-read.ts'
import type { Loading } from './object-cache.ts'
import { lengthOf, RemoteFile } from './remote-file.ts'
import type { BatchPlace, Tier } from './tier.ts'

/** A replica with its remote part. */
export interface TieredLog {
  readonly tier: Tier
  readonly partition: PartitionId
  readonly log: PartitionLog
  readonly history: History
}

/**
 * Reads whole batches as `PartitionLog.read` does. It waits only for the first batch, and adds
 * those that are cached. The result is consistent with the log only if it did not have to wait.
 */
export function* readRemote(
  from: TieredLog,
  offset: number,
  maxBytes: number,
  options: ReadOptions,
): Loading<ReadOutcome> {
  const { tier, partition, log, history } = from
  const piece = history.pieceAt(offset)
  if (piece === undefined) return new Rejection('OFFSET_OUT_OF_RANGE')
  const visibleEnd = endFor(options.isolation, log)
  if (offset >= visibleEnd) return buildOutcome(log, options, [], [])
  const file = new RemoteFile(tier, partition, piece.segment)
  const first = yield* file.seek(offset)
  if (first === undefined || batchHeader.baseOffset(first.header, 0) > piece.to) {
    // The topic was compacted before it was tiered, and nothing is left here.
    const next = piece.to + 1
    return next < log.localLogStartOffset
      ? yield* readRemote(from, next, maxBytes, options)
      : log.read(next, maxBytes, options)
  }
  const hasNothingToReturn =
    batchHeader.baseOffset(first.header, 0) >= visibleEnd ||
    (first.sizeBytes > maxBytes && !options.minOneMessage)
  if (hasNothingToReturn) return buildOutcome(log, options, [], [])
  const firstParts = yield* file.range(first.position, first.sizeBytes)
  const more = file.cached(first.position + first.sizeBytes, maxBytes - first.sizeBytes)
  const bound = Math.min(visibleEnd, piece.to + 1, (options.lastOffset ?? Infinity) + 1)
  const { parts, sizeBytes, nextOffset } = wholeBatches(more, first, bound)
  const aborted =
    options.isolation === 'lastStable' ? yield* abortedTransactions(from, offset, nextOffset) : []
  const sent = (bytes: number): void => {
    tier.quotas.fetch.record(bytes)
    tier.metrics.count(partition.topic, 'RemoteFetchRequests')
    tier.metrics.count(partition.topic, 'RemoteFetchBytes', bytes)
    // Not earlier: in a small cache it would push out the chunks of this read, each time the read
    // is repeated.
    prefetch(from, file, first.position + first.sizeBytes + sizeBytes, piece.to)
  }
  return buildOutcome(log, options, [...firstParts, ...parts], aborted, sent)
}

/** A read without records. */
export function nothingRead(log: PartitionLog, options: ReadOptions): ReadOutcome {
  return buildOutcome(log, options, [], [])
}

/** Cuts the bytes after `first` to whole batches that begin below `bound`. */
function wholeBatches(
  bytes: readonly Uint8Array[],
  first: BatchPlace,
  bound: number,
): { parts: Uint8Array[]; sizeBytes: number; nextOffset: number } {
  const totalBytes = lengthOf(bytes)
  let nextOffset = batchHeader.lastOffset(first.header, 0) + 1
  let sizeBytes = 0
  let partStart = 0
  for (const [index, part] of bytes.entries()) {
    for (
      let at = sizeBytes - partStart;
      at < part.length && sizeBytes + RECORD_BATCH_OVERHEAD <= totalBytes;
      at = sizeBytes - partStart
    ) {
      const isSplit = at + RECORD_BATCH_OVERHEAD > part.length
      const header = isSplit
        ? Buffer.concat([part.subarray(at), ...bytes.slice(index + 1)], RECORD_BATCH_OVERHEAD)
        : part
      const start = isSplit ? 0 : at
      const batchBytes = batchHeader.sizeBytes(header, start)
      if (
        batchBytes < RECORD_BATCH_OVERHEAD ||
        sizeBytes + batchBytes > totalBytes ||
        batchHeader.baseOffset(header, start) >= bound
      )
        return { parts: prefixOf(bytes, sizeBytes), sizeBytes, nextOffset }
      nextOffset = batchHeader.lastOffset(header, start) + 1
      sizeBytes += batchBytes
    }
    partStart += part.length
  }
  return { parts: prefixOf(bytes, sizeBytes), sizeBytes, nextOffset }
}

function prefixOf(parts: readonly Uint8Array[], sizeBytes: number): Uint8Array[] {
  let left = sizeBytes
  return parts.map((part) => {
    const kept = part.subarray(0, left)
    left -= kept.length
    return kept
  })
}

/** Loads what a consumer will ask for next, also from the segments that follow. */
function prefetch(
  { tier, partition, log, history }: TieredLog,
  file: RemoteFile,
  position: number,
  lastOffset: number,
): void {
  let left =
    tier.settings.prefetchBytes > 0 ? file.prefetch(position, tier.settings.prefetchBytes) : 0
  for (let at = history.indexFrom(lastOffset + 1); left > 0; at++) {
    const next = history.pieces[at]
    if (next === undefined || next.from >= log.localLogStartOffset) return
    left = new RemoteFile(tier, partition, next.segment).prefetch(0, left)
  }
}

/**
 * The aborted transactions that overlap `[from, to)`. Each is in the index of the segment with its
 * marker, which may be much later, or local.
 */
function* abortedTransactions(
  { tier, partition, log, history }: TieredLog,
  from: number,
  to: number,
): Loading<AbortedTransaction[]> {
  const found: AbortedTransaction[] = []
  const localStart = log.localLogStartOffset
  for (
    let at = history.indexFrom(from), piece = history.pieces[at];
    piece && piece.from < localStart;
    piece = history.pieces[++at]
  ) {
    if (!piece.segment.mayHaveAborts) continue
    const index = yield* new RemoteFile(tier, partition, piece.segment).index('txnindex')
    for (const { producerId, firstOffset, lastOffset, lastStableOffset } of abortedEntries(
      index,
      Math.max(from, piece.from),
    )) {
      if (lastOffset > piece.to || lastOffset >= localStart) break
      if (firstOffset < to) found.push({ producerId, firstOffset })
      if (lastStableOffset >= to) return found
    }
  }
  return [...found, ...log.abortedTransactions(from, to)]
}

function buildOutcome(
  { logStartOffset, highWatermark, lastStableOffset, logEndOffset }: PartitionLog,
  { isolation }: ReadOptions,
  parts: readonly Uint8Array[],
  aborted: readonly AbortedTransaction[],
  sent?: (bytes: number) => void,
): ReadOutcome {
  const offsets = { logStartOffset, highWatermark, lastStableOffset, logEndOffset }
  return {
    errorCode: 0,
    records: new CachedSlice(parts, sent),
    ...offsets,
    abortedTransactions: isolation === 'lastStable' ? aborted : null,
  }
}

/** Records in the memory of the cache. */
class CachedSlice implements RecordsSlice {
  readonly sizeBytes: number
  /** Hot records may be sent from their file, and these have none. */
  readonly hot = false
  readonly #parts: readonly Uint8Array[]
  readonly #sent: ((bytes: number) => void) | undefined

  constructor(parts: readonly Uint8Array[], sent: ((bytes: number) => void) | undefined) {
    this.sizeBytes = lengthOf(parts)
    this.#parts = parts.filter(({ length }) => length > 0)
    this.#sent = sent
  }

  copyTo(into: Uint8Array, at: number): number {
    // The response has waited for memory, and the cache has moved on. The consumer fetches again.
    if (lengthOf(this.#parts) < this.sizeBytes) return 0
    let position = at
    for (const part of this.#parts) {
      into.set(part, position)
      position += part.length
    }
    this.#sent?.(this.sizeBytes)
    return this.sizeBytes
  }

  readCold(into: Uint8Array, at: number, done: (bytesRead: number) => void): void {
    done(this.copyTo(into, at))
  }

  bytes(): Uint8Array {
    const bytes = new Uint8Array(this.sizeBytes)
    return bytes.subarray(0, this.copyTo(bytes, 0))
  }

  fileRange(): undefined {
    return undefined
  }

  retain(): () => void {
    return () => {}
  }
}
