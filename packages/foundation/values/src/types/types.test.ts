import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Decimal } from '../decimal.ts'
import {
  connectJsonType,
  decimalWriter,
  isConnectEnvelope,
  logicalTypeOf,
  logicalNames,
  readBytes,
  readNanos,
  readTime,
  storeNanos,
  textReader,
  UNIT_NANOS,
  valueMapper,
} from './index.ts'
import type { DataField, DataType, TimeType } from './index.ts'

const time = (type: string, name: string) => ({ type, name: `io.debezium.time.${name}` })
const money = { type: 'bytes', name: logicalNames.decimal, parameters: { scale: '2' } }
const numeric = { type: 'struct', name: 'io.debezium.data.VariableScaleDecimal', fields: [] }
const readableMapper = (root: DataType) =>
  valueMapper(
    root,
    (type) => textReader(type) ?? (type.type === 'bytes' ? readBytes : undefined),
  ) ?? ((value: unknown) => value)
const read = (schema: object, payload: unknown) => readableMapper(connectJsonType(schema))(payload)

test("each of Connect's and Debezium's names has its unit", () => {
  const rows: [object, unknown, unknown][] = [
    [{ type: 'int32', name: logicalNames.date }, -1, '1969-12-31'],
    [{ type: 'int32', name: logicalNames.time }, 1, '00:00:00.001'],
    [{ type: 'int64', name: logicalNames.timestamp }, -1, '1969-12-31T23:59:59.999Z'],
    [time('int32', 'Date'), 2_932_897, '+10000-01-01'],
    [time('int32', 'Date'), -2_147_472_691, '-infinity'],
    [time('int32', 'Time'), 86_400_000, '24:00:00.000'],
    [time('int64', 'MicroTime'), -3_661_000_001, '-01:01:01.000001'],
    [time('int64', 'NanoTime'), 1, '00:00:00.000000001'],
    [time('int64', 'Timestamp'), 1, '1970-01-01T00:00:00.001Z'],
    [time('int64', 'Timestamp'), 9_223_372_036_825_200_000n, 'infinity'],
    [time('int64', 'MicroTimestamp'), 1_767_323_045_000_001, '2026-01-02T03:04:05.000001Z'],
    [time('int64', 'NanoTimestamp'), -1n, '1969-12-31T23:59:59.999999999Z'],
    [time('int64', 'MicroDuration'), 360_000_000_000, '100:00:00.000000'],
    [time('int64', 'NanoDuration'), -1, '-00:00:00.000000001'],
    [time('int64', 'MicroTimestamp'), -9_223_372_036_832_400_000n, '-infinity'],
    [time('double', 'MicroTimestamp'), 1.5, 1.5],
    [money, 'gw==', '-1.25'],
    [money, 1.5, '1.50'],
    [money, 1.125, '1.125'],
    [money, null, null],
    [numeric, { scale: -1, value: '/w==' }, '-10'],
    [numeric, { scale: 3, value: 'fQ==' }, '0.125'],
    [{ type: 'bytes' }, 'fQ==', Buffer.of(125)],
    [{ type: 'map', keys: money, values: money }, [['AQ==', 'Ag==']], [['0.01', '0.02']]],
    [{ type: 'map', keys: { type: 'string' }, values: money }, { a: 'AQ==' }, { a: '0.01' }],
  ]
  for (const [schema, stored, value] of rows) assert.deepEqual(read(schema, stored), value)
})

test('an error names the field', () => {
  const schema = { type: 'struct', fields: [{ field: 'prices', type: 'array', items: money }] }
  assert.throws(() => read(schema, { prices: ['AQ==', '1.5'] }), /\$\.prices\[1\]: expected bytes/)
  assert.throws(() => read(money, 'hello'), /expected bytes/)
  assert.throws(() => read(numeric, { value: 'AQ==' }), /no scale/)
  assert.throws(() => read(money, 'A'.repeat(100_000)), /too long/)
  assert.throws(() => read(time('int64', 'NanoTimestamp'), 2 ** 60), /expected a timestamp/)
  assert.throws(() => read({ type: 'long' }, 1), /unknown type long/)
  const endless = { type: 'array', items: {} }
  endless.items = endless
  assert.throws(() => read(endless, []), /100 levels/)
})

test('other objects with a schema and a payload are no envelopes', () => {
  assert.ok(isConnectEnvelope({ schema: money, payload: 1 }))
  assert.ok(!isConnectEnvelope({ schema: money, payload: 1, id: 1 }))
  assert.ok(!isConnectEnvelope({ schema: 'v1', payload: 1 }))
  assert.ok(!isConnectEnvelope({ schema: { type: 'object' }, payload: 1 }))
})

test('a time is the same in each stored form', async () => {
  const forms = ['int64', 'string', 'struct'].map((type) => ({ type }) as DataType)
  await fc.assert(
    fc.property(fc.bigInt(-(2n ** 31n), 2n ** 31n), (count) => {
      for (const kind of ['date', 'time', 'timestamp', 'duration'] as const) {
        const logical: TimeType = { kind, unit: kind === 'date' ? 'days' : 'millis' }
        const nanos = (kind === 'time' && count < 0n ? -count : count) * UNIT_NANOS[logical.unit]
        for (const form of forms)
          assert.equal(readNanos(logical, storeNanos(form, logical, nanos)), nanos)
      }
    }),
  )
  assert.throws(() => storeNanos(forms[0]!, { kind: 'time', unit: 'micros' }, 1n), /finer/)
})

test("the nanos of Google's Timestamp are never negative, and those of a Duration have its sign", () => {
  const store = (kind: TimeType['kind'], nanos: bigint) =>
    storeNanos({ type: 'struct', optional: false, fields: [] }, { kind, unit: 'nanos' }, nanos)
  assert.deepEqual(store('timestamp', -1_000_000_001n), { seconds: -2n, nanos: 999_999_999 })
  assert.deepEqual(store('duration', -1_000_000_001n), { seconds: -1n, nanos: -1 })
  assert.deepEqual(store('time', 3_723_000_000_004n), {
    hours: 1,
    minutes: 2,
    seconds: 3,
    nanos: 4,
  })
})

test('offsets apply, finer digits are cut towards the past, and wrong days are rejected', () => {
  const stamp: TimeType = { kind: 'timestamp', unit: 'micros', hasInfinity: true }
  assert.equal(readTime(stamp, -1, 'millis'), -1n)
  assert.equal(readTime(stamp, '1970-01-01T00:00:00.5-01:30', 'millis'), 5_400_500n)
  assert.equal(readTime({ kind: 'time', unit: 'nanos' }, '00:00+01', 'millis'), 82_800_000n)
  assert.throws(() => readTime(stamp, 2n ** 63n - 1n, 'micros'), /infinite/)
  for (const text of ['2026-02-29T00:00Z', '2026-01-01T25:00Z', 'today'])
    assert.throws(() => readNanos(stamp, text), /ISO 8601/)
})

test('an offset does not move a date to another day', () => {
  for (const offset of ['', 'Z', '+02:00', '-02:00'])
    assert.equal(readNanos({ kind: 'date', unit: 'days' }, `1970-01-02${offset}`), UNIT_NANOS.days)
})

test('a type that contains itself is converted at each level', () => {
  const fields: DataField[] = [{ name: 'price', schema: connectJsonType(money) }]
  const node: DataType = { type: 'struct', optional: true, fields }
  fields.unshift({ name: 'next', schema: { ...node } })
  assert.deepEqual(readableMapper(node)({ next: { next: { price: 1 } } }), {
    next: { next: { price: '1.00' } },
  })
})

test("Debezium's times as text keep their nanoseconds, and say whether they have a zone", () => {
  const texts = {
    IsoTime: '00:00:00.000000001',
    ZonedTime: '00:00:00.000000001Z',
    IsoTimestamp: '1970-01-01T00:00:00.000000001Z',
    ZonedTimestamp: '1970-01-01T00:00:00.000000001Z',
  }
  for (const [name, text] of Object.entries(texts)) {
    const type = connectJsonType(time('string', name))
    const logical = logicalTypeOf(type) as TimeType
    assert.equal(storeNanos(type, logical, 1n), text)
    assert.equal(storeNanos(type, logical, 0n), text.replace('000001', ''))
    assert.equal(logical.isZoned === true, name.startsWith('Zoned'))
  }
})

test('a decimal must fit its precision and its bytes', () => {
  const write = (more: object, text: string) =>
    decimalWriter({ ...connectJsonType(money), ...more })(Decimal.parse(text))
  assert.deepEqual(write({ size: 1 }, '-1.28'), Buffer.of(0x80))
  assert.throws(() => write({ size: 1 }, '1.28'), /more digits/)
  const parameters = { scale: '2', 'connect.decimal.precision': '2' }
  assert.throws(() => write({ parameters }, '1'), /more digits/)
})

test("a union's value is converted only if one branch alone can hold it", () => {
  const readIn = (value: unknown, ...schemas: DataType[]) => {
    const fields = schemas.map((schema, index) => ({ name: `f${index}`, schema }))
    return readableMapper({ type: 'union', optional: false, fields })(value)
  }
  const day = connectJsonType(time('int32', 'Date'))
  assert.equal(readIn(1, connectJsonType({ type: 'int64' }), day), '1970-01-02')
  assert.equal(readIn(1n, day, connectJsonType({ type: 'int64' })), 1n)
  assert.equal(readIn(1, day, connectJsonType({ type: 'double' })), 1)
  const records = [day, connectJsonType(money)].map((schema, index): DataType => ({
    type: 'struct',
    optional: false,
    formatName: `R${index}`,
    fields: [{ name: 'a', schema }],
  }))
  assert.deepEqual(readIn({ $type: 'R1', a: 1 }, ...records), { $type: 'R1', a: '1.00' })
})
