import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
  MetadataRequest,
  MetadataResponse,
} from '@samsa/protocol'
import { encodeBatch, produce } from './sim-cluster.ts'
import { simNodes } from './sim-nodes.ts'
import type { SimNodes } from './sim-nodes.ts'

const roles = {
  1: 'controller',
  2: 'controller',
  3: 'controller',
  4: 'broker',
  5: 'broker',
  6: 'broker',
} as const

/**
 * Broker 4 leads partition 0, and broker 5 is next. Broker 5 leads the idle partition 1, so it
 * holds a fetch of broker 6.
 */
async function settledCluster(seed: number, lines: string[] = []): Promise<SimNodes> {
  const cluster = simNodes(seed, roles, {
    config: { 'replica.fetch.wait.max.ms': '5000', 'broker.heartbeat.interval.ms': '4000' },
    print: (line) => void lines.push(line),
  })
  await cluster.ready()
  await cluster.client(async (connect) => {
    const assignments = [
      { partitionIndex: 0, brokerIds: [4, 5, 6] },
      { partitionIndex: 1, brokerIds: [5, 6, 4] },
    ]
    const topics = [{ name: 'events', numPartitions: -1, replicationFactor: -1, assignments }]
    await connect(4).request({ request: CreateTopicsRequest, response: CreateTopicsResponse }, 7, {
      topics,
      timeoutMs: 10_000,
    })
  })
  await cluster.simulation.run(8500)
  return cluster
}

function activeController(cluster: SimNodes): number {
  const metric = 'kafka_controller_kafkacontroller_activecontrollercount'
  return cluster.ids.find((id) => cluster.metric(id, metric) === 1) ?? -1
}

async function assertNextLeaderCommitsSoon(cluster: SimNodes, limitMs: number): Promise<void> {
  const tookMs = await cluster.client(async (connect, { clock }) => {
    const beganMs = clock.monotonicMs()
    const rpc = connect(5)
    while ((await produce(rpc, 'events', 0, encodeBatch(['a'], clock.nowMs()))).errorCode !== 0) {
      await sleep(clock, 10)
    }
    return clock.monotonicMs() - beganMs
  })
  assert.ok(tookMs < limitMs, `it took ${tookMs} ms`)
}

test('after a clean stop the next leader commits without waiting for a held fetch', async () => {
  const cluster = await settledCluster(1)
  void cluster.node(4).stop()
  await assertNextLeaderCommitsSoon(cluster, 200)
})

test('a leader that is killed soon after the active controller is replaced, and all is logged', async () => {
  const lines: string[] = []
  const cluster = await settledCluster(2, lines)
  const active = activeController(cluster)
  lines.length = 0
  cluster.machine(active).kill()
  await cluster.simulation.run(2000)
  cluster.machine(4).kill()
  await assertNextLeaderCommitsSoon(cluster, 1500)
  const cause = 'cause="broker 4 is silent, and node4:9092 refuses connections from broker [56] '
  for (const expected of [
    `leader of the quorum leaderId=\\d epoch=\\d cause="the leader ${active} refused connections`,
    `fenced a broker brokerId=4 brokerEpoch=\\d+ ${cause}`,
    `elected a leader from=4 to=5 ${cause}.* count=1 partitions="events-0"`,
    `changed the ISR left=\\[4\\] ${cause}.* count=2 partitions="events-0,events-1"`,
  ])
    assert.match(lines.join('\n'), new RegExp(expected))
})

test('a former leader that has appended nothing logs no truncation', async () => {
  const lines: string[] = []
  const cluster = await settledCluster(5, lines)
  await cluster.client((connect, { clock }) =>
    produce(connect(4), 'events', 0, encodeBatch(['a'], clock.nowMs())),
  )
  void cluster.node(4).stop()
  await cluster.simulation.run(2000)
  void cluster.node(5).stop()
  await cluster.simulation.run(2000)
  assert.match(lines.join('\n'), /elected a leader from=5 to=6/)
  assert.doesNotMatch(lines.join('\n'), /truncat/i)
})

test('a former leader that loses a record logs the truncation', async () => {
  const lines: string[] = []
  const cluster = await settledCluster(6, lines)
  const { network } = cluster.simulation
  network.partition(['node4'], ['node1', 'node2', 'node3', 'node5', 'node6'])
  await cluster.client((connect, { clock }) =>
    produce(connect(4), 'events', 0, encodeBatch(['a'], clock.nowMs()), 1),
  )
  await cluster.simulation.run(15_000)
  network.heal()
  await cluster.simulation.run(15_000)
  assert.match(lines.join('\n'), /node4 INFO .*Truncating .*events-0.* offset=0 logEndOffset=1/)
})

test('refusals that only the controller sees fence nobody', async () => {
  const lines: string[] = []
  const cluster = await settledCluster(4, lines)
  const { network } = cluster.simulation
  const [from, to] = [[`node${activeController(cluster)}`], ['node4']]
  lines.length = 0
  network.refuse({ from, to })
  network.refuse({ from: to, to: from })
  network.resetBetween(from, to)
  await cluster.simulation.run(4000)
  assert.doesNotMatch(lines.join('\n'), /fenced a broker/)
})

test('Metadata after the death of a leader waits for its successor, but not for long', async () => {
  const cluster = await settledCluster(3)
  await cluster.client(async (connect, { clock }) => {
    const rpc = connect(6)
    const leaderAfterKilling = async (nodeId: number): Promise<number | undefined> => {
      cluster.machine(nodeId).kill()
      await sleep(clock, 700)
      const api = { request: MetadataRequest, response: MetadataResponse }
      const { topics } = await rpc.request(api, 12, { topics: null }, 1400)
      return topics[0]?.partitions[0]?.leaderId
    }
    assert.equal(await leaderAfterKilling(4), 5)
    // A second broker keeps its session.
    assert.equal(await leaderAfterKilling(5), 5)
  })
})
