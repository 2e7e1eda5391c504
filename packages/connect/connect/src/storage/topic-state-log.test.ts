import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { endsWithin } from '@samsa/ports'
import { startKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { TopicStateLog } from './topic-state-log.ts'
import type { TopicStateOptions } from './topic-state-log.ts'

test('a worker reads what is committed in every partition, also of a new topic', async (t) => {
  await using kafka = await startKafka()
  await using client = kafka.client()
  const topic = 'offsets'
  const errors: string[] = []
  const options: TopicStateOptions = {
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
    topic: { name: topic, partitions: 2 },
    mayCreate: true,
    clientProperties: () => ({}),
  }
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
  await crashed.send({ topic, partition: 1, key: 'aborted', value: '{}' })
  await kafka.produce(topic, [
    { partition: 1, key: 'invalid', value: '{' },
    { partition: 1, key: 'hidden', value: '{}' },
  ])
  const caughtUp = log.catchUp()
  assert.equal(await endsWithin(createNodeWorld().clock, 90, caughtUp), false)
  await crashed.abortTransaction()
  await caughtUp
  assert.deepEqual([keys, errors], [['own', 'hidden'], ['The worker skips an invalid record']])

  await kafka.deleteTopic(topic)
  await kafka.createTopic(topic)
  await kafka.produce(topic, { key: 'new', value: '{}' })
  await eventually(() => assert.equal(keys.at(-1), 'new'))
})
