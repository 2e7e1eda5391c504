import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { avro, defineTopics, SchemaRegistryClient, TypedKafka } from '@samsa/serde'
import { startKafka } from '../src/index.ts'

const RIDE = { type: 'record', name: 'Ride', fields: [{ name: 'cents', type: 'long' }] }
const topics = defineTopics({
  rides: { key: avro<number>('"int"'), value: avro<{ cents: bigint }>(RIDE) },
  notes: {
    value: avro<string>('"string"'),
    tombstones: true,
    options: { schemaIdLocation: 'header' },
  },
  counts: { value: 'integer' },
})
const kafka = await startKafka({ topics: { ...topics, rides: { ...topics.rides, partitions: 5 } } })
after(() => kafka.close())

test('records have the bytes and partitions of a typed producer', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  const ride = { key: 7, value: { cents: 99n } }
  await kafka.produce('rides', ride)
  await new TypedKafka(kafka.client(), registry, topics)
    .producer()
    .send({ topic: 'rides', ...ride })
  const [ours, theirs] = await kafka.records('rides')
  assert.deepEqual([ours?.key.toFixed(), ours?.value.cents], ['7', 99n])
  assert.deepEqual({ ...ours, offset: 1, timestampMs: 0 }, { ...theirs, timestampMs: 0 })
  assert.equal((await kafka.partition('rides', 4)).leader, 1)
})

test("a topic's options and tombstones apply", async () => {
  await kafka.produce('notes', [{ value: 'a' }, { key: 'k', value: null }])
  assert.deepEqual(
    (await kafka.records('notes')).map(({ value }) => value),
    ['a', null],
  )
  assert.equal((await kafka.raw.records('notes'))[0]?.value, '\x02a')
})

test('wrong topics and values neither compile nor run', async () => {
  // @ts-expect-error: a misspelt topic
  await assert.rejects(kafka.produce('ridse', []), /no topic ridse, only rides/)
  // @ts-expect-error: a misspelt topic
  await assert.rejects(kafka.records('ridse'), /no topic ridse, only rides/)
  // @ts-expect-error: a misspelt topic
  void (() => kafka.groups.caughtUp('billing', 'ridse'))
  // @ts-expect-error: a misspelt topic
  void (() => kafka.faults.notLeader({ topic: 'ridse' }))
  // @ts-expect-error: a key with a schema is required
  await assert.rejects(kafka.produce('rides', { value: { cents: 1n } }), /key is missing/)
  // @ts-expect-error: the value of another topic
  await assert.rejects(kafka.produce('counts', [{ value: 1 }, { value: 'a' }]))
  assert.deepEqual(await kafka.records('counts'), [])
  await kafka.raw.produce('counts', 'no number')
  await assert.rejects(kafka.records('counts'), /is not 4/)
})

test("without a map, an object is written with the topic's subject", async () => {
  await using plain = await startKafka({ registry: true })
  await plain.produce('rides', { value: { cents: 1 } })
  const registry = new SchemaRegistryClient({ url: plain.registryUrl })
  await registry.register('rides-value', { schema: JSON.stringify(RIDE) })
  await plain.produce('rides', [{ value: { cents: 1 } }, 'text'])
  await assert.rejects(plain.produce('rides', { value: { cents: 'x' } }), /rides-value: \$.cents/)
  assert.deepEqual(
    (await plain.records('rides')).map(({ value }) => value),
    ['{"cents":1}', '\0\0\0\0\x01\x02', 'text'],
  )
})
