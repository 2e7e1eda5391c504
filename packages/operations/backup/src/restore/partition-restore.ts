import { isDeepStrictEqual } from 'node:util'
import { offsetsFor } from '@samsa/client'
import type { Cluster, TopicPartition } from '@samsa/client'
import { errorCodes, ProduceRequest, ProduceResponse } from '@samsa/protocol'
import type { Record, RecordBatch } from '@samsa/protocol'
import { partitionName } from '@samsa/stdx'
import { BackupError } from '../backup-error.ts'
import { eachRecord } from '../batch-rebuilding.ts'
import { atLeader, checkCode } from '../partition-requests.ts'
import { BatchPacker } from './batch-packer.ts'

const PRODUCE = { request: ProduceRequest, response: ProduceResponse }
/** The last version with topic names. */
const PRODUCE_BY_NAME = 12
const SEQUENCES = 2 ** 31

/** A partition that is empty, or has only records of an earlier attempt. */
export interface TargetPartition extends TopicPartition {
  readonly startOffset: number
  readonly endOffset: number
  /** Undefined if it is empty, or retention has removed its records. */
  readonly lastRecord: Record | undefined
}

export interface PartitionRestoreOptions {
  readonly cluster: Cluster
  readonly source: AsyncIterable<readonly RecordBatch[]>
  readonly target: TargetPartition
  readonly producerId: number
  readonly maxMessageBytes: number
  /** The offsets of groups in the source. */
  readonly groupOffsets: readonly number[]
  /** Called before the first write; throws if the topic cannot take the records as they are. */
  readonly checkWritable: () => void
  readonly onProgress: ((records: number, bytes: number) => void) | undefined
}

export interface RestoredPartition {
  /** In the target now. */
  readonly records: number
  readonly written: number
  readonly oldestTimestampMs: number
  /** Each of `groupOffsets` as an offset of the target. */
  readonly translated: ReadonlyMap<number, number>
}

/**
 * Writes the nth record of the source at offset n. So the end of the target shows where an earlier
 * attempt stopped, and a group's new offset is the number of records below its old one. All
 * attempts use one producer id with the offset as the sequence number: the broker then drops a
 * batch that a killed attempt had already sent (docs/internals/adr/0043).
 */
export async function restorePartition(
  options: PartitionRestoreOptions,
): Promise<RestoredPartition> {
  const { source, target, maxMessageBytes } = options
  const ready: RecordBatch[] = []
  const packer = new BatchPacker(maxMessageBytes, (batch) => ready.push(batch))
  const untranslated = options.groupOffsets.toSorted((a, b) => b - a)
  const translated = new Map<number, number>()
  let records = 0
  let writtenTo = target.endOffset
  let oldestTimestampMs = Infinity
  const writeReady = async (): Promise<void> => {
    for (const batch of ready.splice(0)) {
      await write(options, batch, writtenTo)
      writtenTo += batch.recordCount
    }
  }
  for await (const batches of source) {
    for (const batch of batches) {
      for (
        let offset = untranslated.at(-1);
        offset !== undefined && offset < batch.nextOffset;
        offset = untranslated.at(-1)
      ) {
        translated.set(offset, records + countBelow(batch, offset))
        untranslated.pop()
      }
      const present = Math.max(0, target.endOffset - records)
      if (present > 0 && present <= batch.recordCount)
        checkLastRecord(target, [...batch.records()][present - 1])
      if (present < batch.recordCount) packer.add(batch, present)
      records += batch.recordCount
      if (batch.maxTimestamp >= 0)
        oldestTimestampMs = Math.min(oldestTimestampMs, batch.maxTimestamp)
      if (ready.length > 0) await writeReady()
    }
  }
  if (records < target.endOffset) throw otherRestore(target)
  packer.flush()
  await writeReady()
  for (const offset of untranslated) translated.set(offset, records)
  return { records, written: writtenTo - target.endOffset, oldestTimestampMs, translated }
}

function countBelow(batch: RecordBatch, limit: number): number {
  let count = 0
  if (limit > batch.baseOffset)
    eachRecord(batch, (offset) => void (count += offset < limit ? 1 : 0))
  return count
}

function checkLastRecord(target: TargetPartition, expected: Record | undefined): void {
  const { lastRecord } = target
  const contentOf = (record: Record | undefined): unknown[] => [
    record?.timestamp,
    record?.key,
    record?.value,
    record?.headers,
  ]
  if (lastRecord !== undefined && !isDeepStrictEqual(contentOf(lastRecord), contentOf(expected)))
    throw otherRestore(target)
}

function otherRestore(target: TargetPartition): BackupError {
  return new BackupError(
    `${partitionName(target)} has the records of a restore from another run or time. Repeat that one with its --run and --at, or restore into a new topic.`,
  )
}

async function write(
  options: PartitionRestoreOptions,
  batch: RecordBatch,
  offset: number,
): Promise<void> {
  const { cluster, target, producerId } = options
  const { topic, partition } = target
  options.checkWritable()
  batch.setBaseOffset(0)
  batch.setPartitionLeaderEpoch(-1)
  batch.setProducerState(producerId, 0, offset % SEQUENCES, false)
  batch.updateCrc()
  const topicData = [{ name: topic, partitionData: [{ index: partition, records: batch.bytes }] }]
  let isRetry = false
  const baseOffset = await atLeader(cluster, target, async (connection) => {
    // A broker forgets a producer whose records have old timestamps, and would then write the batch
    // again.
    if (
      isRetry &&
      (await offsetsFor(cluster, topic, [partition], 'latest')).get(partition) ===
        offset + batch.recordCount
    )
      return offset
    isRetry = true
    const request = { acks: -1, timeoutMs: cluster.requestTimeoutMs, topicData }
    const response = (await connection.call(PRODUCE, request, { atMost: PRODUCE_BY_NAME }))
      .responses[0]?.partitionResponses[0]
    if (response?.errorCode === errorCodes.MESSAGE_TOO_LARGE) {
      throw new BackupError(
        `A batch of ${batch.sizeInBytes} bytes is too large for ${topic}. Repeat the restore with --config max.message.bytes=${batch.sizeInBytes} or more.`,
      )
    }
    if (response?.errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER) {
      throw new BackupError(
        `Another restore is writing to ${topic}-${partition}. Repeat this one when that has ended.`,
      )
    }
    checkCode(
      response?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR,
      target,
      response?.errorMessage,
    )
    return response?.baseOffset
  })
  if (baseOffset !== offset) {
    throw new BackupError(
      `Another producer has written to ${topic}-${partition} during the restore. Stop it, delete the topic, and restore again.`,
    )
  }
  options.onProgress?.(batch.recordCount, batch.sizeInBytes)
}
