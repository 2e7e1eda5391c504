import assert from 'node:assert/strict'
import { batchHeader, buildEndTxnMarker, readBatches, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { LogConfig, PartitionLog } from '../src/index.ts'
import { buildTestBatch } from './log-world.ts'
import type { RecordingLogger, TestBatch } from './log-world.ts'
import { FIRST, Replica } from './replica.ts'

/** Bytes of a batch, for tests that damage them. `offset` is the lowest byte of its field. */
export const FIELD = { offset: 7, length: 8, epoch: 15, magic: 16, checksum: 17 } as const

export const MEBIBYTE = 1024 * 1024

export const COMPACT: Partial<LogConfig> = { cleanupPolicy: ['compact'] }

/** A batch as it is in a log; by default with one record, in leader epoch 0. */
export function batchAt(offset: number, batch: Partial<TestBatch> = {}, leaderEpoch = 0): Buffer {
  const bytes = Buffer.from(buildTestBatch({ keys: ['k'], values: ['v'], ...batch }, 1000))
  batchHeader.setBaseOffset(bytes, 0, offset)
  batchHeader.setLeaderEpoch(bytes, 0, leaderEpoch)
  return bytes
}

export function batchesAt(...offsets: number[]): Buffer[] {
  return offsets.map((offset) => batchAt(offset))
}

/**
 * A batch of one offset with an exact size. Its header declares no records, so the smallest one is
 * what compaction leaves of a producer's last batch.
 */
export function sizedBatchAt(offset: number, sizeBytes = RECORD_BATCH_OVERHEAD): Buffer {
  const bytes = Buffer.alloc(sizeBytes)
  batchAt(offset).copy(bytes, 0, 0, RECORD_BATCH_OVERHEAD - 4)
  bytes.writeInt32BE(sizeBytes - 12, FIELD.length)
  bytes.writeUInt32BE(batchHeader.computeCrc(bytes, 0), FIELD.checksum)
  return bytes
}

export function transactionalAt(offset: number, producerId: number): Buffer {
  return batchAt(offset, { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true })
}

export function markerAt(
  baseOffset: number,
  producerId: number,
  type: 'ABORT' | 'COMMIT' = 'ABORT',
  partitionLeaderEpoch = 0,
): Buffer {
  const epochs = { producerEpoch: 0, coordinatorEpoch: 0, partitionLeaderEpoch }
  return Buffer.from(
    buildEndTxnMarker({ type, producerId, baseOffset, timestampMs: 1000, ...epochs }),
  )
}

export function follow(log: PartitionLog, batches: readonly Uint8Array[]): void {
  for (const batch of batches) assert.equal(log.appendAsFollower(batch, 99, 1000).errorCode, 0)
}

/** A follower that has copied these segments, and was restarted. The last segment is active. */
export function replicaWith(
  segments: readonly (readonly Uint8Array[])[],
  config: Partial<LogConfig> = {},
): Replica {
  const replica = new Replica(0, { retentionMs: -1, ...config })
  replica.log.truncateTo(0)
  for (const [index, batches] of segments.entries()) {
    if (index > 0) replica.log.roll(1000)
    follow(replica.log, batches)
  }
  return replica.restart()
}

/** Its closed segment has batches of these sizes. The file has holes, so large ones cost little. */
export function sparseReplica(sizes: readonly number[]): Replica {
  const offsets = sizes.map((_, offset) => offset)
  const replica = replicaWith([batchesAt(...offsets), []], { indexIntervalBytes: 4096 })
  replica.close(1)
  const file = replica.disk.open(`${FIRST}.log`)
  file.truncate(0)
  for (const [offset, sizeBytes] of sizes.entries()) {
    const position = file.size()
    file.write([sizedBatchAt(offset, sizeBytes).subarray(0, RECORD_BATCH_OVERHEAD)], position)
    file.truncate(position + sizeBytes)
  }
  file.close()
  return replica.reopen()
}

/** Where the batch with this index begins. */
export function positionOf(batches: readonly Uint8Array[], index: number): number {
  return batches.slice(0, index).reduce((sum, batch) => sum + batch.length, 0)
}

export function offsetsOf(bytes: Uint8Array): number[] {
  return Array.from(readBatches(bytes), (batch) => batch.baseOffset)
}

/** The result of a scan that finds nothing. */
export const SOUND = { damage: [], damagedIndexes: [] }

export function warningsOf({ logger }: { logger: RecordingLogger }): string[] {
  return logger.lines.filter((line) => line.startsWith('WARN'))
}
