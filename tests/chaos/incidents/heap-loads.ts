// Loads that add state to a broker's heap without end. A step adds some, and resolves to the error
// codes that it has got.
import * as protocol from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'

const CREATE = { request: protocol.CreateTopicsRequest, response: protocol.CreateTopicsResponse }
const PRODUCE = { request: protocol.ProduceRequest, response: protocol.ProduceResponse }
const COMMIT = { request: protocol.OffsetCommitRequest, response: protocol.OffsetCommitResponse }
const INIT = { request: protocol.InitProducerIdRequest, response: protocol.InitProducerIdResponse }
const FETCH = { request: protocol.FetchRequest, response: protocol.FetchResponse }
const VERSIONS = { request: protocol.ApiVersionsRequest, response: protocol.ApiVersionsResponse }
const JOIN = { request: protocol.JoinGroupRequest, response: protocol.JoinGroupResponse }

/** The topic `wide` has this many partitions. */
export const WIDTH = 500
const PARTITIONS = Array.from({ length: WIDTH }, (_, index) => index)

/** `step` counts from 0. */
export type HeapLoad = (step: number, rpc: RpcClient, connect: () => RpcClient) => Promise<number[]>

const times = <T>(count: number, step: number, work: (n: number) => Promise<T>): Promise<T[]> =>
  Promise.all(Array.from({ length: count }, (_, n) => work(step * count + n)))

/** By the label of `samsa_memory_guard_rejections_total` that each one raises. */
export const HEAP_LOADS: Readonly<Record<string, HeapLoad>> = {
  async partitions(step, rpc) {
    const topics = [{ name: `load-${step}`, numPartitions: 200, replicationFactor: 1 }]
    const response = await rpc.request(CREATE, 7, { topics, timeoutMs: 60_000 })
    return response.topics.map(({ errorCode }) => errorCode)
  },

  async groups(step, rpc) {
    const partitions = PARTITIONS.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: 1,
      // An offset without metadata is the smallest, compared with its part of a response.
      committedMetadata: partitionIndex === 0 ? `${step}`.padEnd(500) : '',
    }))
    const topics = [{ name: 'wide', partitions }]
    const response = await rpc.request(COMMIT, 8, { groupId: `load-${step}`, topics })
    return response.topics.flatMap((topic) => topic.partitions.map(({ errorCode }) => errorCode))
  },

  /** They join one group, and never use the ids that they get. */
  members: (step, rpc) =>
    times(50, step, async () => {
      const protocols = [{ name: 'range', metadata: new Uint8Array() }]
      const timeouts = { sessionTimeoutMs: 1_800_000, rebalanceTimeoutMs: 60_000 }
      const join = { groupId: 'load', memberId: '', protocolType: 'load', protocols, ...timeouts }
      const { errorCode } = await rpc.request(JOIN, 6, join)
      return errorCode === protocol.errors.MEMBER_ID_REQUIRED.code ? 0 : errorCode
    }),

  async producers(step, rpc) {
    const producer = { producerId: 1_000_000 + step, producerEpoch: 0, baseSequence: 0 }
    const records = protocol.buildBatch(producer, [
      { timestamp: Date.now(), key: null, value: null },
    ])
    const partitionData = PARTITIONS.map((index) => ({ index, records }))
    const topicData = [{ name: 'wide', partitionData }]
    const { responses } = await rpc.request(PRODUCE, 9, { acks: 1, timeoutMs: 60_000, topicData })
    return responses.flatMap((topic) => topic.partitionResponses.map(({ errorCode }) => errorCode))
  },

  'transactional-ids': (step, rpc) =>
    times(50, step, async (n) => {
      const init = { transactionalId: `load-${n}`.padEnd(4000), transactionTimeoutMs: 60_000 }
      return (await rpc.request(INIT, 4, init)).errorCode
    }),

  async 'fetch-sessions'(_step, rpc) {
    const partitions = PARTITIONS.map((partition) => ({ partition, partitionMaxBytes: 1 }))
    const topics = [{ topic: 'wide', partitions }]
    return [(await rpc.request(FETCH, 12, { sessionEpoch: 0, maxWaitMs: 0, topics })).errorCode]
  },

  connections: (step, _rpc, connect) =>
    times(100, step, async () => (await connect().request(VERSIONS, 0, {})).errorCode),
}
