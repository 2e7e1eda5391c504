// A program of a project that has installed several packages: scripts/pack-check.ts compiles it
// there under each module resolution, and runs it. Each package has a client of its own, so their
// types and classes must fit each other.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

import { KafkaClientError } from '@samsa/client'
import type { Consumer, Producer, Kafka } from '@samsa/client'
import { Kafka as KafkaJs } from '@samsa/kafkajs'
import { jsonSchema, SchemaRegistryClient, TypedKafka } from '@samsa/serde'
import { sql, SqlClient, SqlSource } from '@samsa/sql-client'
import { Serdes, StreamsBuilder, TopologyTestDriver } from '@samsa/streams'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'

function ofClient(kafka: Kafka): { readonly producer: Producer; readonly consumer: Consumer } {
  return {
    producer: kafka.producer(),
    consumer: kafka.consumer({ groupId: 'readers', autoOffsetReset: 'earliest' }),
  }
}

/** The broker loads its validation from a file of its own. */
async function checkSchemas(): Promise<void> {
  const topics = { counts: { value: jsonSchema<number>({ type: 'integer' }) } }
  const broker = await startKafka({
    topics,
    config: { 'schema.validation.value.counts': 'payload' },
  })
  const registry = new SchemaRegistryClient({ url: broker.registryUrl })
  const producer = new TypedKafka(broker.client(), registry, topics, { validate: false }).producer()
  await producer.send({ topic: 'counts', value: 1 })
  const [record] = await broker.records('counts')
  if (record?.value.toFixed() !== '1') throw new Error('the test broker ignores the topic map')
  const rejected = await producer
    // @ts-expect-error: not a number
    .send({ topic: 'counts', value: 'one' })
    .catch((error: unknown) => error)
  await broker.close()
  if (!String(rejected).includes('must be integer'))
    throw new Error(`the broker's validation gives ${String(rejected)}`)
}

function checkStreams(): void {
  const builder = new StreamsBuilder()
  const lengths = builder
    .stream('words')
    .join(builder.table('endings'), (word, ending) => (word + ending).length)
  lengths.to('lengths', { value: Serdes.long })
  // @ts-expect-error: a number needs a serde
  void (() => lengths.to('lengths'))
  const driver = new TopologyTestDriver(builder.build())
  driver.createInputTopic('endings').pipeInput('k', 's')
  driver.createInputTopic('words').pipeInput('k', 'lamp')
  if (driver.createOutputTopic('lengths', { value: Serdes.long }).readValue() !== 5)
    throw new Error('the join has a wrong result')
}

/** The server of the test broker has its own copy of the library's classes. */
async function checkSql(): Promise<void> {
  const broker = await startKafka({ sql: true })
  const client = new SqlClient({ url: broker.sqlUrl })
  await client.execute(`CREATE STREAM prices (price DECIMAL(4, 2))
    WITH (kafka_topic = 'prices', value_format = 'JSON', partitions = 1)`)
  const prices = new SqlSource('PRICES', { PRICE: 'DECIMAL(4, 2)' })
  // @ts-expect-error: a decimal is no boolean
  void (() => client.insert(prices, [{ PRICE: true }]))
  await client.insert(prices, [{ PRICE: '1.5' }])
  const options = { columns: prices.columns, properties: { 'auto.offset.reset': 'earliest' } }
  const first = await client.query(sql`SELECT * FROM ${prices} EMIT CHANGES`, options).next()
  if (first.value?.PRICE?.negate().toString() !== '-1.50') throw new Error('the price is wrong')
  await broker.close()
}

async function main(): Promise<void> {
  checkStreams()
  await checkSchemas()
  await checkSql()
  const folder = mkdtempSync(join(tmpdir(), 'samsa-together-'))
  const broker: TestKafka = await startKafka({ topics: ['orders'], dataDirectory: folder })
  await broker.produce('orders', 'table')
  // Recovery runs in a worker thread, which loads files of the package by itself.
  await broker.restart({ crash: true })
  const { producer, consumer } = ofClient(broker.client())
  await producer.send({ topic: 'orders', value: 'lamp' })
  const later = new KafkaJs({ brokers: [broker.bootstrapServers], logLevel: 0 }).producer()
  await later.connect()
  await later.send({ topic: 'orders', messages: [{ value: 'chair' }] })
  await later.disconnect()

  consumer.subscribe(['orders'])
  const values: string[] = []
  for await (const record of consumer) if (values.push(String(record.value)) === 3) break
  const rejected = await producer
    .send({ topic: 'not a name', value: '' })
    .catch((error: unknown) => error)
  await Promise.all([producer.close(), consumer.close()])
  await broker.close()
  rmSync(folder, { recursive: true })

  const isShared =
    rejected instanceof KafkaClientError &&
    rejected instanceof Error &&
    !(new Error('') instanceof KafkaClientError)
  console.log(`${values.join(' ')}, errors ${isShared ? 'are' : 'are not'} shared`)
}

void main()
