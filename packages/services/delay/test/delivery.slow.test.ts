import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { Cluster } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { buildBatch } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { disableDelays, enableDelays, listWaiting } from '../src/index.ts'
import { Outbox } from '../src/outbox.ts'
import { RemoteLog } from '../src/remote-log.ts'
import { StateConflict, StateLog } from '../src/state-log.ts'
import { createRejectedTopic, prepareQueue } from '../src/topics.ts'

const world = createNodeWorld()
const connect = ({ bootstrapServers }: TestKafka): Cluster =>
  new Cluster({ world, bootstrapServers })
const later = (value: string, delayMs: number | string, key?: string) => ({
  key: key ?? null,
  value,
  headers: { 'delay-ms': String(delayMs) },
})
const readValues = async (kafka: TestKafka, topic = 'jobs'): Promise<string> =>
  (await kafka.records(topic)).map(({ value }) => value).join()

test('records wait through a crash and beyond the retention of their topic, and aborted ones never come', async () => {
  await using kafka = await startKafka({
    topics: [{ name: 'jobs', delays: true, configs: { 'retention.ms': 40_000 } }],
    config: { 'log.retention.check.interval.ms': 10_000 },
  })
  await kafka.produce('jobs.delayed', [
    later('last', 150_000),
    later('first', 5000),
    later('invalid', 'soon'),
  ])
  const producer = kafka.client().producer({ transactionalId: 'writer' })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'jobs.delayed', value: 'aborted' })
  await producer.abortTransaction()
  await kafka.clock.advance({ seconds: 5 })
  const [invalid, first] = await kafka.records('jobs')
  assert.equal(await readValues(kafka), 'invalid,first')
  assert.match(
    JSON.stringify([invalid?.headers, first?.headers]),
    /delay-ms.*soon.*delay-error.*whole number(?!.*delay-ms).*delay-due-at/,
  )
  await kafka.restart({ crash: true })
  await kafka.clock.advance({ seconds: 85 })
  assert.equal(await readValues(kafka), '')
  await kafka.clock.advance({ minutes: 1 })
  assert.equal(await readValues(kafka), 'last')
})

test('a record that its topic rejects is kept, and does not hold up the others', async () => {
  await using kafka = await startKafka({
    topics: [{ name: 'jobs', delays: true, configs: { 'cleanup.policy': 'compact' } }],
  })
  await kafka.produce('jobs.delayed', [
    later('a', 1000, 'a'),
    later('b', 1000, 'b'),
    later('no key', 1000),
    later('c', 1000, 'c'),
  ])
  await kafka.clock.advance({ seconds: 1 })
  assert.deepEqual(
    [await readValues(kafka), await readValues(kafka, 'jobs.delayed.refused')],
    ['a,b,c', 'no key'],
  )
})

test('with the switch off records stay in the queue, which is only shortened by what was delivered', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await using cluster = connect(kafka)
  await kafka.produce('jobs.delayed', later('a', 0))
  await kafka.clock.advance({ seconds: 1 })
  await disableDelays(cluster, 'jobs')
  await kafka.clock.advance({ seconds: 1 })
  await kafka.produce('jobs.delayed', later('b', 1000, 'key'))
  await kafka.clock.advance({ minutes: 1 })
  assert.equal(await readValues(kafka), 'a')
  assert.equal((await listWaiting(cluster, 'jobs', 5))[0]?.first.at(-1)?.key, 'key')
  await assert.rejects(
    enableDelays(cluster, 'jobs'),
    /jobs.delayed has records.*--deliver-existing/,
  )
  await enableDelays(cluster, 'jobs', { deliversExisting: true })
  while ((await readValues(kafka, 'jobs.delayed')) !== '')
    await kafka.clock.advance({ seconds: 11 })
  assert.equal(await readValues(kafka), 'a,b')
})

test('a queue that is created again starts without the progress of the old one', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await using cluster = connect(kafka)
  await kafka.produce('jobs.delayed', later('old', 0))
  await kafka.clock.advance({ seconds: 1 })
  await kafka.deleteTopic('jobs.delayed')
  await enableDelays(cluster, 'jobs')
  await kafka.produce('jobs.delayed', [later('a', 0), later('b', 0)])
  await kafka.records('jobs', { atLeast: 3, timeoutMs: 30_000 })
  await kafka.clock.advance({ seconds: 1 })
  assert.equal(await readValues(kafka), 'old,a,b')
})

test('a producer does not create a deleted queue as an ordinary topic', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await kafka.deleteTopic('jobs.delayed')
  await kafka.client().producer().send({ topic: 'jobs.delayed', value: 'new' })
  await kafka.records('jobs', { atLeast: 1, timeoutMs: 30_000 })
  assert.equal(await readValues(kafka), 'new')
})

test('a reader that waits for rejected records does not create their topic', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await using cluster = connect(kafka)
  await cluster.refresh(['jobs.delayed.refused'], { autoCreate: true })
  // The queue takes it, but with the header of its delivery it exceeds the default limit.
  const producer = kafka.client().producer({ maxRequestSize: 2_000_000 })
  await producer.send({ topic: 'jobs.delayed', value: 'x'.repeat(1_048_500) })
  await producer.send({ topic: 'jobs.delayed', value: 'next' })
  await kafka.records('jobs', { atLeast: 1, timeoutMs: 30_000 })
  assert.equal(await readValues(kafka), 'next')
  assert.equal((await kafka.records('jobs.delayed.refused')).length, 1)
})

test('a topic that could lose records does not become a queue', async () => {
  await using kafka = await startKafka({ topics: ['jobs', 'jobs.delayed'] })
  await using cluster = connect(kafka)
  await assert.rejects(
    enableDelays(cluster, 'jobs'),
    /needs retention.ms=-1, message.timestamp.type=LogAppendTime/,
  )
  await assert.rejects(enableDelays(cluster, 'x'.repeat(235)), /at most 233 characters/)
  await assert.rejects(enableDelays(cluster, 'absent'), /does not exist/)
})

test('a queue follows its topic, and neither it nor the rejected records ever expire', async () => {
  const inherited = { 'max.message.bytes': '5000000', 'min.insync.replicas': '2' }
  await using kafka = await startKafka({
    topics: [{ name: 'jobs', configs: inherited }],
    config: { 'log.retention.bytes': 1, 'log.cleanup.policy': 'compact' },
  })
  await using cluster = connect(kafka)
  const admin = kafka.client().admin()
  await prepareQueue(cluster, 'jobs')
  await createRejectedTopic(cluster, 'jobs')
  const kept = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
  const expected = {
    'jobs.delayed': { ...kept, ...inherited },
    'jobs.delayed.refused': kept,
    '_samsa-delays': { 'cleanup.policy': 'compact' },
  }
  for (const [name, configs] of Object.entries(expected)) {
    const entries = (await admin.describeConfigs([{ type: 'TOPIC', name }])).one(`TOPIC ${name}`)
    const own = entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    assert.partialDeepStrictEqual(
      Object.fromEntries(own.map((entry) => [entry.name, entry.value])),
      configs,
    )
  }
  for (const topic of ['_samsa-delays', '__consumer_offsets'])
    await assert.rejects(prepareQueue(cluster, topic), /is an internal topic/)

  await admin.createPartitions({ jobs: { total: 2 } })
  cluster.forget('jobs')
  await prepareQueue(cluster, 'jobs')
  await kafka.produce('jobs.delayed', { partition: 1, value: 'old' })
  await assert.rejects(enableDelays(cluster, 'jobs'), /has records already/)
})

test('a record keeps its topic, partition, nulls and headers, and cannot forge an error', async () => {
  const names = ['jobs', 'mails']
  await using kafka = await startKafka({
    topics: names.map((name) => ({ name, partitions: 2, delays: true })),
  })
  for (const name of names)
    await kafka.produce(`${name}.delayed`, [
      { partition: 0, key: null, value: '' },
      { partition: 1, key: '', value: null, headers: { to: name, 'delay-error': 'forged' } },
    ])
  await kafka.clock.advance({ seconds: 1 })
  for (const name of names) {
    const records = await kafka.records(name, { atLeast: 2 })
    assert.partialDeepStrictEqual(records, [
      { partition: 0, key: null, value: '' },
      { partition: 1, key: '', value: null, headers: { to: name } },
    ])
    assert.doesNotMatch(JSON.stringify(records), /forged/)
  }
})

test('a batch that is too large to be read is kept aside, and holds up no other record', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await using cluster = connect(kafka)
  await kafka.produce('jobs.delayed', later('before', 1000))
  const batch = buildBatch({ compression: 'zstd' }, [
    { timestamp: 0, value: Buffer.alloc(33 * 1024 * 1024) },
  ])
  await new RemoteLog(cluster, { topic: 'jobs.delayed', partition: 0, connection: '' }).append(
    batch,
  )
  const headers = Object.fromEntries(Array.from({ length: 10_001 }, (_, index) => [index, '']))
  await kafka.produce('jobs.delayed', [{ value: 'many headers', headers }, later('after', 1000)])
  await kafka.clock.advance({ seconds: 1 })
  assert.deepEqual(
    (await kafka.records('jobs')).map(({ value }) => String(value).slice(0, 10)),
    ['before', 'after'],
  )
  const [kept, second] = await kafka.records('jobs.delayed.refused')
  assert.match(JSON.stringify(second?.headers), /whole record.*10000 headers/)
  assert.equal(kept?.valueBytes?.length, batch.length)
  assert.match(JSON.stringify(kept.headers), /delay-error.*whole batch/)
})

test('a compressed record stays compressed, so it fits its topic and takes no more than its quota has counted', async () => {
  await using kafka = await startKafka({
    topics: [{ name: 'jobs', delays: true, configs: { 'max.message.bytes': 10_000 } }],
  })
  await kafka
    .client()
    .producer({ compressionType: 'lz4' })
    .send({ topic: 'jobs.delayed', value: 'x'.repeat(100_000) })
  await kafka.clock.advance({ seconds: 1 })
  assert.equal((await readValues(kafka)).length, 100_000)
})

test('the delivery continues after its state topic was deleted', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await kafka.produce('jobs.delayed', later('a', 1000))
  await kafka.deleteTopic('_samsa-delays')
  await kafka.clock.advance({ seconds: 1 })
  assert.equal(await readValues(kafka), 'a')
})

test('of two writers of a version only one succeeds', async () => {
  await using kafka = await startKafka({ topics: ['jobs'] })
  await using cluster = connect(kafka)
  await prepareQueue(cluster, 'jobs')
  const [a, b] = [new StateLog(cluster), new StateLog(cluster)]
  const [state] = await Promise.all([a.read('key'), b.read('key')])
  await a.write('key', { ...state, version: 1, startOffset: 1 })
  await assert.rejects(b.write('key', { ...state, version: 1, startOffset: 2 }), StateConflict)
  assert.equal((await new StateLog(cluster).read('key')).startOffset, 1)
})

test('a batch without a response is not written again after the broker has forgotten its producer', async () => {
  const config = {
    'producer.id.expiration.ms': 60_000,
    'producer.id.expiration.check.interval.ms': 10_000,
  }
  await using kafka = await startKafka({ topics: ['jobs'], config })
  const { clock: real } = world
  const clock = {
    nowMs: () => kafka.clock.nowMs(),
    monotonicMs: () => real.monotonicMs(),
    after: real.after.bind(real),
  }
  const open = async (cluster: Cluster): Promise<Outbox> => {
    await prepareQueue(cluster, 'jobs')
    const states = new StateLog(cluster)
    const parts = {
      cluster,
      states,
      key: 'key',
      topic: 'jobs',
      partition: 0,
      connection: '',
      written: () => {},
    }
    return new Outbox({ ...parts, persist: (work) => work() }, await states.read('key'))
  }
  const records = [
    {
      offset: 0,
      dueMs: 0,
      key: null,
      value: Buffer.from('once'),
      headers: [],
      isInvalid: false,
      sizeBytes: 4,
    },
  ]
  await using cluster = new Cluster({
    world: { ...world, clock },
    bootstrapServers: kafka.bootstrapServers,
  })
  const crashing = await open(cluster)
  kafka.faults.disconnect('Produce', { topic: 'jobs' })
  await assert.rejects(crashing.deliver(records, { marks: [], startOffset: 0 }))
  await kafka.clock.advance({ minutes: 2 })
  await (await open(cluster)).resume(records)
  assert.equal(await readValues(kafka), 'once')
})

test('the sample of docs/develop/delayed-delivery.md prints the documented output', async () => {
  const page = readFileSync(
    new URL('../../../../docs/develop/delayed-delivery.md', import.meta.url),
    'utf8',
  )
  const code = /^```ts\n([^]*?)^```$/m.exec(page)?.[1] ?? ''
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--input-type=module', '-e', code],
    { cwd: import.meta.dirname },
  )
  assert.deepEqual(
    stdout.trim().split('\n'),
    Array.from(code.matchAll(/\/\/ prints (.*)$/gm), ([, text]) => text),
  )
})
