import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'
import { sleep } from '@samsa/ports'
import { apis, CreateTopicsRequest, CreateTopicsResponse, errorCodes } from '@samsa/protocol'
import { ServerConnection } from '@samsa/wire'
import type { BrokerContext } from '../src/handlers/broker-context.ts'
import { FetchTarget } from '../src/replicas/fetch/fetch-target.ts'
import { OperatedCluster } from './operated-cluster.ts'
import { SessionReader } from './session-reader.ts'
import { createTopic, encodeBatch, produce } from './sim-cluster.ts'
import { simNodes } from './sim-nodes.ts'

const PARTITIONS = 50

test('fetches of a follower skip idle partitions, and a write to one is committed at once', async () => {
  let leader: BrokerContext | undefined
  const hooksOf = (nodeId: number) =>
    nodeId === 1 ? { serving: (context: BrokerContext) => void (leader = context) } : {}
  const cluster = simNodes(1, { 1: 'broker,controller', 2: 'broker' }, { hooksOf })
  const partitionReads = (): number => leader?.topicMeters.all.fetchRequests.count ?? Number.NaN
  await cluster.ready()
  await cluster.client(async (connect, { clock }) => {
    const rpc = connect(1)
    const assignments = Array.from({ length: PARTITIONS }, (_, partitionIndex) => ({
      partitionIndex,
      brokerIds: [1, 2],
    }))
    const topics = [{ name: 'wide', numPartitions: -1, replicationFactor: -1, assignments }]
    await rpc.request({ request: CreateTopicsRequest, response: CreateTopicsResponse }, 7, {
      topics,
      timeoutMs: 10_000,
    })
    await sleep(clock, 3000)
    const before = partitionReads()
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const beganMs = clock.monotonicMs()
      assert.equal(
        (await produce(rpc, 'wide', partition, encodeBatch(['a'], clock.nowMs()))).errorCode,
        0,
      )
      assert.ok(
        clock.monotonicMs() - beganMs < 50,
        `partition ${partition} waited for the end of a fetch`,
      )
    }
    assert.ok(
      partitionReads() - before < 10 * PARTITIONS,
      `${partitionReads() - before} partitions were read`,
    )
  })
})

test('a consumer reads only the partitions that change, and waits for fetch.min.bytes of them', async () => {
  let broker: BrokerContext | undefined
  const hooksOf = () => ({ serving: (context: BrokerContext) => void (broker = context) })
  const cluster = simNodes(1, { 1: 'broker,controller' }, { hooksOf })
  await cluster.ready()
  await cluster.client(async (connect, { clock }) => {
    const [rpc, reader] = [connect(1), new SessionReader(connect(1))]
    await createTopic(rpc, 'wide', PARTITIONS)
    for (let partition = 0; partition < PARTITIONS; partition++) reader.set('wide', partition)
    await reader.fetch({})
    await reader.fetch({})
    const before = broker?.topicMeters.all.fetchRequests.count ?? Number.NaN
    const batch = encodeBatch(['a'], clock.nowMs())
    for (const partitions of [
      [7, 3, 40],
      [9, 3, 9],
      [7, 7, 7],
    ]) {
      const beganMs = clock.monotonicMs()
      const fetched = reader.fetch({ maxWaitMs: 10_000, minBytes: 3 * batch.byteLength })
      for (const partition of partitions) {
        await sleep(clock, 100)
        await produce(rpc, 'wide', partition, batch)
      }
      const results = (await fetched).responses.flatMap((topic) => topic.partitions)
      assert.equal(
        results.reduce((sum, { records }) => sum + (records?.byteLength ?? 0), 0),
        3 * batch.byteLength,
      )
      assert.ok(clock.monotonicMs() - beganMs < 400)
    }
    assert.equal(broker?.topicMeters.all.fetchRequests.count, before + 5)
  })
})

test('the session of a client that is gone does not keep its connection', async () => {
  const cluster = simNodes(1, { 1: 'broker,controller' })
  await cluster.ready()
  await cluster.client(async (connect, { clock }) => {
    await createTopic(connect(1), 'wide', 1)
    const before = queryObjects(ServerConnection, { format: 'count' })
    for (let client = 0; client < 20; client++) {
      const rpc = connect(1)
      const reader = new SessionReader(rpc)
      reader.set('wide', 0)
      await reader.fetch({})
      await reader.fetch({ maxWaitMs: 100, minBytes: 1 })
      rpc.close()
    }
    await sleep(clock, 1000)
    assert.ok(queryObjects(ServerConnection, { format: 'count' }) - before < 5)
  })
})

test('a session does not keep the partitions that rejected fetches have added and forgotten', async () => {
  const cluster = simNodes(1, { 1: 'broker,controller' })
  await cluster.ready()
  await cluster.client(async (connect) => {
    const rpc = connect(1)
    await createTopic(rpc, 'wide', 1)
    const topicsWith = (partition: number) => [{ topic: 'wide', partitions: [{ partition }] }]
    const { sessionId } = await rpc.request(apis.Fetch, 12, {
      sessionEpoch: 0,
      topics: topicsWith(0),
    })
    const before = queryObjects(FetchTarget, { format: 'count' })
    for (let epoch = 1; epoch <= 50; epoch++) {
      const { errorCode } = await rpc.request(apis.Fetch, 12, {
        sessionId,
        sessionEpoch: epoch,
        isolationLevel: 2,
        topics: topicsWith(epoch),
        forgottenTopicsData: [{ topic: 'wide', partitions: [epoch] }],
      })
      assert.equal(errorCode, errorCodes.UNKNOWN_SERVER_ERROR)
    }
    assert.ok(queryObjects(FetchTarget, { format: 'count' }) - before < 5)
  })
})

test('the fetches that skip a partition keep its follower in sync, and only they', async () => {
  const cluster = await OperatedCluster.start({
    'replica.lag.time.max.ms': '4000',
    'broker.session.timeout.ms': '60000',
  })
  await cluster.create('events', [1, 2])
  await cluster.run(20_000)
  cluster.nodes.machine(2).pause()
  await cluster.write(1, 'events', { acks: 1 })
  const shrunkAfterMs = await cluster.timeUntil(() => cluster.replica(1, 'events').isr.length === 1)
  // The last fetch was at most 500 ms earlier, and the leader checks every 2 s.
  assert.ok(shrunkAfterMs > 3400 && shrunkAfterMs < 6100, `${shrunkAfterMs} ms`)
})

test('a partition that a follower has left out of its session does not count as fetched', async () => {
  const cluster = await OperatedCluster.start({ 'broker.session.timeout.ms': '60000' })
  const topics = ['kept', 'left']
  for (const topic of topics) await cluster.create(topic, [1, 2])
  await cluster.run(1000)
  cluster.nodes.machine(2).pause()
  await cluster.nodes.client(async (connect) => {
    const follower = new SessionReader(connect(1))
    for (const topic of topics) follower.set(topic, 0)
    for (let round = 0; round < 10; round++) {
      if (round === 4) follower.forget('left', 0)
      await follower.fetch({ replicaId: 2, maxWaitMs: 1000, minBytes: 1 })
    }
  })
  const nowMs = cluster.context(1).world.clock.monotonicMs()
  const lagSeconds = topics.map((topic) => {
    const follower = cluster.replica(1, topic).leader.replicas?.follower(2)
    return Math.round((nowMs - (follower?.lastCaughtUpMs ?? Number.NaN)) / 1000)
  })
  assert.deepEqual(lagSeconds, [1, 7])
})
