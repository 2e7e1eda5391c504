// Producers send delayed records, also in transactions, while brokers and two schedulers are killed, paused and cut off.
// With even seeds both schedulers take all partitions, so that only the state topic keeps them from delivering a record twice.
// Every fifth seed has three brokers, and the others have one.
import assert from 'node:assert/strict'
import { Admin, Cluster, Producer } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { Record } from '@samsa/protocol'
import type { Scenario, SimNode } from '@samsa/sim'
import { enableDelays, listWaiting } from '../src/index.ts'
import { RemoteLog } from '../src/remote-log.ts'
import { BOOTSTRAP, SimulatedCluster } from './simulated-cluster.ts'

const PARTITIONS = [0, 1]
const FAULTS = 5
const DELAYS_MS = [0, 50, 2000, 6000, 12_000]
const FAR_MS = 86_400_000
const MAX_BYTES = 3000
/** So small that records are evicted, and chunks are read again. */
const LIMITS = { memoryBytes: 8000, batchBytes: 2000, chunkBytes: 1000, soonMs: 4000 }

interface Sent {
  readonly delayMs: number
  readonly isLarge: boolean
  outcome: 'acknowledged' | 'aborted' | 'unknown'
  offset?: number
}

export const scenario: Scenario = {
  name: 'delayed-delivery',
  async run(seed, print) {
    const simulated = new SimulatedCluster(
      seed,
      seed % 5 === 0 ? 3 : 1,
      { limits: LIMITS, ...(seed % 2 === 0 && { alone: 'always' }) },
      print,
    )
    await simulated.run(async (world) => {
      await sleep(world.clock, 5000)
      const cluster = new Cluster({ world, bootstrapServers: BOOTSTRAP })
      await createTopic(cluster)
      for (const scheduler of simulated.schedulers) scheduler.start()
      const sent = new Map<string, Sent>()
      const load = new AbortController()
      const writers = [write(world, sent, load.signal, undefined), write(world, sent, load.signal, 'writer')]
      for (let round = 0; round < FAULTS; round++) await fault(simulated, world)
      load.abort()
      await Promise.all(writers)
      await sleep(world.clock, 25_000)
      await check(cluster, sent)
    })
  },
}

/** The topic refuses large records that its queue accepts. Its timestamps are the brokers', whose clocks are right. */
async function createTopic(cluster: Cluster): Promise<void> {
  const admin = new Admin(cluster)
  await admin.createTopics([{ name: 'jobs', partitions: PARTITIONS.length, configs: { 'message.timestamp.type': 'LogAppendTime' } }])
  await cluster.retrying('the topic', () => enableDelays(cluster, 'jobs'))
  const configs = [{ name: 'max.message.bytes', operation: 'SET', value: String(MAX_BYTES) }] as const
  await admin.incrementalAlterConfigs([{ type: 'TOPIC', name: 'jobs', configs }])
}

async function write(world: World, sent: Map<string, Sent>, signal: AbortSignal, transactionalId: string | undefined): Promise<void> {
  const { random, clock } = world
  const open = async (): Promise<Producer> => {
    const cluster = new Cluster({ world, bootstrapServers: BOOTSTRAP })
    const producer = new Producer(cluster, transactionalId === undefined ? {} : { transactionalId, transactionTimeoutMs: 10_000 })
    if (transactionalId !== undefined) await producer.initTransactions()
    return producer
  }
  for (let producer: Producer | undefined; !signal.aborted; await sleep(clock, random.below(3000))) {
    const round: Sent[] = []
    const send = async (using: Producer): Promise<void> => {
      const delayMs = random.below(40) === 0 ? FAR_MS : (DELAYS_MS[random.below(DELAYS_MS.length)] ?? 0)
      const each: Sent = { delayMs, isLarge: random.below(30) === 0, outcome: 'unknown' }
      const key = String(sent.size)
      sent.set(key, each)
      round.push(each)
      const headers = [{ key: 'delay-ms', value: String(delayMs) }]
      each.offset = (await using.send({ topic: 'jobs.delayed', key, value: 'x'.repeat(each.isLarge ? MAX_BYTES : 10), headers })).offset
    }
    try {
      const using = (producer ??= await open())
      const isAborted = transactionalId !== undefined && random.below(3) === 0
      if (transactionalId !== undefined) using.beginTransaction()
      await Promise.all(Array.from({ length: 1 + random.below(12) }, () => send(using)))
      if (transactionalId !== undefined) await (isAborted ? using.abortTransaction() : using.commitTransaction())
      for (const each of round) each.outcome = isAborted ? 'aborted' : 'acknowledged'
    } catch {
      producer = undefined
    }
  }
}

async function fault(simulated: SimulatedCluster, { clock, random }: World): Promise<void> {
  const { simulation, brokers } = simulated
  const { network } = simulation
  await sleep(clock, random.below(3000))
  const scheduler = await simulated.afterRequests(1 + random.below(40))
  const node = random.below(2) === 0 ? scheduler : (brokers[random.below(brokers.length)] as SimNode)
  const others = simulation.nodes.map(({ name }) => name).filter((name) => name !== node.name)
  const faults = [
    { begin: () => node.kill(), end: () => node.start() },
    { begin: () => node.kill(), end: () => node.start() },
    { begin: () => node.pause(), end: () => node.resume() },
    { begin: () => network.partition([node.name], others), end: () => network.heal() },
    // Its requests arrive, but not their responses.
    { begin: () => network.partition(others, [node.name], true), end: () => network.heal() },
    { begin: () => (scheduler.clockOffsetMs = -3000), end: () => (scheduler.clockOffsetMs = 0) },
  ]
  const chosen = faults[random.below(faults.length)]
  chosen?.begin()
  // After a long fault the scheduler searches the topic for its last batch.
  await sleep(clock, random.below(random.below(10) === 0 ? 40_000 : 8000))
  chosen?.end()
}

async function recordsOf(cluster: Cluster, topic: string, partition: number): Promise<Record[]> {
  const log = new RemoteLog(cluster, { topic, partition, connection: '' })
  const records: Record[] = []
  for await (const fetched of log.range(0, await log.offsetAt('latest'))) records.push(...fetched.records())
  return records
}

/** It reads with read_uncommitted, which would show the duplicates of aborted transactions. */
async function check(cluster: Cluster, sent: ReadonlyMap<string, Sent>): Promise<void> {
  const seen = new Set<string>()
  const see = (record: Record, isRefused: boolean): Sent => {
    const key = String(record.key)
    const origin = sent.get(key) ?? assert.fail(`record ${key} was not sent`)
    assert.ok(!seen.has(key), `record ${key} was delivered twice`)
    assert.notEqual(origin.outcome, 'aborted', `record ${key} was aborted`)
    assert.equal(origin.isLarge, isRefused, `record ${key} is in the wrong topic`)
    assert.ok((isRefused || record.timestamp >= Number(record.headers[0]?.value)) && origin.delayMs < FAR_MS, `record ${key} came early`)
    seen.add(key)
    return origin
  }
  for (const partition of PARTITIONS) {
    const lastOffsets = new Map<number, number>()
    for (const [index, record] of (await recordsOf(cluster, 'jobs', partition)).entries()) {
      const { delayMs, offset = lastOffsets.get(delayMs) ?? -1 } = see(record, false)
      assert.equal(record.offset, index, 'the offsets of the topic have a gap')
      assert.ok(offset >= (lastOffsets.get(delayMs) ?? -1), `record ${String(record.key)} was overtaken by one with the same delay`)
      lastOffsets.set(delayMs, offset)
    }
  }
  if ((await new Admin(cluster).listTopics()).some(({ name }) => name === 'jobs.delayed.refused'))
    for (const record of await recordsOf(cluster, 'jobs.delayed.refused', 0)) see(record, true)
  const waiting = new Set((await listWaiting(cluster, 'jobs', sent.size)).flatMap(({ first }) => first.map(({ key }) => key)))
  for (const key of waiting) assert.equal(sent.get(key ?? '')?.delayMs, FAR_MS, `record ${key} still waits`)
  for (const [key, { outcome }] of sent) assert.ok(outcome !== 'acknowledged' || seen.has(key) || waiting.has(key), `record ${key} is lost`)
  assert.ok(seen.size > 10, `only ${seen.size} records were delivered`)
}
