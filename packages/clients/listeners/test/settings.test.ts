import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@samsa/waits'
import type { ListenerOptions } from '../src/index.ts'
import { fixture, numbers } from './fixture.ts'

test('an option that is undefined leaves its default in place', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', numbers(1))
  const app = application({ listeners: { deadLetterTopic: false, retries: 0 } })
  const options: object = { deadLetterTopic: undefined, consumer: { autoOffsetReset: undefined } }
  const listener = app.listen({ topics: 'orders', ...options }, () => Promise.reject(new Error()))
  await app.start()
  await until(() => listener.status().state === 'failed')
})

test("replies and received records are read with the application's deserializers", async (t) => {
  const { application } = await fixture(t)
  const app = application({
    replyTopic: 'replies',
    producer: { valueSerializer: 'string' },
    listeners: { consumer: { valueDeserializer: 'string' } },
  })
  app.listen({ topics: 'orders', replyTo: true }, ({ value }) => value)
  await app.start()
  assert.equal((await app.template.request({ topic: 'orders', value: '1.10' })).value, '1.10')
  const received = await app.template.receive({ topic: 'orders', partition: 0, offset: 0 })
  assert.equal(received?.value, '1.10')
})

test("the producer's serializers may have Kafka's names", async (t) => {
  const { kafka, application } = await fixture(t)
  const app = application({
    producer: { 'key.serializer': 'json', 'value.serializer': 'string' },
  })
  await app.template.send({ topic: 'orders', key: 'k', value: 'v' })
  assert.partialDeepStrictEqual(await kafka.records('orders'), [{ key: '"k"', value: 'v' }])
})

test('a setting of the client that the application would replace is rejected', async (t) => {
  const { application } = await fixture(t)
  const create = (settings: object) => () =>
    application({ client: { bootstrapServers: 'localhost:1', ...settings } })
  assert.throws(create({ 'auto.offset.reset': 'latest' }), /set it in listeners.consumer/)
  assert.throws(create({ valueSerializer: 'string' }), /set it in producer/)
})

test('options without an effect, or with which all records would fail, are rejected', async (t) => {
  const app = (await fixture(t)).application()
  const rejected = (options: object, message: RegExp): void =>
    assert.throws(
      () => app.listen({ topics: 'orders', ...options } as ListenerOptions, () => undefined),
      message,
    )
  const fixed = (place: object) => ({
    topics: undefined,
    partitions: [{ topic: 'orders', partition: 0, ...place }],
  })
  rejected({ ackCount: 5 }, /ackCount needs the ackMode count/)
  rejected({ consumer: { 'auto.commit.interval.ms': 5 } }, /use ackTimeMs/)
  rejected({ shareGroup: true, orderedBy: 'partition' }, /cannot be combined with orderedBy/)
  rejected({ retryBackoff: { firstMs: 1, largestMs: 9, multiplier: 3 } }, /no option 'multiplier'/)
  rejected({ retries: '3' }, /retries must be a whole number/)
  rejected({ replyTo: false }, /replyTo must be true or the name of a topic/)
  rejected({ replyTo: 'a b' }, /Topic name is invalid/)
  rejected({ schema: { type: 'object' } }, /schema must be a Standard Schema/)
  rejected({ onError: 'skip' }, /onError must be a function/)
  rejected({ filter: true }, /filter must be a function/)
  rejected(fixed({ ofset: 3 }), /no option 'ofset'/)
  rejected(fixed({ offset: -1 }), /offset of a partition must be/)
  rejected({ retryTopics: { attempts: 2, suffix: '-dlt' } }, /own dead letter topic orders-dlt/)
})

test('listeners of a group with fixed partitions share no offsets and no retries', async (t) => {
  const app = (await fixture(t)).application()
  const listen = (id: string, partition: number, options: ListenerOptions = {}): unknown =>
    app.listen({ id, partitions: [{ topic: 'orders', partition }], ...options }, () => undefined)
  listen('a', 0, { retryTopics: {} })
  listen('b', 1)
  assert.throws(() => listen('c', 1), /b and c would overwrite each other's offsets of orders-1/)
  assert.throws(() => listen('d', 2, { retryTopics: {} }), /a and d would get each other's retries/)
  listen('e', 0, { groupId: 'other', retryTopics: {} })
})
