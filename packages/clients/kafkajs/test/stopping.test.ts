// The program runs on kafkajs 2.2.4 and on this package, with the same assertions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import original from 'kafkajs'
import { Kafka } from '../src/index.ts'

for (const [library, Client] of Object.entries({
  kafkajs: original.Kafka as unknown as typeof Kafka,
  samsa: Kafka,
})) {
  test(
    `${library}: the last handler may use a consumer that stops, and its pause ends with the run`,
    { timeout: 60_000 },
    async () => {
      const topic = 'orders'
      await using broker = await startKafka({ topics: [topic] })
      await broker.produce(topic, ['a', 'b'])
      const consumer = new Client({ brokers: [broker.bootstrapServers], logLevel: 0 }).consumer({
        groupId: 'g',
        maxWaitTimeInMs: 20,
      })
      await using _closing = { [Symbol.asyncDispose]: () => consumer.disconnect() }
      await consumer.subscribe({ topic, fromBeginning: true })
      const stopped = Promise.withResolvers<void>()
      const finished: string[] = []
      let resume = (): void => undefined
      await consumer.run({
        eachMessage: async ({ message, pause }) => {
          resume = pause()
          stopped.resolve(consumer.stop())
          await turn()
          await consumer.run({ eachMessage: async () => void finished.push('ignored') })
          await consumer.commitOffsets([{ topic, partition: 0, offset: '1' }])
          consumer.resume([{ topic }])
          consumer.pause([{ topic }])
          finished.push(String(message.value))
        },
      })
      await stopped.promise
      assert.deepEqual(finished, ['a'])
      resume()
      assert.throws(() => consumer.resume([{ topic }]), /consumer#run must be called first/)

      await consumer.run({
        eachMessage: async ({ message }) => void finished.push(String(message.value)),
      })
      assert.deepEqual(consumer.paused(), [])
      await until(() => finished.length > 1, 'the second run has a message')
      assert.deepEqual(finished, ['a', 'b'])
    },
  )
}
