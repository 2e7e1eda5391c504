import type { Access } from '@samsa/auth'
import type { PoolOutput } from '@samsa/ports'
import {
  batchHeader,
  HEADER_UP_TO_MAGIC,
  LOG_OVERHEAD,
  readInt32,
  Rejection,
} from '@samsa/protocol'
import type { BatchSummary, ProduceRequest } from '@samsa/protocol'
import { code } from '../base/error-codes.ts'
import { readSummaries } from '../io-threads/summary-job.ts'

const MIN_RECORD_BYTES = 14
const ZSTD = 4

/**
 * Checks the records of a partition before its log is looked up, as Kafka does: exactly one batch
 * with magic 2, and no zstd before version
 * 7. Returns an error code, or 0.
 */
export function checkProducedRecords(records: Uint8Array | null, apiVersion: number): number {
  if (records === null) return code.INVALID_RECORD
  const bytes = records.byteLength
  if (bytes < LOG_OVERHEAD) return code.INVALID_RECORD
  const batchBytes = readInt32(records, 8)
  if (batchBytes < MIN_RECORD_BYTES) return code.CORRUPT_MESSAGE
  if (bytes < HEADER_UP_TO_MAGIC) return code.INVALID_RECORD
  const magic = batchHeader.magic(records, 0)
  if (magic > 2) return code.CORRUPT_MESSAGE
  if (bytes < LOG_OVERHEAD + batchBytes || magic !== 2) return code.INVALID_RECORD
  if (apiVersion < 7 && batchHeader.compressionId(records, 0) === ZSTD)
    return code.UNSUPPORTED_COMPRESSION_TYPE
  return bytes - (LOG_OVERHEAD + batchBytes) >= LOG_OVERHEAD ? code.INVALID_RECORD : 0
}

/**
 * The error if the records of any partition fail the whole request: they cannot be split into
 * batches, or they are transactional and the request has no transactional id that the client may
 * use.
 */
export function findRejection(
  { topicData, transactionalId }: ProduceRequest,
  access: Access,
): Rejection | undefined {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (records === null || records.byteLength < LOG_OVERHEAD) continue
      const batchBytes = readInt32(records, 8)
      if (batchBytes < MIN_RECORD_BYTES) {
        return corrupt(
          `Record size ${batchBytes} is less than the minimum record overhead (${MIN_RECORD_BYTES})`,
        )
      }
      const magic =
        records.byteLength >= HEADER_UP_TO_MAGIC ? (batchHeader.magic(records, 0) << 24) >> 24 : 2
      if (magic < 0 || magic > 2) return corrupt(`Invalid magic found in record: ${magic}`)
      if (magic !== 2 || !isTransactional(records, batchBytes)) continue
      if (transactionalId === null || !access.allows('Write', 'TransactionalId', transactionalId)) {
        return new Rejection('TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
      }
    }
  }
  return undefined
}

function isTransactional(records: Uint8Array, batchBytes: number): boolean {
  return records.byteLength >= LOG_OVERHEAD + batchBytes && batchHeader.isTransactional(records, 0)
}

function corrupt(errorMessage: string): Rejection {
  return new Rejection('CORRUPT_MESSAGE', errorMessage)
}

type SentTopic = ProduceRequest['topicData'][number]

export type PartitionData = SentTopic['partitionData'][number] & {
  readonly summary?: BatchSummary | undefined
}

export interface TopicData extends Omit<SentTopic, 'partitionData'> {
  readonly partitionData: PartitionData[]
}

/** Adds to each partition what an I/O thread has found out about its batch. */
export function withSummaries(
  topicData: readonly SentTopic[],
  prepared: PoolOutput | undefined,
): readonly TopicData[] {
  if (prepared === undefined) return topicData
  const summaries = readSummaries(prepared.numbers)
  let position = 0
  return topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionData: partitionData.map(({ index, records }) => ({
      index,
      records,
      summary: summaries[position++],
    })),
  }))
}

/** Removes repeated partitions. Only the last entry of a partition is used. */
export function withoutRepeats(topicData: readonly TopicData[]): readonly TopicData[] {
  if (!hasRepeats(topicData)) return topicData
  const topics = new Map<string, { topic: TopicData; partitions: Map<number, PartitionData> }>()
  for (const topic of topicData) {
    const key = `${topic.topicId}:${topic.name}`
    const merged = topics.get(key) ?? { topic, partitions: new Map() }
    topics.set(key, merged)
    for (const partition of topic.partitionData) merged.partitions.set(partition.index, partition)
  }
  return Array.from(topics.values(), ({ topic, partitions }) => ({
    ...topic,
    partitionData: [...partitions.values()],
  }))
}

function hasRepeats(topicData: readonly TopicData[]): boolean {
  if (
    topicData.length > 1 &&
    new Set(topicData.map(({ topicId, name }) => `${topicId}:${name}`)).size < topicData.length
  )
    return true
  return topicData.some(({ partitionData }) => {
    if (partitionData.length < 2) return false
    // A few partitions are compared without allocating a set.
    if (partitionData.length > 16)
      return new Set(partitionData.map(({ index }) => index)).size < partitionData.length
    return partitionData.some(({ index }, at) => {
      for (let earlier = 0; earlier < at; earlier++)
        if (partitionData[earlier]?.index === index) return true
      return false
    })
  })
}

/** The producer id, epoch and sequence of a batch that has passed `checkProducedRecords`. */
export function readProducer(records: Uint8Array): {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly isTransactional: boolean
} {
  return {
    producerId: batchHeader.producerId(records, 0),
    producerEpoch: batchHeader.producerEpoch(records, 0),
    baseSequence: batchHeader.baseSequence(records, 0),
    isTransactional: batchHeader.isTransactional(records, 0),
  }
}
