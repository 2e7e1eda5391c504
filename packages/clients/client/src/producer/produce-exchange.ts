import { sleep } from '@samsa/ports'
import { ProduceRequest, ProduceResponse, errors } from '@samsa/protocol'
import type { BrokerConnection } from '../broker-connection.ts'
import { needsRelease } from '../broker-releases.ts'
import type { Cluster } from '../cluster.ts'
import { isTopicId } from '../cluster.ts'
import type { ProducerBatch } from './batches/producer-batch.ts'
import type { ProducerState } from './producer-state.ts'

export interface BatchResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly baseOffset: number
  readonly logAppendTimeMs: number
  readonly logStartOffset?: number
  readonly recordErrors?: readonly {
    readonly batchIndex: number
    readonly batchIndexErrorMessage: string | null
  }[]
  readonly currentLeader?: { readonly leaderId: number; readonly leaderEpoch: number }
}

export interface ExchangeOptions {
  readonly acks: -1 | 0 | 1
  readonly requestTimeoutMs: number
}

const PRODUCE = { request: ProduceRequest, response: ProduceResponse }
/** From this version on a request contains topic ids instead of names. */
const TOPIC_ID_VERSION = 13
/** Up to this version a request does not add its partitions to the transaction (KIP-890). */
const VERSION_1 = 11
/** Before this version an invalid record causes CORRUPT_MESSAGE, which is retriable (KIP-467). */
const INVALID_RECORD_VERSION = 8
const SENT: BatchResponse = {
  errorCode: 0,
  errorMessage: null,
  baseOffset: -1,
  logAppendTimeMs: -1,
}

/**
 * Sends one Produce request with one batch per partition. Returns the response for each batch,
 * undefined if the broker did not return one.
 */
export async function exchange(
  cluster: Cluster,
  connection: BrokerConnection,
  batches: readonly ProducerBatch[],
  state: ProducerState,
  options: ExchangeOptions,
): Promise<(batch: ProducerBatch) => BatchResponse | undefined> {
  const topics = new Map<
    string,
    { name: string; topicId: string; partitionData: { index: number; records: Uint8Array }[] }
  >()
  let byId = true
  for (const batch of batches) {
    const { topic, partition } = batch.queue
    let data = topics.get(topic)
    if (data === undefined) {
      const topicId = cluster.lastKnown(topic)?.topicId
      if (!isTopicId(topicId)) byId = false
      data = { name: topic, topicId: topicId ?? '', partitionData: [] }
      topics.set(topic, data)
    }
    data.partitionData.push({ index: partition, records: batch.records(state.isTransactional) })
  }
  const atMost =
    state.isTransactional && !state.isVersion2 ? VERSION_1 : byId ? undefined : TOPIC_ID_VERSION - 1
  const topicData = [...topics.values()]
  const body = {
    transactionalId: state.transactionalId,
    acks: options.acks,
    timeoutMs: cluster.overrides.ackTimeoutMs?.() ?? options.requestTimeoutMs,
    topicData: byId
      ? topicData
      : topicData.map(({ name, partitionData }) => ({ name, partitionData })),
  }
  const version = atMost === undefined ? {} : { atMost }
  if (options.acks === 0) {
    await connection.cast(ProduceRequest, body, version)
    // A write needs no turn of the event loop, so a loop of awaited sends would block timers and
    // signals.
    await sleep(cluster.world.clock, 0)
    return () => SENT
  }
  const response = await connection.call(PRODUCE, body, version)
  return (batch) => {
    const { topic: name, partition } = batch.queue
    const topicId = topics.get(name)?.topicId
    for (const topic of response.responses) {
      const matchesById = topic.name === '' && topic.topicId === topicId
      if (topic.name !== name && !matchesById) continue
      for (const partitionResponse of topic.partitionResponses) {
        if (partitionResponse.index !== partition) continue
        const { leaderId, leaderEpoch } = partitionResponse.currentLeader
        if (leaderId >= 0)
          cluster.learnLeader(
            { topic: name, partition, leaderId, leaderEpoch },
            response.nodeEndpoints,
          )
        const isInvalid =
          partitionResponse.errorCode === errors.CORRUPT_MESSAGE.code &&
          (connection.versionFor(ProduceRequest) ?? 0) < INVALID_RECORD_VERSION
        return isInvalid ? invalidBatch(batch) : partitionResponse
      }
    }
    return undefined
  }
}

function invalidBatch({ queue }: ProducerBatch): BatchResponse {
  return {
    ...SENT,
    errorCode: errors.INVALID_RECORD.code,
    errorMessage: `A batch for ${queue.key} has an invalid record, such as one without a key in a compacted topic. ${needsRelease('Failing only that record', '2.4')}`,
  }
}
