// Creates producers, offsets and groups through the Kafka protocol.
import { randomUUID } from 'node:crypto'
import { createNodeWorld } from '@samsa/node-runtime'
import * as protocol from '@samsa/protocol'
import { RpcClient } from '@samsa/wire'
import { sleep } from '../../../tests/harness/children.ts'
import type { BrokerNode } from '../../../tests/harness/nodes.ts'

const CREATE = { request: protocol.CreateTopicsRequest, response: protocol.CreateTopicsResponse }
const PRODUCE = { request: protocol.ProduceRequest, response: protocol.ProduceResponse }
const FIND = {
  request: protocol.FindCoordinatorRequest,
  response: protocol.FindCoordinatorResponse,
}
const COMMIT = { request: protocol.OffsetCommitRequest, response: protocol.OffsetCommitResponse }
const OFFSETS = { request: protocol.OffsetFetchRequest, response: protocol.OffsetFetchResponse }
const JOIN = { request: protocol.JoinGroupRequest, response: protocol.JoinGroupResponse }
const SYNC = { request: protocol.SyncGroupRequest, response: protocol.SyncGroupResponse }
const LEAVE = { request: protocol.LeaveGroupRequest, response: protocol.LeaveGroupResponse }
const HEARTBEAT = {
  request: protocol.ConsumerGroupHeartbeatRequest,
  response: protocol.ConsumerGroupHeartbeatResponse,
}

/** Members send no heartbeats, so their sessions must outlast the run. */
export const SESSION_MS = 1_800_000

export interface Topic {
  readonly name: string
  readonly partitions: readonly number[]
}

/** A connection to a node. Each method throws if a response has an error. */
export class StateClient {
  readonly #rpc: RpcClient

  constructor({ host, port }: BrokerNode) {
    const { network, clock } = createNodeWorld()
    const limits = { requestTimeoutMs: 120_000, connectTimeoutMs: 60_000 }
    this.#rpc = new RpcClient({ network, clock, host, port, clientId: 'state-memory', ...limits })
  }

  /** Returns when each partition has a record, which is of no producer. */
  async createTopic(name: string, numPartitions: number): Promise<Topic> {
    const topics = [{ name, numPartitions, replicationFactor: 1 }]
    check((await this.#rpc.request(CREATE, 7, { topics, timeoutMs: 120_000 })).topics)
    const topic = { name, partitions: Array.from({ length: numPartitions }, (_, index) => index) }
    await retry(() => this.produce(topic, -1, -1))
    return topic
  }

  /** Writes a batch to each partition. Returns its offset in the first. */
  async produce(topic: Topic, producerId: number, baseSequence: number): Promise<number> {
    const producer = { producerId, producerEpoch: producerId < 0 ? -1 : 0, baseSequence }
    const record = { timestamp: Date.now(), key: null, value: null }
    const records = protocol.buildBatch(producer, [record])
    const partitionData = topic.partitions.map((index) => ({ index, records }))
    const topicData = [{ name: topic.name, partitionData }]
    const request = { acks: -1, timeoutMs: 60_000, topicData }
    const [response] = (await this.#rpc.request(PRODUCE, 9, request)).responses
    return check(response?.partitionResponses ?? []).baseOffset
  }

  /** Commits an offset for each partition, as a consumer without a group's membership does. */
  async commit(groupId: string, topic: Topic, offset: number, metadataBytes = 0): Promise<void> {
    const partitions = topic.partitions.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: offset,
      committedLeaderEpoch: 0,
      committedMetadata:
        metadataBytes === 0 ? '' : `${offset}-${partitionIndex}`.padEnd(metadataBytes),
    }))
    const topics = [{ name: topic.name, partitions }]
    const response = await this.#rpc.request(COMMIT, 9, { groupId, topics })
    check(response.topics.flatMap((result) => result.partitions))
  }

  async offsets(groupId: string): Promise<number[]> {
    const request = { groups: [{ groupId, topics: null }] }
    const { topics } = check((await this.#rpc.request(OFFSETS, 8, request)).groups)
    return topics.flatMap(({ partitions }) => partitions.map((found) => found.committedOffset))
  }

  /** Waits until the coordinators of so many groups have loaded their partitions. */
  async awaitCoordinators(groupCount = 500): Promise<void> {
    await this.#rpc.request(FIND, 4, { keyType: 0, coordinatorKeys: ['any'] })
    for (let index = 0; index < groupCount; index++) await retry(() => this.offsets(`any-${index}`))
  }

  /** Makes a stable classic group with one member. Returns how the member leaves. */
  async joinClassic(groupId: string, { name, partitions }: Topic): Promise<() => Promise<void>> {
    const { ConsumerProtocolAssignment, ConsumerProtocolSubscription, encodeMessage } = protocol
    const metadata = versioned(encodeMessage(ConsumerProtocolSubscription, 0, { topics: [name] }))
    const assignedPartitions = [{ topic: name, partitions }]
    const assignment = versioned(
      encodeMessage(ConsumerProtocolAssignment, 0, { assignedPartitions }),
    )
    const join = {
      groupId,
      protocolType: 'consumer',
      protocols: ['range', 'cooperative-sticky'].map((assignor) => ({ name: assignor, metadata })),
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: 300_000,
    }
    const { memberId } = await this.#rpc.request(JOIN, 6, { ...join, memberId: '' })
    const { generationId } = check([await this.#rpc.request(JOIN, 6, { ...join, memberId })])
    const assignments = [{ memberId, assignment }]
    check([await this.#rpc.request(SYNC, 4, { groupId, memberId, generationId, assignments })])
    return async () => {
      check((await this.#rpc.request(LEAVE, 4, { groupId, members: [{ memberId }] })).members)
    }
  }

  /** The same for a consumer group (KIP-848). */
  async joinConsumer(groupId: string, { name }: Topic): Promise<() => Promise<void>> {
    const member = { groupId, memberId: randomUUID().slice(0, 22) }
    const join = { rebalanceTimeoutMs: 300_000, subscribedTopicNames: [name], topicPartitions: [] }
    const { assignment } = check([
      await this.#rpc.request(HEARTBEAT, 1, { ...member, ...join, memberEpoch: 0 }),
    ])
    if (assignment?.topicPartitions.length !== 1) throw new Error(`${groupId} got no partitions`)
    return async () => {
      check([await this.#rpc.request(HEARTBEAT, 1, { ...member, memberEpoch: -1 })])
    }
  }

  [Symbol.dispose](): void {
    this.#rpc.close()
  }
}

/** Calls `work` with each number below `count`, with so many calls in flight. */
export async function repeat(
  count: number,
  inFlight: number,
  work: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0
  const lane = async (): Promise<void> => {
    while (next < count) await work(next++)
  }
  await Promise.all(Array.from({ length: inFlight }, lane))
}

export async function retry<T>(action: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await action()
    } catch (error) {
      if (attempt === 1200) throw error
      await sleep(100)
    }
  }
}

/** Returns the first result, and throws if any has an error. */
function check<Result extends { errorCode: number }>(results: readonly Result[]): Result {
  const result = results.find(({ errorCode }) => errorCode !== 0) ?? results[0]
  if (result?.errorCode !== 0) throw new Error(`a response has error ${result?.errorCode}`)
  return result
}

function versioned(message: readonly Uint8Array[]): Uint8Array {
  return Buffer.concat([new Uint8Array(2), ...message])
}
