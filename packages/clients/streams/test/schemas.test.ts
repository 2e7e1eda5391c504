import assert from 'node:assert/strict'
import { after, test } from 'node:test'

import {
  avro,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerde,
  schemaSerializer,
  streamSerdes,
} from '@samsa/serde'
import { startKafka } from '@samsa/testing'

import {
  KafkaStreams,
  QueryableStores,
  Serdes,
  StreamsBuilder,
  TopologyTestDriver,
} from '../src/index.ts'

const kafka = await startKafka({ registry: true, topics: ['left', 'right', 'out', 'rows'] })
after(() => kafka.close())
const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
const schema = (name: string) =>
  avro<{ text: string }>({ type: 'record', name, fields: [{ name: 'text', type: 'string' }] })
const serde = () => schemaSerde(registry, schema('Text'))

function topology() {
  const builder = new StreamsBuilder()
  const right = builder.table('right', { value: serde(), store: 'right' })
  builder
    .table('left', { value: serde(), store: 'left' })
    .join(
      right,
      ({ text }) => text,
      (_left, found) => found,
      { name: 'fk', value: serde() },
    )
    .groupBy((_key, value) => [value, value], { key: serde(), value: serde() })
    .reduce(
      (_old, added) => added,
      (old) => old,
    )
    .suppress({ untilTimeLimitMs: 0 })
    .toStream(({ text }) => text)
    .to('out')
  return builder.build()
}

test("schemas work in stores, buffers and repartition topics, under Java's subjects", async () => {
  using driver = new TopologyTestDriver(topology())
  const out = driver.createOutputTopic('out', { value: serde() })
  driver.createInputTopic('right', { value: serde() }).pipeInput('r', { text: 'found' })
  driver.createInputTopic('left', { value: serde() }).pipeInput('l', { text: 'r' })
  await driver.settle()
  assert.deepEqual(out.readKeyValuesToList(), [['found', { text: 'found' }]])
  const subjects = await registry.subjects()
  for (const subject of [
    'test-left-changelog-value',
    'test-fk-subscription-registration-topic-vh-value',
  ])
    assert.ok(subjects.includes(subject), subject)
})

test('a task loads the schemas of a foreign-key join before its first record', async () => {
  const producer = kafka
    .client()
    .producer({ valueSerializer: schemaSerializer(registry, schema('Text')) })
  await producer.send({ topic: 'left', key: 'l', value: { text: 'r' } })
  await producer.send({ topic: 'right', key: 'r', value: { text: 'found' } })
  const config = {
    applicationId: 'app',
    bootstrapServers: kafka.bootstrapServers,
    statestoreCacheMaxBytes: 0,
    defaultDslStore: 'in_memory',
  } as const
  await using streams = new KafkaStreams(topology(), config)
  await streams.start()
  const [first] = await kafka.records('out', { atLeast: 1, timeoutMs: 60_000 })
  assert.equal(first?.key, 'found')
})

test('a schema id in a header is read, and is not passed on to bytes of another schema', async () => {
  const builder = new StreamsBuilder()
  builder
    .stream('in', { value: serde() })
    .to('other', { value: schemaSerde(registry, schema('Other')) })
  using driver = new TopologyTestDriver(builder.build())
  const context = { topic: 'in', isKey: false, headers: [{ key: 'kept', value: null }] }
  const bytes = await schemaSerializer(registry, schema('Text'), { schemaIdLocation: 'header' })(
    { text: 'a' },
    context,
  )
  const out = driver.createOutputTopic('other', { value: schemaSerde(registry, schema('Other')) })
  driver.createInputTopic('in', { value: Serdes.bytes }).pipeInput('k', bytes, 0, context.headers)
  await driver.settle()
  assert.deepEqual(out.readRecord(), {
    key: 'k',
    value: { text: 'a' },
    timestamp: 0,
    headers: [{ key: 'kept', value: null }],
  })
})

test('a dead letter keeps the header with its schema id', async () => {
  const builder = new StreamsBuilder()
  builder.stream('in', { value: serde() }).foreach(() => assert.fail('rejected'))
  using driver = new TopologyTestDriver(builder.build(), {
    processingExceptionHandler: 'continue',
    errorsDeadLetterQueueTopicName: 'dead',
  })
  const context = { topic: 'in', isKey: false, headers: [] }
  const bytes = await schemaSerializer(registry, schema('Text'), { schemaIdLocation: 'header' })(
    { text: 'a' },
    context,
  )
  driver.createInputTopic('in', { value: Serdes.bytes }).pipeInput('k', bytes, 0, context.headers)
  await driver.settle()
  const { value, headers } = driver.createOutputTopic('dead', { value: Serdes.bytes }).readRecord()
  assert.deepEqual(
    await schemaDeserializer(registry).read(value, { topic: 'dead', isKey: false, headers }),
    { text: 'a' },
  )
})

test('the exception handler can skip a malformed list of values with schemas', async () => {
  const builder = new StreamsBuilder()
  builder.stream('in', { value: Serdes.list(serde()) }).foreach(() => assert.fail('unreadable'))
  using driver = new TopologyTestDriver(builder.build(), {
    deserializationExceptionHandler: 'continue',
    errorsDeadLetterQueueTopicName: 'dead',
  })
  driver.createInputTopic('in').pipeInput('k', 'no list')
  await driver.settle()
  assert.equal(driver.createOutputTopic('dead').readValue(), 'no list')
})

test('schema ids are written to headers in topics, and before the payload in stores', async () => {
  const value = schemaSerde(registry, schema('Text'), { schemaIdLocation: 'header' })
  const builder = new StreamsBuilder()
  builder.stream('in', { value }).repartition().toTable({ store: 'latest' }).toStream().to('copy')
  using driver = new TopologyTestDriver(builder.build())
  driver.createInputTopic('in', { value }).pipeInput('k', { text: 'a' })
  await driver.settle()
  const { value: bytes, headers } = driver
    .createOutputTopic('copy', { value: Serdes.bytes })
    .readRecord()
  assert.deepEqual(
    [bytes, headers.map(({ key }) => key)],
    [Buffer.from('\x02a'), ['__value_schema_id']],
  )
  assert.deepEqual(
    await schemaDeserializer(registry).read(bytes, { topic: 'copy', isKey: false, headers }),
    { text: 'a' },
  )
  assert.deepEqual(driver.getKeyValueStore('latest').get('k'), { text: 'a' })
})

test('a table is restored from its input topic if the schema ids are in headers', async () => {
  const valueSerializer = schemaSerializer(registry, schema('Text'), { schemaIdLocation: 'header' })
  const sent = await kafka
    .client()
    .producer({ valueSerializer })
    .send({ topic: 'rows', key: 'k', value: { text: 'kept' } })
  for (const run of ['processed', 'restored']) {
    const builder = new StreamsBuilder()
    builder.table('rows', { value: serde(), store: 'rows', inMemory: true })
    await using streams = new KafkaStreams(builder.build({ topologyOptimization: 'all' }), {
      applicationId: 'rows',
      bootstrapServers: kafka.bootstrapServers,
    })
    await streams.start()
    const row = await streams.lookUp(QueryableStores.keyValue('rows').key('k'), {
      positionBound: [sent],
      timeoutMs: 60_000,
    })
    assert.deepEqual(row, { text: 'kept' }, run)
  }
})

test('the driver takes the names and serdes of a topic map', async () => {
  const map = {
    notes: { key: 'integer', value: schema('Note') },
    echoes: { key: schema('Echo'), value: 'integer' },
  } as const
  const serdes = streamSerdes(registry, map)
  const builder = new StreamsBuilder()
  builder
    .stream('notes', serdes.notes)
    .map((key, value) => [value, key])
    .to('echoes', serdes.echoes)
  const built = builder.build()
  using driver = new TopologyTestDriver(built, { topics: streamSerdes(registry, map) })
  const notes = driver.createInputTopic('notes', { startMs: 5 })
  notes.pipeInput(7, { text: 'a' })
  assert.throws(() => driver.createOutputTopic('echoes').isEmpty(), /await driver.settle/)
  await driver.settle()
  const { key, value } = driver.createOutputTopic('echoes').readRecord()
  assert.deepEqual([key?.text, value?.toFixed()], ['a', '7'])

  // @ts-expect-error: a misspelt topic
  assert.throws(() => driver.createOutputTopic('echos'), /no topic echos, only notes, echoes/)
  // @ts-expect-error: also with serdes
  assert.throws(() => driver.createInputTopic('nots', serdes.notes), /no topic nots/)
  // @ts-expect-error: a wrong value
  assert.throws(() => notes.pipeInput(7, { text: 1 }), /text/)
  // @ts-expect-error: schemas are no serdes
  assert.throws(() => new TopologyTestDriver(built, { topics: map }), /streamSerdes/)
})

test('the values of a topic with tombstones may be null', () => {
  const serdes = streamSerdes(registry, {
    notes: { value: schema('Note'), tombstones: true },
    copies: { value: schema('Note'), tombstones: true },
  })
  const builder = new StreamsBuilder()
  const notes = builder.stream('notes', serdes.notes)
  notes.to('copies', serdes.copies)
  // @ts-expect-error: it may be null
  notes.filter((_key, { text }) => text === 'a')
})

test('a sink writes no null that the topic map forbids', async () => {
  const serdes = streamSerdes(registry, {
    strict: { key: schema('Id'), value: schema('Note') },
    deletable: { value: schema('Note'), tombstones: true },
  })
  const write = async (topic: string, key: { text: string } | null, value: typeof key) => {
    const builder = new StreamsBuilder()
    builder
      .stream('in')
      .map(() => [key, value])
      .to(topic, serdes.strict)
    using driver = new TopologyTestDriver(builder.build())
    driver.createInputTopic('in').pipeInput('k', 'v')
    await driver.settle()
  }
  const text = { text: 'a' }
  await assert.rejects(write('strict', text, null), /does not allow tombstones for strict/)
  await assert.rejects(write('strict', null, text), /the key is missing/)
  for (const topic of ['deletable', 'unmapped']) await write(topic, text, null)
})

test('rules run where a record is written to a topic or read from it, and not in stores', async () => {
  const domainRules = [
    {
      name: 'short',
      kind: 'CONDITION',
      mode: 'WRITE',
      type: 'CEL',
      expr: 'size(message.text) < 8',
    },
    { name: 'written', mode: 'WRITE', type: 'CEL_FIELD', expr: "value + 'w'" },
    { name: 'read', mode: 'READ', type: 'CEL_FIELD', expr: "value + 'r'" },
  ] as const
  const ruled = { schema: JSON.stringify(schema('Text').schema), ruleSet: { domainRules } }
  for (const topic of ['names', 'calls', 'greetings'])
    await registry.register(`${topic}-value`, ruled)
  const builder = new StreamsBuilder()
  const names = builder.globalTable('names', { value: serde(), store: 'names' })
  builder
    .stream('calls', { value: serde() })
    .join(
      names,
      (key) => key,
      (call, name) => ({ text: call.text + name.text }),
    )
    .to('greetings', { value: serde() })
  using driver = new TopologyTestDriver(builder.build())
  const calls = driver.createInputTopic('calls', { value: serde() })
  const greetings = driver.createOutputTopic('greetings', { value: serde() })
  driver.createInputTopic('names', { value: serde() }).pipeInput('k', { text: 'N' })
  calls.pipeInput('k', { text: 'C' })
  await driver.settle()
  assert.deepEqual(greetings.readValue(), { text: 'CwrNwrwr' })
  await assert.rejects(async () => {
    calls.pipeInput('k', { text: 'CCC' })
    await driver.settle()
  }, /rule short failed/)
})
