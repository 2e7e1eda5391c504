// The id in a record must stand for the schema that its payload was written with. Most schemas here
// differ only in the order of two fields, so a mix-up swaps their values without an error.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { startKafka } from '@samsa/testing'
import {
  avro,
  jsonSchema,
  protobuf,
  rejectReadRules,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerde,
  schemaSerializer,
} from '../src/index.ts'
import type { SchemaDefinition, SerializerOptions } from '../src/index.ts'

const record = (name: string, types: Readonly<Record<string, string>>) => ({
  type: 'record',
  name,
  fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
})
const NET_FIRST = record('Price', { net: 'int', tax: 'int' })
const TAX_FIRST = record('Price', { tax: 'int', net: 'int' })
const PRICE = { net: 100, tax: 19 }

/** Each test has an empty registry, in which the first id of every context is 1. */
async function start(t: TestContext) {
  const broker = await startKafka({ registry: true })
  t.after(() => broker.close())
  const registry = new SchemaRegistryClient({ url: broker.registryUrl })
  const context = { topic: 't', isKey: false, headers: [] }
  return {
    registry,
    register: (subject: string, schema: object) =>
      registry.register(subject, { schema: JSON.stringify(schema) }),
    write: async (schema: SchemaDefinition, value: unknown, options?: SerializerOptions) =>
      await schemaSerializer(registry, schema, options)(value, context),
    read: (bytes: Buffer | null, schema?: SchemaDefinition, options?: SerializerOptions) =>
      schemaDeserializer(registry, schema, options).read(bytes, context),
  }
}

test('a serializer does not take the id that its schema has in another context', async (t) => {
  const { registry, register, write, read } = await start(t)
  await register('t-value', NET_FIRST)
  const { guid } = await register(':.staging:t-value', TAX_FIRST)
  for (const options of [{ autoRegisterSchemas: false }, { useSchemaGuid: guid }])
    await assert.rejects(write(avro(TAX_FIRST), PRICE, options), /no version of the subject/)
  assert.deepEqual(await read(await write(avro(TAX_FIRST), PRICE)), PRICE)
  assert.deepEqual(await registry.versions('t-value'), [1, 2])
})

test('a subject of another context stands in only for a serializer that does not register', async (t) => {
  const { registry, register, write, read } = await start(t)
  await register(':.linked:t-value', TAX_FIRST)
  const bytes = await write(avro(TAX_FIRST), PRICE, { autoRegisterSchemas: false })
  assert.deepEqual(await read(bytes), PRICE)
  await write(avro(TAX_FIRST), PRICE)
  assert.deepEqual(await registry.versions('t-value'), [1])
})

test("a reader with a record strategy does not look for ids in the topic's subject", async (t) => {
  const { register, write, read } = await start(t)
  await register(':.staging:t-value', TAX_FIRST)
  for (const subjectNameStrategy of ['record', 'topic-record'] as const) {
    const bytes = await write(avro(NET_FIRST), PRICE, { subjectNameStrategy })
    assert.deepEqual(await read(bytes, avro(NET_FIRST), { subjectNameStrategy }), PRICE)
  }
})

const PARTS = [NET_FIRST, TAX_FIRST].map((schema, index) => ({
  name: `Part${index}`,
  schema: record(`Part${index}`, { price: 'Price' }),
  references: [{ name: 'Price', schema }],
}))
const PAIR = record('Pair', { a: 'Part0', b: 'Part1', c: 'Price' })
const PRICES = { a: { price: PRICE }, b: { price: PRICE }, c: PRICE }

test('if references lead to two versions of an Avro type, the first is used everywhere', async (t) => {
  const { write, read } = await start(t)
  const bytes = await write(avro(PAIR, { references: PARTS }), PRICES)
  assert.deepEqual(await read(bytes), PRICES)
  // What a reader gets that knows only the first version, as Confluent's do.
  assert.equal(bytes?.subarray(5).toString('hex'), 'c80126'.repeat(3))
})

const order = (schema: object, version?: number) =>
  avro(record('Order', { price: 'Price' }), { references: [{ name: 'Price', schema, version }] })

test('a serializer fails if its references are other Avro types in the registry', async (t) => {
  const { register, write, read } = await start(t)
  await register('Price', NET_FIRST)
  const value = { price: PRICE }
  await assert.rejects(write(order(TAX_FIRST, 1), value), /has other types in its references/)
  assert.deepEqual(await read(await write(order({ ...NET_FIRST, doc: 'new' }, 1), value)), value)
  // The normal form sorts the references, so another version of their shared type comes first.
  const options = { normalizeSchemas: true, subjectNameStrategy: 'record' } as const
  const unsorted = avro(PAIR, { references: PARTS.toReversed() })
  await assert.rejects(write(unsorted, PRICES, options), /has other types in its references/)
})

test('a value that passes through to another context keeps the types of its references', async (t) => {
  const { registry, register, write, read } = await start(t)
  await register(':.other:Price', TAX_FIRST)
  const smaller = avro(record('Order', {}))
  const bytes = await write(order(NET_FIRST), { price: PRICE }, { context: '.in' })
  const value = await read(bytes, smaller, { context: '.in' })
  for (const context of ['.other', '.empty']) {
    const passed = await write(smaller, value, { context })
    assert.deepEqual(await read(passed, undefined, { context }), { price: PRICE })
  }
  await write(smaller, value, { context: '.in', subjectNameStrategy: 'record' })
  assert.equal((await registry.version(':.in:Order')).references?.length, 1)
})

test('a nested Protobuf message has the indexes of the registered schema', async (t) => {
  const { write, read } = await start(t)
  // The normal form has no map entries, which Confluent's serializers spell out.
  const text = `syntax = "proto3"; message Order {
    repeated TagsEntry tags = 1;
    message TagsEntry { option map_entry = true; string key = 1; string value = 2; }
    message Paid { int32 paid = 1; }
    message Refunded { int32 refunded = 1; }
  }`
  const paid = protobuf(text, { message: 'Order.Paid' })
  const bytes = await write(paid, { paid: 5 }, { normalizeSchemas: true })
  assert.deepEqual(await read(bytes), { paid: 5 })
})

test('a serializer fails if its references are other Protobuf types in the registry', async (t) => {
  const { registry, write, read } = await start(t)
  const price = (fields: string) => `syntax = "proto3"; message Price {
    ${fields}
    repeated TagsEntry tags = 3;
    message TagsEntry { option map_entry = true; string key = 1; Price value = 2; }
    oneof kind { Unit unit = 5; string other = 4; }
    optional string note = 6 [(confluent.field_meta).tags = "PII"];
    enum Unit { USD = 0; EUR = 2; CHF = 1; }
  }`
  const using = (fields: string, version?: number) =>
    protobuf('syntax = "proto3"; import "price.proto"; message Order { Price price = 1; }', {
      references: [{ name: 'price.proto', schema: price(fields), version }],
    })
  const value = { price: PRICE }
  await write(using('int32 net = 1; int32 tax = 2;'), value, { normalizeSchemas: true })
  assert.deepEqual(await registry.versions('price.proto'), [1])
  await assert.rejects(write(using('int32 tax = 1; int32 net = 2;', 1), value), /has other types/)
  const bytes = await write(using('int32 tax = 2; int32 net = 1;', 1), value)
  assert.partialDeepStrictEqual(await read(bytes), value)
})

test('a serializer fails if its references are other JSON types in the registry', async (t) => {
  const { write, read } = await start(t)
  const using = (schema: object, version?: number) =>
    jsonSchema(
      { type: 'object', properties: { net: { $ref: 'net.json' } } },
      { references: [{ name: 'net.json', schema, version }] },
    )
  const number = { title: 'Net', oneOf: [{ type: 'null' }, { type: 'integer' }] }
  await write(using(number), { net: 1 }, { normalizeSchemas: true })
  await assert.rejects(write(using({ type: 'string' }, 1), { net: 'a' }), /has other types/)
  const bytes = await write(using({ ...number, description: 'new' }, 1), { net: 1 })
  assert.deepEqual(await read(bytes), { net: 1 })
})

test('a serializer fails if its references have other tags in the registry', async (t) => {
  const { register, write } = await start(t)
  const fields = NET_FIRST.fields.map((field) => ({ ...field, 'confluent:tags': ['PII'] }))
  await register('Price', { ...NET_FIRST, fields })
  await assert.rejects(write(order(NET_FIRST, 1), { price: PRICE }), /has other tags/)
  assert.ok(await write(order({ ...NET_FIRST, fields }, 1), { price: PRICE }))
})

test('a reader without rules tells versions apart by their references', async (t) => {
  const { registry, register } = await start(t)
  const schema = JSON.stringify(record('Order', { price: 'Price' }))
  const ruleSet = { migrationRules: [{ name: 'up', type: 'UP', mode: 'UPGRADE' }] } as const
  for (const [index, price] of [NET_FIRST, TAX_FIRST].entries()) {
    await register('Price', price)
    const references = [{ name: 'Price', subject: 'Price', version: index + 1 }]
    await registry.register('t-value', { schema, references, ruleSet })
  }
  const check = async (version: number) =>
    await rejectReadRules(registry, 't-value', await registry.version('t-value', version), '')
  await assert.rejects(check(1), /not executed here: up/)
  await check(2)
})

test('the latest version of another context does not stand in for a soft-deleted subject', async (t) => {
  const { registry, register, write, read } = await start(t)
  await register(':.staging:t-value', TAX_FIRST)
  const send = () => write(avro(TAX_FIRST), PRICE, { useLatestVersion: true })
  assert.deepEqual(await read(await send()), PRICE)
  await register('t-value', NET_FIRST)
  await registry.deleteSubject('t-value')
  await assert.rejects(send(), { errorCode: 40401 })
})

const STORE = { topic: 'app-store-changelog', isKey: false, headers: [], isInternal: true }
const NET_ONLY = avro(record('Price', { net: 'int' }))

test("a store does not take the id of a value's schema from another context", async (t) => {
  const { registry, register, write, read } = await start(t)
  await register('unrelated', TAX_FIRST)
  const bytes = await write(avro(NET_FIRST), PRICE, { context: '.far' })
  /** Each serde is new, as after a restart. */
  async function restore(value: unknown, context?: string, client = registry) {
    const stored = schemaSerde(client, NET_ONLY, { context }).serialize(value, STORE)
    return await schemaDeserializer(client, undefined, { context }).read(stored, STORE)
  }
  for (const context of [undefined, '.far']) {
    const value = await read(bytes, NET_ONLY, { context })
    await assert.rejects(restore(value), /which is in another context/)
    assert.deepEqual(await restore(value, 'far'), PRICE)
  }
  const ofSource = { ...STORE, topic: 't' }
  const row = schemaSerde(registry, NET_ONLY).serialize(await read(bytes, NET_ONLY), ofSource)
  assert.deepEqual(await read(row), PRICE)
  const far = new SchemaRegistryClient({ url: `${registry.urls[0]}/contexts/.far` })
  const value = await schemaDeserializer(far, NET_ONLY).read(bytes, ofSource)
  assert.deepEqual(await restore(value, undefined, far), PRICE)
})

test('an application in a context drops the fields that it has removed from its state', async (t) => {
  const { registry } = await start(t)
  const options = { context: '.app' }
  const bytes = await schemaSerializer(registry, avro(NET_FIRST), options)(PRICE, STORE)
  const value = await schemaDeserializer(registry, NET_ONLY, options).read(bytes, STORE)
  const again = await schemaSerializer(registry, NET_ONLY, options)(value, STORE)
  const stored = await schemaDeserializer(registry, undefined, options).read(again, STORE)
  assert.deepEqual(stored, { net: PRICE.net })
})

test('the references of a guid are in the context of its schema', async () => {
  const unit = (...symbols: string[]) => JSON.stringify({ type: 'enum', name: 'Unit', symbols })
  const linked = {
    schema: '{"type":"array","items":"Unit"}',
    references: [{ name: 'Unit', subject: 'unit', version: 1 }],
  }
  await using kafka = await startKafka({ registry: true })
  const client = new SchemaRegistryClient({ url: kafka.registryUrl })
  await client.register('unit', { schema: unit('USD', 'EUR') })
  await client.register(':.far:unit', { schema: unit('EUR', 'USD') })
  const { guid = '' } = await client.register(':.far:far-value', linked)
  const value = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')
  const read = (topic: string) =>
    schemaDeserializer(client).read(Buffer.from([2, 0, 0]), {
      topic,
      isKey: false,
      headers: [{ key: '__value_schema_id', value }],
    })
  assert.deepEqual([await read('far'), await read('far-dlt')], [['EUR'], ['EUR']])
  // The same text has the same guid in each context.
  await client.register('near-value', linked)
  assert.deepEqual([await read('far'), await read('near')], [['EUR'], ['USD']])
})
