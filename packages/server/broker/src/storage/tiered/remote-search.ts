import type { OffsetAtTime } from '@samsa/log'
import { batchHeader, Rejection } from '@samsa/protocol'
import { offsetBefore } from '@samsa/log/tier'
import type { Piece } from '@samsa/log/tier'
import { settle } from './object-cache.ts'
import { RemoteFile } from './remote-file.ts'
import type { TieredLog } from './remote-read.ts'

export type Found = OffsetAtTime | Rejection | undefined

/** Cached headers are looked at without a pause up to this number. */
const BATCHES_PER_TURN = 1000

/**
 * `LongWork.search` over both tiers. `current` returns the log as it is now, because segments move
 * while the search waits.
 */
export async function searchTiers(
  current: () => TieredLog,
  timestampMs: number | 'latest',
): Promise<Found> {
  if (timestampMs === 'latest') return searchLatest(current)
  for (let offset = 0; ;) {
    const now = current()
    offset = Math.max(offset, now.log.logStartOffset)
    const piece = remotePieces(now, offset).find(
      ({ segment }) => segment.maxTimestampMs >= timestampMs,
    )
    if (piece === undefined) {
      const local = await searchLocal(now, timestampMs)
      if (local === 'moved') continue
      return local
    }
    const found = await searchPiece(now, piece, timestampMs, offset)
    if (found !== undefined) return found
    offset = piece.to + 1
  }
}

async function searchLatest(current: () => TieredLog): Promise<Found> {
  const now = current()
  const remoteMs = remotePieces(now, now.log.logStartOffset).reduce(
    (most, { segment }) => Math.max(most, segment.maxTimestampMs),
    -1,
  )
  const local = await searchLocal(now, 'latest')
  if (local === 'moved') return searchLatest(current)
  if (local instanceof Rejection || remoteMs < Math.max(0, local?.timestampMs ?? 0)) return local
  return (await searchTiers(current, remoteMs)) ?? local
}

/** 'moved' if segments have left the disk while it waited, since it has then skipped them. */
function searchLocal(
  { tier, log }: TieredLog,
  timestampMs: number | 'latest',
): Promise<Found | 'moved'> {
  const { localLogStartOffset } = log
  return new Promise((resolve) =>
    tier.longWork.search(log, timestampMs, (found) =>
      resolve(log.localLogStartOffset > localLogStartOffset ? 'moved' : found),
    ),
  )
}

/** The pieces with offsets from `offset` on that the local log lacks. */
function remotePieces({ log, history }: TieredLog, offset: number): Piece[] {
  const localStart = log.localLogStartOffset
  return offset >= localStart
    ? []
    : history.pieces.slice(history.indexFrom(offset), history.indexFrom(localStart - 1) + 1)
}

async function searchPiece(
  { tier, partition, log }: TieredLog,
  piece: Piece,
  timestampMs: number,
  offset: number,
): Promise<Found> {
  const file = new RemoteFile(tier, partition, piece.segment)
  const startOffset = Math.max(offset, piece.from)
  const indexed =
    piece.segment.startOffset + offsetBefore(await settle(file.index('timeindex')), timestampMs)
  const query = { timestampMs, startOffset, maxRecordBytes: log.config.maxDecompressedMessageBytes }
  let batch = await settle(file.seek(Math.max(startOffset, indexed)))
  for (
    let count = 1;
    batch !== undefined && batchHeader.baseOffset(batch.header, 0) <= piece.to;
    count++
  ) {
    const { header, position, sizeBytes } = batch
    if (batchHeader.maxTimestamp(header, 0) >= timestampMs) {
      const records = await settle(file.copyOf(position, sizeBytes))
      const found = await new Promise<Found>((resolve) =>
        tier.longWork.searchBatch(records, query, batchHeader.leaderEpoch(header, 0), resolve),
      )
      if (found !== undefined) return found
    }
    if (count % BATCHES_PER_TURN === 0) await tier.timers.sleep(0)
    batch = await settle(file.batchAt(position + sizeBytes))
  }
  return undefined
}
