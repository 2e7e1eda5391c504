import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
  DescribeClusterRequest,
  DescribeClusterResponse,
  InitProducerIdRequest,
  InitProducerIdResponse,
  MetadataRequest,
  MetadataResponse,
} from '@samsa/protocol'
import type { Message } from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { simNodes } from './sim-nodes.ts'
import type { SimNodes } from './sim-nodes.ts'

const oneController = { 1: 'broker,controller', 2: 'broker', 3: 'broker' } as const
const createTopicsApi = { request: CreateTopicsRequest, response: CreateTopicsResponse }
const metadataApi = { request: MetadataRequest, response: MetadataResponse }
const describeClusterApi = { request: DescribeClusterRequest, response: DescribeClusterResponse }

async function create(
  rpc: RpcClient,
  name: string,
  numPartitions: number,
  replicationFactor: number,
): Promise<void> {
  const response = await rpc.request(createTopicsApi, 7, {
    topics: [{ name, numPartitions, replicationFactor }],
    timeoutMs: 10_000,
  })
  const [topic] = response.topics
  assert.deepEqual([topic?.name, topic?.errorCode, topic?.errorMessage], [name, 0, null])
}

/** The replicas and the leader of each partition. */
function readPlaces(
  topic: Message<typeof MetadataResponse>['topics'][number] | undefined,
): string[] {
  const partitions = [...(topic?.partitions ?? [])].sort(
    (a, b) => a.partitionIndex - b.partitionIndex,
  )
  return partitions.map(
    ({ partitionIndex, leaderId, replicaNodes }) =>
      `${partitionIndex}: ${replicaNodes.join()} led by ${leaderId}`,
  )
}

async function aliveAt(cluster: SimNodes, nodeId: number): Promise<readonly number[]> {
  return cluster.client(async (connect) => {
    const rpc = connect(nodeId)
    const { brokers } = await rpc.request(metadataApi, 12, { topics: [] })
    rpc.close()
    return brokers.map(({ nodeId: id }) => id).sort()
  })
}

test('three brokers form a cluster under one controller, and each of them knows it', async () => {
  const cluster = simNodes(1, oneController)
  await cluster.ready()
  await cluster.client(async (connect, world) => {
    const all = cluster.ids.map((id) => connect(id))
    for (const [at, rpc] of all.entries()) {
      await create(rpc, `one-${at}`, 3, 1)
      await create(rpc, `three-${at}`, 3, 3)
    }
    // The last topic may be on its way to the other brokers.
    await sleep(world.clock, 1000)
    const seen: { places: string[]; brokers: unknown }[] = []
    for (const rpc of all) {
      const { topics, clusterId } = await rpc.request(metadataApi, 12, { topics: null })
      const { brokers, clusterId: described } = await rpc.request(describeClusterApi, 1, {})
      assert.equal(clusterId, described)
      const places = topics
        .flatMap((topic) => readPlaces(topic).map((place) => `${topic.name}-${place}`))
        .sort()
      seen.push({ places, brokers: [...brokers].sort((a, b) => a.brokerId - b.brokerId) })
    }
    assert.equal(seen[0]?.places.length, 18)
    assert.deepEqual(seen[1], seen[0])
    assert.deepEqual(seen[2], seen[0])
    const replicasOf = (name: string): (readonly string[])[] =>
      (seen[0]?.places ?? [])
        .filter((place) => place.startsWith(name))
        .map((place) => (/: ([\d,]+) /.exec(place)?.[1] ?? '').split(','))
    assert.ok(replicasOf('one-').every((replicas) => replicas.length === 1))
    assert.deepEqual(new Set(replicasOf('one-').flat()).size, 3, 'every broker has partitions')
    assert.ok(replicasOf('three-').every((replicas) => new Set(replicas).size === 3))
    for (const rpc of all) rpc.close()
  })
})

test('producer ids of different brokers come from different blocks', async () => {
  const cluster = simNodes(2, oneController)
  await cluster.ready()
  await cluster.client(async (connect) => {
    const api = { request: InitProducerIdRequest, response: InitProducerIdResponse }
    const ids = new Set<number>()
    for (const id of cluster.ids) {
      const rpc = connect(id)
      const { errorCode, producerId } = await rpc.request(api, 4, {
        transactionalId: null,
        transactionTimeoutMs: 60_000,
      })
      assert.equal(errorCode, 0)
      ids.add(Math.floor(producerId / 1000))
      rpc.close()
    }
    assert.equal(ids.size, 3)
  })
})

test('a broker whose machine falls silent is fenced after its session, and comes back', async () => {
  const cluster = simNodes(3, oneController)
  await cluster.ready()
  assert.deepEqual(await aliveAt(cluster, 1), [1, 2, 3])
  cluster.machine(3).losePower()
  await cluster.simulation.run(5000)
  assert.deepEqual(await aliveAt(cluster, 2), [1, 2, 3], 'its session lasts nine seconds')
  await cluster.simulation.run(8000)
  assert.deepEqual(await aliveAt(cluster, 2), [1, 2])
  cluster.machine(3).start()
  await cluster.ready()
  assert.deepEqual(await aliveAt(cluster, 1), [1, 2, 3])
  assert.deepEqual(await aliveAt(cluster, 3), [1, 2, 3])
})

test('a broker whose process dies is fenced before its session expires, and can register again at once', async () => {
  const cluster = simNodes(6, oneController)
  await cluster.ready()
  await cluster.client((connect) => create(connect(1), 'replicated', 3, 3))
  await cluster.simulation.run(1000)
  cluster.machine(3).kill()
  await cluster.simulation.run(1500)
  assert.deepEqual(await aliveAt(cluster, 2), [1, 2])
  const beganMs = cluster.simulation.nowMs
  cluster.machine(3).start()
  await cluster.ready()
  assert.ok(
    cluster.simulation.nowMs - beganMs < 2000,
    `it took ${cluster.simulation.nowMs - beganMs} ms`,
  )
})

test('a live broker is not fenced because a connection broke', async () => {
  const cluster = simNodes(7, oneController)
  await cluster.ready()
  for (let at = 0; at < 20; at++) {
    cluster.simulation.network.resetOne()
    await cluster.simulation.run(100)
    assert.deepEqual(await aliveAt(cluster, 1), [1, 2, 3])
  }
})

test('a broker that is cut off from the controller is fenced, and unfenced when the link is restored', async () => {
  const cluster = simNodes(4, oneController)
  await cluster.ready()
  cluster.simulation.network.partition(['node3'], ['node1'])
  await cluster.simulation.run(15_000)
  assert.deepEqual(await aliveAt(cluster, 2), [1, 2])
  cluster.simulation.network.heal()
  await cluster.simulation.run(15_000)
  assert.deepEqual(await aliveAt(cluster, 2), [1, 2, 3])
})

test('a request waits while the only controller restarts', async () => {
  const cluster = simNodes(5, oneController)
  await cluster.ready()
  await cluster.client(async (connect) => {
    const rpc = connect(2)
    cluster.machine(1).kill()
    cluster.simulation.after(2000, () => cluster.machine(1).start())
    await create(rpc, 'patient', 1, 1)
    rpc.close()
  })
  await cluster.ready()
})

test("a topic that is created on first use has the controller's defaults, unless the broker sets its own (KIP-1211)", async () => {
  const configs = [
    { 'num.partitions': '4', 'default.replication.factor': '3' },
    {},
    { 'num.partitions': '2' },
  ]
  const cluster = simNodes(8, oneController, {
    configOf: (id) => configs[id - 1] as Record<string, string>,
  })
  await cluster.ready()
  await cluster.client(async (connect, { clock }) => {
    const replicaCountsVia = async (nodeId: number): Promise<number[] | undefined> => {
      const ask = () =>
        connect(nodeId).request(metadataApi, 12, {
          topics: [{ name: `via-${nodeId}` }],
          allowAutoTopicCreation: true,
        })
      await ask()
      await sleep(clock, 1000)
      return (await ask()).topics[0]?.partitions.map(({ replicaNodes }) => replicaNodes.length)
    }
    assert.deepEqual(await replicaCountsVia(2), [3, 3, 3, 3])
    assert.deepEqual(await replicaCountsVia(3), [3, 3])
  })
})
