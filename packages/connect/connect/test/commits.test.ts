// What is committed when a task has several topics, and what happens if one of them fails.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'

import { parseTopicCreation } from '../src/driver/topic-creation.ts'
import { RetriableError, testConnect } from '../src/index.ts'
import type { Plugin, SinkRecord, SinkTask } from '../src/index.ts'
import { counter, numbered, sinkOf, sourceOf } from './plugins.ts'

const tiny = { name: 'tiny', configs: { 'max.message.bytes': 1 } }
const kafka = await startKafka({ topics: ['a', 'b', 'out', 'flushed', tiny] })
after(() => kafka.close())
await kafka.produce('a', ['1', '2'])
await kafka.produce('b', ['1', '2', '3'])

const SINK = { 'connector.class': 'Sink', topics: 'a,b' }
const start = (...plugins: Plugin[]) => testConnect(kafka, { plugins })
const committed = async (name: string): Promise<string> =>
  (await kafka.groups.offsets(`connect-${name}`))
    .map(({ topic, offset }) => topic + offset)
    .sort()
    .join()

test('a sink that has failed commits nothing that it may have buffered', async () => {
  const buffering: Partial<SinkTask>[] = [{ flush() {} }, { preCommit: (offsets) => offsets }]
  for (const [index, calls] of buffering.entries()) {
    let count = 0
    const sink = sinkOf(({ timeout }) => ({
      ...calls,
      put({ length }) {
        if (count > 0) throw new Error('lost the buffer')
        count += length
        timeout(1)
      },
    }))
    const properties = { 'offset.flush.interval.ms': '600000' }
    await using connect = await testConnect(kafka, { plugins: [sink], properties })
    const name = `buffer${index}`
    await connect.worker.putConnector(name, SINK)
    assert.match(await connect.failure(name), /lost the buffer/)
    await connect.stop(name)
    assert.equal(await committed(name), '')
  }
})

test('after a flush that throws, the same task gets the records since the last commit', async () => {
  await kafka.produce('flushed', ['1', '2'])
  const written: unknown[] = []
  let [isDown, retries] = [true, 0]
  await using connect = await start(
    sinkOf(({ timeout }) => {
      const buffer: unknown[] = []
      return {
        put(records) {
          timeout(10)
          // The worker still holds these records when the flush fails.
          if (isDown && records.some(({ value }) => value === 5n) && ++retries > 0)
            throw new RetriableError('busy')
          buffer.push(...records.map(({ value }) => value))
        },
        flush() {
          const taken = buffer.splice(0)
          if (isDown) throw new Error('lost the buffer')
          written.push(...taken)
        },
      }
    }),
  )
  const trace = () => connect.worker.status('flush')?.tasks[0]?.trace
  const failures = () => connect.logs.filter(({ message }) => /flush has failed/.test(message))
  const recover = async (offsets: string): Promise<void> => {
    const { length } = failures()
    await connect.until(() => failures().length > length + 1)
    assert.match(trace() ?? '', /^Warning: .*lost the buffer/)
    assert.deepEqual(connect.states('flush'), ['RUNNING', 'RUNNING'])
    isDown = false
    await connect.until(async () => (await committed('flush')) === offsets && !trace())
  }
  await connect.run('flush', { ...SINK, topics: 'flushed' })
  await recover('flushed2')
  isDown = true
  await kafka.produce('flushed', ['3', '4'])
  await kafka.produce('flushed', ['5'])
  await connect.until(() => retries > 0)
  await recover('flushed5')
  assert.deepEqual(written, [1n, 2n, 3n, 4n, 5n])

  isDown = true
  await kafka.produce('flushed', ['6'])
  await connect.until(trace)
  await connect.stop('flush')
  assert.equal(await committed('flush'), 'flushed5')
  assert.ok(!connect.logs.some(({ message }) => /not stopped cleanly|not committed/.test(message)))
})

test('a record that is reported during a flush is not committed without its dead letter', async () => {
  await using connect = await start(
    sinkOf(({ reportError }) => {
      const buffer: SinkRecord[] = []
      return {
        put: (records) => void buffer.push(...records),
        flush: () => buffer.splice(0).forEach((record) => reportError?.(record, new Error('bad'))),
      }
    }),
  )
  const queue = { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'tiny' }
  await connect.worker.putConnector('late', { ...SINK, ...queue })
  assert.match(await connect.failure('late'), /dead-letter topic tiny/)
  await connect.stop('late')
  assert.equal(await committed('late'), '')
})

test('no offset passes a small record that the second topic of its batch rejects', async () => {
  const batches = [[numbered('out', 1), numbered('tiny', 2)], [numbered('out', 3)]]
  await using connect = await start(sourceOf(() => ({ poll: () => batches.shift() ?? [] })))
  await connect.worker.putConnector('second', { 'connector.class': 'Source' })
  await connect.failure('second')
  await connect.stop('second')
  for (const { offset } of await connect.offsets('second')) assert.deepEqual(offset, { at: 1 })
})

test('a change of offsets needs a stop, and reaches only the named connector and partitions', async () => {
  await using connect = await start(
    counter,
    sinkOf(() => ({ put() {} })),
  )
  const patch = async (name: string, ...offsets: object[]): Promise<number> =>
    (await connect.request('PATCH', `/connectors/${name}/offsets`, { offsets })).status
  const at = (topic: string, offset: unknown) => ({
    partition: { kafka_topic: topic, kafka_partition: 0 },
    offset: offset === null ? null : { kafka_offset: offset },
  })
  await connect.run('sink', { ...SINK, 'consumer.override.group.id': 'connect-own' })
  await connect.until(async () => (await committed('own')) === 'a2,b3')
  await connect.request('PUT', '/connectors/sink/pause')
  assert.equal(await patch('sink', at('a', 0)), 400)
  await connect.stop('sink')
  for (const invalid of [-1, 1.5, '', 2n ** 60n])
    assert.notEqual(await patch('sink', at('a', 0), at('b', invalid)), 200)
  assert.equal(await committed('own'), 'a2,b3')
  await patch('sink', at('a', null), at('b', 0))
  assert.equal(await committed('own'), 'b0')

  const counts = () =>
    Promise.all(['c', 'c1'].map(async (name) => (await connect.offsets(name)).length))
  for (const name of ['c', 'c1'])
    await connect.run(name, { 'connector.class': 'Counter', topic: 'out', lanes: 'x,y,z' })
  await connect.until(async () => (await counts()).join() === '3,3')
  for (const name of ['c', 'c1']) await connect.stop(name)
  await patch('c', { partition: { lane: 'y' }, offset: null })
  assert.deepEqual(await counts(), [2, 3])
  await connect.request('DELETE', '/connectors/c/offsets')
  assert.deepEqual(await counts(), [0, 3])
})

test('a change of offsets says what to do if the group of a stopped sink has a member', async () => {
  await using connect = await start(sinkOf(() => ({ put() {} })))
  await connect.run('static', { ...SINK, 'consumer.override.group.instance.id': 'i' })
  await connect.until(async () => (await committed('static')) === 'a2,b3')
  await connect.stop('static')
  const partition = { kafka_topic: 'a', kafka_partition: 0 }
  const changes = [{ kafka_offset: 0 }, null].map((offset) => ({
    offsets: [{ partition, offset }],
  }))
  for (const body of [undefined, ...changes]) {
    const response = await connect.request(
      body ? 'PATCH' : 'DELETE',
      '/connectors/static/offsets',
      body,
    )
    assert.equal(response.status, 500)
    assert.match(await response.text(), /connect-static still has members.*zombie sink task/)
  }
})

test('a task fails at each topic and group that its owner may not use', async () => {
  const received: string[] = []
  const records = [numbered('out', 1), numbered('b', 2)]
  await using connect = await testConnect(kafka, {
    plugins: [
      sinkOf(() => ({ put: (batch) => void received.push(...batch.map(({ topic }) => topic)) })),
      sourceOf(() => ({ poll: () => records.splice(0) })),
    ],
    properties: { 'connector.default.owner': 'User:ann' },
    ownership: { allows: async (_owner, _operation, _type, name) => name !== 'b' },
  })
  const ofA = { ...SINK, topics: 'a' }
  const cases = {
    pattern: [{ 'connector.class': 'Sink', 'topics.regex': 'a|b' }, /Read on Topic:b/],
    group: [{ ...ofA, 'consumer.override.group.id': 'b' }, /Read on Group:b/],
    letters: [{ ...ofA, 'errors.deadletterqueue.topic.name': 'b' }, /Write on Topic:b/],
    source: [{ 'connector.class': 'Source', 'errors.tolerance': 'all' }, /Write on Topic:b/],
  } as const
  for (const [name, [config, denial]] of Object.entries(cases)) {
    await connect.worker.putConnector(name, config)
    assert.match(await connect.failure(name), denial)
  }
  await connect.stop('group')
  for (const method of ['GET', 'DELETE'])
    assert.match(
      await (await connect.request(method, '/connectors/group/offsets')).text(),
      /on Group:b/,
    )
  assert.ok(!received.includes('b'))
  assert.equal((await kafka.records('b')).length, 3)
})

test('a new topic gets the configs of the first group that includes its whole name', () => {
  const rules = {
    groups: 'keyed,short',
    'default.partitions': '1',
    'default.replication.factor': '3',
    'keyed.include': 'x,a.*',
    'keyed.exclude': 'y,ab',
    'keyed.cleanup.policy': 'compact',
    'short.include': 'a.?',
    'short.retention.ms': '1',
  }
  const topicFor = parseTopicCreation(
    Object.fromEntries(
      Object.entries(rules).map(([key, value]) => [`topic.creation.${key}`, value]),
    ),
  )
  const expected = { a: { 'cleanup.policy': 'compact' }, ab: { 'retention.ms': '1' }, ba: {} }
  for (const [name, configs] of Object.entries(expected))
    assert.deepEqual(topicFor?.(name), { name, partitions: 1, replicationFactor: 3, configs })
})

test('a sink without records commits its offsets again, so that they do not expire', async () => {
  const real = createNodeWorld()
  let skippedMs = 0
  const clock = {
    nowMs: () => real.clock.nowMs(),
    monotonicMs: () => real.clock.monotonicMs() + skippedMs,
    after: real.clock.after.bind(real.clock),
  }
  await using client = kafka.client()
  const offsets = [{ topic: 'a', partition: 0, offset: 2 }]
  ;(await client.admin().alterConsumerGroupOffsets('connect-quiet', offsets)).all()
  await using connect = await testConnect(kafka, {
    plugins: [sinkOf(() => ({ put() {} }))],
    properties: { 'consumer.max.poll.interval.ms': '3600000' },
    world: { ...real, clock },
  })
  await connect.run('quiet', { ...SINK, topics: 'a' })
  await kafka.groups.stable('connect-quiet', 1)
  const commit = kafka.faults.delay('OffsetCommit', { groupId: 'connect-quiet', ms: 1 })
  await connect.until(() => (skippedMs += 600_000) > 0 && commit.hits > 0)
  assert.equal(await committed('quiet'), 'a2')
})
