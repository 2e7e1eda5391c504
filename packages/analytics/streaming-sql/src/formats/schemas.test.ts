// The formats with a schema, on a real registry. The other side is always @samsa/serde.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import {
  avro,
  jsonSchema,
  protobuf,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerde,
  unionBranch,
} from '@samsa/serde'
import type { SchemaDefinition } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { Decimal } from '@samsa/values/decimal'
import { printField } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import { readType } from '../types/type-pattern.ts'
import type { Row } from '../types/value.ts'
import type { Format, FormatName } from './format.ts'
import { rowSerde } from './row-serde.ts'
import { inferColumns } from './schemas.ts'

const broker = await startKafka({ registry: true })
after(() => broker.close())
const registry = new SchemaRegistryClient({ url: broker.registryUrl })

const parseColumns = (list: string) =>
  (readType(`STRUCT<${list}>`) as { fields: readonly Field[] }).fields
const contextOf = (topic: string) => ({ topic, isKey: false, headers: [] })
const wrapped = (name: FormatName): Format => ({ name, isUnwrapped: false })

async function write(topic: string, format: Format, columns: readonly Field[], row: Row) {
  const serde = rowSerde(format, columns, { part: 'value', registry })
  await serde.prepareTopic?.(topic, false)
  return serde.serialize(row, contextOf(topic))
}

async function read(topic: string, format: Format, columns: readonly Field[], bytes: Buffer) {
  const serde = rowSerde(format, columns, { part: 'value', registry })
  await serde.prepareBytes?.(bytes, contextOf(topic))
  return serde.deserialize(bytes, contextOf(topic))
}

async function writeForeign(topic: string, schema: SchemaDefinition, value: unknown) {
  const serde = schemaSerde(registry, schema)
  await serde.prepareTopic(topic, false)
  return serde.serialize(value, contextOf(topic))
}

const readForeign = (topic: string, bytes: Buffer) =>
  schemaDeserializer(registry).read(bytes, contextOf(topic))

const ALL = parseColumns(
  'N BIGINT, D DECIMAL(5, 2), TS TIMESTAMP, DAY DATE, T TIME, B BYTES, M MAP<STRING, DOUBLE>, S ARRAY<STRUCT<F BOOLEAN, I INTEGER>>',
)
const BIG = 2n ** 60n + 1n
const ROW = [
  BIG,
  new Decimal(-1250n, 2),
  -1,
  2,
  61_001,
  Buffer.of(1),
  new Map([['k', 0.5]]),
  [[true, 7]],
]
const COMMON = { N: BIG, S: [{ F: true, I: 7 }] }
const BINARY = {
  ...COMMON,
  D: '-12.50',
  TS: new Date(-1),
  B: Buffer.of(1),
  M: [{ key: 'k', value: 0.5 }],
}

for (const [name, plain] of [
  ['AVRO', { ...BINARY, DAY: new Date('1970-01-03'), T: 61_001 }],
  ['JSON_SR', { ...COMMON, D: -12.5, TS: -1, DAY: 2, T: 61_001, B: 'AQ==', M: { k: 0.5 } }],
  [
    'PROTOBUF',
    {
      ...BINARY,
      DAY: { year: 1970, month: 1, day: 3 },
      T: { hours: 0, minutes: 1, seconds: 1, nanos: 1e6 },
    },
  ],
] as const)
  test(`${name}: others read all types, and the schema gives the same columns`, async () => {
    const bytes = await write(name, wrapped(name), ALL, ROW)
    assert.deepEqual(await readForeign(name, bytes), plain)
    assert.deepEqual(await read(name, wrapped(name), ALL, bytes), ROW)
    assert.deepEqual((await inferColumns(registry, name, 'value', wrapped(name))).columns, ALL)
  })

const FOREIGN: readonly (readonly [FormatName, SchemaDefinition, unknown, string, Row])[] = [
  [
    'AVRO',
    avro({
      type: 'record',
      name: 'Node',
      fields: [
        { name: 'colour', type: { type: 'enum', name: 'Colour', symbols: ['RED'] } },
        { name: 'size', type: ['null', 'int', 'double'] },
        { name: 'next', type: ['null', 'Node'], default: null },
        { name: 'tags', type: { type: 'map', values: 'long' } },
      ],
    }),
    { colour: 'RED', size: unionBranch('double', 2), next: null, tags: { a: 1n } },
    '`COLOUR` STRING, `SIZE` STRUCT<`INT` INTEGER, `DOUBLE` DOUBLE>, `TAGS` MAP<STRING, BIGINT>',
    ['RED', [null, 2], new Map([['a', 1]])],
  ],
  [
    'PROTOBUF',
    protobuf(
      'syntax = "proto3"; message M { uint32 n = 1; oneof pay { string card = 2; bool cash = 3; } map<int32, float> m = 4; }',
    ),
    { n: 2 ** 31, cash: true, m: { 1: 0.5 } },
    '`PAY_0` STRUCT<`CARD` STRING, `CASH` BOOLEAN>, `N` BIGINT, `M` MAP<STRING, DOUBLE>',
    [[null, true], 2 ** 31, new Map([['1', 0.5]])],
  ],
  [
    'JSON_SR',
    jsonSchema({
      type: 'object',
      properties: { id: { $ref: '#/definitions/id' }, note: { type: ['null', 'string'] } },
      definitions: { id: { type: 'integer' } },
    }),
    { id: 5, note: 'x' },
    '`ID` BIGINT, `NOTE` STRING',
    [5, 'x'],
  ],
]

for (const [name, schema, value, list, row] of FOREIGN)
  test(`${name}: the schema of another program is read, and written without a new version`, async () => {
    const topic = `foreign-${name}`
    const bytes = await writeForeign(topic, schema, value)
    const { columns } = await inferColumns(registry, topic, 'value', wrapped(name))
    assert.equal(columns.map(printField).join(', '), list)
    assert.deepEqual(await read(topic, wrapped(name), columns, bytes), row)
    assert.deepEqual(await write(topic, wrapped(name), columns, row), bytes)
  })

const ORDER = avro({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'state', type: 'string', default: 'new' },
  ],
})

test('columns may be fewer, more or of another type, but a value never changes', async () => {
  const bytes = await writeForeign('orders', ORDER, { id: 2n ** 40n })
  const readAs = (list: string) => read('orders', wrapped('AVRO'), parseColumns(list), bytes)
  assert.deepEqual(await readAs('NOTE STRING, ID STRING'), [null, '1099511627776'])
  await assert.rejects(readAs('ID INTEGER'), /\$\.ID: the number does not fit INTEGER/)
  await assert.rejects(readAs('STATE BOOLEAN'), /expected BOOLEAN, not STRING/)
})

for (const name of ['AVRO', 'PROTOBUF', 'PROTOBUF_NOSR', 'JSON_SR', 'JSON'] as const)
  test(`${name}: a string that is not UTF-8 is neither read nor written`, async () => {
    const [topic, format, columns] = [`text-${name}`, wrapped(name), parseColumns('S STRING')]
    const bytes = Buffer.from(await write(topic, format, columns, ['\ufffd']))
    assert.deepEqual(await read(topic, format, columns, bytes), ['\ufffd'])
    bytes.write('für', bytes.indexOf('\ufffd'), 'latin1')
    await assert.rejects(read(topic, format, columns, bytes), /UTF-8/)
    // That is how KAFKA and DELIMITED keep such a byte. JSON has an escape for it.
    if (!name.startsWith('JSON'))
      await assert.rejects(write(topic, format, columns, ['\udcfc']), /UTF-8/)
  })

test('a schema id keeps the case of names, and gives missing fields their defaults', async () => {
  const schemaId = (await writeForeign('by-id', ORDER, { id: 1n })).readInt32BE(1)
  const format = { ...wrapped('AVRO'), schemaId }
  const { columns } = await inferColumns(registry, 'other', 'value', format)
  assert.equal(columns.map(printField).join(', '), '`id` BIGINT, `state` STRING')
  const bytes = await write('other', format, columns.slice(0, 1), [3])
  assert.deepEqual(await readForeign('other', bytes), { id: 3n, state: 'new' })
  await assert.rejects(write('other', format, columns, [null, 'paid']), /\$\.id/)
  await assert.rejects(inferColumns(registry, 'none', 'key', wrapped('AVRO')), /subject none-key/)
  await assert.rejects(inferColumns(registry, 'by-id', 'value', wrapped('JSON_SR')), /'AVRO'/)
})

test('a query does not write with the id that its schema has in another context', async () => {
  const columns = parseColumns('N BIGINT')
  await write(':.staging:staged', wrapped('AVRO'), columns, [1])
  await writeForeign('staged', avro('"string"'), 'text')
  await registry.setCompatibility('NONE', 'staged-value')
  const bytes = await write('staged', wrapped('AVRO'), columns, [1])
  assert.equal(bytes.readInt32BE(1), (await registry.version('staged-value', 2)).id)
})

test('an unavailable registry is not the fault of a record, but an unknown id is', async () => {
  const bytes = Buffer.of(0, 0, 0, 99, 99)
  const gone = new SchemaRegistryClient({ url: 'http://127.0.0.1:1', maxRetries: 0 })
  const serde = rowSerde(wrapped('AVRO'), ALL, { part: 'value', registry: gone })
  await assert.rejects(serde.prepareBytes!(bytes, contextOf('t'))!, { retriable: true })
  await assert.rejects(serde.prepareTopic!('t', false), { retriable: true })
  await assert.rejects(read('t', wrapped('AVRO'), ALL, bytes), { name: 'UnknownSchemaError' })
})

test('a column of a logical type has the unit of its field, and an inferred one is as in ksqlDB', async () => {
  const named = (type: string, name: string) => ({ type, 'connect.name': `io.debezium.${name}` })
  const numeric = {
    ...named('record', 'data.VariableScaleDecimal'),
    name: 'Numeric',
    fields: [
      { name: 'scale', type: 'int' },
      { name: 'value', type: 'bytes' },
    ],
  }
  const id = 'f81d4fae-7dec-11d0-a765-00a0c91e6bf6'
  const rows: [unknown, unknown, inferred: string, declared: string, Row[number]][] = [
    [{ type: 'long', logicalType: 'timestamp-micros' }, -2000n, 'BIGINT', 'TIMESTAMP', -2],
    [{ type: 'long', logicalType: 'local-timestamp-nanos' }, 2_000_000n, 'BIGINT', 'TIMESTAMP', 2],
    [{ type: 'long', logicalType: 'time-micros' }, 2000n, 'BIGINT', 'TIME', 2],
    [{ type: 'fixed', name: 'Id', size: 16, logicalType: 'uuid' }, id, 'BYTES', 'STRING', id],
    [named('long', 'time.MicroTimestamp'), 2000n, 'BIGINT', 'TIMESTAMP', 2],
    [named('int', 'time.Date'), 2, 'INTEGER', 'DATE', 2],
    [named('string', 'time.ZonedTimestamp'), '1970-01-01T00:00:00.002Z', 'STRING', 'TIMESTAMP', 2],
    [numeric, { scale: 1, value: Buffer.of(15) }, 'STRUCT', 'DECIMAL(4, 1)', Decimal.parse('1.5')],
  ]
  const format = wrapped('AVRO')
  for (const [index, [type, stored, inferred, declared, value]] of rows.entries()) {
    const topic = `logical${index}`
    const schema = avro({ type: 'record', name: 'R', fields: [{ name: 'f', type }] } as never)
    const bytes = await writeForeign(topic, schema, { f: stored })
    const { columns } = await inferColumns(registry, topic, 'value', format)
    assert.equal(columns[0]?.type.kind, inferred)
    assert.deepEqual(await read(topic, format, parseColumns(`f ${declared}`), bytes), [value])
    assert.deepEqual(await write(topic, format, parseColumns(`f ${declared}`), [value]), bytes)
    const other = parseColumns(`f ${declared === 'TIME' ? 'DATE' : 'TIME'}`)
    await assert.rejects(read(topic, format, other, bytes), /\$\.F: expected/)
  }
})

test('a uint64 beyond BIGINT names the type that holds it', async () => {
  const schema = protobuf('syntax = "proto3"; message M { uint64 id = 1; }')
  const bytes = await writeForeign('unsigned', schema, { id: 2n ** 63n })
  const format = wrapped('PROTOBUF')
  await assert.rejects(
    read('unsigned', format, parseColumns('id BIGINT'), bytes),
    /ID.*DECIMAL\(20, 0\)/,
  )
  const columns = parseColumns('id DECIMAL(20, 0)')
  const row = [Decimal.of(2n ** 63n)]
  assert.deepEqual(await read('unsigned', format, columns, bytes), row)
  assert.deepEqual(await write('unsigned', format, columns, row), bytes)
})

test('a column finds a member of a oneof by its name, and a oneof whatever its number', async () => {
  const schema = protobuf(
    'syntax = "proto3"; message M { oneof ship { string post = 1; } oneof pay { string card = 2; bool cash = 3; } }',
  )
  const bytes = await writeForeign('oneofs', schema, { cash: false })
  const format = wrapped('PROTOBUF')
  const members = 'card STRING, cash BOOLEAN'
  const rows: [string, Row][] = [
    [members, [null, false]],
    [`pay STRUCT<${members}>`, [[null, false]]],
    [`pay_0 STRUCT<${members}>, post STRING`, [[null, false], null]],
  ]
  for (const [list, row] of rows) {
    assert.deepEqual(await read('oneofs', format, parseColumns(list), bytes), row)
    assert.deepEqual(await write('oneofs', format, parseColumns(list), row), bytes)
  }
  assert.deepEqual(await read('oneofs', format, parseColumns('pay_2 STRING'), bytes), [null])
  await assert.rejects(write('oneofs', format, parseColumns(members), ['visa', true]), /oneof/)
  await assert.rejects(
    write('oneofs', format, parseColumns(`cash BOOLEAN, pay STRUCT<${members}>`), [true, []]),
    /either the oneof pay or its member cash/,
  )
})

test('rows pass the rules of their subject, also with a schema that the query registers', async () => {
  const domainRules = [
    { name: 'positive', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'message.N > 0' },
    { name: 'twice', type: 'CEL_FIELD', expr: 'value * 2' },
  ]
  const columns = parseColumns('N INTEGER')
  for (const name of ['AVRO', 'PROTOBUF', 'JSON_SR'] as const) {
    const [topic, format] = [`ruled-${name}`, wrapped(name)]
    const body = { overrideRuleSet: { domainRules } }
    await registry.request('PUT', `/config/${topic}-value`, { body })
    await assert.rejects(write(topic, format, columns, [-1]), /rule positive failed/)
    const bytes = await write(topic, format, columns, [3])
    assert.deepEqual(await read(topic, format, columns, bytes), [12])
  }
})
