import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import * as protocol from '@samsa/protocol'
import { until } from '@samsa/waits'
import { createTopic } from '../sim-cluster.ts'
import { connectTo } from '../sim-nodes.ts'
import { RunningNode } from './running-node.ts'

const FIND = {
  request: protocol.FindCoordinatorRequest,
  response: protocol.FindCoordinatorResponse,
}
const COMMIT = { request: protocol.OffsetCommitRequest, response: protocol.OffsetCommitResponse }
const FETCH = { request: protocol.OffsetFetchRequest, response: protocol.OffsetFetchResponse }
const DELETE = { request: protocol.DeleteTopicsRequest, response: protocol.DeleteTopicsResponse }
const METADATA = { request: protocol.MetadataRequest, response: protocol.MetadataResponse }

const groupIds = Array.from({ length: 500 }, (_, index) => `group-${index}`)
const names = ['orders', 'refunds']
const partitions = Array.from({ length: 100 }, (_, partitionIndex) => ({
  partitionIndex,
  committedOffset: 1,
  committedMetadata: '',
}))

// It needs real time: in the simulator, work takes none, and is never split into turns.
test('the offsets of deleted topics are never served, although their deletion takes turns', async () => {
  await using node = await RunningNode.start({ 'offsets.topic.num.partitions': '50' })
  using closers = new DisposableStack()
  const rpc = connectTo(createNodeWorld(), '127.0.0.1', node.port, 60_000)
  closers.defer(() => rpc.close())
  for (const name of names) await createTopic(rpc, name, partitions.length)
  await rpc.request(FIND, 4, { keyType: 0, coordinatorKeys: ['any'] })
  for (const groupId of groupIds) {
    await until(async () => {
      const { topics } = await rpc.request(COMMIT, 9, {
        groupId,
        topics: names.map((name) => ({ name, partitions })),
      })
      return topics.every((topic) => topic.partitions.every(({ errorCode }) => errorCode === 0))
    })
  }
  await rpc.request(DELETE, 6, { topics: names.map((name) => ({ name })), timeoutMs: 60_000 })
  await until(async () => {
    const { topics } = await rpc.request(METADATA, 12, { topics: null })
    return topics.every(({ name }) => !names.includes(name ?? ''))
  })
  const { groups } = await rpc.request(FETCH, 8, {
    groups: groupIds.map((groupId) => ({ groupId, topics: null })),
  })
  assert.equal(
    groups.filter(({ errorCode, topics }) => errorCode === 0 && topics.length === 0).length,
    groupIds.length,
  )
})
