import { KafkaClientError, KafkaTimeoutError, offsetsFor, UnreachableError } from '@samsa/client'
import type { Cluster, TopicPartition } from '@samsa/client'
import type { RecordBatch } from '@samsa/protocol'
import { awaitedLater, partitionName } from '@samsa/stdx'
import { BackupError } from './backup-error.ts'
import { withOnly } from './batch-rebuilding.ts'
import { fetchCommitted, fetchEpochEnd } from './partition-requests.ts'
import type { BatchMark, Fetched } from './partition-requests.ts'
import type { RunRange } from './run-ranges.ts'
import {
  branchAt,
  buildChain,
  gapText,
  holesIn,
  putChunk,
  readChunk,
  spanText,
} from './store/chunks.ts'
import type { Chunk, Span, TopicIdentity } from './store/chunks.ts'
import type { Problem, RunPartition } from './store/runs.ts'
import { findTruncation } from './truncation.ts'
import type { BackupStore } from './store/backup-store.ts'

export interface PartitionBackupOptions {
  readonly cluster: Cluster
  readonly store: BackupStore
  readonly topic: TopicIdentity
  readonly partition: number
  /** Those of all its histories. */
  readonly chunks: readonly Chunk[]
  /** Where the last complete run has ended, and its time. */
  readonly previous: { readonly end: RunPartition; readonly runMs: number } | undefined
  /**
   * Whether a warning is due for records that the cluster has deleted, and for those that it has
   * compacted.
   */
  readonly reports: { readonly deleted: boolean; readonly compacted: boolean }
  readonly chunkBytes: number
  readonly waitMs: number
  /** Throws if the name now belongs to another topic. */
  readonly checkIdentity: () => Promise<void>
  readonly onProgress: (records: number, bytes: number) => void
}

export interface SavedPartition {
  readonly end: RunPartition
  readonly problems: readonly Problem[]
}

export const NOTHING_SAVED: RunPartition = {
  endOffset: 0,
  openProducers: [],
  hasTransactions: false,
}

/**
 * Copies the committed records of a partition that its chunks lack. If the cluster fails, it keeps
 * what it has, and names the rest in `problems`. It throws only the errors of the store.
 */
export async function backUpPartition(
  options: PartitionBackupOptions,
  range: RunRange | Error,
): Promise<SavedPartition> {
  if (range instanceof Error) return unchanged(options, range)
  try {
    return await new PartitionBackup(options, range).run()
  } catch (error) {
    if (!isOfCluster(error)) throw error
    return unchanged(options, error)
  }
}

function unchanged(
  { topic, partition, previous }: PartitionBackupOptions,
  error: Error,
): SavedPartition {
  const end = { ...(previous?.end ?? NOTHING_SAVED), completeMs: completeMsOf(previous) }
  const name = partitionName({ topic: topic.name, partition })
  const message = `${name} is not saved from offset ${end.endOffset} on: ${error.message}`
  return { end, problems: [{ kind: 'unsaved', topic: topic.name, message }] }
}

export function completeMsOf(previous: PartitionBackupOptions['previous']): number {
  return previous?.end.completeMs ?? previous?.runMs ?? 0
}

function isOfCluster(error: unknown): error is Error {
  const kinds = [KafkaClientError, KafkaTimeoutError, UnreachableError, BackupError]
  return kinds.some((kind) => error instanceof kind)
}

class PartitionBackup {
  readonly #options: PartitionBackupOptions
  readonly #range: RunRange
  readonly #place: TopicPartition
  readonly #name: string
  readonly #problems: Problem[] = []
  readonly #truncations: number[]
  /** By producer id: whether its last batch is of a transaction, and not a marker. */
  readonly #isOpen = new Map<number, boolean>()
  #pending: Uint8Array[] = []
  #pendingBytes = 0
  #chunkOffset = 0
  #offset = 0
  #lastBatch: BatchMark | undefined
  #hasGaps = false
  #hasLateCommits = false
  #upload: Promise<void> = Promise.resolve()

  constructor(options: PartitionBackupOptions, range: RunRange) {
    this.#options = options
    this.#range = range
    this.#place = { topic: options.topic.name, partition: options.partition }
    this.#name = partitionName(this.#place)
    this.#truncations = [...(options.previous?.end.truncations ?? [])]
  }

  async run(): Promise<SavedPartition> {
    const { previous, reports } = this.#options
    const { endOffset, commitsEndOffset } = this.#range
    const before = previous?.end ?? NOTHING_SAVED
    const { chain, lastBatch } = await this.#followTruncations(before)
    const storedOffset = chain.at(-1)?.toOffset ?? 0
    // A killed run has stored these, and could not report them.
    const unreported = chain.filter(({ toOffset }) => toOffset > before.endOffset)
    for (const chunk of unreported)
      if (chunk.isGap) this.#report('deleted', gapText(chunk, this.#name))
    await this.#fillHoles(chain, storedOffset)
    this.#isOpen.clear()
    this.#lastBatch = lastBatch
    const obstacle = await this.#copy({ fromOffset: storedOffset, toOffset: endOffset })
    if (obstacle !== undefined) {
      const saved = `${this.#name} is backed up only to offset ${this.#offset} of ${endOffset}`
      this.#report('unsaved', `${saved}: ${obstacle}`)
      await this.#addEarlierProducers(before, unreported)
    }
    if (this.#hasGaps && reports.compacted) {
      this.#report(
        'deleted',
        `${this.#name} was compacted, and its last run is older than delete.retention.ms. A restore may have keys that were deleted since.`,
      )
    }
    const isKnown = unreported.length === 0 && this.#truncations.length === 0
    const wasPlain = isKnown && before.hasTransactions === false
    const end: RunPartition = {
      startOffset: this.#range.startOffset,
      endOffset: this.#offset,
      openProducers: [...this.#isOpen].flatMap(([id, isOpen]) => (isOpen ? id : [])),
      hasTransactions: !wasPlain || this.#isOpen.size > 0,
      ...(this.#truncations.length > 0 && { truncations: this.#truncations }),
      ...(this.#lastBatch && { lastBatch: this.#lastBatch }),
      ...(this.#hasLateCommits && { commitsEndOffset }),
      ...(obstacle !== undefined && { completeMs: completeMsOf(previous) }),
    }
    return { end, problems: this.#problems }
  }

  #report(kind: Problem['kind'], message: string): void {
    this.#problems.push({ kind, topic: this.#place.topic, message })
  }

  /**
   * Returns the chunks that the partition continues. A killed run may have begun the history behind
   * a truncation, so that is checked too.
   */
  async #followTruncations(
    before: RunPartition,
  ): Promise<{ chain: Chunk[]; lastBatch: BatchMark | undefined }> {
    const { cluster, store, chunks, previous } = this.#options
    const live = { cluster, place: this.#place, ...this.#range }
    for (let known = before.lastBatch; ; known = undefined) {
      const chain = buildChain(chunks, { truncations: this.#truncations, endOffset: Infinity })
      const toOffset = chain.at(-1)?.toOffset ?? 0
      const lastBatch = toOffset === before.endOffset ? known : undefined
      const fromOffset = await findTruncation(live, store, chain, lastBatch)
      if (fromOffset === undefined) return { chain, lastBatch }
      this.#truncations.push(fromOffset)
      const advice =
        previous !== undefined && fromOffset < before.endOffset
          ? ` To get the lost ones, restore with --run ${new Date(previous.runMs).toISOString()}.`
          : ''
      this.#report(
        'replaced',
        `The cluster has lost the ${spanText({ fromOffset, toOffset }, this.#name)}, for example in an unclean election. The backup continues with the records that it has there now.${advice}`,
      )
    }
  }

  /**
   * A new chunk must end with its hole: the chunks behind it may have records that the cluster has
   * deleted since. It must also belong to one history.
   */
  async #fillHoles(chain: readonly Chunk[], storedOffset: number): Promise<void> {
    for (const hole of holesIn(chain, storedOffset)) {
      for (let { fromOffset } = hole; fromOffset < hole.toOffset; fromOffset = this.#offset) {
        const later = this.#truncations.filter((offset) => offset > fromOffset)
        this.#lastBatch = undefined
        const obstacle = await this.#copy({
          fromOffset,
          toOffset: Math.min(hole.toOffset, ...later),
        })
        if (obstacle !== undefined)
          throw new BackupError(
            `the ${spanText(hole, this.#name)} cannot be saved again: ${obstacle}`,
          )
      }
    }
  }

  /** Returns the reason if it has stopped early. */
  async #copy({ fromOffset, toOffset }: Span): Promise<string | undefined> {
    const { cluster, chunkBytes, waitMs } = this.#options
    const { clock } = cluster.world
    let obstacle: string | undefined
    this.#chunkOffset = this.#offset = fromOffset
    await this.#skipTo(Math.min(this.#range.startOffset, toOffset))
    for (let progressMs = clock.monotonicMs(); this.#offset < toOffset;) {
      const fetched = await this.#fetch(toOffset).catch((error: unknown) => {
        if (isOfCluster(error)) return error
        throw error
      })
      if (fetched instanceof Error) {
        obstacle = fetched.message
        break
      }
      if (typeof fetched === 'number') {
        await this.#skipTo(Math.min(fetched, toOffset))
        continue
      }
      this.#hasGaps ||= fetched.hasGaps
      if (fetched.nextOffset === this.#offset) {
        if (clock.monotonicMs() - progressMs < waitMs) continue
        obstacle = 'a transaction or a repair there has not ended.'
        break
      }
      for (const batch of fetched.batches) {
        this.#add(batch)
        this.#offset = batch.nextOffset
        if (this.#pendingBytes >= chunkBytes) await this.#flush()
      }
      this.#offset = fetched.nextOffset
      this.#lastBatch = fetched.last ?? this.#lastBatch
      progressMs = clock.monotonicMs()
    }
    await this.#flush()
    await this.#upload
    return obstacle
  }

  /**
   * A run that ends early may not have reached the markers of transactions that earlier runs have
   * stored, also killed ones.
   */
  async #addEarlierProducers(before: RunPartition, unreported: readonly Chunk[]): Promise<void> {
    const earlier = new Map(before.openProducers.map((id) => [id, true]))
    for (const chunk of unreported) {
      for (const batch of await readChunk(this.#options.store, chunk))
        if (batch.isTransactional) earlier.set(batch.producerId, !batch.isControlBatch)
    }
    for (const [id, isOpen] of earlier) if (!this.#isOpen.has(id)) this.#isOpen.set(id, isOpen)
  }

  /** Returns the log start offset instead if that has passed the position. */
  async #fetch(endOffset: number): Promise<Fetched | number> {
    const { cluster } = this.#options
    const { topic, partition } = this.#place
    try {
      const fetched = await fetchCommitted(cluster, this.#place, this.#offset, endOffset)
      await this.#checkContinuation(fetched)
      return fetched
    } catch (error) {
      if (!KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE')) throw error
      const startOffset =
        (await offsetsFor(cluster, topic, [partition], 'earliest')).get(partition) ?? 0
      if (startOffset <= this.#offset) throw error
      return startOffset
    }
  }

  /** Throws if the batches of a new leader do not follow those that were fetched before. */
  async #checkContinuation({ last }: Fetched): Promise<void> {
    const before = this.#lastBatch
    if (before === undefined || (last ?? before).leaderEpoch === before.leaderEpoch) return
    const epochEnd = await fetchEpochEnd(this.#options.cluster, this.#place, before.leaderEpoch)
    if (epochEnd < before.nextOffset)
      throw new BackupError('it was truncated during the run. Repeat the backup.')
  }

  async #skipTo(startOffset: number): Promise<void> {
    if (startOffset <= this.#offset) return
    const { reports, previous, chunks } = this.#options
    // The first run begins where the log did at its start.
    const isFirst = previous === undefined && chunks.length === 0 && this.#offset === 0
    const isBeginning = isFirst && startOffset <= this.#range.startOffset
    if (isBeginning || !reports.deleted) return void (this.#offset = startOffset)
    await this.#flush()
    this.#report(
      'deleted',
      gapText({ fromOffset: this.#offset, toOffset: startOffset }, this.#name),
    )
    this.#offset = startOffset
    await this.#flush({ isGap: true })
  }

  #add(whole: RecordBatch): void {
    // After DeleteRecords a log may start within a batch.
    const batch =
      whole.baseOffset < this.#offset && !whole.isControlBatch
        ? withOnly(whole, (offset) => offset >= this.#offset)
        : whole
    if (batch === undefined) return
    this.#pending.push(batch.bytes)
    this.#pendingBytes += batch.sizeInBytes
    if (batch.isTransactional) this.#isOpen.set(batch.producerId, !batch.isControlBatch)
    if (!batch.isControlBatch) this.#options.onProgress(batch.recordCount, batch.sizeInBytes)
    else this.#hasLateCommits ||= batch.baseOffset >= this.#range.commitsEndOffset
  }

  /** Starts the upload of a chunk when the last one is stored, so that a kill leaves no hole. */
  async #flush({ isGap } = { isGap: false }): Promise<void> {
    const { store, topic, partition, checkIdentity } = this.#options
    if (this.#offset === this.#chunkOffset) return
    const branch = branchAt(this.#truncations, this.#chunkOffset)
    const chunk = {
      partition,
      branch,
      isGap,
      fromOffset: this.#chunkOffset,
      toOffset: this.#offset,
    }
    const bytes = Buffer.concat(this.#pending)
    this.#pending = []
    this.#pendingBytes = 0
    this.#chunkOffset = this.#offset
    await this.#upload
    // The next flush or the end of the run throws its error.
    this.#upload = awaitedLater(checkIdentity().then(() => putChunk(store, topic, chunk, bytes)))
  }
}
