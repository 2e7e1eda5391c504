// A seek meets a close, a rebalance or the commits of other partitions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@samsa/waits'
import { fixture, numbers } from './fixture.ts'

for (const waiter of ['seek', 'rebalance'])
  test(`a close ends in time while a ${waiter} waits for a handler`, async (t) => {
    const stuck = Promise.withResolvers<void>()
    t.after(() => stuck.resolve())
    const { kafka, application } = await fixture(t)
    await kafka.produce('orders', numbers(2))
    const app = application({ shutdownTimeoutMs: 100 })
    const listener = app.listen({ topics: 'orders' }, () => stuck.promise)
    await app.start()
    await until(() => listener.status().counts.received === 1)
    if (waiter === 'seek') listener.seek('end').catch(() => undefined)
    else listener.enforceRebalance()
    // A round trip, during which the wait begins.
    await kafka.groups.describe('shop')
    let isClosed = false
    void app.close().then(() => (isClosed = true))
    await until(() => isClosed)
  })

test('no handler starts after a close that has waited for a seek', async (t) => {
  const { kafka, application } = await fixture(t, { topics: [{ name: 'orders', partitions: 2 }] })
  await kafka.produce(
    'orders',
    numbers(2).map((value) => ({ partition: 1, value })),
  )
  const app = application()
  const first = Promise.withResolvers<void>()
  const listener = app.listen({ topics: 'orders' }, () => first.promise)
  await app.start()
  await until(() => listener.status().counts.received === 1)
  kafka.faults.rewrite('ListOffsets', { edit: () => void app.close() })
  const seek = listener.seek('end', [{ topic: 'orders', partition: 0 }])
  first.resolve()
  await seek
  await app.close()
  assert.equal(listener.status().counts.received, 1)
})

test('the commit of another partition does not undo that of a seek', async (t) => {
  const { kafka, application, committed } = await fixture(t, {
    topics: [{ name: 'orders', partitions: 2 }],
  })
  await kafka.produce(
    'orders',
    [0, 0, 1].map((partition) => ({ partition, value: '0' })),
  )
  const app = application()
  const handled = Promise.withResolvers<void>()
  const listener = app.listen(
    { topics: 'orders', ackMode: 'record', ackTimeMs: 600_000, concurrency: 2 },
    () => handled.promise,
  )
  const sought = [{ topic: 'orders', partition: 0 }]
  listener.pause(sought)
  await app.start()
  await until(() => listener.status().counts.received === 1)
  await listener.seek({ offset: 0 }, sought)
  const slow = kafka.faults.delay('OffsetCommit', { ms: 200 })
  const seek = listener.seek('end', sought)
  await until(() => slow.hits > 0)
  handled.resolve()
  await seek
  await until(async () => (await committed()) % 2 === 1)
  assert.equal(await committed(), 3)
})

test('a seek during a cooperative rebalance waits for its end', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', numbers(2))
  const app = application()
  const handled: number[] = []
  const listener = app.listen(
    {
      topics: 'orders',
      consumer: { groupProtocol: 'classic', partitionAssignmentStrategy: ['cooperative-sticky'] },
    },
    ({ offset }) => void handled.push(offset),
  )
  await app.start()
  await until(() => handled.length === 2)
  const slow = kafka.faults.delay('JoinGroup', { ms: 700 })
  listener.enforceRebalance()
  await until(() => slow.hits > 0)
  await listener.seek({ offset: 1 })
  await until(() => handled.length === 3)
  assert.deepEqual(handled, [0, 1, 1])
})
