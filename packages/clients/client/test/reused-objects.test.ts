// The program changes an object that it has given to the client, or received from it.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'

const broker = await startKafka({ topics: ['plain', 'serialized', 'orders'] })
const kafka = broker.client()
after(async () => {
  await kafka.close()
  await broker.close()
})

for (const [topic, config] of Object.entries({
  plain: {},
  serialized: { valueSerializer: (bytes: Uint8Array) => bytes },
}))
  test(`a send that waits for metadata has the record as it was: ${topic}`, async () => {
    const producer = kafka.producer(config)
    const header = { key: 'n', value: '' }
    const record = { topic, key: '', value: Buffer.alloc(1), headers: [header] }
    const sent = ['0', '1'].map((text) => {
      record.key = header.value = text
      record.value.write(text)
      return producer.send(record)
    })
    await Promise.all(sent)
    assert.deepEqual(
      (await broker.records(topic)).map(({ key, value, headers }) => [key, value, headers['n']]),
      [
        ['0', '0', '0'],
        ['1', '1', '1'],
      ],
    )
  })

test('a commit that waits has the offset as it was', async () => {
  const consumer = kafka.consumer({ groupId: 'commits' })
  const position = { topic: 'orders', partition: 0, offset: 1 }
  const committed = consumer.commitSync([position])
  position.offset = 2
  await committed
  assert.equal((await consumer.committed([position])).get('orders-0')?.offset, 1)
})

test('a retry has the value and the headers that the record had', async () => {
  await broker.produce('orders', '{"cents":400}')
  const consumer = kafka.consumer<unknown, { cents: number }>({
    groupId: 'retries',
    autoOffsetReset: 'earliest',
    valueDeserializer: (bytes) => JSON.parse(String(bytes)),
  })
  consumer.subscribe('orders')
  const seen: number[][] = []
  const run = consumer.run({
    retries: 1,
    retryBackoff: { firstMs: 1, largestMs: 1 },
    eachRecord({ value, headers }) {
      seen.push([(value.cents += 50), Array.prototype.push.call(headers, { key: 'a' })])
      throw new Error('the bank is closed')
    },
  })
  await assert.rejects(run.finished, /closed/)
  assert.deepEqual(seen, [
    [450, 1],
    [450, 1],
  ])
})

test('the handle of a transaction that has ended does not write into the next', async () => {
  await broker.createTopic('paid')
  const producer = kafka.producer({ transactionalId: 'pay' })
  const ended = await producer.transaction(async (transaction) => transaction)
  await producer.transaction(async () => {
    await assert.rejects(ended.send({ topic: 'paid', value: 'late' }), /has already ended/)
  })
  const withoutOffsets = producer.transaction(async (transaction) => {
    await transaction.send({ topic: 'paid', value: 'half' })
    void transaction.sendOffsets([{ topic: 'orders' }] as never, {
      groupId: 'g',
      generationId: -1,
      memberId: '',
    })
  })
  await assert.rejects(withoutOffsets, TypeError)
  assert.deepEqual(await broker.records('paid', { isolation: 'read_committed' }), [])
})
