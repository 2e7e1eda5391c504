import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Kafka } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { endsWithin } from '@samsa/ports'
import { startKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { TopicStateLog } from './topic-state-log.ts'
import type { TopicStateOptions } from './topic-state-log.ts'

const TOPIC = 'offsets'

const optionsFor = (client: Kafka, errors: string[]): TopicStateOptions => ({
  kafka: client,
  openKafka: () => client,
  openLogs: new Set(),
  log: {
    name: '',
    enabled: () => false,
    trace() {},
    debug() {},
    info() {},
    warn() {},
    error: (message) => errors.push(message),
  },
  topic: { name: TOPIC, partitions: 2 },
  mayCreate: true,
  clientProperties: () => ({}),
})

test('a worker reads what is committed in every partition, also of a new topic', async (t) => {
  await using kafka = await startKafka()
  await using client = kafka.client()
  const errors: string[] = []
  const options = optionsFor(client, errors)
  await assert.rejects(
    TopicStateLog.open({ ...options, mayCreate: false }, () => {}),
    /Create it with/,
  )
  const keys: string[] = []
  const log = await TopicStateLog.open(options, ([key]) => keys.push(key))
  t.after(() => log.close())
  await log.append([['own', {}]])
  assert.deepEqual(keys, ['own'])

  const crashed = client.producer({ transactionalId: 'crashed' })
  await crashed.initTransactions()
  crashed.beginTransaction()
  await crashed.send({ topic: TOPIC, partition: 1, key: 'aborted', value: '{}' })
  await kafka.produce(TOPIC, [
    { partition: 1, key: 'invalid', value: '{' },
    { partition: 1, key: 'hidden', value: '{}' },
  ])
  const caughtUp = log.catchUp()
  assert.equal(await endsWithin(createNodeWorld().clock, 90, caughtUp), false)
  await crashed.abortTransaction()
  await caughtUp
  assert.deepEqual([keys, errors], [['own', 'hidden'], ['The worker skips an invalid record']])

  await kafka.deleteTopic(TOPIC)
  await kafka.createTopic(TOPIC)
  await kafka.produce(TOPIC, { key: 'new', value: '{}' })
  await eventually(() => assert.equal(keys.at(-1), 'new'))
})

test('records that are acknowledged without offsets are no sign of a truncated topic', async (t) => {
  await using kafka = await startKafka()
  await using client = kafka.client()
  // With acks=all the offsets are only missing after the restart of a broker.
  const producer = <K, V>() => client.producer<K, V>({ acks: 0 })
  const errors: string[] = []
  let applied = 0
  const options = {
    ...optionsFor(client, errors),
    kafka: { admin: () => client.admin(), producer },
  }
  const log = await TopicStateLog.open(options, () => applied++)
  t.after(() => log.close())
  for (const total of [3, 6]) {
    await log.append(Array.from({ length: 3 }, () => ['key', {}]))
    await eventually(() => assert.deepEqual([applied, errors], [total, []]))
  }
})
