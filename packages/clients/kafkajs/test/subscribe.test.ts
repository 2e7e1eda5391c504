import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import kafkajs from 'kafkajs'
import * as ours from '../src/index.ts'

process.env['KAFKAJS_LOG_LEVEL'] = 'NOTHING'

test('subscribe rejects for a missing or invalid topic, as in kafkajs', async () => {
  await using broker = await startKafka({ topics: ['orders'] })
  for (const { Kafka } of [kafkajs, ours]) {
    const kafka = new Kafka({ brokers: [broker.bootstrapServers] })
    const consumer = kafka.consumer({ groupId: 'g', allowAutoTopicCreation: false })
    try {
      await consumer.subscribe({ topic: 'orders' })
      for (const [topic, type] of [
        ['missing', 'UNKNOWN_TOPIC_OR_PARTITION'],
        ['a b', 'INVALID_TOPIC_EXCEPTION'],
      ] as const)
        await assert.rejects(consumer.subscribe({ topics: ['orders', topic] }), {
          name: 'KafkaJSProtocolError',
          type,
        })
    } finally {
      await consumer.disconnect()
    }
  }
})
