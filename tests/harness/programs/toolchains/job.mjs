// One word passes through all five libraries. See tests/ecosystem/client/toolchains.ts.
import { Kafka } from '@samsa/client'
import { Kafka as KafkaJs } from '@samsa/kafkajs'
import { KafkaApplication } from '@samsa/listeners'
import {
  avro,
  defineTopics,
  jsonSchema,
  protobuf,
  SchemaRegistryClient,
  TypedKafka,
} from '@samsa/serde'
import { KafkaStreams, Serdes, StreamsBuilder } from '@samsa/streams'

const { BOOTSTRAP: bootstrapServers, REGISTRY, JOB, FOLDER } = process.env

export async function runJob() {
  const [words, loud, counts] = ['words', 'loud', 'counts'].map((name) => `${JOB}-${name}`)
  const app = new KafkaApplication({
    client: { bootstrapServers },
    groupId: JOB,
    topics: [words, loud, counts].map((name) => ({ name })),
  })
  app.listen({ topics: words, retryTopics: { delayMs: 10 } }, async ({ value }, { attempt }) => {
    if (attempt === 1) throw new Error('not yet')
    await app.template.send({ topic: loud, key: value.toUpperCase(), value: 1 })
  })
  const counted = new Promise((resolve) =>
    app.listen({ topics: counts, groupId: counts }, ({ key, value }) =>
      resolve([key, value].join(' ')),
    ),
  )
  await app.start()

  const strings = { key: Serdes.string, value: Serdes.string }
  const builder = new StreamsBuilder()
  builder
    .stream(loud, strings)
    .groupByKey()
    .count()
    .toStream()
    .mapValues(String)
    .to(counts, strings)
  const streams = new KafkaStreams(builder.build(), {
    applicationId: `${JOB}-counter`,
    bootstrapServers,
    stateDir: `${FOLDER}/state`,
    commitIntervalMs: 100,
  })
  await streams.start()

  const producer = new KafkaJs({ brokers: [bootstrapServers], logLevel: 0 }).producer()
  await producer.connect()
  await producer.send({ topic: words, messages: [{ value: '"lamp"' }] })
  const text = await throughSchemas(await counted)
  await Promise.all([producer.disconnect(), streams.close(), app.close(), openTruststore()])
  return text
}

async function throughSchemas(text) {
  // A consumer warns if its heartbeat thread does not work.
  const warnings = []
  const kafka = new Kafka({ bootstrapServers, logger: { warn: (line) => warnings.push(line) } })
  const registry = new SchemaRegistryClient({ url: REGISTRY })
  const schemas = {
    snappy: avro({ type: 'record', name: 'Word', fields: [{ name: 'text', type: 'string' }] }),
    lz4: jsonSchema({ type: 'object', properties: { text: { type: 'string' } } }),
    zstd: protobuf('syntax = "proto3"; message Word { string text = 1; }'),
  }
  for (const [compressionType, value] of Object.entries(schemas)) {
    const topic = `${JOB}-${compressionType}`
    const typed = new TypedKafka(kafka, registry, defineTopics({ [topic]: { value } }))
    await typed.producer({ compressionType }).send({ topic, value: { text: text.padEnd(9000) } })
    for await (const record of typed.consumer([topic], {
      groupId: topic,
      autoOffsetReset: 'earliest',
      heartbeatThread: 'always',
    })) {
      text = record.value.text.trim()
      break
    }
  }
  await kafka.close()
  return warnings.find((line) => line.includes('No heartbeats')) ?? text
}

function openTruststore() {
  return new Kafka({
    bootstrapServers,
    securityProtocol: 'SSL',
    sslTruststoreType: 'PKCS12',
    sslTruststoreLocation: `${FOLDER}/trust.p12`,
    sslTruststorePassword: 'secret',
  })
    .producer()
    .close()
}
