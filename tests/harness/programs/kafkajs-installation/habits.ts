// What programs do with kafkajs's types, besides assigning one to another.
import { KafkaJSTimeout, logLevel } from 'kafkajs'
import type { CompressionTypes, KafkaConfig, LogEntry } from 'kafkajs/types'
import type { Consumer, ProducerRecord } from 'kafkajs/types/index'

export function change(config: KafkaConfig, record: ProducerRecord, gzip: CompressionTypes.GZIP) {
  config.ssl = true
  config.logLevel = Number(process.env.LEVEL ?? logLevel.INFO)
  record.compression = gzip
  record.messages.push({ value: 'more' })
  for (const message of record.messages) (message.headers ??= {}).source = 'shop'
}

export function observe(consumer: Consumer, { log }: LogEntry) {
  for (const name of Object.values(consumer.events))
    consumer.on(name, ({ payload }) => console.log(payload.groupId, log.error.length))
  throw new KafkaJSTimeout()
}
