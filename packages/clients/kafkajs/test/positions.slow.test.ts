// Tests where a consumer continues after its position has moved.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { Kafka } from '../src/index.ts'

const TOPIC = 'orders'

/** The member whose `clientId` is first in the alphabet gets the partition. */
async function member(address: string, clientId: string, fromBeginning: boolean) {
  const kafka = new Kafka({ brokers: [address], clientId, logLevel: 0 })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 20, heartbeatInterval: 50 })
  await consumer.subscribe({ topic: TOPIC, fromBeginning })
  return Object.assign(consumer, { [Symbol.asyncDispose]: () => consumer.disconnect() })
}

for (const { autoCommit, offset, expected } of [
  { autoCommit: false, offset: '1', expected: ['c', 'b', 'c', 'd'] },
  { autoCommit: true, offset: '-2', expected: ['c', 'a', 'b', 'c', 'd'] },
]) {
  test(`a seek to ${offset} outlasts a rebalance, with autoCommit ${autoCommit}`, async () => {
    await using broker = await startKafka({ topics: [TOPIC] })
    await broker.produce(TOPIC, ['a', 'b', 'c'])
    await using first = await member(broker.bootstrapServers, 'first', false)
    await using second = await member(broker.bootstrapServers, 'second', false)
    const seen: string[] = []
    await first.run({
      autoCommit,
      eachMessage: async ({ message }) => void seen.push(String(message.value)),
    })
    first.seek({ topic: TOPIC, partition: 0, offset: '2' })
    await until(() => seen.length === 1, 'the last message')
    first.on(first.events.REBALANCING, () => first.seek({ topic: TOPIC, partition: 0, offset }))
    await second.run({ eachMessage: () => Promise.resolve() })
    // Without the seek, the consumer needs this time to find the end.
    await sleep(200)
    await broker.produce(TOPIC, ['d'])
    await until(() => seen.includes('d'), 'the new message')
    assert.deepEqual(seen, expected)
  })
}

test('a seek is dropped when another member gets the partition', async () => {
  await using broker = await startKafka({ topics: [TOPIC] })
  await broker.produce(TOPIC, ['a', 'b'])
  await using first = await member(broker.bootstrapServers, 'first', true)
  await using second = await member(broker.bootstrapServers, 'second', true)
  const seen: string[] = []
  await second.run({ eachMessage: async ({ message }) => void seen.push(String(message.value)) })
  await broker.groups.caughtUp('g', TOPIC)
  const forget = second.on(second.events.REBALANCING, () => {
    second.seek({ topic: TOPIC, partition: 0, offset: '1' })
    forget()
  })
  await first.run({ eachMessage: () => Promise.resolve() })
  await broker.groups.caughtUp('g', TOPIC)
  await first.disconnect()
  await broker.produce(TOPIC, ['c'])
  await until(() => seen.includes('c'), 'the new message')
  assert.deepEqual(seen, ['a', 'b', 'c'])
})

for (const failure of ['throws', 'resolves nothing']) {
  test(`a handler that ${failure} skips no message of a topic that was created again`, async () => {
    await using broker = await startKafka({ topics: [TOPIC] })
    await broker.produce(TOPIC, ['old', 'old'])
    await using consumer = await member(broker.bootstrapServers, 'first', true)
    const seen: string[] = []
    let hasFailed = false
    await consumer.run({
      eachBatchAutoResolve: false,
      eachBatch: async ({ batch, resolveOffset }) => {
        const values = batch.messages.map(({ value }) => String(value))
        if (values.includes('a') && !hasFailed) {
          hasFailed = true
          if (failure === 'throws') throw new Error('the database is away')
          return
        }
        seen.push(...values)
        resolveOffset(batch.lastOffset())
      },
    })
    await broker.groups.caughtUp('g', TOPIC)
    await broker.deleteTopic(TOPIC)
    await broker.createTopic(TOPIC)
    await broker.produce(TOPIC, ['a', 'b', 'c'])
    await until(() => seen.includes('c'), 'the last message')
    assert.deepEqual(seen, ['old', 'old', 'a', 'b', 'c'])
  })
}

for (const [where, offset] of Object.entries({ before: '0', after: '100' })) {
  test(`a message that fails is retried when the position was ${where} the log`, async () => {
    await using broker = await startKafka({ topics: [{ name: TOPIC, partitions: 2 }] })
    await broker.produce(TOPIC, [
      { partition: 0, value: 'deleted' },
      { partition: 1, value: 'slow' },
    ])
    await broker
      .client()
      .admin()
      .deleteRecords([{ topic: TOPIC, partition: 0, beforeOffset: 1 }])
    await using consumer = await member(broker.bootstrapServers, 'first', false)
    const slow = Promise.withResolvers<void>()
    using _release = { [Symbol.dispose]: () => slow.resolve() }
    const seen: string[] = []
    await consumer.run({
      partitionsConsumedConcurrently: 2,
      eachMessage: async ({ partition, message }) => {
        const count = seen.push(String(message.value))
        // An idle consumer would resolve the gap as an empty batch.
        if (partition === 1) await slow.promise
        else if (count === 2) {
          slow.resolve()
          throw new Error('the database is away')
        }
      },
    })
    consumer.seek({ topic: TOPIC, partition: 1, offset: '0' })
    await until(() => seen.length === 1, 'the slow handler')
    consumer.seek({ topic: TOPIC, partition: 0, offset })
    let written = 0
    await until(async () => {
      await broker.produce(TOPIC, { partition: 0, value: String(written++) })
      return seen.length >= 3
    }, 'two messages after the reset')
    assert.equal(seen[2], seen[1])
  })
}

test('an offset that is resolved after its handler has returned still counts', async () => {
  await using broker = await startKafka({ topics: [TOPIC] })
  await broker.produce(TOPIC, ['a'])
  await using consumer = await member(broker.bootstrapServers, 'first', true)
  await consumer.run({
    autoCommit: false,
    eachBatchAutoResolve: false,
    eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary, uncommittedOffsets }) => {
      await commitOffsetsIfNecessary(uncommittedOffsets())
      setImmediate(() => resolveOffset(batch.lastOffset()))
    },
  })
  await broker.groups.caughtUp('g', TOPIC)
})
