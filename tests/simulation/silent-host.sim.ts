import type { Scenario } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { DefaultCluster, PARTITIONS, TOPIC } from './incidents/default-cluster.ts'

/** What any broker can respond to waits only for a second opinion. */
const ANY_BROKER_MS = 2000
/**
 * All else waits until the broker is fenced: an election if it was the active controller (up to
 * 6 s), and `broker.session.timeout.ms` (9 s). The timeout of a request would be 30 s.
 */
const FAILOVER_MS = 20_000

/**
 * A host falls silent: it loses its power, is cut off, or its process is suspended. Running and
 * new clients of all kinds continue without an error, as soon as the cluster allows it.
 */
async function run(seed: number, print?: (line: string) => void): Promise<void> {
  const prng = new Prng(seed).fork()
  const cluster = new DefaultCluster(seed, print)
  const { simulation, ids } = cluster.nodes
  const active = await cluster.start()
  const victim = cluster.nodes.machine(prng.pick(ids) ?? 1)
  startReaders(cluster, victim.name)
  if (victim !== cluster.nodes.machine(active)) startControllerReaders(cluster)
  startWriters(cluster)
  await simulation.run(3000 + prng.below(2000))
  cluster.checkStalls(() => Infinity)

  const fault = prng.pick(['losePower', 'pause', 'cut'] as const) ?? 'cut'
  cluster.print(`${victim.name}: ${fault}`)
  const others = simulation.nodes.flatMap((node) => (node === victim ? [] : node.name))
  if (fault === 'cut') simulation.network.partition([victim.name], others)
  else victim[fault]()
  await simulation.run(FAILOVER_MS + 1000)
  const limitsMs: Record<string, number> = {
    command: ANY_BROKER_MS,
    dashboard: ANY_BROKER_MS,
    forwarded: ANY_BROKER_MS,
    service: 2 * ANY_BROKER_MS,
  }
  cluster.checkStalls((name) => limitsMs[name] ?? FAILOVER_MS)
}

function startReaders(cluster: DefaultCluster, victim: string): void {
  cluster.repeat('command', async (world) => async () => {
    // Clients with another clock share nothing, like those of another process.
    await using kafka = cluster.kafka({ ...world, clock: { ...world.clock } })
    await kafka.admin().listTopics()
  })
  cluster.repeat('dashboard', async (world) => {
    const admin = cluster.kafka(world).admin()
    return async () => (await admin.describeTopics([TOPIC])).all()
  })
  // It creates a client for each user, and its only bootstrap server may be the silent one.
  const bootstrapServers = /[123]$/.test(victim) ? `${victim}:9092` : 'node1:9092'
  cluster.repeat('service', async (world) => async () => {
    await using kafka = cluster.kafka(world, { bootstrapServers })
    await kafka.admin().listTopics()
  })
  cluster.repeat('lister', async (world) => {
    const admin = cluster.kafka(world).admin()
    return () => admin.listGroups()
  })
  cluster.repeat('quorum', async (world) => {
    const bootstrapControllers = cluster.controllers.map((id) => `node${id}:9093`)
    const admin = cluster.kafka(world).admin({ bootstrapControllers })
    return () => admin.describeMetadataQuorum()
  })
  for (const groupProtocol of ['classic', 'consumer'] as const)
    cluster.repeat(`${groupProtocol}-member`, async (world) => {
      const consumer = cluster.kafka(world).consumer({ groupId: groupProtocol, groupProtocol })
      consumer.subscribe([TOPIC])
      return async () => {
        const missing = new Set(PARTITIONS)
        while (missing.size > 0)
          for (const { partition } of await consumer.poll({ timeoutMs: 1000 }))
            missing.delete(partition)
        await consumer.commitSync()
      }
    })
}

/** Any broker forwards these. Each client chooses one at random, so there are several. */
function startControllerReaders(cluster: DefaultCluster): void {
  cluster.repeat('forwarded', async (world) => {
    const admins = Array.from({ length: 4 }, () => cluster.kafka(world).admin())
    return () =>
      Promise.all(
        admins.flatMap((admin) => [
          admin.describeMetadataQuorum(),
          admin.listPartitionReassignments(),
          admin.describeUserScramCredentials(),
        ]),
      )
  })
}

function startWriters(cluster: DefaultCluster): void {
  const records = PARTITIONS.map((partition) => ({ topic: TOPIC, partition, value: 'x' }))
  cluster.repeat('producer', async (world) => {
    const producer = cluster.kafka(world).producer()
    return () => Promise.all(records.map((record) => producer.send(record)))
  })
  cluster.repeat('transactions', async (world) => {
    const producer = cluster.kafka(world).producer({ transactionalId: 'ledger' })
    return () =>
      producer.transaction(() => Promise.all(records.map((record) => producer.send(record))))
  })
  // A commit waits for the silent replica at a live broker, and the idle connections of this client
  // include one to the silent broker.
  cluster.repeat('resetter', async (world) => {
    const admin = cluster.kafka(world).admin()
    const offsets = [{ topic: TOPIC, partition: 0, offset: 0 }]
    return async () => {
      const groupId = `idle-${world.random.below(100)}`
      return (await admin.alterConsumerGroupOffsets(groupId, offsets)).all()
    }
  })
  cluster.repeat('operator', async (world) => {
    const admin = cluster.kafka(world).admin()
    const quotas = [{ entity: { user: 'alice' }, ops: { producer_byte_rate: 1e9 } }]
    return async () => (await admin.alterClientQuotas(quotas)).all()
  })
}

export const scenario: Scenario = { name: 'silent-host', run }
