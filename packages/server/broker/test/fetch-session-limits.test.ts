import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'
import { apis } from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { code } from '../src/base/error-codes.ts'
import { FetchTarget } from '../src/replicas/fetch/fetch-target.ts'
import { SessionReader } from './session-reader.ts'
import { acl, createAcls, openAuthorizer } from './sim-acls.ts'
import { createTopic, simCluster } from './sim-cluster.ts'

const LIMIT = 100

/** Runs a client of a node with the topics `open` and `secret`, each wider than the limit. */
async function withNode(
  run: (rpc: RpcClient) => Promise<void>,
  config: Record<string, string> = {},
): Promise<void> {
  const cluster = simCluster(1, { ...openAuthorizer, ...config })
  await cluster.ready()
  await cluster.client(async (_world, connect) => {
    const rpc = connect()
    for (const topic of ['open', 'secret']) await createTopic(rpc, topic, LIMIT + 1)
    await createAcls(rpc, acl('DENY', 'All', 'Topic', 'secret'))
    await run(rpc)
  })
}

function readerOf(rpc: RpcClient, topic: string, partitions: number): SessionReader {
  const reader = new SessionReader(rpc)
  for (let partition = 0; partition < partitions; partition++) reader.set(topic, partition)
  return reader
}

test('a fetch with many unknown or forbidden partitions is served without a session', () =>
  withNode(async (rpc) => {
    const getsSession = async (topic: string, partitions: number): Promise<boolean> => {
      const { sessionId, responses } = await readerOf(rpc, topic, partitions).fetch({})
      assert.equal(responses[0]?.partitions.length, partitions)
      return sessionId !== 0
    }
    assert.ok(await getsSession('open', LIMIT + 1))
    for (const topic of ['absent', 'secret']) {
      assert.ok(await getsSession(topic, LIMIT), topic)
      assert.ok(!(await getsSession(topic, LIMIT + 1)), topic)
    }
    assert.ok(!(await getsSession('x'.repeat(250), 1)), 'no topic can have this name')
  }))

test('a session ends when it has gathered too many of them', () =>
  withNode(async (rpc) => {
    for (const topic of ['absent', 'secret']) {
      const reader = readerOf(rpc, topic, LIMIT - 1)
      const { sessionId } = await reader.fetch({})
      for (const partition of [0, 1]) reader.set('open', partition)
      reader.set(topic, LIMIT - 1)
      assert.equal((await reader.fetch({})).sessionId, sessionId)
      reader.set(topic, LIMIT)
      assert.equal((await reader.fetch({})).errorCode, code.FETCH_SESSION_ID_NOT_FOUND)
      const later = await rpc.request(apis.Fetch, 12, { sessionId, sessionEpoch: 3 })
      assert.equal(later.errorCode, code.FETCH_SESSION_ID_NOT_FOUND)
    }
  }))

test('the session of a follower may have more unknown partitions', () =>
  withNode(async (rpc) => {
    const follower = readerOf(rpc, 'absent', LIMIT + 1)
    assert.notEqual((await follower.fetch({ replicaId: 2 })).sessionId, 0)
  }))

test('only a session with ClusterAction has the precedence of a follower', () =>
  withNode(
    async (rpc) => {
      const consumer = readerOf(rpc, 'open', 1)
      const { sessionId } = await consumer.fetch({})
      await createAcls(rpc, acl('DENY', 'ClusterAction', 'Cluster', 'kafka-cluster'))
      assert.equal((await readerOf(rpc, 'open', 1).fetch({ replicaId: 2 })).sessionId, 0)
      assert.equal((await consumer.fetch({})).sessionId, sessionId)
    },
    { 'max.incremental.fetch.session.cache.slots': '1' },
  ))

test('a session keeps a repeated partition once', () =>
  withNode(async (rpc) => {
    const count = (): number => queryObjects(FetchTarget, { format: 'count' })
    const before = count()
    const partitions = Array.from({ length: 50 }, () => ({ partition: 0 }))
    const topics = [{ topic: 'open', partitions }]
    assert.notEqual((await rpc.request(apis.Fetch, 12, { sessionEpoch: 0, topics })).sessionId, 0)
    await rpc.request(apis.ApiVersions, 0, {})
    assert.ok(count() <= before + 1)
  }))
