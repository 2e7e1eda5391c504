// A handler passes all headers of its record on with its result, as for tracing.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readDeadLetter } from '../src/index.ts'
import { fixture } from './fixture.ts'

const retryTopics = { attempts: 2, delayMs: 1 }

test('the result of a retry has its own origin and its own attempts', async (t) => {
  const topics = ['orders', 'paid', 'paid-again', 'dead', 'unsent']
  const { kafka, application } = await fixture(t, { topics })
  const app = application()
  app.listen({ topics: 'orders', retryTopics }, async ({ topic, headers }) => {
    if (topic === 'orders') throw new Error('the bank is closed')
    await app.template.send({ topic: 'paid', value: 'receipt', headers })
  })
  app.listen({ topics: 'paid', groupId: 'mail', deadLetterTopic: 'unsent' }, () => {
    throw new Error('no stamp')
  })
  await using client = kafka.client()
  const consumer = client.consumer({ groupId: 'ship', autoOffsetReset: 'earliest' })
  consumer.subscribe(['paid', 'paid-again'])
  const tried: string[] = []
  consumer.run({
    producer: client.producer(),
    retryTopic: 'paid-again',
    retryTopicAttempts: 1,
    retryTopicDelayMs: 1,
    deadLetterTopic: 'dead',
    eachRecord({ topic }) {
      tried.push(topic)
      throw new Error('no truck')
    },
  })
  await app.start()
  await kafka.produce('orders', '1')
  for (const topic of ['dead', 'unsent']) {
    const letters = await kafka.records(topic, { atLeast: 1 })
    assert.deepEqual(
      letters.map((letter) => readDeadLetter(letter)?.topic),
      ['paid'],
    )
  }
  assert.deepEqual(tried, ['paid', 'paid-again'])
})

test('a pattern does not take a repaired record for its own dead letter', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['shop.in', 'shop.fixed', 'dead'] })
  const app = application()
  const handled: unknown[] = []
  app.listen({ topics: /^shop\./, deadLetterTopic: () => 'dead' }, ({ topic, value }) => {
    if (topic === 'shop.in') throw new Error('invalid')
    handled.push(value)
  })
  app.listen({ topics: 'dead', groupId: 'repair' }, ({ headers }) =>
    app.template.send({ topic: 'shop.fixed', value: 'fixed', headers }),
  )
  await app.start()
  await kafka.produce('shop.in', '1')
  await kafka.records('shop.fixed', { atLeast: 1 })
  await kafka.groups.caughtUp('shop', 'shop.fixed')
  assert.deepEqual(handled, ['fixed'])
})

test('a request within a request has only its own address', async (t) => {
  const { application } = await fixture(t, { topics: ['orders', 'prices', 'replies'] })
  const app = application({ replyTopic: 'replies' })
  app.listen({ topics: 'orders', replyTo: true }, async ({ headers }) => {
    const reply = await app.template.request({ topic: 'prices', value: 1, headers })
    return reply.value
  })
  app.listen({ topics: 'prices', groupId: 'prices', replyTo: true }, ({ headers }) =>
    headers.map(({ key }) => key),
  )
  await app.start()
  const { value } = await app.template.request({ topic: 'orders', value: 1 })
  assert.deepEqual(value, ['kafka_correlationId', 'kafka_replyTopic', 'kafka_replyPartition'])
  const headers = new Map([['trace', 'a']]) as never
  await assert.rejects(app.template.send({ topic: 'prices', value: 1, headers }), /headers needs/)
})

test('two groups with one pattern do not pass a dead letter back and forth', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['shop.in', 'shop.dead'] })
  const app = application()
  const groups = ['billing', 'mail']
  for (const groupId of groups)
    app.listen({ id: groupId, groupId, topics: /^shop\./, deadLetterTopic: 'shop.dead' }, () => 0)
  assert.throws(
    () => app.listen({ groupId: 'mail', topics: 'shop.in' }, () => 0),
    /would each get only a part of shop.in/,
  )
  await app.start()
  await kafka.produce('shop.in', '{broken')
  await kafka.records('shop.dead', { atLeast: 2 })
  for (const groupId of groups) await kafka.groups.caughtUp(groupId, 'shop.dead')
  assert.equal((await kafka.records('shop.dead')).length, 2)
})
