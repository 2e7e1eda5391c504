import {
  batchHeader,
  LOG_OVERHEAD,
  MAGIC_AT,
  RECORD_BATCH_OVERHEAD,
  writeInt32,
} from '@samsa/protocol'
import type { AbortedTransaction } from '../partition-log-api.ts'
import { joinedBytes } from '../partition/joined-bytes.ts'
import { BatchSequence, wholeSize } from './batch-sequence.ts'
import type { SequenceBounds } from './batch-sequence.ts'
import type { Copy, Damage, Patch } from './integrity-api.ts'
import type { Splice } from './rewrite-job.ts'

/**
 * Follows the batches of an incomplete repair. Without it a scan could take the missing records for
 * a gap of compaction.
 */
const STILL_DAMAGED = new Uint8Array(RECORD_BATCH_OVERHEAD)
/** The most that a patch holds in memory for a splice. */
const MAX_HELD_BYTES = 64 * 1024 * 1024
/** Larger ranges are not read on the event loop to see whether only a header is damaged. */
const MAX_MENDED_BYTES = 2 * 1024 * 1024

/** What a patch needs of its segment. */
export interface PatchedSegment {
  readonly bounds: SequenceBounds
  readonly logStartOffset: number
  sizeBytes(): number
  read(position: number, length: number): Uint8Array | undefined
  /**
   * Overwrites bytes in place. With `isLast` the file ends behind them. Returns false if the
   * segment is gone or the disk failed.
   */
  write(bytes: Uint8Array, position: number, isLast: boolean): boolean
  abortedTransactions(fromOffset: number, toOffset: number): readonly AbortedTransaction[]
  /**
   * New markers for the aborts that the transaction index has in `[fromOffset, toOffset)`, in
   * order; undefined if it cannot be read.
   */
  abortMarkers(fromOffset: number, toOffset: number): Uint8Array[] | undefined
  repaired(): void
}

/**
 * Replaces a damaged range by batches from copies. Batches that fit are written in place: only
 * damaged bytes change, so a crash leaves the range either repaired or damaged. A replica of a
 * compacted log may have more or fewer records; these are held for a splice.
 */
export class SegmentPatch implements Patch {
  readonly #segment: PatchedSegment
  readonly #damage: Damage
  #held: Uint8Array[] = []
  #heldBytes = 0
  #nextOffset: number
  #isComplete = false

  constructor(segment: PatchedSegment, damage: Damage) {
    this.#segment = segment
    this.#damage = damage
    this.#nextOffset = damage.firstOffset
    this.#repairHeader()
  }

  get wantedOffset(): number | undefined {
    return this.#isComplete || this.#heldBytes > MAX_HELD_BYTES
      ? undefined
      : Math.max(this.#nextOffset, this.#segment.logStartOffset)
  }

  /** What did not fit in place. */
  get splice(): Splice | undefined {
    const { position, end } = this.#damage
    const removesBytes = this.#isComplete && position !== end
    if (this.#heldBytes === 0 && !removesBytes) return undefined
    // A copy, since a view would carry its whole buffer to the worker.
    return {
      position,
      end,
      bytes: joinedBytes([
        ...this.#held,
        this.#isComplete ? new Uint8Array(0) : STILL_DAMAGED,
      ]).slice(),
    }
  }

  take({ records, abortedTransactions }: Copy): boolean {
    const { bounds } = this.#segment
    const { wantedOffset } = this
    if (wantedOffset === undefined) return false
    const abortMarkers = bounds.hasGaps
      ? this.#segment.abortMarkers(wantedOffset, this.#damage.nextOffset)
      : []
    if (abortMarkers === undefined) return false
    const before = this.#nextOffset
    const isForgotten = this.#forgottenAborts(abortedTransactions ?? [])
    const sequence = new BatchSequence(0, { epochs: [], endOffset: Infinity, hasGaps: true })
    const own = new BatchSequence(0, bounds)
    for (
      let at = 0, sizeBytes = wholeSize(records, 0);
      sizeBytes !== undefined && !this.#isComplete;
      sizeBytes = wholeSize(records, at)
    ) {
      const end = at + sizeBytes
      const followingOffset = (): number =>
        end + 8 <= records.length ? batchHeader.baseOffset(records, end) : Infinity
      if (sequence.accept(records, at, followingOffset) !== undefined) break
      const baseOffset = batchHeader.baseOffset(records, at)
      const batch = this.#withEpoch(records.subarray(at, end), own.epochAt(baseOffset))
      if (batch === undefined) break
      const isDropped = isForgotten(batch)
      at = end
      if (sequence.nextOffset <= this.#nextOffset) continue
      const isOutOfSequence =
        baseOffset < this.#nextOffset ||
        (!bounds.hasGaps && baseOffset > Math.max(this.#nextOffset, wantedOffset))
      if (isOutOfSequence) break
      const isInRange = baseOffset < this.#damage.nextOffset
      if (isInRange && sequence.nextOffset > this.#damage.nextOffset) break
      const isReplaced = this.#restoreMarkers(abortMarkers, batch)
      if (isInRange && !isDropped && !isReplaced) this.#hold(batch)
      this.#nextOffset = Math.min(sequence.nextOffset, this.#damage.nextOffset)
      this.#isComplete = this.#nextOffset === this.#damage.nextOffset
    }
    return this.#nextOffset > before && this.#place()
  }

  /**
   * Returns the batch of a copy with the leader epoch that the checkpoint has for it; undefined if
   * its own cannot be right. A replica that has copied a compacted log knows only the epochs of the
   * batches that were left. So another one may have batches of the epochs between those.
   */
  #withEpoch(batch: Uint8Array, ownEpoch: number): Uint8Array | undefined {
    const { epochs, hasGaps } = this.#segment.bounds
    const found = batchHeader.leaderEpoch(batch, 0)
    if (ownEpoch < 0 || found === ownEpoch) return batch
    const nextEpoch = epochs.find(({ epoch }) => epoch > ownEpoch)?.epoch ?? ownEpoch
    if (!hasGaps || found < ownEpoch || found > nextEpoch) return undefined
    const changed = Uint8Array.from(batch)
    batchHeader.setLeaderEpoch(changed, 0, ownEpoch)
    return changed
  }

  #drop(): void {
    this.#held = []
    this.#heldBytes = 0
  }

  #hold(batch: Uint8Array): void {
    this.#held.push(batch)
    this.#heldBytes += batch.length
  }

  /**
   * A replica that was compacted more may have removed or emptied an abort marker. Here that
   * transaction would never end, and would hide the later ones of its producer. Takes the markers
   * up to the batch from the list, and holds those that the copy lacks. Returns whether one stands
   * for the batch.
   */
  #restoreMarkers(markers: Uint8Array[], batch: Uint8Array): boolean {
    const offset = batchHeader.baseOffset(batch, 0)
    for (
      let marker = markers[0];
      marker !== undefined && batchHeader.baseOffset(marker, 0) <= offset;
      marker = markers[0]
    ) {
      markers.shift()
      const isAtBatch = batchHeader.baseOffset(marker, 0) === offset
      if (isAtBatch && batchHeader.recordCount(batch, 0) > 0) return false
      this.#hold(marker)
      if (isAtBatch) return true
    }
    return false
  }

  /**
   * Returns a test for the batches of a copy, in their order. When compaction removes the records
   * of an aborted transaction, it removes its index entry too. A replica that was compacted less
   * would bring them back as if they were committed.
   */
  #forgottenAborts(aborted: readonly AbortedTransaction[]): (batch: Uint8Array) => boolean {
    let upcoming = aborted
    const aborting = new Set<number>()
    return (batch) => {
      if (!batchHeader.isTransactional(batch, 0)) return false
      const producerId = batchHeader.producerId(batch, 0)
      const offset = batchHeader.baseOffset(batch, 0)
      for (const transaction of upcoming)
        if (transaction.firstOffset <= offset) aborting.add(transaction.producerId)
      upcoming = upcoming.filter(({ firstOffset }) => firstOffset > offset)
      if (batchHeader.isControl(batch, 0)) aborting.delete(producerId)
      if (!aborting.has(producerId)) return false
      return !this.#segment
        .abortedTransactions(offset, offset + 1)
        .some((transaction) => transaction.producerId === producerId)
    }
  }

  /** Writes what is held in place if it fits. Returns false if the write failed. */
  #place(): boolean {
    const damage = this.#damage
    const { bounds, logStartOffset } = this.#segment
    const isLast = damage.end === this.#segment.sizeBytes()
    const roomBytes = damage.end - damage.position - this.#heldBytes
    // Only a file that has lost its end grows in place: a crash must not leave a compacted segment
    // that merely looks shorter.
    const mayGrow = isLast && !bounds.hasGaps
    const fits = this.#isComplete
      ? roomBytes === 0 || (mayGrow && roomBytes < 0)
      : roomBytes >= STILL_DAMAGED.length || mayGrow
    const mustFit = !bounds.hasGaps && !isLast && damage.firstOffset >= logStartOffset
    if (!fits && mustFit) {
      // Without compaction all replicas have the same bytes. A splice would remove sound records or
      // add some twice.
      this.#drop()
      this.#nextOffset = damage.firstOffset
      this.#isComplete = false
      return false
    }
    if (!fits) return true
    // A scan may miss a sound batch between two damaged ones. It may be the only copy, and shows
    // once its predecessor is repaired.
    const keepsRest =
      !bounds.hasGaps && damage.firstOffset >= logStartOffset && roomBytes >= STILL_DAMAGED.length
    const bytes = joinedBytes(
      this.#isComplete || keepsRest ? this.#held : [...this.#held, STILL_DAMAGED],
    )
    const end = Math.max(damage.end, damage.position + bytes.length)
    if (!this.#segment.write(bytes, damage.position, end > damage.end)) return false
    damage.position += this.#heldBytes
    damage.end = end
    damage.firstOffset = this.#nextOffset
    this.#drop()
    if (this.#isComplete) this.#segment.repaired()
    return true
  }

  /**
   * If the range is one batch, its neighbours give the fields outside the CRC, and the CRC shows
   * whether the rest is sound.
   */
  #repairHeader(): void {
    const { position, end, firstOffset, nextOffset } = this.#damage
    const sizeBytes = end - position
    const batch =
      sizeBytes >= RECORD_BATCH_OVERHEAD && sizeBytes <= MAX_MENDED_BYTES
        ? this.#segment.read(position, sizeBytes)
        : undefined
    if (batch?.length !== sizeBytes) return
    const sequence = new BatchSequence(firstOffset, {
      ...this.#segment.bounds,
      endOffset: nextOffset,
    })
    if (batchHeader.lastOffsetDelta(batch, 0) === nextOffset - firstOffset - 1)
      batchHeader.setBaseOffset(batch, 0, firstOffset)
    writeInt32(batch, 8, sizeBytes - LOG_OVERHEAD)
    batch[MAGIC_AT] = 2
    const epoch = sequence.epochAt(batchHeader.baseOffset(batch, 0))
    if (epoch >= 0) batchHeader.setLeaderEpoch(batch, 0, epoch)
    if (sequence.accept(batch, 0, () => Infinity) !== undefined) return
    this.#hold(batch)
    this.#nextOffset = nextOffset
    this.#isComplete = true
    this.#place()
  }
}
