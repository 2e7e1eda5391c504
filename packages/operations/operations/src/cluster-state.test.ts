import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka, KafkaClientError } from '@samsa/client'
import { NodeAdmin } from '@samsa/service-kit/cluster'
import { VERSION } from '@samsa/stdx'
import { startKafka } from '@samsa/testing'
import { readClusterState } from './cluster-state.ts'
import { diagnose } from './diagnosis.ts'
import { nodeVersions } from './node-versions.ts'

const CLUSTER_AUTHORIZATION_FAILED = 31

test('the state of a cluster', async (t) => {
  const topics = [{ name: 'orders', configs: { 'min.insync.replicas': 5 } }]
  await using kafka = await startKafka({ brokers: 3, topics })
  const admin = kafka.client().admin()

  await t.test('has the version of each node', async () => {
    const versions = nodeVersions(await readClusterState(admin))
    // Three brokers and their controller.
    assert.deepEqual([...versions.values()], Array(4).fill(`Samsa ${VERSION}`))
  })

  await t.test('has the voters that are silent or behind', async (sub) => {
    const times = [
      [10_000, 10_000],
      [7000, 7000],
      [7000, 6999],
      [6999, 6999],
    ]
    const voters = times.map(([lastFetchTimestampMs, lastCaughtUpTimestampMs], replicaId) => ({
      replicaId,
      lastFetchTimestampMs,
      lastCaughtUpTimestampMs,
    }))
    sub.mock.method(NodeAdmin.prototype, 'describeMetadataQuorum', async () => ({
      quorum: { leaderId: 0, voters, observers: [], nodes: new Map() },
    }))
    const { controllers = [] } = await readClusterState(admin)
    assert.deepEqual(
      controllers.map(({ state }) => state),
      ['active', 'standby', 'behind', 'down'],
    )
  })

  await t.test('tells a node that does not respond from a missing permission', async (sub) => {
    let error = new Error('timed out')
    sub.mock.method(NodeAdmin.prototype, 'describeMetadataQuorum', () => Promise.reject(error))
    sub.mock.method(NodeAdmin.prototype, 'describeLogDirs', () =>
      Promise.reject(new Error('timed out')),
    )
    const { controllers, brokers } = await readClusterState(admin)
    assert.deepEqual(
      [controllers, brokers.find(({ id }) => id === 1)?.state],
      [undefined, 'unreachable'],
    )
    error = new KafkaClientError(CLUSTER_AUTHORIZATION_FAILED, 'denied')
    await assert.rejects(readClusterState(admin), /denied/)
  })

  await t.test('has the brokers that are down, and the moves that wait for them', async () => {
    await kafka.createTopic('moving', { replicationFactor: 1 })
    const { leader } = await kafka.partition('moving')
    const stopped = (leader % 3) + 1
    await kafka.broker(stopped).stop()
    const target = { topic: 'moving', partition: 0, replicas: [stopped] }
    ;(await admin.alterPartitionReassignments([target])).all()
    const { brokers, partitions } = await readClusterState(admin)
    const notUp = brokers.filter(({ state }) => state !== 'up')
    assert.deepEqual(
      notUp.map(({ id, state }) => [id, state]),
      [[stopped, 'down']],
    )
    const of = (name: string) => partitions.find(({ topic }) => topic === name)
    assert.deepEqual([of('orders')?.isr.length, of('orders')?.minIsr], [2, 3])
    assert.deepEqual([of('moving')?.adding, of('moving')?.removing], [[stopped], [leader]])
  })
})

test('every given address is asked, and only a broker that reaches the controller is believed', async (t) => {
  await using kafka = await startKafka({ brokers: 3, topics: [{ name: 'orders', partitions: 3 }] })
  const stateAt = async (...brokers: string[]) => {
    await using admin = new Kafka({ bootstrapServers: brokers.join() }).admin()
    return await readClusterState(admin)
  }

  await t.test('an address of another cluster, and one without a broker', async () => {
    await using other = await startKafka()
    const [one, two] = [kafka.broker(1).address, kafka.broker(2).address]
    const state = await stateAt(other.bootstrapServers, one, two, '127.0.0.1:1')
    assert.equal(state.brokers.length, 3, 'the state is that of the majority')
    const [first, second] = diagnose(state).map(({ problem }) => problem)
    assert.match(first ?? '', /different clusters|separate quorums/)
    assert.match(second ?? '', /127\.0\.0\.1:1 was given, but .*ECONNREFUSED/)
  })

  await t.test('a broker with old metadata', async () => {
    using _isolation = kafka.faults.isolate(3)
    await kafka.clock.advance({ seconds: 15 })
    // Otherwise the request would wait for its timeout.
    using _fault = kafka.faults.fail('DescribeQuorum', { broker: 3, error: 'UNKNOWN_SERVER_ERROR' })
    const state = await stateAt(kafka.broker(3).address)
    assert.deepEqual(
      state.brokers.map((broker) => broker.state),
      ['up', 'up', 'isolated'],
    )
    assert.ok(state.partitions.every(({ isr }) => !isr.includes(3)))
    assert.match(diagnose(state)[0]?.problem ?? '', /Broker 3 .* is cut off .* has fenced it/)
  })
})
