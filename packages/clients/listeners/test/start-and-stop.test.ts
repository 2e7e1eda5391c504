import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '@samsa/waits'
import { fixture } from './fixture.ts'

test('an application that a handler closes lets it finish, and a later close waits', async (t) => {
  const { kafka, application, committed } = await fixture(t, { topics: ['orders', 'paid'] })
  await kafka.produce('orders', '1')
  const app = application()
  const called = Promise.withResolvers<void>()
  app.listen({ topics: 'orders' }, async ({ value }) => {
    await app.close()
    called.resolve()
    await sleep(50)
    await app.template.send({ topic: 'paid', value })
  })
  await app.start()
  await called.promise
  await app.close()
  assert.deepEqual([(await kafka.records('paid')).length, await committed()], [1, 1])
})

test('a stop during the start holds, and no listener starts after the close', async (t) => {
  const app = (await fixture(t)).application()
  const listener = app.listen({ topics: 'orders' }, () => undefined)
  await Promise.all([app.start(), app.stop()])
  assert.equal(listener.status().state, 'stopped')
  await app.start()
  await app.ready()
  assert.equal(listener.status().state, 'running')
  await app.close()
  await assert.rejects(listener.start(), /The application is closed/)
})

test('a seek during the start waits for the partitions', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', ['0', '1', '2'])
  const app = application()
  const handled: unknown[] = []
  const listener = app.listen({ topics: 'orders' }, ({ value }) => void handled.push(value))
  await app.start()
  await listener.seek({ offset: 2 })
  await kafka.groups.caughtUp('shop', 'orders')
  assert.deepEqual(handled, [2])
})

test('a seek leaves the unacknowledged records of other partitions alone', async (t) => {
  const { kafka, application, committed } = await fixture(t, {
    topics: [{ name: 'orders', partitions: 2 }],
  })
  const produce = (value: string) =>
    kafka.produce(
      'orders',
      [0, 1].map((partition) => ({ partition, value })),
    )
  await produce('0')
  const app = application()
  const acks: [string, () => void][] = []
  const listener = app.listen({ topics: 'orders', ackMode: 'manual' }, (record, { ack }) => {
    acks.push([`${record.partition}:${record.offset}`, ack])
  })
  await app.start()
  await until(() => acks.length === 2)
  await listener.seek('end', [{ topic: 'orders', partition: 0 }])
  await produce('1')
  const seen = (): string[] => acks.map(([place]) => place).sort()
  await until(() => seen().includes('0:1') && seen().includes('1:1'))
  assert.deepEqual(seen(), ['0:0', '0:1', '1:0', '1:1'])
  // The record that the seek has skipped holds nothing back.
  for (const [place, ack] of acks) if (place !== '0:0') ack()
  await until(async () => (await committed()) === 4)
})

test('a start waits for the controller mutation quota', async (t) => {
  const { kafka, application } = await fixture(t)
  await using admin = kafka.client().admin()
  const quota = { entity: { 'client-id': null }, ops: { controller_mutation_rate: 1 } }
  ;(await admin.alterClientQuotas([quota])).all()
  const timeouts = { defaultApiTimeoutMs: 2000, requestTimeoutMs: 2000 }
  // The first topic overdraws the quota by three seconds, which exceeds the client's timeout.
  const app = application({
    client: { bootstrapServers: kafka.bootstrapServers, ...timeouts },
    topics: [
      { name: 'bills', partitions: 14 },
      { name: 'invoices', partitions: 3 },
    ],
  })
  await app.start()
  assert.equal((await admin.describeTopics(['invoices'])).one('invoices').partitions.length, 3)
  // So does the start of a single listener, for its retry topic.
  await app.listen({ topics: 'invoices', retryTopics: { attempts: 2 } }, () => undefined).start()
})
