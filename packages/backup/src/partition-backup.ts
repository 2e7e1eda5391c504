import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import type { ObjectStore } from '@samsa/ports'
import type { RecordBatch } from '@samsa/protocol'
import { BackupError } from './backup-error.ts'
import { withOnly } from './batch-rebuilding.ts'
import { fetchCommitted } from './partition-requests.ts'
import type { Fetched } from './partition-requests.ts'
import { putChunk } from './store/chunks.ts'
import type { TopicIdentity } from './store/chunks.ts'
import type { RunPartition } from './store/runs.ts'
import type { OffsetRange } from './topic-facts.ts'

export interface PartitionBackupOptions extends OffsetRange {
  readonly cluster: Cluster
  readonly store: ObjectStore
  readonly topic: TopicIdentity
  readonly partition: number
  /** Where the stored chunks end. */
  readonly storedOffset: number
  readonly chunkBytes: number
  readonly waitMs: number
  /** Throws if the name now belongs to another topic. */
  readonly checkIdentity: () => Promise<void>
  readonly onProgress: (records: number, bytes: number) => void
  readonly onWarning: (message: string) => void
}

/** Copies the committed records of a partition from the end of its chunks to `endOffset`. */
export class PartitionBackup {
  readonly #options: PartitionBackupOptions
  readonly #name: string
  readonly #openProducers = new Set<number>()
  #pending: Uint8Array[] = []
  #pendingBytes = 0
  #chunkOffset: number
  #offset: number
  #upload: Promise<void> = Promise.resolve()

  constructor(options: PartitionBackupOptions) {
    this.#options = options
    this.#name = `${options.topic.name}-${options.partition}`
    this.#chunkOffset = this.#offset = options.storedOffset
  }

  async run(): Promise<RunPartition> {
    const { cluster, startOffset, endOffset, storedOffset, chunkBytes, waitMs, onWarning } = this.#options
    const { clock } = cluster.world
    if (storedOffset > endOffset) {
      throw new BackupError(
        `The backup has ${this.#name} up to offset ${storedOffset}, but the partition ends at ${endOffset}. It has lost records, so its ` +
          'offsets now mean other records. Keep this backup for a restore, and start a new one in another place.',
      )
    }
    this.#skipTo(startOffset)
    for (let progressMs = clock.monotonicMs(); this.#offset < endOffset;) {
      const { batches, nextOffset } = await this.#fetch()
      if (nextOffset > this.#offset) progressMs = clock.monotonicMs()
      for (const batch of batches) {
        this.#add(batch)
        this.#offset = batch.nextOffset
        if (this.#pendingBytes >= chunkBytes) await this.#flush()
      }
      this.#offset = nextOffset
      if (clock.monotonicMs() - progressMs <= waitMs) continue
      onWarning(`${this.#name} is backed up only to offset ${this.#offset} of ${endOffset}: a transaction or a repair there has not ended.`)
      break
    }
    await this.#flush()
    await this.#upload
    return { endOffset: this.#offset, openProducers: [...this.#openProducers] }
  }

  async #fetch(): Promise<Fetched> {
    const { cluster, topic, partition, endOffset } = this.#options
    try {
      return await fetchCommitted(cluster, { topic: topic.name, partition }, this.#offset, endOffset)
    } catch (error) {
      if (!KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE')) throw error
      const startOffset = (await offsetsFor(cluster, topic.name, [partition], 'earliest')).get(partition) ?? 0
      if (startOffset <= this.#offset) throw error
      this.#skipTo(Math.min(startOffset, endOffset))
      return { batches: [], nextOffset: this.#offset }
    }
  }

  #skipTo(startOffset: number): void {
    if (startOffset <= this.#offset) return
    if (this.#offset > 0) {
      this.#options.onWarning(`The offsets ${this.#offset} to ${startOffset - 1} of ${this.#name} were deleted before they were backed up.`)
    }
    this.#offset = startOffset
  }

  #add(whole: RecordBatch): void {
    // After DeleteRecords a log may start within a batch.
    const batch = whole.baseOffset < this.#offset && !whole.isControlBatch ? withOnly(whole, (offset) => offset >= this.#offset) : whole
    if (batch === undefined) return
    this.#pending.push(batch.bytes)
    this.#pendingBytes += batch.sizeInBytes
    if (batch.isControlBatch) return void this.#openProducers.delete(batch.producerId)
    if (batch.isTransactional) this.#openProducers.add(batch.producerId)
    this.#options.onProgress(batch.recordCount, batch.sizeInBytes)
  }

  /** Starts the upload of a chunk when the last one is stored, so that a kill leaves no hole. */
  async #flush(): Promise<void> {
    const { store, topic, partition, checkIdentity } = this.#options
    if (this.#offset === this.#chunkOffset) return
    const range = { partition, fromOffset: this.#chunkOffset, toOffset: this.#offset }
    const bytes = Buffer.concat(this.#pending)
    this.#pending = []
    this.#pendingBytes = 0
    this.#chunkOffset = this.#offset
    await this.#upload
    this.#upload = checkIdentity().then(() => putChunk(store, topic, range, bytes))
    // The next flush or the end of the run throws its error.
    this.#upload.catch(() => {})
  }
}
