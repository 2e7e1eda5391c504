import { snapshotIsDue } from '@samsa/raft'
import type { LogBatch, Moment, OffsetAndEpoch, RaftNode } from '@samsa/raft'
import { imageRecords } from '../image/image-records.ts'
import { encodeMetadataRecord } from '../records/record-serde.ts'
import type { MetadataLoader } from './metadata-loader.ts'

/**
 * Loads committed records, and writes snapshots when they are due. Nodes of all roles do this.
 * Thousands of records take several steps, so that the node serves its clients in between.
 */
export class CommittedMetadata {
  readonly #raft: RaftNode
  readonly #loader: MetadataLoader
  #highWatermark = 0
  /** A load that has paused. */
  #loading: Generator<void, void> | undefined
  #bytesSinceSnapshot = 0
  #lastSnapshotMs = 0

  constructor(raft: RaftNode, loader: MetadataLoader) {
    this.#raft = raft
    this.#loader = loader
  }

  /** The records below it are committed and published. */
  get publishedOffset(): number {
    return Math.min(this.#loader.nextOffset, this.#highWatermark)
  }

  start(now: Moment): void {
    this.#lastSnapshotMs = now.steadyMs
  }

  loadSnapshot(): void {
    this.finishLoad()
    const snapshot = this.#raft.snapshot()
    if (snapshot !== undefined) this.#loader.loadSnapshot(snapshot.id, snapshot.content)
  }

  /** Does one step towards publishing the records below the latest `highWatermark`. */
  load(highWatermark = this.#highWatermark): void {
    this.#highWatermark = highWatermark
    if (this.#isBehind) this.#loading ??= this.#loader.loadInSteps(this.#readCommitted())
    if (this.#loading?.next().done === true) this.#loading = undefined
  }

  /** Completes a load that has paused. */
  finishLoad(): void {
    while (this.#loading !== undefined) this.load()
  }

  maybeSnapshot(now: Moment): void {
    const { snapshotPolicy } = this.#raft
    const { image, clearSecrets, nextOffset } = this.#loader
    // A segment is deleted only if the snapshot has all of its records.
    const erases = clearSecrets?.canBeErased === true && nextOffset === this.#raft.endOffset
    const ageMs = now.steadyMs - this.#lastSnapshotMs
    const isDue = erases || snapshotIsDue(snapshotPolicy, this.#bytesSinceSnapshot, ageMs)
    if (!this.#isComplete || !isDue) return
    const { lastContainedOffset, lastContainedEpoch, lastContainedLogTimeMs } = image.provenance
    const id: OffsetAndEpoch = { offset: lastContainedOffset + 1, epoch: lastContainedEpoch }
    this.#raft.writeSnapshot(
      now,
      id,
      lastContainedLogTimeMs,
      imageRecords(image).map(encodeMetadataRecord),
    )
    if (erases) {
      this.#raft.keepOnlyNewestSnapshot()
      clearSecrets.erased()
    } else this.#raft.cleanSnapshots(now)
    this.#bytesSinceSnapshot = 0
    this.#lastSnapshotMs = now.steadyMs
  }

  /** The latest time for the next calls of `load` and `maybeSnapshot`. */
  nextWakeMs(now: Moment): number {
    if (this.#isBehind) return now.steadyMs
    const { maxIntervalMs } = this.#raft.snapshotPolicy
    return this.#isComplete && maxIntervalMs > 0 && this.#bytesSinceSnapshot > 0
      ? this.#lastSnapshotMs + maxIntervalMs
      : Infinity
  }

  /** All at once, because a snapshot of the leader can replace the log during a pause. */
  #readCommitted(): LogBatch[] {
    const from = Math.max(this.#loader.nextOffset, this.#raft.startOffset)
    const batches = [...this.#raft.read(from, this.#highWatermark)]
    for (const { sizeBytes } of batches) this.#bytesSinceSnapshot += sizeBytes
    return batches
  }

  get #isBehind(): boolean {
    return this.#loader.nextOffset < this.#highWatermark
  }

  /** Whether the image can be saved. Only further records change this. */
  get #isComplete(): boolean {
    const { inTransaction, image } = this.#loader
    const isBetweenChanges = this.#loading === undefined && !inTransaction
    return isBetweenChanges && image.features.metadataVersion !== undefined
  }
}
