import { logConfig } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { openPartitionLog } from '@samsa/log'
import type { LogConfig, OpenPartitionLogOptions } from '@samsa/log'
import { DiskError } from '@samsa/ports'
import { batchHeader, LOG_OVERHEAD, readBatches } from '@samsa/protocol'
import type { OffsetAndEpoch, ReplicatedLog } from '@samsa/raft'
import { assert } from '@samsa/stdx'
import { makeDurableDirectory } from '../../base/durable-directory.ts'
import { code } from '../../base/error-codes.ts'

export const METADATA_FOLDER = '__cluster_metadata-0'
const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/**
 * The log has no retention, because snapshots decide what is deleted, and no flush interval,
 * because the quorum flushes it.
 */
export function metadataLogConfig(config: BrokerConfig): LogConfig {
  return {
    ...logConfig(config, new Map()),
    cleanupPolicy: [],
    retentionBytes: -1,
    retentionMs: -1,
    segmentBytes: config.get('metadata.log.segment.bytes'),
    segmentMs: config.get('metadata.log.segment.ms'),
    maxMessageBytes: 0x7fffffff,
    flushMessages: Number.MAX_SAFE_INTEGER,
    flushMs: Number.MAX_SAFE_INTEGER,
  }
}

type OpenedLog = ReturnType<typeof openPartitionLog>

/**
 * The log of the quorum in `__cluster_metadata-0` (Kafka's KafkaRaftLog). If its disk fails, the
 * node must stop.
 */
export class MetadataLog implements ReplicatedLog {
  readonly log: OpenedLog
  readonly #nowMs: () => number
  /** The epoch of the snapshot at whose end the log starts. */
  #snapshotEpoch = 0

  constructor(
    options: Omit<OpenPartitionLogOptions, 'topicId' | 'path'> & {
      readonly directory: string
      readonly config: LogConfig
    },
  ) {
    // The directory entry must be durable, or a loss of power could remove the whole log.
    makeDurableDirectory(options.disk, `${options.directory}/${METADATA_FOLDER}`)
    this.log = openPartitionLog({
      ...options,
      path: `${options.directory}/${METADATA_FOLDER}`,
      topicId: METADATA_TOPIC_ID,
    })
    this.#nowMs = () => options.clock.nowMs()
  }

  startOffset(): number {
    return this.log.logStartOffset
  }

  endOffset(): number {
    return this.log.logEndOffset
  }

  lastFetchedEpoch(): number {
    return Math.max(this.log.latestEpoch, this.#snapshotEpoch, 0)
  }

  append(batches: Uint8Array): void {
    // Fetched batches may belong to several epochs. The log accepts batches of one epoch at a time.
    for (const { bytes, partitionLeaderEpoch } of readBatches(batches)) {
      const expected = this.log.logEndOffset
      const outcome = this.log.append(bytes, {
        origin: 'raftLeader',
        leaderEpoch: partitionLeaderEpoch,
        nowMs: this.#nowMs(),
      })
      this.#checkDisk(outcome, 'append to')
      assert(
        'baseOffset' in outcome && outcome.baseOffset === expected,
        `appending to the metadata log at ${expected} failed: ${JSON.stringify(outcome)}`,
      )
    }
  }

  read(offset: number, maxBytes: number, endOffset: number): Uint8Array {
    if (offset >= endOffset) return new Uint8Array(0)
    const outcome = this.log.read(offset, maxBytes, { isolation: 'logEnd', minOneMessage: true })
    this.#checkDisk(outcome, 'read')
    assert(
      'records' in outcome,
      `reading the metadata log at ${offset} failed with error ${outcome.errorCode}`,
    )
    return wholeBatches(outcome.records.bytes(), endOffset)
  }

  endOffsetForEpoch(epoch: number): OffsetAndEpoch {
    const end = this.log.endOffsetForEpoch(epoch)
    if (end === undefined) return { offset: this.log.logEndOffset, epoch: this.lastFetchedEpoch() }
    return {
      offset: end.endOffset,
      epoch: end.endOffset === this.log.logStartOffset ? this.#snapshotEpoch : end.leaderEpoch,
    }
  }

  truncateTo(endOffset: number): void {
    this.log.truncateTo(endOffset)
  }

  truncateFullyAndStartAt(snapshot: OffsetAndEpoch): void {
    this.#snapshotEpoch = snapshot.epoch
    this.log.truncateFullyAndStartAt(snapshot.offset)
    this.log.updateHighWatermark(snapshot.offset)
  }

  deleteBefore(snapshot: OffsetAndEpoch): void {
    if (snapshot.offset < this.log.logStartOffset) return
    this.#snapshotEpoch = snapshot.epoch
    this.log.maybeIncrementLogStartOffset(snapshot.offset, 'snapshot generation')
    this.log.deleteOldSegments(this.#nowMs())
  }

  roll(): void {
    if (this.log.logEndOffset > this.log.logStartOffset) this.log.roll(this.#nowMs())
  }

  updateHighWatermark(offset: number): void {
    this.log.updateHighWatermark(offset)
  }

  flush(done: (error: Error | undefined) => void): void {
    this.log.flush((durable) =>
      done(durable ? undefined : new Error('the metadata log could not be flushed')),
    )
  }

  sizeBytes(): number {
    return this.log.sizeInBytes
  }

  /** Also after a passing fault, since the quorum cannot repeat a step. */
  #checkDisk({ errorCode }: { errorCode: number }, action: string): void {
    if (errorCode !== code.KAFKA_STORAGE_ERROR) return
    const { directory, isOffline } = this.log
    const cause = isOffline ? 'its disk has failed' : 'the process lacks descriptors or memory'
    throw new DiskError('EIO', directory, `cannot ${action} the metadata log: ${cause}`)
  }
}

/** Removes an incomplete batch at the end, and batches from `endOffset` on. */
function wholeBatches(bytes: Uint8Array, endOffset: number): Uint8Array {
  let at = 0
  while (bytes.byteLength - at >= LOG_OVERHEAD) {
    const end = at + batchHeader.sizeBytes(bytes, at)
    if (batchHeader.baseOffset(bytes, at) >= endOffset || end > bytes.byteLength) break
    at = end
  }
  return bytes.subarray(0, at)
}
