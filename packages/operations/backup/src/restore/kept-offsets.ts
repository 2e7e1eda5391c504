// Restores a partition into Samsa, where each record keeps its offset (docs/internals/adr/0092).
import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { errorCodes, PRODUCE_AT_OFFSETS, RESTORED_BATCHES } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import { partitionName, sumOf } from '@samsa/stdx'
import { countBelow } from '../batch-rebuilding.ts'
import { atLeader, checkCode, fetchBatchAt } from '../partition-requests.ts'
import { BatchSpans } from './batch-spans.ts'
import {
  checkLastRecord,
  otherRestore,
  OtherWriterError,
  PRODUCE_BY_NAME,
  SEQUENCES,
  tooLarge,
} from './target-partition.ts'
import type { PartitionRestoreOptions, RestoredPartition } from './target-partition.ts'

const REQUEST_BYTES = 1024 * 1024

/** Whether all brokers take batches at given offsets. Any of them may become a leader. */
export function canKeepOffsets(cluster: Cluster): Promise<boolean> {
  const request = { acks: -1, timeoutMs: cluster.requestTimeoutMs, keepsOffsets: true }
  return cluster.retrying('asking the brokers whether they can keep offsets', async () => {
    await cluster.refresh([])
    for (const nodeId of [...cluster.brokers.keys()]) {
      const connection = await cluster.node(nodeId)
      const response = await connection.call(PRODUCE_AT_OFFSETS, request, PRODUCE_BY_NAME)
      if (!response.keepsOffsets) return false
    }
    return true
  })
}

/**
 * Writes the records that lie behind the end of the target, and makes it end where the saved
 * partition did, so that no offset is used twice. The sequence number of a batch is the number of
 * records up to its end: it shows whether an earlier attempt has selected the same ones.
 */
export async function restoreAtOffsets(
  options: PartitionRestoreOptions,
): Promise<RestoredPartition> {
  const { source, saved, target } = options
  if (target.endOffset > saved.endOffset) throw otherRestore(target)
  const appender = new Appender(options)
  const lastRecord = [...(target.lastBatch?.records() ?? [])].at(-1)
  let isLastFound = lastRecord === undefined
  // A partition without records gets one empty batch, which tells where it ends.
  let startOffset = Math.max(0, Math.min(saved.startOffset ?? Infinity, saved.endOffset - 1))
  let spans: BatchSpans | undefined
  let records = 0
  let present = 0
  let oldestTimestampMs = Infinity
  const begin = (): BatchSpans => {
    const isSame = isLastFound && present % SEQUENCES === (target.lastBatch?.baseSequence ?? -1)
    if (target.lastBatch !== undefined && !isSame) throw otherRestore(target)
    appender.records = present
    return new BatchSpans(target.endOffset || startOffset, (batch) => appender.add(batch))
  }
  for await (const batches of source) {
    for (const batch of batches) {
      if (records === 0) startOffset = Math.min(startOffset, firstOffsetOf(batch))
      records += batch.recordCount
      present += countBelow(batch, target.endOffset)
      if (batch.maxTimestamp >= 0)
        oldestTimestampMs = Math.min(oldestTimestampMs, batch.maxTimestamp)
      if (lastRecord !== undefined && !isLastFound && batch.nextOffset > lastRecord.offset) {
        checkLastRecord(
          target,
          [...batch.records()].find(({ offset }) => offset === lastRecord.offset),
        )
        isLastFound = true
      }
      if (batch.nextOffset <= target.endOffset) continue
      ;(spans ??= begin()).add(batch)
      if (appender.hasFullRequest) await appender.send()
    }
  }
  ;(spans ?? begin()).coverUpTo(saved.endOffset)
  await appender.send({ isLast: true })
  return {
    records,
    written: records - present,
    oldestTimestampMs,
    startOffset,
    hasSameOffsets: true,
    translate: (offset) => Math.min(Math.max(offset, startOffset), saved.endOffset),
  }
}

function firstOffsetOf(batch: RecordBatch): number {
  const cursor = batch.cursor()
  return batch.baseOffset + (cursor.next() ? cursor.offsetDelta : 0)
}

/** Numbers the batches, and sends as many in a request as the broker takes. */
class Appender {
  /** In the partition, with those that are not sent yet. */
  records = 0
  readonly #options: PartitionRestoreOptions
  readonly #full: RecordBatch[][] = []
  #batches: RecordBatch[] = []
  #bytes = 0

  constructor(options: PartitionRestoreOptions) {
    this.#options = options
  }

  get hasFullRequest(): boolean {
    return this.#full.length > 0
  }

  add(batch: RecordBatch): void {
    const { producerId, maxMessageBytes } = this.#options
    this.records += batch.recordCount
    batch.setProducerState(producerId, 0, this.records % SEQUENCES, false)
    const fits =
      this.#bytes + batch.sizeInBytes <= Math.min(REQUEST_BYTES, maxMessageBytes) &&
      this.#batches.length < RESTORED_BATCHES.maxCount &&
      batch.nextOffset - (this.#batches[0] ?? batch).baseOffset <= RESTORED_BATCHES.maxOffsetSpan
    if (!fits) this.#endRequest()
    this.#batches.push(batch)
    this.#bytes += batch.sizeInBytes
  }

  async send({ isLast } = { isLast: false }): Promise<void> {
    if (isLast) this.#endRequest()
    for (const batches of this.#full.splice(0)) await append(this.#options, batches)
  }

  #endRequest(): void {
    if (this.#batches.length > 0) this.#full.push(this.#batches)
    this.#batches = []
    this.#bytes = 0
  }
}

async function append(options: PartitionRestoreOptions, batches: RecordBatch[]): Promise<void> {
  const { cluster, target } = options
  await options.beforeWrite()
  const records = Buffer.concat(batches.map(({ bytes }) => bytes))
  const topicData = [{ name: target.topic, partitionData: [{ index: target.partition, records }] }]
  const request = { acks: -1, timeoutMs: cluster.requestTimeoutMs, topicData, keepsOffsets: true }
  await atLeader(cluster, target, async (connection) => {
    const response = await connection.call(PRODUCE_AT_OFFSETS, request, PRODUCE_BY_NAME)
    const { errorCode = errorCodes.UNKNOWN_SERVER_ERROR, errorMessage } =
      response.responses[0]?.partitionResponses[0] ?? {}
    if (!response.keepsOffsets) {
      throw new OtherWriterError(
        `The leader of ${partitionName(target)} cannot keep offsets. Delete the topic, and restore with --renumber.`,
      )
    }
    if (errorCode === errorCodes.MESSAGE_TOO_LARGE) throw tooLarge(target, records.length)
    const mayBeWritten =
      errorCode === errorCodes.OFFSET_OUT_OF_RANGE || errorCode === errorCodes.POLICY_VIOLATION
    if (!mayBeWritten) return checkCode(errorCode, target, errorMessage)
    if (await areWritten(options, batches)) return
    await checkLastWriter(options)
    // They are not committed yet, or the leader does not know yet that the topic is marked.
    throw new KafkaClientError(errorCodes.LEADER_NOT_AVAILABLE, errorMessage ?? undefined)
  })
  options.onProgress?.(
    sumOf(batches, ({ recordCount }) => recordCount),
    records.length,
  )
}

/**
 * An earlier request, or a restore that was killed, may have written the same batches. Throws if
 * there are others at these offsets.
 */
async function areWritten(
  { cluster, target, producerId }: PartitionRestoreOptions,
  batches: readonly RecordBatch[],
): Promise<boolean> {
  for (const own of new Set([...batches.slice(0, 1), ...batches.slice(-1)])) {
    const found = await fetchBatchAt(cluster, target, own.baseOffset)
    if (found === undefined) return false
    const isSame = found.nextOffset === own.nextOffset && found.baseSequence === own.baseSequence
    if (found.producerId !== producerId || !isSame) throw OtherWriterError.at(target)
  }
  return true
}

/** Another producer begins at offset 0, which may be far below the first restored record. */
async function checkLastWriter(options: PartitionRestoreOptions): Promise<void> {
  const { cluster, target, producerId } = options
  const { topic, partition } = target
  const endOffset = (await offsetsFor(cluster, topic, [partition], 'latest')).get(partition) ?? 0
  const last = endOffset === 0 ? undefined : await fetchBatchAt(cluster, target, endOffset - 1)
  if (last !== undefined && last.producerId !== producerId) throw OtherWriterError.at(target)
}
