import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { Heap } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { code } from '../src/base/error-codes.ts'
import { SessionReader } from './session-reader.ts'
import { createTopic, encodeBatch, produce } from './sim-cluster.ts'
import { simNodes } from './sim-nodes.ts'

const LIMIT_BYTES = 100 * 2 ** 20
const CREATE = { request: protocol.CreateTopicsRequest, response: protocol.CreateTopicsResponse }
const FIND = {
  request: protocol.FindCoordinatorRequest,
  response: protocol.FindCoordinatorResponse,
}
const COMMIT = { request: protocol.OffsetCommitRequest, response: protocol.OffsetCommitResponse }
const INIT = { request: protocol.InitProducerIdRequest, response: protocol.InitProducerIdResponse }
const VERSIONS = { request: protocol.ApiVersionsRequest, response: protocol.ApiVersionsResponse }
const DELETE = { request: protocol.DeleteGroupsRequest, response: protocol.DeleteGroupsResponse }

/** A heap whose state and garbage the test sets, as fractions of the limit. */
class GivenHeap implements Heap {
  state = 0.2
  garbage = 0
  container: number | undefined

  usage() {
    return { usedBytes: (this.state + this.garbage) * LIMIT_BYTES, limitBytes: LIMIT_BYTES }
  }

  collect(done: () => void): void {
    this.garbage = 0
    done()
  }

  containerUsage() {
    return this.container === undefined ? undefined : { usedBytes: this.container, limitBytes: 1 }
  }
}

const write = async (rpc: RpcClient, producerId: number, baseSequence: number): Promise<number> => {
  const batch = encodeBatch(['x'], 1, { producerId, producerEpoch: 0, baseSequence })
  return (await produce(rpc, 't', 0, batch)).errorCode
}

const commit = async (rpc: RpcClient, groupId: string, partitionIndex = 0): Promise<unknown> => {
  const topics = [{ name: 't', partitions: [{ partitionIndex, committedOffset: 1 }] }]
  return (await rpc.request(COMMIT, 8, { groupId, topics })).topics[0]?.partitions[0]?.errorCode
}

const init = async (rpc: RpcClient, transactionalId: string): Promise<number> =>
  (await rpc.request(INIT, 4, { transactionalId, transactionTimeoutMs: 1000 })).errorCode

const create = async (rpc: RpcClient, name: string, numPartitions: number) => {
  const topics = [{ name, numPartitions, replicationFactor: 1 }]
  const response = await rpc.request(CREATE, 7, { topics, timeoutMs: 1000 })
  return { ...response.topics[0], throttleTimeMs: response.throttleTimeMs }
}

test('a full heap rejects new state, and serves what exists or frees memory', async () => {
  const heap = new GivenHeap()
  const config = {
    'offsets.topic.replication.factor': '1',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'transaction.state.log.num.partitions': '1',
  }
  const nodes = simNodes(1, { 1: 'broker,controller' }, { config, heapOf: () => heap })
  await nodes.ready()
  await nodes.client(async (connect, { clock }) => {
    const rpc = connect(1)
    const change = (changes: Partial<GivenHeap>) => {
      Object.assign(heap, changes)
      return sleep(clock, 6000)
    }
    const newState = async (id: number) => [
      await write(rpc, id, 0),
      await commit(rpc, `g${id}`),
      await init(rpc, `t${id}`),
      (await create(rpc, `t${id}`, 1)).errorCode,
    ]
    const loading = code.COORDINATOR_LOAD_IN_PROGRESS
    const shed = [code.NOT_ENOUGH_REPLICAS, loading, loading, code.THROTTLING_QUOTA_EXCEEDED]
    await createTopic(rpc, 't', 3)
    for (const keyType of [0, 1]) await rpc.request(FIND, 3, { key: 'any', keyType })
    await change({ garbage: 0.55 })
    assert.deepEqual(await newState(1), [0, 0, 0, 0], 'garbage is no reason')
    const tooLarge = await create(rpc, 'large', 9000)
    assert.match(tooLarge.errorMessage ?? '', /heap of node 1 is too full/)
    assert.equal(tooLarge.throttleTimeMs, 1000)

    await change({ state: 0.72 })
    assert.deepEqual(await newState(2), shed)
    assert.equal(nodes.metric(1, 'samsa_memory_guard_shedding'), 1)
    const existing = [await write(rpc, 1, 1), await commit(rpc, 'g1', 1), await init(rpc, 't1')]
    assert.deepEqual(existing, [0, 0, 0])
    await change({ state: 0.8 })
    assert.deepEqual([await commit(rpc, 'g1', 1), await commit(rpc, 'g1', 2)], [0, loading])
    assert.equal((await rpc.request(DELETE, 2, { groupsNames: ['g1'] })).results[0]?.errorCode, 0)

    await change({ state: 0.67 })
    assert.deepEqual(await newState(2), shed, 'it does not resume at once')
    await change({ state: 0.5 })
    assert.equal(await write(rpc, 2, 1), code.NOT_ENOUGH_REPLICAS, 'no batch overtakes the first')
    assert.deepEqual(await newState(2), [0, 0, 0, 0])
    await change({ container: 0.95 })
    assert.deepEqual(await newState(3), shed)
  })
})

test('with a full heap, the fetch session of a consumer continues but does not grow', async () => {
  const heap = new GivenHeap()
  const nodes = simNodes(1, { 1: 'broker,controller' }, { heapOf: () => heap })
  await nodes.ready()
  await nodes.client(async (connect, { clock }) => {
    const reader = new SessionReader(connect(1))
    await createTopic(connect(1), 't', 2)
    reader.set('t', 0)
    const { sessionId } = await reader.fetch({})
    heap.state = 0.72
    await sleep(clock, 6000)
    reader.set('t', 0, { partitionMaxBytes: 1000 })
    assert.equal((await reader.fetch({})).sessionId, sessionId)
    reader.set('t', 1)
    assert.equal((await reader.fetch({})).errorCode, code.FETCH_SESSION_ID_NOT_FOUND)
    const full = await reader.fetch({})
    assert.deepEqual([full.sessionId, full.responses[0]?.partitions.length], [0, 2])
  })
})

test('the controller and the leaders protect another broker whose heap is full', async () => {
  const heaps = [new GivenHeap(), new GivenHeap()] as const
  const heapOf = (id: number): Heap => (id === 1 ? heaps[0] : heaps[1])
  const nodes = simNodes(1, { 1: 'broker,controller', 2: 'broker' }, { heapOf })
  await nodes.ready()
  await nodes.client(async (connect, { clock }) => {
    const rpc = connect(1)
    const assignments = [{ partitionIndex: 0, brokerIds: [1, 2] }]
    const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments }]
    await rpc.request(CREATE, 7, { topics, timeoutMs: 1000 })
    assert.equal(await write(rpc, 1, 0), 0)
    heaps[1].state = 0.72
    await sleep(clock, 5000)
    assert.deepEqual(
      [await write(rpc, 2, 0), await write(rpc, 1, 1)],
      [code.NOT_ENOUGH_REPLICAS, 0],
    )
    assert.match((await create(rpc, 'u', 1)).errorMessage ?? '', /heap of node 2 is too full/)
  })
})

test('with a full heap, a new connection replaces an idle one of its own address', async () => {
  const heap = new GivenHeap()
  const nodes = simNodes(1, { 1: 'broker,controller' }, { heapOf: () => heap })
  await nodes.ready()
  const open = async (connect: (nodeId: number) => RpcClient): Promise<RpcClient> => {
    const rpc = connect(1)
    await rpc.request(VERSIONS, 0, {})
    return rpc
  }
  const bystander = await nodes.client(open)
  heap.state = 0.72
  await nodes.simulation.run(2000)
  const flood = await nodes.client(async (connect) => {
    const opened: RpcClient[] = []
    while (opened.length < 105) opened.push(await open(connect))
    return opened
  })
  await nodes.simulation.run(100)
  const closed = flood.flatMap((rpc, index) => (rpc.isClosed ? index : []))
  assert.deepEqual([closed, bystander.isClosed], [[0, 1, 2, 3, 4], false])
})
