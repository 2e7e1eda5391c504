import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Kafka } from '@samsa/client'
import { DelayScheduler, enableDelays } from '@samsa/delay'
import { readStranded, splitLosses, strandedRanges } from '@samsa/link'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { simLogging } from '@samsa/sim'
import { LinkedClusters } from './linked-clusters.ts'
import type { Side } from './linked-clusters.ts'

/** Both clusters have a scheduler. The source has delays for `jobs`, and is linked. */
async function withDelays(
  seed: number,
  run: (clusters: LinkedClusters, world: World, killSource: () => void) => Promise<void>,
): Promise<void> {
  const clusters = new LinkedClusters(seed, { size: 1 })
  await clusters.nodes.ready()
  const schedule = (side: Side) => {
    const machine = clusters.nodes.simulation.node(`${side}-scheduler`, (world) => {
      const cluster = { world, bootstrapServers: clusters.servers(side) }
      void new DelayScheduler({ cluster, logger: simLogging().logger('delays'), alone: 'always' })
    })
    machine.start()
    return machine
  }
  const dying = [schedule('source'), clusters.nodes.machine(1)]
  schedule('target')
  await clusters.nodes.client(async (_, world) => {
    const admin = clusters.kafka('source', world).admin()
    await admin.createTopics([{ name: 'jobs', partitions: 2 }])
    await enableDelays(admin.cluster, 'jobs')
    await run(clusters, world, () => dying.forEach((machine) => machine.kill()))
  })
}

async function valuesIn(kafka: Kafka, topic: string): Promise<string[]> {
  await using consumer = kafka.consumer({
    valueDeserializer: 'string',
    autoOffsetReset: 'earliest',
  })
  consumer.assign([0, 1].map((partition) => ({ topic, partition })))
  const values: string[] = []
  for (let records; !(records = await consumer.poll({ timeoutMs: 1000 })).isEmpty;)
    for (const { value } of records) values.push(String(value))
  return values.sort()
}

function later(value: string, delayMs: number, partition = 0) {
  return {
    topic: 'jobs.delayed',
    partition,
    value,
    headers: [{ key: 'delay-ms', value: String(delayMs) }],
  }
}

for (const seed of [1, 2])
  test(`a failover in the middle of deliveries delivers each record once (seed ${seed})`, () =>
    withDelays(seed, async (clusters, world, killSource) => {
      const { clock, random } = world
      const producer = clusters.kafka('source', world).producer()
      const target = clusters.kafka('target', world)
      const links = await clusters.link(world)
      // They keep the queue from being trimmed.
      for (const partition of [0, 1]) await producer.send(later('last', 30_000, partition))
      for (let sent = 0; sent < 150; sent++) {
        await producer.send(later(`job ${sent}`, random.below(4000), sent % 2))
        await sleep(clock, random.below(150))
      }
      killSource()
      await sleep(clock, 5000)
      const queued = await valuesIn(target, 'jobs.delayed')
      const delivered = await valuesIn(target, 'jobs')
      assert.ok(delivered.length > 100 && delivered.length < queued.length - 2, 'some are overdue')
      assert.deepEqual((await links.view('old')).losses, [])
      await links.setState('old', [], { state: 'promoted' })
      await sleep(clock, 20_000)
      assert.deepEqual(await valuesIn(target, 'jobs'), queued)
    }))

test('a delivered record stays delivered when its topic no longer has it', () =>
  withDelays(1, async (clusters, world) => {
    const source = clusters.kafka('source', world)
    const producer = source.producer()
    await producer.send(later('waiting', 40_000))
    await producer.send(later('expired', 0))
    await sleep(world.clock, 5000)
    await source.admin().deleteRecords([{ topic: 'jobs', partition: 0, beforeOffset: 1 }])
    const links = await clusters.link(world)
    await sleep(world.clock, 8000)
    await links.setState('old', [], { state: 'promoting' })
    await sleep(world.clock, 8000)
    await links.delete('old')
    await sleep(world.clock, 25_000)
    assert.deepEqual(await valuesIn(clusters.kafka('target', world), 'jobs'), ['waiting'])
  }))

test('a topic without its queue is a loss', () =>
  withDelays(1, async (clusters, world) => {
    const links = await clusters.link(world, { topics: ['jobs'] })
    await sleep(world.clock, 8000)
    const [loss] = (await links.view('old')).losses
    assert.match(String(loss?.text), /jobs do not follow, since jobs.delayed is not mirrored/)
  }))

test('a topic and its queue are cut over together', () =>
  withDelays(1, async (clusters, world) => {
    const admin = clusters.kafka('target', world).admin()
    await clusters
      .kafka('source', world)
      .admin()
      .createTopics([{ name: 'other' }])
    const links = await clusters.link(world)
    await sleep(world.clock, 8000)
    const view = await links.view('old')
    const split = async (...topics: string[]): Promise<string> =>
      (await splitLosses(admin, view, topics)).map(({ text }) => text).join()
    assert.match(await split('jobs'), /^Delayed delivery to jobs .* cut over jobs.delayed\.$/)
    assert.match(await split('jobs.delayed'), /cut over jobs\.$/)
    assert.deepEqual([await split('jobs', 'jobs.delayed'), await split('other')], ['', ''])
  }))

test('what the source delivers after a promotion is not stranded, unlike what it is sent', () =>
  withDelays(1, async (clusters, world) => {
    const [theirs, ours] = [clusters.kafka('source', world), clusters.kafka('target', world)]
    const [producer, sides] = [theirs.producer(), { source: theirs.admin(), target: ours.admin() }]
    await producer.send(later('both', 30_000))
    const links = await clusters.link(world)
    await sleep(world.clock, 8000)
    await links.setState('old', [], { state: 'promoting' })
    await sleep(world.clock, 8000)
    // The deliveries get other offsets.
    await ours.producer().send({ topic: 'jobs', partition: 0, value: 'local' })
    const findings = async () => {
      await sleep(world.clock, 25_000)
      const ranges = await strandedRanges(await links.stored('old'), sides.source)
      const found = await Array.fromAsync(readStranded(sides, ranges))
      const values = found.flatMap(({ records }) => records.map(({ value }) => String(value)))
      return [String((await links.view('old')).report?.problems), values.join()]
    }
    assert.deepEqual(await findings(), ['', ''])
    assert.deepEqual(await valuesIn(theirs, 'jobs'), ['both'])
    await producer.send(later('late', 0))
    const [problems = '', values] = await findings()
    assert.match(problems, /has got \d offsets in jobs since/)
    assert.equal(values, 'late')
  }))
