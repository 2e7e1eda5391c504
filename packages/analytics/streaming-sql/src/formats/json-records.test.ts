import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSchema } from '@samsa/schema'
import { stringifyExactJson, toJsonForm } from '@samsa/values'
import { readType } from '../types/type-pattern.ts'
import { printJsonValue } from './json-value.ts'
import { payloadReader } from './registry/payloads.ts'
import { withRounding } from './rounding.ts'
import { rowSerde } from './row-serde.ts'

const CONNECT = 'org.apache.kafka.connect.data'
const NOON = '"2026-01-31T12:00:10.123"'
const NOON_MS = Date.parse('2026-01-31T12:00:10.123Z')
const time = (type: string, name: string) => ({ type, name: `io.debezium.time.${name}` })
const decimal = (scale: number) => ({
  type: 'bytes',
  name: `${CONNECT}.Decimal`,
  parameters: { scale: String(scale) },
})
const struct = (fields: Record<string, object>) => ({
  type: 'struct',
  fields: Object.entries(fields).map(([field, schema]) => ({ field, ...schema })),
})
const INT = { type: 'int32' }
const VARIABLE = {
  ...struct({ scale: INT, value: { type: 'bytes' } }),
  name: 'io.debezium.data.VariableScaleDecimal',
}

/** Its function returns the columns as the API prints them. */
function reader(columns: string, isUnwrapped = false, isInternal = false) {
  const type = readType(`STRUCT<${columns}>`)
  assert.ok(type.kind === 'STRUCT')
  const serde = rowSerde({ name: 'JSON', isUnwrapped }, type.fields, { part: 'key', isInternal })
  const deserialize = withRounding(serde.deserialize.bind(serde), () => {})
  return (record: unknown): string => {
    const bytes = Buffer.from(stringifyExactJson(record) ?? '')
    return printJsonValue(type)(deserialize(bytes, { topic: 't', isKey: true, headers: [] }))
  }
}

function check(read: () => string, expected: string | RegExp): void {
  if (typeof expected === 'string') assert.equal(read(), `{"X":${expected}}`)
  else assert.throws(read, expected)
}

const WRITTEN: readonly (readonly [column: string, value: unknown, expected: string | RegExp])[] = [
  ['TIMESTAMP', new Date(NOON_MS), NOON],
  ['TIMESTAMP', new Date(-8.64e15), '"-271821-04-20T00:00:00.000"'],
  ['TIMESTAMP', '2026-01-31T14:00:10.123999+02:00', NOON],
  ['TIMESTAMP', BigInt(NOON_MS), NOON],
  ['TIMESTAMP', '2026-02-30T00:00:00Z', /ISO 8601.*declare a STRING/],
  ['TIMESTAMP', NOON_MS * 1000, /microseconds.*declare a BIGINT/],
  ['TIMESTAMP', Date.parse('+010000-01-01T00:00Z'), '"+010000-01-01T00:00:00.000"'],
  ['TIMESTAMP', 8.64e15, '"+275760-09-13T00:00:00.000"'],
  ['DATE', new Date('1969-12-31'), '"1969-12-31"'],
  ['DATE', '2026-01-31', '"2026-01-31"'],
  ['DATE', new Date(NOON_MS), /declare a TIMESTAMP/],
  ['TIME', '12:00:10.123', '"12:00:10.123"'],
  ['TIME', '25:00:00', /does not fit TIME/],
  ['BIGINT', 2n ** 63n - 1n, '9223372036854775807'],
  ['BIGINT', 2n ** 63n, /declare a DECIMAL/],
  ['DECIMAL(4, 2)', 'fQ==', /decimal.format=NUMERIC/],
  ['BYTES', Buffer.of(0, 255), '"AP8="'],
  ['BYTES', Uint8Array.of(0, 255), '"AP8="'],
  ['BYTES', { type: 'Buffer', data: [256] }, /expected bytes/],
  ['BYTES', { type: 'Image', data: [1] }, /expected bytes/],
  ['BYTES', { 1: 1 }, /expected bytes/],
  ['ARRAY<TIMESTAMP>', new Set([new Date(NOON_MS)]), `[${NOON}]`],
  [
    'MAP<STRING, BIGINT>',
    new Map([
      ['a', 1n],
      ['b', 2n],
    ]),
    '{"a":1,"b":2}',
  ],
  ['MAP<STRING, BIGINT>', [{ key: 7, value: 1 }], '{"7":1}'],
  ['MAP<STRING, BIGINT>', [{ key: 7, count: 1 }], /a key and a value/],
  ['MAP<STRING, BIGINT>', [['a', 1, 2]], /a key and a value/],
  ['MAP<STRING, BIGINT>', [['a']], /a key and a value/],
  ['MAP<STRING, BIGINT>', [[null, 1]], /a key and a value/],
]

test('what the serializers write is read, as a field and as a whole key', () => {
  for (const [column, value, expected] of WRITTEN) {
    const x = toJsonForm(value, 'text')
    check(() => reader(`X ${column}`)({ x }), expected)
    check(() => reader(`X ${column}`, true)(x), expected)
  }
})

const STORED: readonly (readonly [string, schema: object, payload: unknown, string | RegExp])[] = [
  ['DECIMAL(9, 2)', decimal(2), 'fQ==', '1.25'],
  ['DECIMAL(9, 2)', decimal(2), '1234', '-26588.24'],
  ['DECIMAL(9, 2)', decimal(2), 1.5, '1.50'],
  ['DECIMAL(9, 2)', decimal(2), null, 'null'],
  ['DECIMAL(9, 1)', decimal(2), 'fQ==', /more digits after the point/],
  ['DECIMAL(9, 3)', VARIABLE, { scale: 1, value: 'fQ==' }, '12.500'],
  ['DOUBLE', decimal(2), 'fQ==', '1.25'],
  ['BIGINT', decimal(0), 'fQ==', '125'],
  ['STRING', decimal(2), 'fQ==', '"1.25"'],
  ['STRING', decimal(99_999), 'fQ==', /too long/],
  ['BYTES', decimal(2), 'fQ==', '"fQ=="'],
  ['BIGINT', { type: 'bytes' }, '1234', /declare BYTES/],
  ['TIMESTAMP', { type: 'int64', name: `${CONNECT}.Timestamp` }, NOON_MS, NOON],
  ['TIMESTAMP', time('int64', 'Timestamp'), 1e15, '"+033658-09-27T01:46:40.000"'],
  ['TIMESTAMP', time('int64', 'MicroTimestamp'), NOON_MS * 1000 + 999, NOON],
  ['TIMESTAMP', time('int64', 'MicroTimestamp'), -1, '"1969-12-31T23:59:59.999"'],
  ['TIMESTAMP', time('int64', 'MicroTimestamp'), 9_223_372_036_825_200_000n, /infinite/],
  ['TIMESTAMP', time('int64', 'NanoTimestamp'), BigInt(NOON_MS) * 1_000_000n + 999_999n, NOON],
  ['TIMESTAMP', time('string', 'ZonedTimestamp'), '2026-01-31T12:00:10.123000Z', NOON],
  ['TIMESTAMP', time('int32', 'Date'), 1, '"1970-01-02T00:00:00.000"'],
  ['TIMESTAMP', time('int64', 'MicroTime'), 1, /expected TIMESTAMP, not TIME/],
  ['BIGINT', time('int64', 'MicroTimestamp'), 1234, '1234'],
  ['DATE', { ...INT, name: `${CONNECT}.Date` }, 1, '"1970-01-02"'],
  ['DATE', time('string', 'IsoDate'), '2026-01-31Z', '"2026-01-31"'],
  ['TIME', time('int64', 'MicroTime'), 1_500_000, '"00:00:01.500"'],
  ['TIME', time('int64', 'NanoTime'), 1_500_000_000, '"00:00:01.500"'],
  ['TIME', time('string', 'ZonedTime'), '00:00:01.5Z', '"00:00:01.500"'],
  ['ARRAY<DOUBLE>', { type: 'array', items: decimal(1) }, ['fQ=='], '[12.5]'],
]

test("Connect's schema gives the values their meaning, wherever they are", () => {
  for (const [column, x, value, expected] of STORED) {
    const record = { schema: struct({ x }), payload: { x: value } }
    check(() => reader(`X ${column}`)(record), expected)
    check(() => reader(`X ${column}`, true)(record), expected)
    check(() => reader(`X ${column}`, true)({ payload: value, schema: x }), expected)
    const below = reader(`PAYLOAD STRUCT<X ${column}>`)
    check(() => below(record).slice('{"PAYLOAD":'.length, -1), expected)
  }
  const readMap = reader('X MAP<STRING, DOUBLE>', true)
  const schema = { type: 'map', keys: decimal(0), values: decimal(1) }
  check(() => readMap({ schema, payload: [['fQ==', 'fQ==']] }), '{"125":12.5}')
  const byName = { ...schema, keys: { type: 'string' } }
  for (const object of [byName, struct({ a: decimal(1) })])
    check(() => readMap({ schema: object, payload: { a: 'fQ==' } }), '{"a":12.5}')
})

test('a topic may mix schemas and bare records', () => {
  const read = reader('X DOUBLE')
  for (const scale of [1, 2, 1]) {
    const record = { schema: struct({ x: decimal(scale) }), payload: { x: 'fQ==' } }
    check(() => read(record), String(125 / 10 ** scale))
    check(() => read({ ...record, x: 7 }), '7.0')
    check(() => read({ ...record, payload: { x: '?' } }), /\$\.x: expected bytes/)
    check(() => read({ schema: null, payload: { x: 3 } }), '3.0')
  }
  check(() => read({ schema: 'v1', payload: { x: 3 } }), 'null')
  check(() => read({ schema: { type: 'struct' }, payload: { x: 3 } }), /no list of fields/)
})

test('a column PAYLOAD is a field of the payload if another column is', () => {
  const record = { schema: struct({ id: INT, payload: INT }), payload: { id: 1, payload: 2 } }
  assert.equal(reader('ID INTEGER, PAYLOAD INTEGER')(record), '{"ID":1,"PAYLOAD":2}')
  const outer = reader('X INTEGER, PAYLOAD STRUCT<ID INTEGER>')
  for (const schema of [record.schema, null, { type: 'array' }])
    assert.equal(outer({ ...record, schema }), '{"X":null,"PAYLOAD":{"ID":1}}')
})

test('a part of a key does not pass for the key', () => {
  const key = { schema: struct({ x: INT, y: INT }), payload: { x: 1, y: 2 } }
  check(() => reader('X INTEGER', true)(key), /X is a struct of x, y/)
  check(() => reader('X STRING', true)(key), JSON.stringify(JSON.stringify(key)))
  check(() => reader('X INTEGER', true)({ schema: struct({ y: INT }), payload: { y: 1 } }), /of y/)
})

test('the keys in the stores of a query are read as they were written', () => {
  check(() => reader('X TIMESTAMP', true, true)(1e15), '"+033658-09-27T01:46:40.000"')
})

test("JSON_SR takes units and scales from the writer's schema", () => {
  const properties = {
    a: { type: 'integer', title: 'io.debezium.time.MicroTimestamp' },
    b: {
      type: 'string',
      title: `${CONNECT}.Decimal`,
      'connect.type': 'bytes',
      'connect.parameters': { scale: '2' },
    },
    c: { type: 'string', format: 'date-time' },
  }
  const schema = parseSchema({ type: 'JSON', text: JSON.stringify({ type: 'object', properties }) })
  const read = payloadReader(schema, readType('STRUCT<A TIMESTAMP, B DOUBLE, C DATE>'))
  const record = JSON.stringify({ a: 7000, b: 'fQ==', c: new Date('1970-01-03') })
  assert.deepEqual(read(Buffer.from(record), 0), [7, 1.25, 2])
})
