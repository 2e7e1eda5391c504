import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { createNodeWorld } from '@samsa/node-runtime'
import { OFFSET_REFRESH_MS } from '@samsa/service-kit/topics'
import type { TestKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { fixture, numbers } from './fixture.ts'

const visible = async (kafka: TestKafka, topic: string): Promise<unknown[]> =>
  (await kafka.records(topic, { isolation: 'read_committed' })).map(({ value }) => value)

test('a listener that is started within a transaction does not send in that transaction', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'out'] })
  await kafka.produce('orders', numbers(1))
  const app = application({ transactionalIdPrefix: 'a-' })
  const listener = app.listen({ topics: 'orders' }, ({ value }) =>
    app.template.send({ topic: 'out', value }),
  )
  const aborted = app.template.transaction(async () => {
    await listener.start()
    await kafka.groups.caughtUp('shop', 'orders')
    throw new Error('abort')
  })
  await assert.rejects(aborted, /abort/)
  assert.deepEqual(await visible(kafka, 'out'), ['0'])
})

test('a send that was not awaited ends with its own transaction, also if it is slow or invalid', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'out', 'other'] })
  const { template } = application({ transactionalIdPrefix: 'a-' })
  const aborted = template.transaction(() => {
    void template.send({ topic: 'out', value: 'aborted' })
    void template.sendAll([{ topic: 'other', value: 'aborted' }])
    throw new Error('abort')
  })
  await assert.rejects(aborted, /abort/)
  for (const invalid of [{ value: NaN }, { value: 1, headers: null as never }]) {
    const rejected = template.transaction(() => {
      void template.send({ topic: 'out', value: 'incomplete' })
      void template.send({ topic: 'out', ...invalid })
    })
    await assert.rejects(rejected)
  }
  await template.transaction(() => void template.send({ topic: 'out', value: 1 }))
  await until(async () => (await visible(kafka, 'out')).includes('1'))
  assert.deepEqual([await visible(kafka, 'out'), await visible(kafka, 'other')], [['1'], []])
})

test('a transaction within another one that rejects aborts both, even if its error is caught', async (t) => {
  const { kafka, application } = await fixture(t)
  const { template } = application({ transactionalIdPrefix: 'a-' })
  const half = async (): Promise<void> => {
    await template.send({ topic: 'orders', value: 'debit' })
    throw new Error('no credit')
  }
  await assert.rejects(
    template.transaction(() => template.transaction(half).catch(() => undefined)),
    /no credit/,
  )
  await template.transaction(() => template.send({ topic: 'orders', value: 1 }))
  await until(async () => (await visible(kafka, 'orders')).includes('1'))
  assert.deepEqual(await visible(kafka, 'orders'), ['1'])
})

test('a handler that outlasts the shutdown commits nothing, and its successor handles the record once', async (t) => {
  const { kafka, application, committed } = await fixture(t, { topics: ['orders', 'out'] })
  await kafka.produce('orders', numbers(1))
  const [sent, closed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const old = application({ transactionalIdPrefix: 'a-', shutdownTimeoutMs: 200 })
  old.listen({ topics: 'orders', transactional: true, retries: 0 }, async () => {
    await old.template.send({ topic: 'out', value: 'old' })
    sent.resolve()
    await closed.promise
  })
  await old.start()
  await sent.promise
  await old.close()
  closed.resolve()
  const next = application({ transactionalIdPrefix: 'b-' })
  next.listen({ topics: 'orders', transactional: true }, () =>
    next.template.send({ topic: 'out', value: 'next' }),
  )
  await next.start()
  await until(async () => (await committed()) === 1 && (await visible(kafka, 'out')).length > 0)
  assert.deepEqual(await visible(kafka, 'out'), ['"next"'])
})

test('a transaction succeeds after the brokers have forgotten its unused id', async (t) => {
  const config = {
    'transactional.id.expiration.ms': 60_000,
    'transaction.remove.expired.transaction.cleanup.interval.ms': 30_000,
  }
  const { kafka, application } = await fixture(t, { config })
  const real = createNodeWorld()
  let skippedMs = 0
  const clock = {
    nowMs: () => real.clock.nowMs(),
    monotonicMs: () => real.clock.monotonicMs() + skippedMs,
    after: real.clock.after.bind(real.clock),
  }
  const client = { bootstrapServers: kafka.bootstrapServers, world: { ...real, clock } }
  const { template, admin } = application({ transactionalIdPrefix: 'a-', client })
  const send = (value: number) =>
    template.transaction(() => template.send({ topic: 'orders', value }))
  await send(1)
  await until(async () => (await visible(kafka, 'orders')).length === 1)
  await kafka.clock.advance({ minutes: 2 })
  await until(async () => (await admin.listTransactions()).length === 0)
  skippedMs = 2 * 3_600_000
  await send(2)
  await until(async () => (await visible(kafka, 'orders')).length === 2)
})

test('the offset of a quiet partition is committed again, so that it does not expire', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', numbers(2))
  const real = createNodeWorld()
  const clock = {
    nowMs: () => real.clock.nowMs(),
    monotonicMs: () => real.clock.monotonicMs(),
    after: (delayMs: number, fire: () => void) =>
      real.clock.after(delayMs === OFFSET_REFRESH_MS ? 20 : delayMs, fire),
  }
  const client = { bootstrapServers: kafka.bootstrapServers, world: { ...real, clock } }
  const app = application({ transactionalIdPrefix: 'a-', client })
  const partitions = [{ topic: 'orders', partition: 0 }]
  app.listen({ partitions, transactional: true }, async ({ value }) => {
    // Some refreshes are due while this transaction is open.
    await delay(50)
    await app.template.send({ topic: 'out', value })
  })
  await app.start()
  await kafka.groups.caughtUp('shop', 'orders')
  // A record arrives during a refresh, which must not replace its offset with the older one.
  const slow = kafka.faults.delay('OffsetFetch', { ms: 500, next: 1 })
  await until(() => slow.hits === 1)
  await kafka.produce('orders', '2')
  await kafka.records('out', { atLeast: 3, isolation: 'read_committed' })
  await delay(600)
  const later = kafka.faults.delay('TxnOffsetCommit', { ms: 1, next: 2 })
  await until(() => later.hits === 2)
  await app.close()
  assert.deepEqual(await visible(kafka, 'out'), ['0', '1', '2'])
  assert.equal(await kafka.groups.lag('shop', 'orders'), 0)
})

test('work that outlives its part of a transaction is committed with it, or not at all', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['out'] })
  const { template } = application({ transactionalIdPrefix: 'a-' })
  const send = (value: number): Promise<unknown> => template.send({ topic: 'out', value })
  const aborted = Promise.withResolvers<void>()
  let leftover: Promise<unknown> | undefined
  const failing = template.transaction(() => {
    leftover = aborted.promise.then(() => {
      void send(1)
      return template.transaction(() => send(2))
    })
    throw new Error('abort')
  })
  await assert.rejects(failing, /abort/)
  aborted.resolve()
  await assert.rejects(async () => await leftover, /has been aborted/)
  await template.transaction(() => {
    void template.transaction(async () => [await send(3), await delay(20), await send(4)])
  })
  await kafka.records('out', { isolation: 'read_committed', atLeast: 2 })
  assert.deepEqual(await visible(kafka, 'out'), ['3', '4'])
})

/** `outlast` lets the open transaction of the application time out. */
async function withSlowHandlers(t: TestContext) {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'orders-dlt', 'out'] })
  const real = createNodeWorld()
  let skippedMs = 0
  const clock = {
    nowMs: () => real.clock.nowMs(),
    monotonicMs: () => real.clock.monotonicMs() + skippedMs,
    after: real.clock.after.bind(real.clock),
  }
  const app = application({
    transactionalIdPrefix: 'a-',
    client: { bootstrapServers: kafka.bootstrapServers, world: { ...real, clock } },
    producer: { transactionTimeoutMs: 20_000 },
  })
  const isOpen = async (): Promise<boolean> =>
    (await app.admin.listTransactions()).some(({ state }) => state !== 'CompleteAbort')
  const outlast = async (): Promise<void> => {
    skippedMs += 21_000
    await kafka.clock.advance({ seconds: 31 })
    await until(async () => !(await isOpen()))
  }
  return { kafka, app, outlast }
}

test('a batch that keeps outlasting its transaction is halved, and has no dead letters', async (t) => {
  const { kafka, app, outlast } = await withSlowHandlers(t)
  await kafka.produce('orders', numbers(4))
  app.listen(
    { topics: 'orders', transactional: true, batch: true, retries: 0 },
    async (records) => {
      if (records.length > 2) await outlast()
      await app.template.send({ topic: 'out', value: records.map(({ value }) => value) })
    },
  )
  await app.start()
  await kafka.groups.caughtUp('shop', 'orders')
  assert.deepEqual(await kafka.records('orders-dlt'), [])
  await kafka.records('out', { atLeast: 2, isolation: 'read_committed' })
  assert.deepEqual(await visible(kafka, 'out'), ['[0,1]', '[2,3]'])
})

test('a handler that keeps outlasting its transaction fails with its own records', async (t) => {
  const { kafka, app, outlast } = await withSlowHandlers(t)
  await kafka.produce('orders', numbers(2))
  const attempts: number[] = []
  app.listen(
    {
      topics: 'orders',
      transactional: true,
      batch: true,
      retries: 1,
      filter: ({ value }) => value !== 0,
    },
    async (records, { attempt }) => {
      const values = records.map(({ value }) => value)
      if (values.includes(1)) {
        // The next delivery of the batch is longer.
        if (attempts.push(attempt) === 1) await kafka.produce('orders', '2')
        await outlast()
        // This transaction fails at its commit, the others at their send.
        if (attempts.length === 2) return
      }
      await app.template.send({ topic: 'out', value: values })
    },
  )
  await app.start()
  await kafka.records('out', { atLeast: 1, isolation: 'read_committed', timeoutMs: 60_000 })
  const [dead, ...others] = await kafka.records('orders-dlt')
  assert.deepEqual([attempts, dead?.value, others], [[1, 1, 2], '1', []])
  assert.match(JSON.stringify(dead?.headers), /longer than transaction.timeout.ms \(20000\)/)
  assert.deepEqual(await visible(kafka, 'out'), ['[2]'])
})

test('transactions beyond maxOpenTransactions wait for a producer, in order', async (t) => {
  const { application } = await fixture(t)
  const app = application({ transactionalIdPrefix: 'a-', maxOpenTransactions: 2 })
  const begun: string[] = []
  const outcomes = await Promise.allSettled(
    numbers(6).map((value) =>
      app.template.transaction(async () => {
        begun.push(value)
        await app.template.send({ topic: 'orders', value })
        if (value === '2') throw new Error('abort')
      }),
    ),
  )
  assert.equal(outcomes.filter(({ status }) => status === 'fulfilled').length, 5)
  assert.deepEqual(
    begun.filter((value) => value > '1'),
    ['2', '3', '4', '5'],
  )
  assert.equal((await app.admin.listTransactions()).length, 2)
  assert.throws(() => application({ maxOpenTransactions: 0 }), /maxOpenTransactions must be/)
})
