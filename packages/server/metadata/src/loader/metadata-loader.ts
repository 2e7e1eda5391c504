import type { ControlBatch, DataBatch, LogBatch, OffsetAndEpoch, Snapshot } from '@samsa/raft'
import { assert } from '@samsa/stdx'
import { emptyImage } from '../image/empty-image.ts'
import { MetadataDelta } from '../image/metadata-delta.ts'
import { imageRecords } from '../image/image-records.ts'
import type { MetadataImage, Provenance } from '../image/metadata-image.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { decodeMetadataRecord } from '../records/record-serde.ts'
import type { ClearSecrets } from './clear-secrets.ts'
import type { Manifest, MetadataPublisher } from './publisher.ts'

/** So many records take a few milliseconds to encode or to load. */
export const RECORDS_PER_STEP = 1000

/** Sees the records of the log one by one, but not those of a snapshot. */
export interface RecordObserver {
  /** `state` does not have the record yet. */
  beforeRecord(record: MetadataRecord, state: MetadataDelta): void
  afterBatch(batch: LogBatch): void
}

/**
 * Builds images from committed batches and snapshots, and passes them to the publishers. The
 * records of a metadata transaction (KIP-868) become visible when it ends; those of an aborted one
 * never do.
 */
export class MetadataLoader {
  observer: RecordObserver | undefined
  clearSecrets: ClearSecrets | undefined
  readonly #publishers: MetadataPublisher[]
  #image: MetadataImage = emptyImage
  #delta: MetadataDelta | undefined
  /** Records of the open transaction; undefined if there is none. */
  #transaction: MetadataRecord[] | undefined
  #pendingBytes = 0
  #pendingBatches = 0

  constructor(publishers: readonly MetadataPublisher[] = []) {
    this.#publishers = [...publishers]
  }

  get image(): MetadataImage {
    return this.#image
  }

  /** The offset after the last loaded batch. */
  get nextOffset(): number {
    return this.#image.provenance.lastContainedOffset + 1
  }

  get inTransaction(): boolean {
    return this.#transaction !== undefined
  }

  /**
   * Another loader that continues from here, without publishers: for records that may not be
   * committed.
   */
  fork(): MetadataLoader {
    const fork = new MetadataLoader()
    fork.#image = this.#image
    fork.#transaction = this.#transaction?.slice()
    return fork
  }

  /**
   * Adds a publisher. If there is an image already, the publisher gets it immediately, with a delta
   * from the empty image.
   */
  addPublisher(publisher: MetadataPublisher): void {
    this.#publishers.push(publisher)
    if (this.#image === emptyImage) return
    publisher.onMetadataUpdate(deltaFromNothing(this.#image), this.#image, {
      from: 'log',
      batches: 0,
      bytes: 0,
    })
  }

  /** Replaces the image by the content of a snapshot. */
  loadSnapshot(id: OffsetAndEpoch, snapshot: Snapshot): void {
    const delta = new MetadataDelta(this.#image)
    delta.startSnapshot()
    this.clearSecrets?.startSnapshot()
    for (const batch of snapshot.batches)
      for (const record of decodeRecords(batch)) {
        this.clearSecrets?.replay(record)
        delta.replay(record)
      }
    delta.finishSnapshot()
    delta.setKRaftVersion(snapshot.kraftVersion)
    this.#transaction = undefined
    this.#publish(
      delta,
      {
        lastContainedOffset: id.offset - 1,
        lastContainedEpoch: id.epoch,
        lastContainedLogTimeMs: snapshot.lastContainedLogTimestampMs,
      },
      { from: 'snapshot', bytes: snapshot.sizeBytes },
    )
  }

  /**
   * Loads the batches that follow the last loaded one. Publishes one image, after the last batch.
   */
  loadBatches(batches: Iterable<LogBatch>): void {
    Array.from(this.loadInSteps(batches))
  }

  /**
   * Like `loadBatches`, but pauses after every `RECORDS_PER_STEP` records. Until it ends, `image`
   * stays the same, and the caller must neither load anything else nor fork.
   */
  *loadInSteps(batches: Iterable<LogBatch>): Generator<void, void> {
    let last: LogBatch | undefined
    let count = 0
    for (const batch of batches) {
      last = batch
      this.#pendingBatches++
      this.#pendingBytes += batch.sizeBytes
      if (batch.kind === 'control') this.#applyControl(batch)
      else
        for (const record of decodeRecords(batch)) {
          this.#replay(record)
          if (++count % RECORDS_PER_STEP === 0) yield
        }
      this.observer?.afterBatch(batch)
    }
    if (last === undefined) return
    const provenance: Provenance = {
      lastContainedOffset: last.lastOffset,
      lastContainedEpoch: last.epoch,
      lastContainedLogTimeMs: last.appendTimestampMs,
    }
    const manifest: Manifest = {
      from: 'log',
      batches: this.#pendingBatches,
      bytes: this.#pendingBytes,
    }
    this.#pendingBatches = this.#pendingBytes = 0
    this.#publish(this.#delta ?? new MetadataDelta(this.#image), provenance, manifest)
    this.#delta = undefined
  }

  #replay(record: MetadataRecord): void {
    switch (record.type) {
      case 'BeginTransactionRecord':
        assert(this.#transaction === undefined, 'a metadata transaction begins inside another')
        this.#transaction = []
        return
      case 'AbortTransactionRecord':
        this.#transaction = undefined
        return
      case 'EndTransactionRecord': {
        const records = this.#transaction ?? []
        this.#transaction = undefined
        for (const held of records) this.#apply(held)
        return
      }
      default:
        if (this.#transaction === undefined) this.#apply(record)
        else this.#transaction.push(record)
    }
  }

  #applyControl({ records }: ControlBatch): void {
    for (const record of records) {
      if (record.type !== 'KRAFT_VERSION') continue
      this.#delta ??= new MetadataDelta(this.#image)
      this.#delta.setKRaftVersion(record.value.kRaftVersion)
    }
  }

  #apply(record: MetadataRecord): void {
    this.clearSecrets?.replay(record)
    this.#delta ??= new MetadataDelta(this.#image)
    this.observer?.beforeRecord(record, this.#delta)
    this.#delta.replay(record)
  }

  #publish(delta: MetadataDelta, provenance: Provenance, manifest: Manifest): void {
    this.#image = delta.image(provenance)
    for (const publisher of this.#publishers)
      publisher.onMetadataUpdate(delta, this.#image, manifest)
  }
}

/** One at a time, so that the thousands of a large topic do not outlive a garbage collection. */
function decodeRecords(batch: DataBatch): Iterable<MetadataRecord> {
  return batch.values.values().map(decodeMetadataRecord)
}

function deltaFromNothing(image: MetadataImage): MetadataDelta {
  const delta = new MetadataDelta(emptyImage)
  for (const record of imageRecords(image)) delta.replay(record)
  return delta
}
