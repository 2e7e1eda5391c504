// Tests the first messages of a group that starts at the end of a topic: it has no committed offset
// yet, but no message may be lost.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { Kafka } from '../src/index.ts'

for (const autoCommit of [true, false]) {
  test(
    `the first messages are read again after a crash of the consumer, ${autoCommit ? 'with' : 'without'} autoCommit`,
    { timeout: 60_000 },
    async () => {
      await using broker = await startKafka({ topics: [{ name: 't', partitions: 2 }] })
      const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 })
      const consumer = kafka.consumer({
        groupId: 'g',
        maxWaitTimeInMs: 50,
        retry: { retries: 0, initialRetryTime: 300 },
      })
      await consumer.subscribe({ topic: 't' })
      const seen: string[] = []
      const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve))
      await consumer.run({
        autoCommit,
        eachMessage: async ({ message }) => {
          seen.push(String(message.value))
          if (seen.length === 2) throw new Error('the database is away')
        },
      })
      // The offsets are known after the first fetch.
      await new Promise((resolve) => setTimeout(resolve, 300))
      await broker.produce('t', [{ value: 'first', partition: 0 }])
      await until(() => seen.length === 1, 'the first message')
      await broker.produce('t', [{ value: 'second', partition: 0 }])
      await crashed
      // Written while the consumer is stopped, to a partition without earlier messages.
      await broker.produce('t', [{ value: 'meanwhile', partition: 1 }])
      await until(
        () => seen.includes('meanwhile') && seen.filter((value) => value === 'second').length === 2,
        'all messages',
      )
      // Messages that were not committed are read again.
      assert.equal(seen.filter((value) => value === 'first').length, autoCommit ? 1 : 2)
      await consumer.disconnect()
    },
  )
}

test(
  'the first messages are not lost if a rebalance happens before a commit',
  { timeout: 60_000 },
  async () => {
    await using broker = await startKafka({ topics: [{ name: 't', partitions: 2 }] })
    const seen: string[] = []
    const member = async () => {
      const consumer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 }).consumer({
        groupId: 'g',
        maxWaitTimeInMs: 50,
        heartbeatInterval: 100,
      })
      await consumer.subscribe({ topic: 't' })
      await consumer.run({
        eachMessage: async ({ message }) => void seen.push(String(message.value)),
      })
      return consumer
    }
    const first = await member()
    await new Promise((resolve) => setTimeout(resolve, 300))
    const rebalancing = new Promise((resolve) => first.on(first.events.REBALANCING, resolve))
    const second = member()
    await rebalancing
    const offsets = async () =>
      (await broker.groups.offsets('g')).map(({ partition, offset }) => [partition, offset])
    await until(async () => (await offsets()).length === 2, 'both places are kept')
    assert.deepEqual(await offsets(), [
      [0, 0],
      [1, 0],
    ])
    await broker.produce('t', [
      { value: 'a', partition: 0 },
      { value: 'b', partition: 1 },
    ])
    await until(() => seen.length === 2, 'both messages')
    await Promise.all([first.disconnect(), second.then((joined) => joined.disconnect())])
  },
)
