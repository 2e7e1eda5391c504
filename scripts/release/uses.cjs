// A use of each package, in a project that has installed it from a registry. `api` has its exports, by `require` or by `import`.
// KAFKA and REGISTRY are the addresses of a broker and a schema registry. A package that is missing here is only loaded.
const assert = require('node:assert/strict')
const { randomUUID } = require('node:crypto')
const { setTimeout: sleep } = require('node:timers/promises')

const { KAFKA: bootstrapServers, REGISTRY: url } = process.env
const topic = randomUUID()

async function exchange(kafka) {
  // The native codecs are optional dependencies, which the client looks for after half a megabyte.
  const value = 'lamp '.repeat(150_000)
  for (const compressionType of ['lz4', 'snappy', 'zstd']) await kafka.producer({ compressionType }).send({ topic, value })
  const consumer = kafka.consumer({ valueDeserializer: 'string' })
  consumer.assign([{ topic, partition: 0, offset: 0 }])
  assert.deepEqual(await Array.fromAsync(consumer.records({ untilEnd: true }), (record) => record.value === value), [true, true, true])
  await kafka.close()
}

async function startWorker(connect) {
  const converters = { 'key.converter': 'StringConverter', 'value.converter': 'StringConverter' }
  const properties = {
    ...converters,
    'bootstrap.servers': bootstrapServers,
    listeners: 'http://127.0.0.1:0',
    'offset.storage.file.filename': '',
  }
  return await connect.startWorker({ mode: 'standalone', properties })
}

exports['@samsa/client'] = ({ Kafka }) => exchange(new Kafka({ bootstrapServers }))

exports['@samsa/testing'] = async ({ startKafka }) => {
  const kafka = await startKafka({ dataDirectory: topic })
  await exchange(kafka.client())
  // Recovery runs in a worker thread.
  await kafka.restart({ crash: true })
  assert.equal((await kafka.records(topic)).length, 3)
  await kafka.close()
}

exports['@samsa/kafkajs'] = async ({ Kafka }) => {
  const producer = new Kafka({ brokers: [bootstrapServers], logLevel: 0 }).producer()
  await producer.connect()
  const [{ baseOffset }] = await producer.send({ topic, messages: [{ value: 'lamp' }] })
  assert.equal(baseOffset, '0')
  await producer.disconnect()
}

exports['@samsa/listeners'] = async ({ KafkaApplication }) => {
  const app = new KafkaApplication({
    client: { bootstrapServers },
    groupId: topic,
    topics: [{ name: topic }],
    replyTopic: `${topic}-replies`,
  })
  app.listen({ topics: topic, replyTo: true }, ({ value }) => value * 2)
  await app.start()
  assert.equal((await app.template.request({ topic, value: 21 }, { timeoutMs: 120_000 })).value, 42)
  await app.close()
}

exports['@samsa/nestjs'] = async ({ KafkaModule, KafkaTemplate }) => {
  const module = KafkaModule.forRoot({ client: { bootstrapServers }, topics: [{ name: topic }] })
  const app = await require('@nestjs/core').NestFactory.createApplicationContext(module, { logger: ['error'] })
  assert.equal((await app.get(KafkaTemplate).send({ topic, value: 'lamp' })).offset, 0)
  await app.close()
}

exports['@samsa/serde'] = async ({ SchemaRegistryClient, avro, jsonSchema, protobuf, schemaSerializer, schemaDeserializer }) => {
  const registry = new SchemaRegistryClient({ url })
  const schemas = [
    avro({ type: 'record', name: 'Order', fields: [{ name: 'item', type: 'string' }] }),
    jsonSchema({ type: 'object', properties: { item: { type: 'string' } } }),
    protobuf('syntax = "proto3"; message Order { string item = 1; }'),
  ]
  for (const schema of schemas) {
    const context = { topic: randomUUID(), isKey: false, headers: [] }
    const bytes = Buffer.from(await schemaSerializer(registry, schema)({ item: 'lamp' }, context))
    const deserialize = schemaDeserializer(registry, schema)
    await deserialize.prepare(bytes, context)
    assert.equal(deserialize(bytes, context).item, 'lamp')
  }
}

/** The topic `words` has one record. */
exports['@samsa/streams'] = async ({ KafkaStreams, StreamsBuilder }) => {
  const { promise: counted, resolve } = Promise.withResolvers()
  const builder = new StreamsBuilder()
  const words = builder.stream('words').groupBy((_key, word) => word)
  words
    .count({ store: 'counts', caching: false })
    .toStream()
    .foreach((word, count) => resolve(`${word} ${count}`))
  const streams = new KafkaStreams(builder.build(), { applicationId: topic, bootstrapServers, stateDir: 'state' })
  await streams.start()
  assert.equal(await Promise.race([counted, streams.stopped()]), 'lamp 1')
  await streams.close()
}

exports['@samsa/connect'] = async (connect) => {
  const { existsSync, readFileSync } = require('node:fs')
  const worker = await startWorker(connect)
  await worker.putConnector(topic, { 'connector.class': 'FileStreamSink', topics: 'words', file: topic })
  while (!existsSync(topic) || readFileSync(topic, 'utf8') !== 'lamp\n') {
    assert.doesNotMatch(JSON.stringify(worker.status(topic) ?? ''), /FAILED/)
    await sleep(100)
  }
  await worker.stop()
}

/** A worker finds the plugin without a setting. */
exports.plugin = async (api) => {
  const classes = Object.values(api)
    .flat()
    .flatMap((each) => (['source', 'sink'].includes(each?.kind) ? [each.className] : []))
  assert.notDeepEqual(classes, [])
  const worker = await startWorker(require('@samsa/connect'))
  const found = await (await fetch(`${worker.url}/connector-plugins`)).json()
  for (const name of classes)
    assert.ok(
      found.some((each) => each.class === name),
      `the worker has not found ${name}`,
    )
  await worker.stop()
}
