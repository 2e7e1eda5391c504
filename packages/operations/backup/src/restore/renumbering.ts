// Restores a partition as any producer could, so also into Apache Kafka.
import { offsetsFor } from '@samsa/client'
import { errorCodes, ProduceRequest, ProduceResponse } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import { BackupError } from '../backup-error.ts'
import { countBelow } from '../batch-rebuilding.ts'
import { atLeader, checkCode } from '../partition-requests.ts'
import { BatchPacker } from './batch-packer.ts'
import {
  checkLastRecord,
  otherRestore,
  OtherWriterError,
  PRODUCE_BY_NAME,
  SEQUENCES,
  tooLarge,
} from './target-partition.ts'
import type { PartitionRestoreOptions, RestoredPartition } from './target-partition.ts'

const PRODUCE = { request: ProduceRequest, response: ProduceResponse }

/**
 * Writes the nth record of the source at offset n. So the end of the target shows where an earlier
 * attempt stopped, and a group's new offset is the number of records below its old one. All
 * attempts use one producer id with the offset as the sequence number: the broker then drops a
 * batch that a killed attempt had already sent (docs/internals/adr/0043).
 */
export async function restoreRenumbered(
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
  return {
    records,
    written: writtenTo - target.endOffset,
    oldestTimestampMs,
    startOffset: 0,
    hasSameOffsets: records === options.saved.endOffset,
    translate: (offset) => translated.get(offset) ?? records,
  }
}

async function write(
  options: PartitionRestoreOptions,
  batch: RecordBatch,
  offset: number,
): Promise<void> {
  const { cluster, target, producerId } = options
  const { topic, partition } = target
  await options.beforeWrite()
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
    const response = (await connection.call(PRODUCE, request, PRODUCE_BY_NAME)).responses[0]
      ?.partitionResponses[0]
    if (response?.errorCode === errorCodes.MESSAGE_TOO_LARGE)
      throw tooLarge(target, batch.sizeInBytes)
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
  if (baseOffset !== offset) throw OtherWriterError.at(target)
  options.onProgress?.(batch.recordCount, batch.sizeInBytes)
}
