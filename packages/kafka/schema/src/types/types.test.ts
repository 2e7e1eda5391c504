import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseJson, printJson } from '@samsa/values'
import { Decimal } from '@samsa/values/decimal'
import {
  decimalReader,
  decimalWriter,
  logicalNames,
  logicalTypeOf,
  TypeWalk,
  valueMapper,
} from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import { compileDecoder, compileEncoder, parseSchema, valueOfJson } from '../index.ts'
import type { Schema } from '../index.ts'
import {
  avroSchemaText,
  dataTypeOf,
  jsonSchemaText,
  protobufSchemaText,
  toLogicalText,
} from './index.ts'

const avro = (type: unknown) => parseSchema({ type: 'AVRO', text: JSON.stringify(type) })
const json = (type: unknown) => parseSchema({ type: 'JSON', text: JSON.stringify(type) })
const proto = (body: string) => {
  const files = ['protobuf/timestamp', 'type/date', 'type/timeofday'].map(
    (name) => `import "google/${name}.proto";`,
  )
  return parseSchema({
    type: 'PROTOBUF',
    text: `syntax = "proto3"; ${files.join('')} message M { ${body} }`,
  })
}
const record = (name: string, ...types: unknown[]) => ({
  type: 'record',
  name,
  fields: types.map((type, index) => ({ name: `f${index}`, type })),
})

function outline(type: DataType, walk = new TypeWalk()): string {
  const inner = (part: DataType): string => outline(part, walk)
  const text = walk.enter(type, () => {
    const logical = logicalTypeOf(type)
    if (logical !== undefined) return Object.values(logical).join(' ')
    if (type.type === 'array') return `[${inner(type.items)}]`
    if (type.type === 'map') return `${inner(type.keys)}=>${inner(type.values)}`
    if (type.type === 'union')
      return `(${type.fields.map(({ schema }) => inner(schema)).join('|')})`
    if (type.type !== 'struct') return type.type
    return `{${type.fields.map(({ name, schema }) => `${name}:${inner(schema)}`).join()}}`
  })
  return `${text ?? 'itself'}${type.optional ? '?' : ''}`
}

/** Writes what a person types, and returns it as the console shows it. */
function roundTrip(schema: Schema, typed: unknown): unknown {
  const { encode, indexes } = compileEncoder(schema, { bigints: true })
  const value = compileDecoder(schema, { bigints: true })(
    encode(valueOfJson(schema, typed), indexes),
    0,
  )
  return parseJson(printJson(valueMapper(dataTypeOf(schema), toLogicalText)?.(value) ?? value))
}

test('each format maps to the model', () => {
  const text = { type: 'string' }
  const rows: [Schema, string][] = [
    [avro({ type: 'long', logicalType: 'timestamp-micros' }), 'timestamp micros true'],
    [avro({ type: 'long', logicalType: 'local-timestamp-nanos' }), 'timestamp nanos'],
    [avro({ type: 'int', logicalType: 'timestamp-micros' }), 'int32'],
    [avro({ type: 'fixed', name: 'Id', size: 15, logicalType: 'uuid' }), 'bytes'],
    [
      avro(record('R', ['null', 'R'], ['int', 'null', 'string'])),
      '{f0:itself?,f1:(int32|string)?}',
    ],
    [
      proto('fixed64 a = 1; optional uint32 b = 2; map<bool, M> c = 3;'),
      '{a:uint64,b:uint32?,c:boolean=>itself?}',
    ],
    [json({ type: ['string', 'null'], format: 'date-time' }), 'timestamp nanos true?'],
    [json({ type: 'integer', format: 'date' }), 'int64'],
    [json({ type: 'number' }), 'float64'],
    [json({ type: 'number', 'connect.type': 'int8' }), 'float64'],
    [json({ enum: [1, 2.5] }), 'float64'],
    [json({ ...text, format: 'time' }), 'time nanos true'],
    [json({ type: 'array', items: [text, { ...text, format: 'date' }] }), '[any?]'],
    [json({ type: 'array', items: [text, { type: ['string', 'null'] }] }), '[any?]'],
    [
      json({ type: 'array', items: [{ properties: { a: text } }, { properties: { b: text } }] }),
      '[any?]',
    ],
    [avro({ type: 'long', 'connect.type': 'int8' }), 'int64'],
    [avro({ type: 'int', logicalType: 'time-millis' }), 'time millis'],
    [avro({ type: 'long', logicalType: 'time-micros' }), 'time micros'],
    [avro({ type: 'long', logicalType: 'timestamp-nanos' }), 'timestamp nanos true'],
    [avro({ type: 'long', logicalType: 'local-timestamp-millis' }), 'timestamp millis'],
    [avro({ type: 'long', logicalType: 'local-timestamp-micros' }), 'timestamp micros'],
    [
      proto('google.protobuf.Timestamp a = 1; google.type.TimeOfDay b = 2;'),
      '{a:timestamp nanos true?,b:time nanos?}',
    ],
    [json({ enum: [1, 2, null] }), 'int64?'],
    [json({ type: 'string', oneOf: [{ const: 'a' }, { const: 'b' }] }), 'string'],
    [json({ type: 'array', items: { $ref: '#' } }), '[any?]'],
    [json({ type: 'array', items: [text, { type: 'integer' }] }), '[any?]'],
    [json({ properties: { a: { anyOf: [{ $ref: '#' }, { type: 'null' }] } } }), '{a:itself?}'],
    [
      json({
        allOf: [{ properties: { a: text }, required: ['a'] }, { properties: { a: {}, b: text } }],
      }),
      '{a:string,b:string?}',
    ],
    [
      json({ properties: { a: text }, oneOf: [{ properties: { b: text } }, { required: ['a'] }] }),
      '{a:string?,b:string?}',
    ],
  ]
  for (const [schema, wanted] of rows)
    assert.equal(outline(dataTypeOf(schema)), wanted, schema.text)
})

test('each number keeps its width and its sign', () => {
  const ofProtobuf = {
    int32: ['int32', 'sint32', 'sfixed32'],
    int64: ['int64', 'sint64', 'sfixed64'],
    uint32: ['uint32', 'fixed32'],
    uint64: ['uint64', 'fixed64'],
    float32: ['float'],
    float64: ['double'],
  }
  for (const [wanted, names] of Object.entries(ofProtobuf))
    for (const name of names)
      assert.equal(outline(dataTypeOf(proto(`${name} a = 1;`))), `{a:${wanted}}`, name)
  const narrow = ['int8', 'int16'].map((name) => ({ type: 'int', 'connect.type': name }))
  assert.deepEqual(
    [...narrow, 'int', 'long', 'float', 'double'].map((type) => outline(dataTypeOf(avro(type)))),
    ['int8', 'int16', 'int32', 'int64', 'float32', 'float64'],
  )
})

test('a type that doubles at each level is mapped at once, but not written out', () => {
  let type: unknown = record('R0', 'int')
  for (let level = 1; level < 40; level++) type = record(`R${level}`, type, `R${level - 1}`)
  const root = dataTypeOf(avro(type))
  assert.equal(valueMapper(root, toLogicalText), undefined)
  assert.throws(() => outline(root), /more than 100000 nested types/)
})

test("Connect's and Debezium's values are typed and shown as text in each format", () => {
  const optional = false
  const struct = (members: Record<string, DataType>, name: string) =>
    ({
      type: 'struct',
      optional,
      name,
      fields: Object.entries(members).map(([key, schema]) => ({ name: key, schema })),
    }) as const
  const root = struct(
    {
      at: { type: 'int64', optional, name: 'io.debezium.time.MicroTimestamp' },
      opens: { type: 'int32', optional, name: 'io.debezium.time.Time' },
      price: { type: 'bytes', optional, name: logicalNames.decimal, parameters: { scale: '2' } },
      free: struct(
        { scale: { type: 'int32', optional }, value: { type: 'bytes', optional } },
        'io.debezium.data.VariableScaleDecimal',
      ),
    },
    'Row',
  )
  const value = {
    at: '1969-12-31T23:59:59.999999Z',
    opens: '09:00:00.001',
    price: '-0.99',
    free: '1234',
  }
  for (const [type, text] of [
    ['AVRO', avroSchemaText(root, {})],
    ['JSON', jsonSchemaText(root, { numericDecimals: false, open: false })],
    ['PROTOBUF', protobufSchemaText(root, { nullables: 'label' })],
  ] as const) {
    const schema = parseSchema({ type, text })
    assert.deepEqual(roundTrip(schema, value), value, type)
    const infinite = { ...value, at: 2n ** 63n - 1n }
    assert.deepEqual(roundTrip(schema, infinite), infinite, type)
    assert.throws(
      () => roundTrip(schema, { ...value, at: '2026-02-30T00:00Z' }),
      /\$\.at: expected/,
    )
    assert.throws(() => roundTrip(schema, { ...value, opens: '09:00:00.0001' }), /\$\.opens.*finer/)
  }
})

test('a value is only shown as text that restores it', () => {
  const times = proto(
    'google.protobuf.Timestamp a = 1; google.type.Date b = 2; google.type.Date c = 3;',
  )
  const value = {
    a: '1969-12-31T23:59:59.000000001Z',
    b: '2026-01-02',
    c: { year: 0, month: 2, day: 0 },
  }
  assert.deepEqual(roundTrip(times, value), value)
  const whole = json({ type: 'string', 'connect.type': 'bytes', title: logicalNames.decimal })
  assert.deepEqual(
    [1234, '1234.0', 'BNI='].map((typed) => roundTrip(whole, typed)),
    ['1234.0', '1234.0', '1234.0'],
  )
  const either = avro(['string', { type: 'long', logicalType: 'timestamp-micros' }])
  assert.equal(roundTrip(either, 'soon'), 'soon')
})

test("Avro's decimals are read from their bytes, and never rounded or cut to fit", () => {
  const big = avro({ type: 'bytes', logicalType: 'big-decimal' })
  for (const text of ['-1.50', `${'9'.repeat(200)}e70`]) {
    const bytes = compileDecoder(big, { logicalTypes: false })(compileEncoder(big).encode(text), 0)
    assert.deepEqual(decimalReader(dataTypeOf(big))(bytes), Decimal.parse(text))
  }
  const fixed = {
    type: 'fixed',
    name: 'D',
    size: 2,
    logicalType: 'decimal',
    precision: 4,
    scale: 1,
  }
  const write = decimalWriter(dataTypeOf(avro(fixed)))
  assert.deepEqual(write(Decimal.parse('-1')), Buffer.of(0xff, 0xf6))
  for (const text of ['0.15', '1000'])
    assert.throws(() => write(Decimal.parse(text)), /more digits/)
})

test('JSON can be written although its schema refers to nothing', () => {
  const schema = parseSchema({ type: 'JSON', text: '{"$ref":"#/gone"}' }, { validate: false })
  assert.throws(() => dataTypeOf(schema), /gone/)
  assert.equal(valueOfJson(schema, 1), 1)
})

test('a list of pairs is a map only with the name of an entry, and without a third field', () => {
  for (const [name, fields, wanted] of [
    ['MapEntry', ['key', 'value'], 'int32=>int32'],
    ['Pair', ['key', 'value'], '[{key:int32,value:int32}]'],
    ['MapEntry', ['key', 'value', 'more'], '[{key:int32,value:int32,more:int32}]'],
  ] as const) {
    const items = {
      ...record(`io.confluent.connect.avro.${name}`),
      fields: fields.map((field) => ({ name: field, type: 'int' })),
    }
    assert.equal(outline(dataTypeOf(avro({ type: 'array', items }))), wanted)
    const body = fields.map((field, index) => `int32 ${field} = ${index + 1};`).join('')
    const message = proto(`message ${name} { ${body} } repeated ${name} a = 1;`)
    assert.equal(outline(dataTypeOf(message)), `{a:${wanted}?}`)
  }
})

test('each format keeps widths and digits, and two structs of one name apart', () => {
  const optional = false
  const struct = (...types: DataType[]) =>
    ({
      type: 'struct',
      optional,
      name: 'Same',
      fields: types.map((schema, index) => ({ name: `f${index}`, schema })),
    }) as const
  const numbers = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64'] as const
  const parameters = { scale: '2', 'connect.decimal.precision': '70' }
  const root = struct(
    { type: 'bytes', optional, name: logicalNames.decimal, parameters },
    ...numbers.map((type) => struct({ type, optional })),
  )
  for (const [type, text] of [
    ['AVRO', avroSchemaText(root, {})],
    ['JSON', jsonSchemaText(root, { numericDecimals: false, open: false })],
    ['PROTOBUF', protobufSchemaText(root, { nullables: 'label' })],
  ] as const)
    assert.equal(
      outline(dataTypeOf(parseSchema({ type, text }))).replaceAll('?', ''),
      outline(root),
    )
})
