// A value keeps its identity when it is written with another schema, and its content when it passes
// through a program.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  compileDecoder,
  compileEncoder,
  compileKeyOrder,
  findOrigin,
  parseSchema,
  unionBranch,
} from '../index.ts'
import type { EncoderOptions, Schema } from '../index.ts'

type Value = Record<string, unknown>

const avro = (schema: unknown): Schema =>
  parseSchema({ type: 'AVRO', text: JSON.stringify(schema) })
const json = (schema: unknown): Schema =>
  parseSchema({ type: 'JSON', text: JSON.stringify(schema) })
const proto = (fields: string, syntax = 'proto3'): Schema =>
  parseSchema({
    type: 'PROTOBUF',
    text: `syntax = "${syntax}"; import "google/protobuf/timestamp.proto"; message M { ${fields} }`,
  })
const record = (name: string, fields: Value, ...more: object[]) => ({
  type: 'record',
  name,
  fields: [...Object.entries(fields).map(([name, type]) => ({ name, type })), ...more],
})
const oneField = (type: unknown): Schema => avro(record('R', { a: type }))
const enumOf = (name: string, ...symbols: string[]) => ({ type: 'enum', name, symbols })
const time = (logicalType: string) => ({ type: 'long', logicalType })
const decimal = (scale: number) => ({ type: 'bytes', logicalType: 'decimal', precision: 9, scale })

const NO_INDEXES = Buffer.of(0)
const encode = (schema: Schema, value: unknown, options?: EncoderOptions): Buffer =>
  compileEncoder(schema, options).encode(value)
const decode = (schema: Schema, bytes: Buffer, reader?: Schema): Value =>
  compileDecoder(schema, { reader })(bytes, 0, NO_INDEXES) as Value
const writtenAs = (own: Schema, value: unknown, target: Schema): Value =>
  decode(target, encode(own, value, { target }))
const assertRejected = (work: () => unknown, message: RegExp): void =>
  assert.throws(work, { name: 'InvalidValueError', message })

/** Reads a payload as a program with the schema `own` does, and writes the result of `change`. */
function passThrough(
  writer: Schema,
  bytes: Buffer,
  own = writer,
  change: (value: Value) => unknown = (value) => ({ ...value }),
): Buffer {
  const options = { reader: own, unknownFields: 'keep', origin: writer } as const
  const value = change(compileDecoder(writer, options)(bytes, 0, NO_INDEXES) as Value)
  return encode(own, value, { target: findOrigin(own, value) as Schema | undefined })
}

test('a record takes the branch of its name, its alias or its simple name, never of its shape', () => {
  const event = (name: string, more?: object) => ({ ...record(name, { id: 'int' }), ...more })
  const own = avro(event('shop.Cancelled'))
  const branchIn = (...branches: object[]): unknown =>
    writtenAs(own, { id: 1 }, avro([event('Paid'), ...branches]))['$type']
  assert.equal(branchIn(event('a.Cancelled'), event('shop.Cancelled')), 'shop.Cancelled')
  assert.equal(
    branchIn(event('a.Cancelled'), event('Void', { aliases: ['shop.Cancelled'] })),
    'Void',
  )
  assert.equal(branchIn(event('a.Cancelled')), 'a.Cancelled')
  assertRejected(() => branchIn(event('a.Cancelled'), event('b.Cancelled')), /ambiguous/)
  assertRejected(() => branchIn(event('Refunded')), /shop.Cancelled cannot be written as Paid or/)
  assertRejected(() => writtenAs(own, { id: 1 }, avro(event('Paid'))), /cannot be written as Paid/)
  assertRejected(() => encode(own, { $type: 'Paid', id: 1 }), /is a Paid, not a shop.Cancelled/)
})

test("fields are matched by alias, and get the defaults of the program's schema", () => {
  const unit = (given: string) => ({ name: 'unit', type: 'string', default: given })
  const own = avro(record('R', { old: 'int' }, unit('kg'), { name: 'n', type: 'int', default: 0 }))
  const renamed = { name: 'new', aliases: ['old'], type: 'long', default: 0 }
  const target = avro(record('R', {}, renamed, unit('lb'), { name: 'z', type: 'int', default: 9 }))
  assert.deepEqual(writtenAs(own, { old: 5, n: 0 }, target), { new: 5n, unit: 'kg', z: 9 })
  assertRejected(() => writtenAs(own, { old: 5, n: 1 }, target), /^\$\.n: .* lacks this field/)
  assertRejected(() => encode(own, { old: 5, units: 'g' }), /^\$\.units: .* did you mean unit/)
  assert.deepEqual(
    encode(own, { old: 5, n: 1, other: 1 }, { target, unknownFields: 'drop' }),
    encode(own, { old: 5 }, { target }),
  )
})

test('a number, time, decimal or symbol is converted exactly, or not at all', () => {
  const rows: [own: unknown, value: unknown, target: unknown, expected: unknown][] = [
    [time('timestamp-micros'), 5000n, time('timestamp-nanos'), 5_000_000n],
    [time('timestamp-micros'), 5000n, time('timestamp-millis'), new Date(5)],
    [time('timestamp-micros'), 5001n, time('timestamp-millis'), /5001 would change/],
    [time('time-micros'), 5n, time('timestamp-micros'), /cannot be written/],
    [decimal(2), '1.25', decimal(3), '1.250'],
    [decimal(2), '1.25', decimal(1), /at most 1 digits/],
    [decimal(2), '1.25', 'bytes', /cannot be written/],
    ['double', 2, ['int', 'double'], 2],
    ['long', 5, ['int', 'long'], 5n],
    ['int', 2 ** 24 + 1, ['float', 'double'], 2 ** 24 + 1],
    ['long', 2n ** 53n + 1n, ['float', 'double'], /would change/],
    ['string', 'A', [enumOf('E', 'A'), 'bytes'], Buffer.from('A')],
    [enumOf('E', 'A', 'B'), 'B', enumOf('E', 'B', 'A'), 'B'],
    [enumOf('E', 'A', 'B'), 'B', { ...enumOf('E', 'A'), default: 'A' }, /one of A/],
  ]
  for (const [own, a, target, expected] of rows) {
    const write = (): Value => writtenAs(oneField(own), { a }, oneField(target))
    if (expected instanceof RegExp) assertRejected(write, expected)
    else assert.deepEqual(write(), { a: expected })
  }
  const raw = { target: oneField(time('timestamp-micros')), logicalTypes: false }
  const bytes = encode(oneField(time('timestamp-millis')), { a: 5 }, raw)
  assert.deepEqual(decode(raw.target, bytes), { a: 5000n })
})

test('a value is written as the one branch that it fits', () => {
  const [short, long] = [record('A', { id: 'int' }), record('B', { id: 'int', n: 'int' })]
  const map = { type: 'map', values: 'double' }
  const rows: [branches: unknown[], value: unknown, expected: number | RegExp][] = [
    [[short, long], { id: 1, n: 2 }, 1],
    [[long, short], { id: 1 }, 1],
    [[short, long], { id: 1, n: 2.5 }, /^\$\.n: expected a 32-bit/],
    [[short, long], { id: 1, n: 2, extra: 3 }, /expected one of A, B/],
    [[short, record('C', { id: 'double' })], { id: 1.5 }, /ambiguous, it fits A, C/],
    [[short, map], { id: 1.5 }, /ambiguous/],
    [[short, map], unionBranch('map', { id: 1 }), 1],
    [[enumOf('E', 'X'), enumOf('F', 'X')], 'X', /ambiguous, it fits E, F/],
    [[enumOf('E', 'X'), enumOf('F', 'X')], unionBranch('F', 'X'), 1],
    [['float', 'long'], 2 ** 24 + 1, 1],
    [['float', 'int'], 1 / 3, /expected one of float, int/],
    [['int', 'float'], 0.1, 1],
    [['null', 'float'], 1e300, /range of a float/],
    [['null', 'string'], '\ud800', /surrogate/],
  ]
  for (const [branches, value, expected] of rows) {
    if (expected instanceof RegExp) assertRejected(() => encode(avro(branches), value), expected)
    else assert.equal(encode(avro(branches), value)[0], 2 * expected)
  }
  const wide = 2 ** 24 + 1
  assert.equal(decode(avro('int'), encode(avro('int'), wide), avro(['float', 'double'])), wide)
})

test('Avro passes on branches, and what the reader lacks or rounds, at every depth', () => {
  const either = ['int', 'double', 'string', enumOf('E', 'X')]
  const line = (fields: Value) => ({ type: 'array', items: record('Line', fields) })
  const status = { ...enumOf('S', 'OTHER', 'NEW'), default: 'OTHER' }
  const shared = { u: either, list: { type: 'array', items: ['int', 'double'] }, n: 'int' }
  const writer = avro(
    record('R', {
      ...shared,
      at: ['null', time('timestamp-micros')],
      big: { type: 'map', values: 'long' },
      status,
      lines: line({ added: ['int', 'double'], sku: 'int' }),
    }),
  )
  const own = avro(
    record('R', {
      ...shared,
      at: ['null', time('timestamp-millis')],
      big: { type: 'map', values: 'double' },
      status: { ...status, symbols: ['OTHER'] },
      lines: line({ sku: 'int' }),
    }),
  )
  const two = unionBranch('double', 2)
  const lines = [
    { added: two, sku: 1 },
    { added: 7, sku: 2 },
  ]
  const big = { k: 2n ** 60n + 1n }
  const given = {
    u: unionBranch('E', 'X'),
    list: [1, two],
    n: 1,
    at: 1001n,
    big,
    status: 'NEW',
    lines,
  }
  const bytes = encode(writer, given)
  for (const reader of [writer, own]) assert.deepEqual(passThrough(writer, bytes, reader), bytes)
  const changed = passThrough(writer, bytes, own, (value) => {
    ;(value['at'] as Date).setTime(5)
    return Object.assign(value, { n: 2, u: 'Y', lines: (value['lines'] as Value[]).toReversed() })
  })
  assert.deepEqual(
    changed,
    encode(writer, { ...given, at: 5000n, n: 2, u: 'Y', lines: lines.toReversed() }),
  )
})

test('hidden Avro fields go into any version that has them, and are otherwise an error', () => {
  const [own, writer] = [oneField('int'), avro(record('R', { a: 'int', b: 'int' }))]
  const options = { reader: own, unknownFields: 'keep', origin: {} } as const
  const value = compileDecoder(writer, options)(encode(writer, { a: 1, b: 2 }), 0)
  assert.deepEqual(writtenAs(own, value, avro(record('R', { b: 'long', a: 'int' }))), {
    b: 2n,
    a: 1,
  })
  assertRejected(() => encode(own, value), /^\$\.b: .* unknownFields/)
  assert.deepEqual(encode(own, value, { unknownFields: 'drop' }), Buffer.of(2))
  assert.deepEqual(encode(avro(record('Other', { a: 'int' })), value), Buffer.of(2))
  const bare = compileDecoder(avro(['int', 'double']), {
    unknownFields: 'keep',
    passesThrough: true,
  })
  assertRejected(() => bare(encode(avro(['int', 'double']), unionBranch('double', 2)), 0), /record/)
})

test('Protobuf passes on unknown fields, enum numbers, zeros and nanoseconds, at every depth', () => {
  const common =
    'int32 a = 1; repeated M list = 3; map<int32, M> map = 4; google.protobuf.Timestamp at = 5;'
  const writer = proto(
    `${common} string b = 2; optional int32 z = 6; oneof o { int32 p = 7; int32 q = 8; }`,
  )
  const own = proto(`${common} int32 z = 6; int32 p = 7;`)
  const at = { seconds: -1, nanos: 123_456_789 }
  const given = { a: 1, b: 'x', list: [{ b: 'y' }, {}], map: { 5: { b: 'z' } }, at, z: 0, q: 1 }
  const raw = (value: Value): Buffer => encode(writer, value, { logicalTypes: false })
  assert.deepEqual(passThrough(writer, raw(given), own), raw(given))
  const changed = passThrough(writer, raw(given), own, (value) => {
    ;(value['at'] as Date).setTime(2000)
    return { ...value, z: 3, p: 2 }
  })
  assert.deepEqual(changed, raw({ ...given, at: { seconds: 2 }, z: 3, q: undefined, p: 2 }))
  const closed = (values: string) =>
    proto(`enum E { ${values} } optional E e = 1; repeated E r = 2;`, 'proto2')
  const bytes = encode(closed('A = 1; B = 2;'), { e: 'B', r: ['A', 'B'] })
  assert.deepEqual(passThrough(closed('A = 1; B = 2;'), bytes, closed('A = 1;')), bytes)
  assertRejected(() => passThrough(writer, Buffer.of(0x12, 1, 0xff)), /UTF-8/)
})

test('Protobuf matches versions by number, and rejects what the other one would change', () => {
  const enumField = (values: string) => `enum E { Z = 0; ${values} } E a = 1;`
  const rows: [own: string, value: Value, target: string, expected: Value | RegExp][] = [
    ['int32 a = 1;', { a: 5 }, 'int64 b = 1;', { b: 5n }],
    [
      'int32 a = 1; int32 b = 2;',
      { a: 5 },
      'int32 b = 1; int32 a = 2;',
      /^\$\.a: .* number 1, but 2/,
    ],
    ['int32 a = 1; int32 b = 2;', { b: 5 }, 'int32 a = 1;', /^\$\.b: .* lacks this field/],
    ['int64 a = 1;', { a: 2n ** 32n }, 'int32 a = 1;', /4294967296 of int64/],
    ['int32 a = 1;', { a: -1 }, 'uint32 a = 1;', /-1 of int32/],
    ['repeated string a = 1;', { a: ['x', 'y'] }, 'string a = 1;', /only one value/],
    [
      'int32 a = 1; int32 b = 2;',
      { a: 1, b: 1 },
      'oneof o { int32 a = 1; int32 b = 2; }',
      /only one/,
    ],
    [enumField('A = 1;'), { a: 'A' }, enumField('B = 1;'), { a: 'B' }],
    [enumField('A = 1;'), { a: 'A' }, enumField('B = 1; A = 2;'), /the value 1 of M.E/],
  ]
  for (const [own, value, target, expected] of rows) {
    const write = (): Value => writtenAs(proto(own), value, proto(target))
    if (expected instanceof RegExp) assertRejected(write, expected)
    else assert.deepEqual(write(), expected)
  }
  const [wide, narrow] = [proto('M m = 1; int64 a = 2;'), proto('M m = 1; int32 a = 2;')]
  const bytes = encode(wide, { m: { a: 2n ** 32n + 1n } })
  assertRejected(() => decode(wide, bytes, narrow), /^\$\.m\.a: .* cannot be read as int32/)
})

test('JSON passes on the digits and the spelling of its numbers', () => {
  const schema = json({ type: 'object' })
  const pass = (text: string, change?: (value: Value) => unknown): string =>
    passThrough(schema, Buffer.from(text), schema, change).toString()
  const long =
    '{"id":1234567890123456789,"a":[0.1234567890123456789012],"b":1.00000000000000000001}'
  assert.equal(decode(schema, Buffer.from(long))['id'], 1234567890123456789n)
  assert.equal(pass(long), long)
  assert.match(
    pass(long, (value) => Object.assign(value, { b: 2 })),
    /789012],"b":2}$/,
  )
  assert.equal(
    pass('{"a": 2.0, "b": 1e3}', (value) => value),
    '{"a": 2.0, "b": 1e3}',
  )
  assert.equal(
    pass('{"a": [2.0, 3.0], "c": 1e3}', (value) => Object.assign(value, { b: 2, c: 5 })),
    '{"a":[2.0,3.0],"c":5,"b":2}',
  )
  assert.deepEqual(decode(schema, encode(schema, { a: 1e20, b: 0.1 + 0.2 })), {
    a: 1e20,
    b: 0.1 + 0.2,
  })
})

test('JSON for another version must match both, and has the defaults of its own', () => {
  const own = json({ properties: { unit: { default: 'kg' } }, required: ['id'] })
  const target = json({ properties: { unit: { default: 'lb' } } })
  assert.deepEqual(writtenAs(own, { id: 1 }, target), { id: 1, unit: 'kg' })
  assertRejected(() => writtenAs(own, {}, target), /^\$\.id: is missing/)
})

test('the maps of a key are ordered also within a named branch', () => {
  const schema = oneField(['int', { type: 'map', values: 'int' }])
  const order = compileKeyOrder(schema)
  const named = order({ a: unionBranch('map', { y: 1, x: 2 }) })
  assert.deepEqual(encode(schema, named), encode(schema, { a: { x: 2, y: 1 } }))
})

test('a decimal and a string are read as each other by their digits', () => {
  const text = oneField('string')
  const big = { type: 'bytes', logicalType: 'big-decimal' }
  for (const amount of [decimal(2), ['null', decimal(2)], big].map(oneField)) {
    for (const a of ['0.65', '-19.90']) {
      assert.deepEqual(decode(amount, encode(amount, { a }), text), { a })
      assert.deepEqual(decode(text, encode(text, { a }), amount), { a })
    }
    assertRejected(() => decode(text, encode(text, { a: 'free' }), amount), /^\$\.a: /)
  }
  assertRejected(() => decode(text, encode(text, { a: '0.655' }), oneField(decimal(2))), /2 digits/)
})
