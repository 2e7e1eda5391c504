import { Cluster as NativeCluster, KafkaClientError } from '@samsa/client'
import {
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '@samsa/protocol'
import { KafkaJSNotImplemented, KafkaJSOffsetOutOfRange } from '../errors/errors.ts'
import { protocolError } from '../errors/protocol-messages.ts'
import { translating } from '../errors/translation.ts'
import { decodeMessages } from './fetched-messages.ts'
import { addMissingMethods } from './missing.ts'

interface Request<Partition> {
  readonly isolationLevel?: number | undefined
  readonly topics: readonly {
    readonly topic: string
    readonly partitions: readonly (Partition & { readonly partition: number })[]
  }[]
}

interface FetchOptions extends Request<{ fetchOffset: string | number; maxBytes: number }> {
  readonly maxWaitTime?: number
  readonly minBytes?: number
  readonly maxBytes?: number
  readonly rackId?: string
}

const FETCH = { request: FetchRequest, response: FetchResponse }
const LIST_OFFSETS = { request: ListOffsetsRequest, response: ListOffsetsResponse }
/** Later versions have the ids of topics in place of their names. */
const LAST_FETCH_WITH_NAMES = 12
const READ_COMMITTED = 1

/** Throws kafkajs's error for a code other than 0. */
export function checkCode(code: number, place?: { topic: string; partition: number }): void {
  if (code === 0) return
  const error = protocolError(new KafkaClientError(code))
  throw error.type === 'OFFSET_OUT_OF_RANGE' ? new KafkaJSOffsetOutOfRange(error, place) : error
}

/** `kafkajs/src/broker`, with the requests that read a partition without a group. */
export class Broker {
  readonly nodeId: number
  readonly #cluster: NativeCluster

  constructor(cluster: NativeCluster, nodeId: number) {
    if (!(cluster instanceof NativeCluster))
      throw new KafkaJSNotImplemented(
        '@samsa/kafkajs has no connection pools: use findBroker of kafkajs/src/cluster',
      )
    this.#cluster = cluster
    this.nodeId = nodeId
  }

  async fetch(options: FetchOptions) {
    const { maxWaitTime = 5000, minBytes = 1, maxBytes = 10 * 1024 * 1024, rackId = '' } = options
    const request = {
      maxWaitMs: maxWaitTime,
      minBytes,
      maxBytes,
      rackId,
      isolationLevel: options.isolationLevel ?? READ_COMMITTED,
      topics: options.topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map((each) => ({
          partition: each.partition,
          fetchOffset: Number(each.fetchOffset),
          partitionMaxBytes: each.maxBytes,
        })),
      })),
    }
    const timeoutMs = Math.min(maxWaitTime + this.#cluster.requestTimeoutMs, 0x7fffffff)
    const { throttleTimeMs, errorCode, sessionId, responses } = await translating(async () => {
      const connection = await this.#cluster.node(this.nodeId, 'fetch')
      return await connection.call(FETCH, request, { atMost: LAST_FETCH_WITH_NAMES, timeoutMs })
    })
    checkCode(errorCode)
    return {
      throttleTime: 0,
      clientSideThrottleTime: throttleTimeMs,
      errorCode,
      sessionId,
      responses: responses.map(({ topic, partitions }) => ({
        topicName: topic,
        partitions: partitions.map((each) => fetchedPartition(topic, each)),
      })),
    }
  }

  /** The timestamps -1 and -2 stand for the end and the beginning. */
  async listOffsets(options: Request<{ timestamp?: string | number }>) {
    const request = {
      replicaId: -1,
      isolationLevel: options.isolationLevel ?? READ_COMMITTED,
      timeoutMs: this.#cluster.requestTimeoutMs,
      topics: options.topics.map(({ topic, partitions }) => ({
        name: topic,
        partitions: partitions.map(({ partition, timestamp = -1 }) => ({
          partitionIndex: partition,
          timestamp: Number(timestamp),
        })),
      })),
    }
    const { throttleTimeMs, topics } = await translating(async () => {
      const connection = await this.#cluster.node(this.nodeId)
      return await connection.call(LIST_OFFSETS, request)
    })
    const responses = topics.map(({ name, partitions }) => ({
      topic: name,
      partitions: partitions.map(({ partitionIndex, errorCode, timestamp, offset }) => {
        checkCode(errorCode)
        return {
          partition: partitionIndex,
          errorCode,
          timestamp: String(timestamp),
          offset: String(offset),
        }
      }),
    }))
    return { throttleTime: 0, clientSideThrottleTime: throttleTimeMs, responses }
  }
}

function fetchedPartition(
  topic: string,
  fetched: FetchResponse['responses'][number]['partitions'][number],
) {
  const { partitionIndex: partition, errorCode, records } = fetched
  checkCode(errorCode, { topic, partition })
  return {
    partition,
    errorCode,
    highWatermark: String(fetched.highWatermark),
    lastStableOffset: String(fetched.lastStableOffset),
    lastStartOffset: String(fetched.logStartOffset),
    abortedTransactions: (fetched.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
      producerId: String(producerId),
      firstOffset: String(firstOffset),
    })),
    preferredReadReplica: fetched.preferredReadReplica,
    messages: records ? decodeMessages(records) : [],
  }
}

addMissingMethods(Broker.prototype, 'use that of the cluster', [
  'connect',
  'disconnect',
  'metadata',
])
addMissingMethods(
  Broker.prototype,
  'use kafka.producer(), kafka.consumer() or kafka.admin()',
  `addOffsetsToTxn addPartitionsToTxn alterConfigs alterPartitionReassignments apiVersions
  createAcls createPartitions createTopics deleteAcls deleteGroups deleteRecords deleteTopics
  describeAcls describeConfigs describeGroups endTxn findGroupCoordinator heartbeat initProducerId
  joinGroup leaveGroup listGroups listPartitionReassignments offsetCommit offsetFetch produce
  syncGroup txnOffsetCommit`.split(/\s+/),
)
