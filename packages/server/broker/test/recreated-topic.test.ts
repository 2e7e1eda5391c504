import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import type { BrokerContext } from '../src/handlers/broker-context.ts'
import { simNodes } from './sim-nodes.ts'

const CREATE = { request: protocol.CreateTopicsRequest, response: protocol.CreateTopicsResponse }
const DELETE = { request: protocol.DeleteTopicsRequest, response: protocol.DeleteTopicsResponse }
const COMMIT = { request: protocol.OffsetCommitRequest, response: protocol.OffsetCommitResponse }
const FETCH = { request: protocol.OffsetFetchRequest, response: protocol.OffsetFetchResponse }

const creation = (...names: string[]) => ({
  timeoutMs: 10_000,
  topics: names.map((name) => ({
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [name === '__consumer_offsets' ? 2 : 1] }],
  })),
})

test('a topic that is created anew while the coordinator is down inherits no offsets', async () => {
  const nodes = simNodes(1, { 1: 'broker,controller', 2: 'broker' })
  await nodes.ready()
  await nodes.client(async (connect, { clock }) => {
    await connect(1).request(CREATE, 7, creation('__consumer_offsets', 'orders', 'kept'))
    await sleep(clock, 1000)
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }]
    const topics = ['orders', 'kept'].map((name) => ({ name, partitions }))
    await connect(2).request(COMMIT, 9, { groupId: 'g', topics })
  })
  nodes.machine(2).kill()
  await nodes.client(async (connect) => {
    const rpc = connect(1)
    await rpc.request(DELETE, 5, { topicNames: ['orders'], timeoutMs: 10_000 })
    await rpc.request(CREATE, 7, creation('orders'))
  })
  nodes.machine(2).start()
  await nodes.ready(2)
  await nodes.client(async (connect, { clock }) => {
    await sleep(clock, 5000)
    const named = ['orders', 'kept'].map((name) => ({ name, partitionIndexes: [0] }))
    const { groups } = await connect(2).request(FETCH, 9, {
      groups: [named, null].map((topics) => ({ groupId: 'g', topics })),
    })
    const offsets = groups.map(({ topics }) =>
      topics.map(({ name, partitions }) => `${name} ${partitions[0]?.committedOffset}`),
    )
    assert.deepEqual(offsets, [['orders -1', 'kept 7'], ['kept 7']])
  })
})

test('the offsets of a deleted topic are removed although their groups send no request', async () => {
  let broker: BrokerContext | undefined
  const hooksOf = (id: number) =>
    id === 2 ? { serving: (context: BrokerContext) => void (broker = context) } : {}
  const nodes = simNodes(1, { 1: 'broker,controller', 2: 'broker' }, { hooksOf })
  const counts = () =>
    Array.from(broker?.groups.shards() ?? [], ({ shard }) => shard.offsets.committed.size)
  await nodes.ready()
  await nodes.client(async (connect, { clock }) => {
    const [controller, coordinator] = [connect(1), connect(2)]
    await controller.request(CREATE, 7, creation('__consumer_offsets', 'orders', 'kept'))
    await sleep(clock, 1000)
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }]
    const topics = ['orders', 'kept'].map((name) => ({ name, partitions }))
    // Their deletion takes two steps.
    for (let index = 0; index < 600; index++)
      await coordinator.request(COMMIT, 9, { groupId: `g${index}`, topics })
    assert.deepEqual(counts(), [1200])
    await controller.request(DELETE, 5, { topicNames: ['orders'], timeoutMs: 10_000 })
    await sleep(clock, 1000)
  })
  assert.deepEqual(counts(), [600])
})
