import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import type { TestContext } from 'node:test'
import { startKafka } from '@samsa/testing'
import { createMissingTopic, ensureTopic, requireTopicConfigs } from './setup.ts'
import { StalledError, TopicLog } from './topic-log.ts'
import type { TopicLogOptions } from './topic-log.ts'

const kafka = await startKafka({ brokers: 3 })
after(() => kafka.close())
const client = kafka.client()
const admin = client.admin()

function open(t: TestContext, topic: string, options: Partial<TopicLogOptions> = {}) {
  const { cluster } = client.admin({ defaultApiTimeoutMs: 30_000 })
  const seen: string[] = []
  const log = new TopicLog(cluster, {
    topic,
    stalledMs: 60_000,
    apply: ({ value }) => seen.push(String(value)),
    ...options,
  })
  t.after(async () => {
    log.close()
    await cluster.close()
  })
  return { log, seen, cluster }
}

async function send(topic: string, values: string, partition = 0) {
  await using producer = client.producer({ enableIdempotence: false })
  return await producer.sendAll(values.split('').map((value) => ({ topic, partition, value })))
}

async function recreate(topic: string): Promise<void> {
  await kafka.deleteTopic(topic)
  await kafka.createTopic(topic)
}

test('a topic is created once, and each required setting is checked', async () => {
  const { cluster } = admin
  const configs = { 'cleanup.policy': 'compact,delete', 'retention.ms': '-1' }
  const created = await ensureTopic(cluster, 'new', () => ({ partitions: 2, configs }))
  assert.equal(created.partitions.length, 2)
  await createMissingTopic(admin, { name: 'new' })
  await requireTopicConfigs(cluster, 'new', configs)
  await assert.rejects(
    requireTopicConfigs(
      cluster,
      'new',
      { 'retention.ms': '-1', 'cleanup.policy': 'compact' },
      { ifReadable: true },
    ),
    /has cleanup.policy=compact,delete, but must have cleanup.policy=compact /,
  )
  await kafka.createTopic('old')
  await ensureTopic(cluster, 'old', () => assert.fail('it exists'))
  await kafka.deleteTopic('old')
  await assert.rejects(
    ensureTopic(
      cluster,
      'old',
      () => ({ replicationFactor: 9 }),
      () => new Error('too many'),
    ),
    /too many/,
  )
  await requireTopicConfigs(cluster, 'in valid', configs, { ifReadable: true })
  await assert.rejects(requireTopicConfigs(cluster, 'in valid', configs), {
    errorName: 'INVALID_TOPIC_EXCEPTION',
  })
})

for (const mode of ['following', 'on-demand']) {
  const start = (...given: Parameters<typeof open>) => {
    const opened = open(...given)
    const ended = mode === 'following' ? opened.log.follow(() => {}).catch(String) : undefined
    return { ...opened, ended }
  }

  test(`${mode}: each record is applied once, also those of other writers and partitions`, async (t) => {
    const { log, seen, ended } = start(t, mode, { allPartitions: true })
    assert.equal(await log.catchUp(), false)
    await kafka.createTopic(mode, { partitions: 4 })
    await send(mode, 'ab')
    await log.write(() => send(mode, 'c'))
    assert.equal(seen.join(''), 'abc')
    await log.write(async () => [...(await send(mode, 'd', 1)), ...(await send(mode, 'e', 2))])
    assert.equal(seen.length, 5)
    await send(mode, 'f', 3)
    assert.deepEqual(await Promise.all([log.catchUp(), log.catchUp()]), [true, true])
    assert.equal(seen.sort().join(''), 'abcdef')
    const first = start(t, mode)
    await first.log.catchUp()
    assert.equal(first.seen.join(''), 'abc')
    const waiting = log.write(async () => [{ partition: 0, offset: 3 }])
    log.close()
    await assert.rejects(waiting, /is closed/)
    assert.equal(await ended, undefined)
  })

  test(`${mode}: a new topic of the same name does not continue the old one`, async (t) => {
    const topic = `${mode}-again`
    await kafka.createTopic(topic)
    await send(topic, 'a')
    const stopping = start(t, topic)
    const restarting = start(t, topic, { onLost: () => 'restart' })
    await Promise.all([stopping.log.catchUp(), restarting.log.catchUp()])
    await recreate(topic)
    await send(topic, 'x')
    if (stopping.ended !== undefined) assert.match(String(await stopping.ended), /created again/)
    await assert.rejects(stopping.log.catchUp(), /created again/)
    await assert.rejects(
      stopping.log.write(() => assert.fail('written')),
      /created again/,
    )
    await restarting.log.write(() => send(topic, 'y'))
    assert.deepEqual([stopping.seen.join(''), restarting.seen.join('')], ['a', 'axy'])
  })
}

test('a write before the position, and the deletion of unread records, are losses', async (t) => {
  await kafka.createTopic('cut')
  const writer = open(t, 'cut')
  await writer.log.write(() => send('cut', 'a'))
  await recreate('cut')
  await assert.rejects(
    writer.log.write(() => send('cut', 'b')),
    /truncated/,
  )
  const reader = open(t, 'cut')
  await reader.log.catchUp()
  await send('cut', 'cd')
  const deleted = await admin.deleteRecords([{ topic: 'cut', partition: 0, beforeOffset: 2 }])
  deleted.all()
  await assert.rejects(reader.log.catchUp(), /truncated/)
  const late = open(t, 'cut')
  await late.log.catchUp()
  assert.deepEqual([reader.seen, late.seen], [['b'], ['d']])
})

test('an open transaction is awaited on request, and an aborted one is never applied', async (t) => {
  await kafka.createTopic('txn')
  await send('txn', 'a')
  await using producer = client.producer({ transactionalId: 'txn' })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'txn', value: 'x' })
  await send('txn', 'b')
  const stable = open(t, 'txn', { readCommitted: true })
  await stable.log.catchUp()
  assert.deepEqual(stable.seen, ['a'])
  const options = { readCommitted: true, awaitsTransactions: true }
  const { log, seen } = open(t, 'txn', options)
  const caughtUp = log.catchUp()
  await assert.rejects(open(t, 'txn', { ...options, stalledMs: 50 }).log.catchUp(), {
    constructor: StalledError,
    message: /topic txn \(partition 0 at [01] of 3\).* shows open transactions/,
  })
  await producer.abortTransaction()
  await caughtUp
  assert.deepEqual(seen, ['a', 'b'])
})

test('after an error the reader continues with the record that has failed', async (t) => {
  await kafka.createTopic('errors')
  await send('errors', 'abc')
  const steps: string[] = []
  const { log } = open(t, 'errors', {
    apply({ value }) {
      if (steps.push(String(value)) === 2) throw new Error('once')
    },
    onEnd: () => steps.push('end'),
  })
  void log.follow((error) => steps.push(String(error)))
  await log.catchUp()
  assert.deepEqual(steps, ['a', 'b', 'Error: once', 'b', 'c', 'end'])
})

test('a catch-up relies neither on an earlier request nor on earlier metadata', async (t) => {
  await kafka.createTopic('shared')
  const { log, seen, cluster } = open(t, 'shared')
  const retrying = cluster.retrying.bind(cluster)
  let second: Promise<boolean> | undefined
  // A record is written while the first response is on its way.
  cluster.retrying = async (what, attempt) => {
    const result = await retrying(what, attempt)
    if (what.startsWith('offsets') && second === undefined) {
      await send('shared', 'a')
      second = log.catchUp()
    }
    return result
  }
  await log.catchUp()
  await second
  assert.deepEqual(seen, ['a'])
  await kafka.deleteTopic('shared')
  assert.equal(await log.catchUp(), false)
})

test('a leader that is away holds up only its own partitions, until it returns', async (t) => {
  await kafka.createTopic('away', { partitions: 3, replicationFactor: 1 })
  const { log, seen } = open(t, 'away', { allPartitions: true })
  void log.follow(() => {})
  await log.catchUp()
  const leader = await kafka.leaderOf('away', 0)
  await leader.stop()
  await log.write(() => send('away', 'a', 1))
  await leader.start()
  await log.write(() => send('away', 'b', 0))
  assert.deepEqual(seen, ['a', 'b'])
})
