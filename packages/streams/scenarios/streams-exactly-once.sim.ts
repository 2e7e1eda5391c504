// Instances are killed, paused, cut off, closed and started again, on a broker that crashes too. Their output must be that of one undisturbed instance.
// A quarter of the seeds run without transactions, and must only lose no record.
import assert from 'node:assert/strict'

import { sleep } from '@samsa/ports'
import type { Scenario, SimNode } from '@samsa/sim'

import type { KafkaStreams, StreamsConfig } from '../src/index.ts'
import { SHOP_INPUTS, SHOP_TASK_TOPICS, differences, shopOutputs, shopRecords, shopResults, shopTables, shopTopology } from './shop.ts'
import { SimulatedStreams } from './simulated-streams.ts'
import { backlogOf, hasNoOpenTransaction } from './topics.ts'

const PARTITIONS = 2
const FAULTS = 6
/** Longer than the timeouts of a session and of a transaction. */
const LONGEST_FAULT_MS = 14_000

export const scenario: Scenario = {
  name: 'streams-exactly-once',
  run: async (seed, print) => await SimulatedStreams.run(story, seed, print),
}

async function story(cluster: SimulatedStreams): Promise<void> {
  const { random, clock } = cluster.world
  await cluster.createTopics(PARTITIONS, ...SHOP_INPUTS, ...shopOutputs('app'), ...shopOutputs('calm'))
  await cluster.producer.sendAll(shopTables(clock.nowMs()))
  const config: StreamsConfig = {
    processingGuarantee: random.below(4) === 0 ? 'at_least_once' : 'exactly_once_v2',
    groupProtocol: random.below(2) === 0 ? 'classic' : 'streams',
    numStandbyReplicas: random.below(2),
    acceptableRecoveryLag: random.below(2) === 0 ? 20 : 10_000,
    statestoreCacheMaxBytes: random.below(2) === 0 ? 500 : 1_000_000,
    repartitionPurgeIntervalMs: 5000,
    requestTimeoutMs: 3000,
    pollMs: 500,
  }
  const isStatic = random.below(4) === 0
  const instances = new Map<SimNode, KafkaStreams>()
  const machines = ['a', 'b', 'c'].map((clientId) =>
    cluster.simulation.node(clientId, async (world, machine) => {
      const lookUp = async (value: string): Promise<string> => await sleep(world.clock, world.random.below(200)).then(() => value)
      const mainConsumer = isStatic ? { groupInstanceId: clientId } : {}
      const streams = cluster.instance(shopTopology('app', lookUp), { ...config, clientId, world, mainConsumer })
      instances.set(machine, streams)
      await streams.start()
      await streams.stopped()
    }),
  )
  for (const machine of machines) machine.start()
  const faults = { areOver: false }
  const feed = async (): Promise<void> => {
    for (let number = 0; !faults.areOver; number += 4) {
      await cluster.producer.sendAll([0, 1, 2, 3].flatMap((each) => shopRecords(random, number + each, clock.nowMs())))
      await cluster.sleep(random.below(1200))
    }
  }
  const feeding = feed()
  for (let round = 0; round < FAULTS; round++) {
    await cluster.sleep(1000 + random.below(5000))
    const machine = machines[random.below(machines.length + 1)] ?? cluster.broker
    await fault(cluster, machine, instances.get(machine))
  }
  faults.areOver = true
  await feeding
  await cluster.start(
    shopTopology('calm', async (value) => value),
    { applicationId: 'calm', pollMs: 500 },
  )
  for (const id of ['calm', 'app'])
    await cluster.until(
      `${id} to process its input`,
      async () => (await backlogOf(cluster.admin, id, PARTITIONS * SHOP_TASK_TOPICS)) ?? true,
    )
  // A transaction of a killed instance hides the records after it until it times out.
  await cluster.until('transactions to end', async () => await hasNoOpenTransaction(cluster.admin, shopOutputs('app'), PARTITIONS))
  const expected = await shopResults(cluster.kafka, 'calm')
  assert.ok(expected.size > 50)
  const actual = await shopResults(cluster.kafka, 'app')
  if (config.processingGuarantee === 'exactly_once_v2') return assert.deepEqual(differences(actual, expected), [])
  for (const [key, values] of expected) {
    if (key.startsWith('enriched')) assert.deepEqual(new Set(actual.get(key)), new Set(values), key)
    if (key.startsWith('counts')) assert.ok((actual.get(key)?.length ?? 0) >= values.length, key)
  }
}

async function fault(cluster: SimulatedStreams, machine: SimNode, streams: KafkaStreams | undefined): Promise<void> {
  const {
    simulation: { network },
    world: { random },
  } = cluster
  const start = (): void => machine.start()
  const faults: { begin(): unknown; end(): void }[] = [
    { begin: () => machine.kill(), end: start },
    { begin: () => machine.pause(), end: () => machine.resume() },
  ]
  if (streams !== undefined) {
    faults.push(
      { begin: () => machine.losePower(), end: start },
      { begin: () => network.partition([machine.name], ['broker']), end: () => network.heal() },
      { begin: async () => await streams.close().then(() => machine.kill()), end: start },
      { begin: () => streams.addStreamThread(), end: () => undefined },
    )
  }
  const chosen = faults[random.below(faults.length)]
  await chosen?.begin()
  await cluster.sleep(random.below(random.below(2) === 0 ? 1000 : LONGEST_FAULT_MS))
  chosen?.end()
}
