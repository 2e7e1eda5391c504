import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@samsa/waits'
import { fixture } from './fixture.ts'

test('a start aborts the transactions that a crashed process has left open, and no others', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', '1')
  const client = kafka.client()
  for (const id of ['shop-0', 'shop-1', 'shop-10']) {
    const producer = client.producer({ transactionalId: id })
    await producer.initTransactions()
    if (id === 'shop-0') continue
    producer.beginTransaction()
    const group = { groupId: id === 'shop-1' ? 'shop' : 'other', generationId: -1, memberId: '' }
    await producer.sendOffsets([{ topic: 'orders', partition: 0, offset: 1 }], group)
  }

  const values: unknown[] = []
  const app = application({ transactionalIdPrefix: 'shop-' })
  app.listen({ topics: 'orders', transactional: true }, ({ value }) => void values.push(value))
  await app.start()
  await until(() => values.length > 0)
  assert.deepEqual(values, [1])
  assert.equal(
    (await client.admin().describeTransactions(['shop-10'])).one('shop-10').state,
    'Ongoing',
  )
})
