import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { test } from 'node:test'
import { runInNewContext } from 'node:vm'
import type { TestKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { BatchFailedError, ReplyError, ReplyTimeoutError } from '../src/index.ts'
import { fixture, numbers } from './fixture.ts'

const visible = async (kafka: TestKafka, topic: string): Promise<unknown[]> =>
  (await kafka.records(topic, { isolation: 'read_committed' })).map(({ value }) => value)

test('transactions that overlap have their own producers, and one that throws leaves nothing', async (t) => {
  const { kafka, application } = await fixture(t)
  const { template } = application({ transactionalIdPrefix: 'a-' })
  const outcomes = await Promise.allSettled(
    [1, 2].map((value) =>
      template.transaction(async () => {
        await template.transaction(() =>
          template.send({ topic: 'orders', value, headers: { by: 'test' } }),
        )
        assert.equal(value, 2)
      }),
    ),
  )
  assert.deepEqual(
    outcomes.map(({ status }) => status),
    ['rejected', 'fulfilled'],
  )
  await until(async () => (await visible(kafka, 'orders')).length > 0)
  assert.deepEqual(await visible(kafka, 'orders'), ['2'])
  const over = Promise.withResolvers<void>()
  const { late } = await template.transaction(() => ({
    late: over.promise.then(() => template.send({ topic: 'orders', value: 3 })),
  }))
  over.resolve()
  await assert.rejects(late, /has already ended/)
})

for (const batch of [false, true]) {
  test(`a transactional listener of ${batch ? 'batches' : 'records'} commits output, dead letters and offsets once`, async (t) => {
    const { kafka, application, committed } = await fixture(t, { topics: ['orders', 'out'] })
    await kafka.produce('orders', numbers(4))
    const app = application({ transactionalIdPrefix: 'a-' })
    app.listen({ topics: 'orders', transactional: true, batch, retries: 1 }, async (input) => {
      for (const record of [input].flat()) {
        await app.template.send({ topic: 'out', value: record.value })
        if (record.value === 2) throw new BatchFailedError(record, new Error('two'))
      }
    })
    await app.start()
    await until(async () => (await committed()) === 4 && (await visible(kafka, 'out')).length >= 3)
    assert.deepEqual(await visible(kafka, 'out'), ['0', '1', '3'])
    assert.deepEqual(await visible(kafka, 'orders-dlt'), ['2'])
  })
}

test('a fenced transaction is not a failure of its record: the listener restarts and handles it once', async (t) => {
  const { kafka, application, committed } = await fixture(t, { topics: ['orders', 'out'] })
  await kafka.produce('orders', numbers(2))
  const app = application({ transactionalIdPrefix: 'a-' })
  let calls = 0
  const listener = app.listen(
    { topics: 'orders', transactional: true, retries: 0 },
    async ({ value }) => {
      await app.template.send({ topic: 'out', value })
      if (++calls === 2) await app.kafka.producer({ transactionalId: 'a-0' }).initTransactions()
    },
  )
  await app.start()
  await until(async () => (await committed()) === 2 && (await visible(kafka, 'out')).length >= 2)
  assert.deepEqual(
    [await visible(kafka, 'out'), calls, listener.status().counts.failed],
    [['0', '1'], 3, 0],
  )
})

test('requests get their own replies, also through a retry topic and with a shared reply topic', async (t) => {
  const { application } = await fixture(t, {
    topics: ['orders', { name: 'replies', partitions: 2 }],
  })
  const server = application()
  server.listen(
    { topics: 'orders', replyTo: true, retryTopics: { attempts: 2, delayMs: 1 } },
    ({ value }, { attempt }) => {
      if (value === 'bad' || (value === 3 && attempt === 1)) throw new Error('no such order')
      return Number(value) * 2
    },
  )
  await server.start()
  const [a, b] = [
    application({ replyTopic: 'replies' }).template,
    application({ replyTopic: 'replies' }).template,
  ]
  const options = { timeoutMs: 30_000 }
  const replies = await Promise.all(
    [1, 2, 3, 4].map((value) => (value % 2 ? a : b).request({ topic: 'orders', value }, options)),
  )
  assert.deepEqual(
    replies.map(({ value }) => value),
    [2, 4, 6, 8],
  )
  await assert.rejects(
    a.request({ topic: 'orders', value: 'bad' }, options),
    new ReplyError('no such order'),
  )
  await server.close()
  await assert.rejects(
    a.request({ topic: 'orders', value: 5 }, { timeoutMs: 20 }),
    ReplyTimeoutError,
  )
})

test('requestAll collects the replies of several groups, and close rejects a waiting request', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'out', 'silent'] })
  const app = application({ replyTopic: 'replies' })
  for (const id of ['a', 'b'])
    app.listen({ id, groupId: id, topics: 'orders', replyTo: true }, () => id)
  app.listen({ topics: 'orders', replyTo: 'out' }, () => 'forwarded')
  await app.start()
  const replies = await app.template.requestAll(
    { topic: 'orders', key: 'k', value: 1 },
    { count: 2, timeoutMs: 30_000 },
  )
  assert.deepEqual(replies.map(({ value }) => value).sort(), ['a', 'b'])
  assert.partialDeepStrictEqual(await kafka.records('out', { atLeast: 1 }), [
    { key: 'k', value: '"forwarded"' },
  ])
  const rejected = assert.rejects(
    app.template.request({ topic: 'silent', value: 1 }, { timeoutMs: 60_000 }),
    /was closed/,
  )
  await app.close()
  await rejected
})

test('a transaction that has timed out is not a failure of its record either', async (t) => {
  const config = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000 }
  const { kafka, application, committed } = await fixture(t, { topics: ['orders', 'out'], config })
  await kafka.produce('orders', numbers(1))
  const app = application({
    transactionalIdPrefix: 'a-',
    producer: { transactionTimeoutMs: 20_000 },
  })
  let calls = 0
  const listener = app.listen(
    { topics: 'orders', transactional: true, retries: 0 },
    async ({ value }) => {
      if (++calls === 1) await kafka.clock.advance(22_000)
      await app.template.send({ topic: 'out', value })
    },
  )
  await app.start()
  await until(async () => (await committed()) === 1)
  assert.deepEqual([calls, listener.status().counts.failed], [2, 0])
})

test('a request with an aborted signal is not sent, and one that is aborted later leaves no listener', async (t) => {
  const { kafka, application } = await fixture(t)
  const app = application({ replyTopic: 'replies' })
  await app.start()
  await assert.rejects(
    app.template.request({ topic: 'orders', value: 1 }, { signal: AbortSignal.abort() }),
    { name: 'AbortError' },
  )

  const controller = new AbortController()
  const { mock } = t.mock.method(EventTarget.prototype, 'addEventListener')
  const request = app.template.request({ topic: 'orders', value: 2 }, { signal: controller.signal })
  mock.restore()
  const [first] = await kafka.records('orders', { atLeast: 1 })
  assert.equal(first?.value, '2')
  controller.abort()
  await assert.rejects(request, { name: 'AbortError' })
  await app.template.flush()
  const signals = new Set(mock.calls.map((call) => call.this as AbortSignal))
  assert.ok(signals.size > 1, 'the request listens to the inbox as well as to its caller')
  for (const signal of signals) assert.deepEqual(getEventListeners(signal, 'abort'), [])
})

test('bytes of another realm, as under Jest, are sent as they are, but other typed arrays are not', async (t) => {
  const { kafka, application } = await fixture(t)
  await application().template.send({
    topic: 'orders',
    value: runInNewContext('Uint8Array.of(104, 105)'),
  })
  await application().template.send({ topic: 'orders', value: Float32Array.of(1.5) })
  assert.deepEqual((await visible(kafka, 'orders')).sort(), ['hi', '{"0":1.5}'])
})

test('declareTopics can be repeated after a failure', async (t) => {
  const { application } = await fixture(t)
  const app = application({ topics: [{ name: 'invoices', partitions: 2 }] })
  t.mock.method(app.admin, 'describeTopics', () => Promise.reject(new Error('no broker')), {
    times: 1,
  })
  await assert.rejects(app.declareTopics(), /no broker/)
  await app.declareTopics()
  assert.equal((await app.template.partitionsFor('invoices')).length, 2)
})

test('a request with an invalid reply partition does not reach the handler', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'replies'] })
  const app = application()
  let calls = 0
  app.listen({ topics: 'orders', replyTo: true }, () => ++calls)
  const headers = { kafka_replyTopic: 'replies', kafka_replyPartition: '-1' }
  await kafka.produce('orders', { value: '0', headers })
  await app.start()
  await kafka.records('orders-dlt', { atLeast: 1 })
  assert.equal(calls, 0)
})

test('a reply partition must exist before the handler runs, and may be new', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'replies'] })
  const app = application()
  let calls = 0
  app.listen({ topics: 'orders', replyTo: true }, () => ++calls)
  const headers = { kafka_replyTopic: 'replies', kafka_replyPartition: '1' }
  await kafka.produce('orders', { value: '0', headers })
  await app.start()
  await kafka.groups.caughtUp('shop', 'orders')
  assert.deepEqual([calls, (await kafka.records('orders-dlt')).length], [0, 1])
  await app.admin.createPartitions({ replies: { total: 2 } })
  await until(
    async () => (await app.admin.describeTopics(['replies'])).one('replies').partitions.length > 1,
  )
  await kafka.produce('orders', { value: '0', headers })
  await kafka.groups.caughtUp('shop', 'orders')
  assert.equal(calls, 1)
})

test('a request cannot name an internal reply topic, or one that is not allowed', async (t) => {
  const { kafka, application } = await fixture(t, {
    topics: ['orders', '_state', 'wages', 'replies'],
  })
  const app = application()
  app.listen({ id: 'open', groupId: 'open', topics: 'orders', replyTo: true }, () => 1)
  app.listen(
    {
      id: 'strict',
      groupId: 'strict',
      topics: 'orders',
      replyTo: true,
      allowedReplyTopics: ['replies'],
    },
    () => 2,
  )
  await kafka.produce(
    'orders',
    ['_state', 'wages', 'replies'].map((topic) => ({
      value: '0',
      headers: { kafka_replyTopic: topic },
    })),
  )
  await app.start()
  await kafka.records('replies', { atLeast: 2 })
  const counts = await Array.fromAsync(
    ['_state', 'wages', 'orders-dlt'],
    async (topic) => (await kafka.records(topic)).length,
  )
  assert.deepEqual(counts, [0, 1, 3])
})

test('requests and replies can have other names for their headers', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'replies'] })
  const replyHeaders = { correlationId: 'id', topic: 'to', partition: 'at' }
  const app = application({ replyTopic: 'replies', replyHeaders })
  app.listen({ topics: 'orders', replyTo: true, allowedReplyTopics: ['replies'] }, (record) =>
    record.headers.map(({ key }) => key),
  )
  await app.start()
  await kafka.produce('orders', [{ value: '0', headers: { to: 'orders' } }])
  const reply = await app.template.request({ topic: 'orders', value: 1 }, { timeoutMs: 30_000 })
  assert.deepEqual([reply.value, reply.headers.map(({ key }) => key)], [['id', 'to', 'at'], ['id']])
  assert.equal((await kafka.records('orders-dlt', { atLeast: 1 })).length, 1)
  assert.throws(() => application({ replyHeaders: { topic: '' } }), /three different names/)
})
