import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import original from 'kafkajs'
import { Kafka } from '../src/index.ts'

const TOPIC = 'orders'

async function subscribed(address: string, Client = Kafka, retry = {}) {
  const kafka = new Client({ brokers: [address], logLevel: 0 })
  const consumer = kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 20, retry })
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true })
  return Object.assign(consumer, { [Symbol.asyncDispose]: () => consumer.disconnect() })
}

for (const [library, Client] of Object.entries({
  kafkajs: original.Kafka as unknown as typeof Kafka,
  samsa: Kafka,
})) {
  for (const pauses of [false, true]) {
    test(`${library}: a final error of a concurrent handler${pauses ? ' that pauses' : ''} is not retried`, async () => {
      await using broker = await startKafka({ topics: [TOPIC] })
      await broker.produce(TOPIC, ['a'])
      await using consumer = await subscribed(broker.bootstrapServers, Client)
      const restarts: boolean[] = []
      consumer.on(consumer.events.CRASH, ({ payload }) => restarts.push(payload.restart))
      let calls = 0
      await consumer.run({
        partitionsConsumedConcurrently: 2,
        eachMessage: async ({ pause }) => {
          calls++
          if (pauses) pause()
          await sleep(10)
          throw new TypeError('a bug')
        },
      })
      await until(() => restarts.length > 0, 'the crash')
      assert.deepEqual({ calls, restarts }, { calls: 1, restarts: [false] })
    })
  }

  for (const partitionsConsumedConcurrently of [1, 3]) {
    for (const hasTraffic of [false, true]) {
      test(`${library}: a message that always fails uses up its retries, ${partitionsConsumedConcurrently} at a time${hasTraffic ? ', while others succeed' : ''}`, async () => {
        await using broker = await startKafka({ topics: [{ name: TOPIC, partitions: 2 }] })
        await broker.produce(TOPIC, { partition: 0, value: 'bad' })
        await using consumer = await subscribed(broker.bootstrapServers, Client, {
          retries: 3,
          initialRetryTime: 30,
          restartOnFailure: async () => false,
        })
        const crashes: string[] = []
        consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload.error.name))
        let attempts = 0
        await consumer.run({
          partitionsConsumedConcurrently,
          eachMessage: async ({ partition }) => {
            if (partition === 1) return
            attempts++
            if (hasTraffic) await broker.produce(TOPIC, { partition: 1, value: 'good' })
            throw new Error('it cannot be stored')
          },
        })
        await until(() => crashes.length > 0 || attempts > 10, 'the crash')
        assert.deepEqual(
          { attempts, crashes },
          { attempts: 4, crashes: ['KafkaJSNumberOfRetriesExceeded'] },
        )
      })
    }
  }
}

// kafkajs accepts this call too, but then often fails on a connection that it has just closed.
test('a listener of CRASH may run a consumer that does not restart', async () => {
  await using broker = await startKafka({ topics: [TOPIC] })
  await broker.produce(TOPIC, ['a', 'b'])
  await using consumer = await subscribed(broker.bootstrapServers)
  const seen: string[] = []
  consumer.on(consumer.events.CRASH, () => {
    void consumer.run({
      eachMessage: async ({ message }) => void seen.push(String(message.value)),
    })
  })
  await consumer.run({ eachMessage: () => Promise.reject(new TypeError('a bug')) })
  await until(() => seen.length >= 2, 'the second run has both messages')
  assert.deepEqual(seen, ['a', 'b'])
})

test('a partition gets its retries back when its batch succeeds', async () => {
  await using broker = await startKafka({ topics: [TOPIC] })
  const retry = { retries: 1, initialRetryTime: 10, restartOnFailure: async () => false }
  await using consumer = await subscribed(broker.bootstrapServers, Kafka, retry)
  let [attempts, crashes] = [0, 0]
  consumer.on(consumer.events.CRASH, () => crashes++)
  await consumer.run({
    eachMessage: async () => {
      if (++attempts % 2 === 1) throw new Error('the first attempt fails')
    },
  })
  for (const expected of [2, 4]) {
    await broker.produce(TOPIC, 'a')
    await until(() => attempts === expected || crashes > 0, 'the retry')
  }
  assert.deepEqual({ attempts, crashes }, { attempts: 4, crashes: 0 })
})
