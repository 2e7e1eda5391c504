import type { Admin, TopicPartition } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { Clock } from '@samsa/ports'
import type { Scenario } from '@samsa/sim'
import { assert, partitionName, present, Prng } from '@samsa/stdx'
import { someOf } from './cluster/plan.ts'
import { DefaultCluster, LOG_DIRS, PARTITIONS, TOPIC } from './incidents/default-cluster.ts'

const BROKERS = [1, 2, 3]
const COPIES = 'copies'
const MAINTENANCE_MS = 15_000
/** Far below the timeout of a request, 30 s, which would hide a response that never comes. */
const STALL_MS = 15_000

interface Situation {
  readonly cluster: DefaultCluster
  readonly admin: Admin
  readonly clock: Clock
  readonly prng: Prng
  /** Some of all partitions, including those of the coordinators. */
  readonly partitions: readonly TopicPartition[]
}

const operations: Record<string, (situation: Situation) => Promise<unknown>> = {
  async 'elect other leaders'({ admin, prng, partitions }) {
    const reordered = partitions.map((one) => ({ ...one, replicas: prng.shuffle([...BROKERS]) }))
    await admin.alterPartitionReassignments(reordered)
    await admin.electLeaders('PREFERRED', partitions)
  },
  async 'remove replicas and add them again'({ admin, clock, prng, partitions }) {
    for (const count of [2, 3]) {
      const moves = partitions.map((one) => ({ ...one, replicas: someOf(prng, BROKERS, count) }))
      await admin.alterPartitionReassignments(moves)
      await untilInSync(admin, clock)
    }
  },
  async 'move to another directory'({ admin, prng, partitions }) {
    const path = present(prng.pick(LOG_DIRS), 'a node has directories')
    await admin.alterReplicaLogDirs(
      partitions.flatMap((one) => BROKERS.map((brokerId) => ({ ...one, brokerId, path }))),
    )
  },
  async 'restart a node'({ cluster: { nodes }, admin, clock, prng }) {
    const id = present(prng.pick(nodes.ids), 'a cluster has nodes')
    await nodes.node(id).stop()
    nodes.machine(id).kill()
    nodes.machine(id).start()
    while (!nodes.isReady(id)) await sleep(clock, 100)
    await untilInSync(admin, clock)
  },
}

/**
 * An operator moves leaders, replicas and logs, and restarts nodes one at a time. Meanwhile nodes
 * stall for moments, so they learn of each change at different times. No client sees an error.
 */
async function run(seed: number, print?: (line: string) => void): Promise<void> {
  const prng = new Prng(seed).fork()
  const cluster = new DefaultCluster(seed, print)
  using simulation = cluster.nodes.simulation
  simulation.network.latencyMs = { min: 0.1, max: prng.pick([2, 20, 50]) ?? 2 }
  await cluster.start()
  await cluster.nodes.client(async (_connect, world) => {
    await using admin = cluster.kafka(world).admin()
    ;(await admin.createTopics([{ name: COPIES, partitions: PARTITIONS.length }])).all()
    const downgrade = { maxVersionLevel: 1, upgradeType: 'SAFE_DOWNGRADE' } as const
    if (prng.chance(0.3)) (await admin.updateFeatures({ 'transaction.version': downgrade })).all()
  })
  startWriters(cluster, prng.fork())
  startReaders(cluster, prng.fork())
  await simulation.run(3000)
  startOperator(cluster, prng.fork())
  for (const endMs = simulation.nowMs + MAINTENANCE_MS; simulation.nowMs < endMs;) {
    const machine = cluster.nodes.machine(prng.pick(cluster.nodes.ids) ?? 1)
    machine.pause()
    await simulation.run(prng.between(1, 100))
    machine.resume()
    await simulation.run(prng.between(1, 100))
  }
  cluster.checkStalls(() => STALL_MS)
}

function startOperator(cluster: DefaultCluster, prng: Prng): void {
  const chosen = someOf(prng, Object.entries(operations), 1, 3)
  const topics = [TOPIC, COPIES, '__consumer_offsets', '__transaction_state', '__share_group_state']
  const all = topics.flatMap((topic) => PARTITIONS.map((partition) => ({ topic, partition })))
  const machine = cluster.nodes.simulation.node('operator', async (world) => {
    const [admin, { clock }] = [cluster.kafka(world).admin(), world]
    for (;;) {
      const [name, operate] = present(prng.pick(chosen), 'a seed has operations')
      const partitions = someOf(prng, all, 1, 6)
      cluster.print(`operator: ${name}, ${partitions.map(partitionName).join()}`)
      await operate({ cluster, admin, clock, prng, partitions })
      await sleep(clock, prng.between(1, 300))
    }
  })
  machine.start()
}

async function untilInSync(admin: Admin, clock: Clock): Promise<void> {
  for (; ; await sleep(clock, 100)) {
    const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
    const topics = [...(await admin.describeTopics(names)).all().values()]
    const partitions = topics.flatMap((topic) => topic.partitions)
    const isMoving = (await admin.listPartitionReassignments()).length > 0
    if (!isMoving && partitions.every(({ isr, replicas }) => isr.length === replicas.length)) return
  }
}

function startWriters(cluster: DefaultCluster, prng: Prng): void {
  const records = PARTITIONS.map((partition) => ({ topic: TOPIC, partition, value: 'x' }))
  cluster.repeat('producer', async (world) => {
    const producer = cluster.kafka(world).producer()
    return () => producer.sendAll(records)
  })
  for (const transactionalId of ['a', 'b', 'c'])
    cluster.repeat(`transactions-${transactionalId}`, async (world) => {
      const producer = cluster.kafka(world).producer({ transactionalId })
      await producer.initTransactions()
      return async () => {
        for (let count = 0; count < 3; count++) {
          producer.beginTransaction()
          await producer.sendAll(records)
          await (prng.chance(0.7) ? producer.commitTransaction() : producer.abortTransaction())
        }
      }
    })
}

function startReaders(cluster: DefaultCluster, prng: Prng): void {
  for (const groupProtocol of ['classic', 'consumer'] as const)
    cluster.repeat(`${groupProtocol}-copier`, async (world) => {
      const kafka = cluster.kafka(world)
      const consumer = kafka.consumer({
        groupId: groupProtocol,
        groupProtocol,
        enableAutoCommit: false,
        autoOffsetReset: 'earliest',
        isolationLevel: 'read_committed',
      })
      const producer = kafka.producer({ transactionalId: groupProtocol })
      await producer.initTransactions()
      consumer.subscribe([TOPIC])
      const nextOffsets = new Map<number, number>()
      return async () => {
        const records = [...(await consumer.poll({ timeoutMs: STALL_MS }))]
        for (const { partition, offset } of records) {
          assert(offset >= (nextOffsets.get(partition) ?? 0), 'a record was read twice')
          nextOffsets.set(partition, offset + 1)
        }
        const offsets = Array.from(nextOffsets, ([partition, offset]) => ({
          topic: TOPIC,
          partition,
          offset,
        }))
        if (prng.chance(0.3)) return await consumer.commitSync()
        producer.beginTransaction()
        await producer.sendAll(
          records.map(({ partition }) => ({ topic: COPIES, partition, value: 'x' })),
        )
        await producer.sendOffsets(offsets, consumer.groupMetadata())
        await producer.commitTransaction()
      }
    })
  cluster.repeat('worker', async (world) => {
    const consumer = cluster.kafka(world).shareConsumer({ groupId: 'queue' }).subscribe(TOPIC)
    return async () => {
      while ([...(await consumer.poll({ timeoutMs: 1000 }))].length === 0);
    }
  })
  cluster.repeat('resetter', async (world) => {
    const admin = cluster.kafka(world).admin()
    let offset = 0
    return async () => {
      const committed = [{ topic: TOPIC, partition: 0, offset: ++offset }]
      ;(await admin.alterConsumerGroupOffsets('idle', committed)).all()
      ;(await admin.describeConsumerGroups(['idle'])).all()
    }
  })
  cluster.repeat('dashboard', async (world) => {
    const admin = cluster.kafka(world).admin()
    const partitions = PARTITIONS.map((partition) => ({ topic: TOPIC, partition }))
    return async () => {
      const outcomes = await Promise.all([
        admin.describeTopics([TOPIC]),
        admin.listOffsets(partitions.map((one) => ({ ...one, offset: 'latest' }))),
        admin.describeProducers(partitions),
      ])
      for (const outcome of outcomes) outcome.all()
    }
  })
}

export const scenario: Scenario = { name: 'maintenance', run }
