// Decides which transactions a restore has, for all partitions at once. A transaction is left out
// everywhere if one of its markers is too late. A marker does not name its transaction, so its
// pieces in the partitions are matched by producer id and epoch, and within an epoch by time.
import type { RecordBatch } from '@samsa/protocol'
import type { RunPartition } from '../store/runs.ts'

/** The records of one transaction in one partition. */
export interface Piece {
  readonly epoch: number
  readonly firstOffset: number
  /** The latest timestamp of its records. */
  readonly lastRecordMs: number
  /** The time of its marker; Infinity if that is behind the end of the run. */
  readonly commitMs: number
  /** Its marker has raised the epoch (KIP-890), so the epoch has no other transaction. */
  readonly endsEpoch: boolean
}

/** The pieces of one producer in one partition, around the point of the restore. */
export interface Trail {
  /** The last ones that were committed in time, the oldest first. */
  readonly included: Piece[]
  /** The first one that was not. All later ones are left out too. */
  excluded: Piece | undefined
}

/** How many pieces of a partition are given up in the search for the end of a transaction. */
const MAX_STEPS_BACK = 3

/** Reads a partition, and returns the trails by producer id. It keeps no records in memory. */
export async function readTrails(
  chunks: AsyncIterable<readonly RecordBatch[]>,
  { openProducers, commitsEndOffset = Infinity }: RunPartition,
  atMs: number,
): Promise<Map<number, Trail>> {
  const trails = new Map<number, Trail>()
  const open = new Map<number, Omit<Piece, 'commitMs' | 'endsEpoch'>>()
  const close = (producerId: number, marker?: RecordBatch, isOpen = false): void => {
    const records = open.get(producerId)
    if (records === undefined) return
    open.delete(producerId)
    // All stored records were committed. Retention or compaction may have removed the marker.
    const commitMs = isOpen ? Infinity : (marker?.maxTimestamp ?? records.lastRecordMs)
    const piece = { ...records, commitMs, endsEpoch: (marker?.producerEpoch ?? -1) > records.epoch }
    const trail = trails.get(producerId) ?? { included: [], excluded: undefined }
    trails.set(producerId, trail)
    const isLate = isOpen || (marker?.baseOffset ?? -1) >= commitsEndOffset
    if (isLate || commitMs > atMs) trail.excluded = piece
    else if (trail.included.push(piece) > MAX_STEPS_BACK + 1) trail.included.shift()
  }
  for await (const batches of chunks) {
    for (const batch of batches.filter(({ isTransactional }) => isTransactional)) {
      const { producerId, producerEpoch: epoch } = batch
      if (batch.isControlBatch) close(producerId, batch)
      else if (open.get(producerId)?.epoch !== epoch) close(producerId)
      if (batch.isControlBatch || trails.get(producerId)?.excluded !== undefined) continue
      const { firstOffset = batch.baseOffset, lastRecordMs = -1 } = open.get(producerId) ?? {}
      open.set(producerId, {
        epoch,
        firstOffset,
        lastRecordMs: Math.max(lastRecordMs, batch.maxTimestamp),
      })
    }
  }
  for (const producerId of open.keys())
    close(producerId, undefined, openProducers.includes(producerId))
  return trails
}

/** Where the records of a producer end. */
interface ProducerCut<Partition> {
  /** Earlier epochs are restored, and later ones are not. */
  readonly epoch: number
  /** Records of this epoch are restored below these offsets; none if it is undefined. */
  readonly endOffsets: ReadonlyMap<Partition, number> | undefined
}

export class TransactionCut<Partition> {
  /** The producers whose transactions could only be told apart by the pauses between markers. */
  readonly uncertain: number[] = []
  readonly #cuts = new Map<number, ProducerCut<Partition>>()

  constructor(partitions: ReadonlyMap<Partition, ReadonlyMap<number, Trail>>) {
    const all = [...partitions].flatMap(([partition, trails]) =>
      Array.from(trails, ([producerId, trail]) => ({ producerId, partition, trail })),
    )
    for (const [producerId, own] of Map.groupBy(all, (entry) => entry.producerId)) {
      const epoch = own.reduce(
        (least, { trail }) => Math.min(least, trail.excluded?.epoch ?? Infinity),
        Infinity,
      )
      if (epoch === Infinity) continue
      const trails = own.map(({ trail }) => ({
        included: trail.included.filter((piece) => piece.epoch === epoch),
        excluded: trail.excluded?.epoch === epoch ? trail.excluded : undefined,
      }))
      if (piecesOf(trails).some(({ endsEpoch }) => endsEpoch)) {
        this.#cuts.set(producerId, { epoch, endOffsets: undefined })
        continue
      }
      const proven = cutByTimestamps(trails)
      if (proven === undefined) this.uncertain.push(producerId)
      const firsts = proven ?? cutAtPause(trails)
      const endOffsets = new Map(
        own.map(({ partition }, index) => [partition, firsts[index]?.firstOffset ?? Infinity]),
      )
      this.#cuts.set(producerId, { epoch, endOffsets })
    }
  }

  /** Whether a transactional batch is restored. */
  includes(
    partition: Partition,
    batch: Pick<RecordBatch, 'producerId' | 'producerEpoch' | 'baseOffset'>,
  ): boolean {
    const cut = this.#cuts.get(batch.producerId)
    if (cut === undefined) return true
    if (batch.producerEpoch !== cut.epoch) return batch.producerEpoch < cut.epoch
    return batch.baseOffset < (cut.endOffsets?.get(partition) ?? 0)
  }
}

function piecesOf(trails: readonly Trail[]): Piece[] {
  return trails.flatMap(({ included, excluded }) => [...included, ...(excluded ? [excluded] : [])])
}

/**
 * All records of a transaction are written before its first marker. So a piece whose marker is
 * older than a record of each excluded piece belongs to an earlier transaction, and the others are
 * given up. Returns the first excluded piece of each trail; undefined if that finds no end, as with
 * timestamps that are not the time of sending.
 */
function cutByTimestamps(given: readonly Trail[]): (Piece | undefined)[] | undefined {
  // The producer's clock may be ahead of a broker's.
  const leadMs = piecesOf(given).reduce(
    (most, piece) => Math.max(most, piece.lastRecordMs - piece.commitMs),
    0,
  )
  const trails = given.map(({ included, excluded }) => ({
    included: [...included],
    excluded,
    steps: 0,
  }))
  const isSuspect = (trail: Trail): boolean => {
    const commitMs = trail.included.at(-1)?.commitMs ?? -Infinity
    return trails.some(
      (other) => other !== trail && (other.excluded?.lastRecordMs ?? Infinity) - leadMs <= commitMs,
    )
  }
  for (let suspect = trails.find(isSuspect); suspect; suspect = trails.find(isSuspect)) {
    if (++suspect.steps > MAX_STEPS_BACK) return undefined
    suspect.excluded = suspect.included.pop()
  }
  return trails.map(({ excluded }) => excluded)
}

/**
 * A transaction has one marker in a partition, so one ends between two markers of the same
 * partition. Goes back to the first such pair, and cuts at the longest pause within it.
 */
function cutAtPause(trails: readonly Trail[]): (Piece | undefined)[] {
  const newestFirst = trails
    .flatMap((trail) => trail.included.map(({ commitMs }) => ({ trail, commitMs })))
    .sort((a, b) => b.commitMs - a.commitMs)
  // Without its marker, a piece is as late as the last marker that is known.
  const timeOf = ({ excluded }: Trail): number =>
    excluded?.commitMs === Infinity
      ? (newestFirst[0]?.commitMs ?? 0)
      : (excluded?.commitMs ?? Infinity)
  let laterMs = Math.min(...trails.map(timeOf))
  const seen = new Set(trails.filter((trail) => timeOf(trail) === laterMs))
  let best = { pauseMs: -Infinity, lastMs: -Infinity }
  for (const { trail, commitMs } of newestFirst) {
    if (laterMs - commitMs > best.pauseMs) best = { pauseMs: laterMs - commitMs, lastMs: commitMs }
    if (seen.has(trail)) break
    seen.add(trail)
    laterMs = commitMs
  }
  return trails.map(
    ({ included, excluded }) => included.find(({ commitMs }) => commitMs > best.lastMs) ?? excluded,
  )
}
