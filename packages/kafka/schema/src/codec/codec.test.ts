import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Prng } from '@samsa/stdx'
import {
  AvroContainerReader,
  compileDecoder,
  compileEncoder,
  InvalidValueError,
  parseSchema,
  valueOfJson,
} from '../index.ts'
import type { DecoderOptions, Schema } from '../index.ts'
import { ByteReader } from './byte-reader.ts'

const avro = (schema: unknown): Schema =>
  parseSchema({ type: 'AVRO', text: JSON.stringify(schema) })
const json = (schema: unknown, references: Record<string, Schema> = {}): Schema =>
  parseSchema({
    type: 'JSON',
    text: JSON.stringify(schema),
    references: Object.entries(references).map(([name, schema]) => ({ name, schema })),
  })
const proto = (fields: string, head = 'syntax = "proto3";'): Schema =>
  parseSchema({ type: 'PROTOBUF', text: `${head} message M { ${fields} }` })
const record = (name: string, fields: Record<string, unknown>, ...more: object[]) => ({
  type: 'record',
  name,
  fields: [...Object.entries(fields).map(([name, type]) => ({ name, type })), ...more],
})
const PROTO2 = 'syntax = "proto2";'

const encode = (schema: Schema, value: unknown, options?: DecoderOptions): string =>
  compileEncoder(schema, options).encode(value).toString('hex')
const decode = (schema: Schema, hex: string, options?: DecoderOptions): unknown =>
  compileDecoder(schema, options)(Buffer.from(hex, 'hex'), 0, Buffer.of(0))
const resolved = (writer: Schema, value: unknown, reader: Schema): unknown =>
  decode(writer, encode(writer, value), { reader })
const assertRejected = (work: () => unknown, message: string | RegExp): void =>
  assert.throws(work, { name: 'InvalidValueError', message })

function both(schema: Schema, value: unknown, hex = encode(schema, value)): void {
  assert.equal(encode(schema, value), hex)
  assert.deepEqual(decode(schema, hex, { strict: true }), value)
}

test("Avro has the bytes of the specification's examples, and exact 64-bit integers", () => {
  both(avro(record('test', { a: 'long', b: 'string' })), { a: 27n, b: 'foo' }, '3606666f6f')
  both(avro({ type: 'array', items: 'long' }), [3n, 27n], '04063600')
  both(avro(['null', 'string']), 'a', '020261')
  both(avro('long'), -(2n ** 63n), 'ffffffffffffffffff01')
  both(avro('int'), 2 ** 31 - 1, 'feffffff0f')
  both(avro('bytes'), Buffer.of(0, 255), '00ff')
  for (let bits = 0n; bits < 63n; bits++)
    for (const value of [2n ** bits, -(2n ** bits) - 1n]) both(avro('long'), value)
  assert.equal(encode(avro('long'), -(2 ** 40) - 1), encode(avro('long'), -(2n ** 40n) - 1n))
  assert.deepEqual(decode(avro({ type: 'array', items: 'int' }), '03040204020600'), [1, 2, 3])
})

test('the fast paths of fields write and read as the general ones do, also at the end of a slab', () => {
  const symbols = Array.from({ length: 70 }, (_, index) => `S${index}`)
  const samples: [unknown, unknown[]][] = [
    [
      'string',
      [
        '',
        'é',
        'Ā',
        'abcé',
        'éabc',
        ...['x', 'é', '😀'].map((last) => 'x'.repeat(40) + last),
        'x'.repeat(63),
        'x'.repeat(64),
      ],
    ],
    ['int', [0, 63, 64, -1]],
    ['boolean', [true, false]],
    ['double', [-0, 1.5]],
    [{ type: 'enum', name: 'E', symbols }, ['S0', 'S15', 'S69']],
  ]
  for (const [plain, values] of samples) {
    for (const type of [plain, ['null', plain], [plain, 'null']]) {
      const items = Array.from({ length: 300 }, () =>
        type === plain ? values : [null, ...values],
      ).flat()
      const records = items.map((item) => ({ item }))
      both(
        avro({ type: 'array', items: record('R', { item: type }) }),
        records,
        encode(avro({ type: 'array', items: type }), items),
      )
    }
  }
})

test('the fast paths of Protobuf omit zero values, and stop at the end of their message', () => {
  const samples: [string, unknown, ...unknown[]][] = [
    ['string', '', 'a', 'é', 'x'.repeat(127), 'x'.repeat(128)],
    ['int32', 0, 63, 127, 128, -1],
    ['int64', 0n, 1n, -(2n ** 63n)],
    ['bool', false, true],
    ['double', 0, -0, NaN, 1.5],
    ['E', 'A', 'B', 9],
  ]
  for (const [type, zero, ...others] of samples) {
    const declared = (field: string): Schema => proto(`enum E { A = 0; B = 1; } ${field}; M m = 2;`)
    const [single, repeated] = [
      declared(`${type} a = 1`),
      declared(`repeated ${type} a = 1 [packed = false]`),
    ]
    both(single, { a: zero }, '')
    for (const a of others) {
      const hex = encode(repeated, { a: [a] })
      both(single, { a }, hex)
      assertRejected(
        () => decode(single, `120${Math.min(hex.length / 2 - 1, 9)}${hex}`),
        /ends early|wire type|number 0/,
      )
    }
  }
  const optionals = proto('optional int32 a = 1; optional int32 b = 2; optional int32 c = 3;')
  for (const value of [{}, { a: 0 }, { b: 0 }, { c: 0 }, { a: 1, b: 2, c: 3 }])
    both(optionals, value)
})

test('logical types are strings, Dates and bigints, and are never rounded', () => {
  const price = avro({
    type: 'fixed',
    name: 'P',
    size: 3,
    logicalType: 'decimal',
    precision: 5,
    scale: 2,
  })
  both(price, '-1.28', 'ffff80')
  both(price, '0.05', '000005')
  assert.equal(encode(price, '1.5000'), '000096')
  assertRejected(
    () => encode(price, '1.005'),
    '$: expected at most 2 digits after the point, not "1.005"',
  )
  assertRejected(() => encode(price, '1000'), /at most 3 digits before/)
  assertRejected(() => encode(price, 1.5), /as a string/)
  const date = avro({ type: 'int', logicalType: 'date' })
  both(date, new Date('1969-12-31'), '01')
  assertRejected(() => encode(date, new Date('2030-01-01T00:00+01:00')), /midnight UTC/)
  assert.equal(decode(date, '01', { logicalTypes: false }), -1)
  both(avro({ type: 'long', logicalType: 'timestamp-millis' }), new Date(-8.64e15 + 1))
  assert.equal(encode(avro({ type: 'long', logicalType: 'timestamp-micros' }), new Date(1)), 'd00f')
  both(
    avro({ type: 'fixed', name: 'U', size: 16, logicalType: 'uuid' }),
    '00112233-4455-6677-8899-aabbccddeeff',
    '00112233445566778899aabbccddeeff',
  )
  assertRejected(() => encode(avro({ type: 'string', logicalType: 'uuid' }), 'x'), /a UUID/)
  both(
    avro({ type: 'fixed', name: 'D', size: 12, logicalType: 'duration' }),
    { months: 1, days: 2, milliseconds: 3 },
    '010000000200000003000000',
  )
  both(
    avro(record('R', { d: { type: 'bytes', logicalType: 'big-decimal' } })),
    { d: '1.28' },
    '0804008004',
  )
})

test('a union takes the branch that returns the value unchanged, and names its records', () => {
  const union = avro([
    'long',
    'float',
    'double',
    record('A', { x: 'int' }),
    record('B', { x: 'int', y: 'int' }),
    record('C', { x: 'string' }),
  ])
  for (const value of [1n, 1, 0.1, { $type: 'A', x: 1 }]) both(union, value)
  assert.deepEqual(resolved(union, { x: 1, y: 2 }, union), { $type: 'B', x: 1, y: 2 })
  assert.deepEqual(resolved(union, { x: 's' }, union), { $type: 'C', x: 's' })
  assertRejected(
    () => encode(union, { $type: 'D' }),
    '$: expected one of long, float, double, A, B, C, not "D"',
  )
})

test("a reader's schema reorders, skips, renames, promotes and adds defaults", () => {
  const kinds = (symbols: string[]) => ({ type: 'enum', name: 'K', symbols, default: 'A' })
  const writer = avro(
    record('Old', { gone: ['null', 'Old'], n: 'int', old: 'string', kind: kinds(['A', 'B']) }),
  )
  const added = {
    name: 'added',
    type: { type: 'map', values: record('P', { at: { type: 'int', logicalType: 'date' } }) },
    default: { k: { at: 1 } },
  }
  const reader = avro({
    ...record(
      'New',
      { kind: kinds(['A']), n: ['null', 'long'] },
      { name: 'new', aliases: ['old'], type: 'bytes' },
      added,
    ),
    aliases: ['Old'],
  })
  const value = { gone: { n: 0, old: '', kind: 'A' }, n: 5, old: 'x', kind: 'B' }
  assert.deepEqual(resolved(writer, value, reader), {
    kind: 'A',
    n: 5n,
    new: Buffer.from('x'),
    added: { k: { at: new Date('1970-01-02') } },
  })
  assertRejected(
    () => resolved(writer, value, avro(record('Old', { other: 'int' }))),
    /^\$\.other: .* no default/,
  )
  assert.equal(resolved(avro(['null', 'int']), 1, avro('int')), 1)
  assertRejected(
    () => resolved(avro(['null', 'int']), null, avro('int')),
    "$: the writer's null cannot be read as int",
  )
  const decimal = (scale: number) =>
    avro({ type: 'bytes', logicalType: 'decimal', precision: 9, scale })
  assert.equal(resolved(decimal(2), '1.25', decimal(3)), '1.25')
})

test('errors have the path of the value', () => {
  const schema = avro(
    record('R', { items: { type: 'array', items: { type: 'map', values: 'long' } } }),
  )
  assertRejected(
    () => encode(schema, { items: [{}, { 'a b': 2 ** 53 }] }),
    /^\$\.items\[1\]\["a b"\]: expected a 64-bit/,
  )
  assertRejected(
    () => encode(schema, { items: [new Map()] }),
    '$.items[0]: expected an object, not a Map',
  )
  assertRejected(() => encode(schema, {}), '$.items: is missing, expected an array')
  assertRejected(() => decode(schema, '02020261'), '$.items[0].a: the payload ends early')
  assertRejected(() => decode(schema, '0000'), /1 bytes follow the value.*ignoreTrailingBytes/)
  assert.deepEqual(decode(schema, '0000', { ignoreTrailingBytes: true }), { items: [] })
  assertRejected(() => decode(avro('string'), '02ff', { strict: true }), /UTF-8/)
})

test('names that every object inherits are ordinary fields and keys', () => {
  const value = JSON.parse('{"__proto__": {"__proto__": 1}}')
  both(avro(record('R', {}, { name: '__proto__', type: { type: 'map', values: 'int' } })), value)
  both(proto('map<string, int32> __proto__ = 1; optional string toString = 2;'), value)
  assertRejected(() => encode(json({ required: ['constructor'] }), {}), '$.constructor: is missing')
})

test("Protobuf has the bytes of the documentation's examples, and its rules for presence", () => {
  both(proto('int32 a = 1;'), { a: 150 }, '089601')
  both(proto('int32 a = 1;'), { a: -2 }, '08feffffffffffffffff01')
  both(proto('repeated int32 f = 6;'), { f: [3, 270, 86942] }, '3206038e029ea705')
  both(proto('repeated int32 e = 5;', PROTO2), { e: [1, 2] }, '28012802')
  both(proto('optional group G = 8 { optional int32 a = 1; }', PROTO2), { g: { a: 2 } }, '43080244')
  both(
    proto('int32 a = 1; optional int32 b = 2; float c = 3;'),
    { a: 0, b: 0, c: -0 },
    '10001d00000080',
  )
  both(
    proto('int32 a = 1; M m = 2 [features.message_encoding = DELIMITED];', 'edition = "2023";'),
    { a: 0, m: {} },
    '08001314',
  )
  both(proto('map<bool, M> m = 1; uint64 u = 536870911;'), {
    m: { false: { m: {}, u: 0n } },
    u: 2n ** 64n - 1n,
  })
  both(proto('enum E { A = 0; B = 1; } repeated E e = 1;'), { e: ['B', 7] }, '0a020107')
  const imports =
    'syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "confluent/type/decimal.proto";'
  both(proto('google.protobuf.Timestamp t = 1; confluent.type.Decimal d = 2;', imports), {
    t: new Date(-1),
    d: '-12.30',
  })
})

test('Protobuf merges messages, keeps the last member of a oneof, and skips what it does not know', () => {
  const schema = proto('M m = 1; repeated int32 r = 2; oneof o { int32 a = 3; string b = 4; }')
  assert.deepEqual(decode(schema, '0a0210010a03120102180122004b08014c'), {
    m: { r: [1, 2] },
    r: [],
    b: '',
  })
  assertRejected(() => decode(schema, '0a022001'), /^\$\.m\.b: the wire type 0/)
  assertRejected(
    () => encode(schema, { a: 1, b: '' }),
    '$.b: a is set too, and the oneof o allows only one field',
  )
  assertRejected(
    () => encode(proto('int32 order_id = 1;'), { orderId: 1 }),
    '$.orderId: M has no such field; did you mean order_id?',
  )
  const closed = proto('enum E { A = 1; } required E e = 1;', PROTO2)
  assertRejected(() => decode(closed, '0802'), '$.e: the required field is missing')
  assertRejected(() => encode(closed, {}), '$.e: is missing, expected one of A')
  assert.deepEqual(resolved(proto('int32 a = 1;'), { a: 1 }, proto('int64 b = 1; string c = 2;')), {
    b: 1n,
    c: '',
  })
})

test('Protobuf without message indexes is read, except by a strict reader', () => {
  const deep = 'message B { message C { message D { int32 d = 1; } } }'
  const schema = proto(`int32 a = 1; string b = 2; ${deep}`)
  const read = (hex: string, options?: DecoderOptions): unknown =>
    compileDecoder(schema, options)(Buffer.from(hex, 'hex'), 0)
  assert.deepEqual(
    ['', '0805', '120178', '000805', '08000000000807'].map((hex) => read(hex)),
    [{ a: 0, b: '' }, { a: 5, b: '' }, { a: 0, b: 'x' }, { a: 5, b: '' }, { d: 7 }],
  )
  assert.deepEqual(read('0805', { reader: schema, message: 'M.B.C.D' }), { d: 5 })
  assertRejected(() => read('0805', { strict: true }), /indexes are missing/)
})

test('earlier payloads stay intact while later ones of any size are written', () => {
  const schema = proto('M m = 1; repeated string s = 2;')
  const { encode, indexes } = compileEncoder(schema)
  const values = [0, 63, 64, 96, 97, 121, 125, 126, 16_379, 16_384, 40_000, 3].flatMap((size) =>
    ['x', 'é'].map((letter) => ({ m: { s: [letter.repeat(size)] }, s: ['a', 'b'.repeat(size)] })),
  )
  const decode = compileDecoder(schema)
  assert.deepEqual(
    values.map((value) => encode(value, indexes)).map((bytes) => decode(bytes, 0)),
    values,
  )
})

test('any bytes give a value or an InvalidValueError, with bounded depth and size', () => {
  const list = avro(record('L', { next: ['null', 'L'] }))
  assertRejected(() => decode(list, `${'02'.repeat(500)}00`), /500 levels/)
  assertRejected(
    () => decode(avro({ type: 'array', items: 'null' }), `${encode(avro('int'), 2 ** 20 + 1)}00`),
    /too many items/,
  )
  const nested = '5b'.repeat(100_000) + '5d'.repeat(100_000)
  assertRejected(
    () => decode(json({ type: 'array', items: { $ref: '#' } }), nested),
    /nested too deeply/,
  )
  const prng = new Prng(1)
  const mixed = avro(
    record('R', {
      a: ['null', 'R', 'double', 'bytes'],
      m: { type: 'map', values: ['boolean', 'string'] },
    }),
  )
  for (const schema of [
    mixed,
    proto('M m = 1; map<int32, string> s = 2; repeated fixed32 f = 3;'),
  ]) {
    const decoder = compileDecoder(schema)
    for (let round = 0; round < 1000; round++) {
      try {
        decoder(
          Buffer.from(
            Array.from({ length: prng.below(12) }, () =>
              prng.below([4, 32, 256][prng.below(3)] ?? 1),
            ),
          ),
          0,
          Buffer.of(0),
        )
      } catch (error) {
        assert.ok(error instanceof InvalidValueError, String(error))
      }
    }
  }
})

test('JSON is validated by its draft, with references', () => {
  assertRejected(
    () =>
      encode(
        json({
          $schema: 'http://json-schema.org/draft-04/schema#',
          maximum: 5,
          exclusiveMaximum: true,
        }),
        5,
      ),
    '$: must be < 5',
  )
  assertRejected(
    () =>
      encode(
        json({
          $schema: 'https://json-schema.org/draft/2020-12/schema',
          prefixItems: [{ const: 1 }],
        }),
        [2],
      ),
    /^\$\[0\]/,
  )
  const money = json(
    { properties: { amount: { $ref: 'amount.json' } }, additionalProperties: false },
    { 'amount.json': json({ multipleOf: 0.01 }) },
  )
  const properties = {
    total: { oneOf: [{ type: 'null' }, { $ref: 'money.json' }] },
    at: { type: 'string', format: 'date-time' },
  }
  const order = json({ $id: 'https://example.org/order.json', properties }, { 'money.json': money })
  assert.deepEqual(resolved(order, { total: { amount: 19.99 }, at: new Date(0) }, order), {
    total: { amount: 19.99 },
    at: '1970-01-01T00:00:00.000Z',
  })
  assertRejected(
    () => decode(order, encode(order, { total: { amount: 0.001 } }, { validate: false })),
    '$.total.amount: must be multiple of 0.01',
  )
  assertRejected(() => decode(order, '7b'), /not JSON/)
  const ids = json({ items: { type: 'integer' } })
  assert.deepEqual(
    decode(ids, encode(ids, [1, 2n ** 60n + 1n], { bigints: true }), { bigints: true }),
    [1, 2n ** 60n + 1n],
  )
  assert.deepEqual(
    resolved(json({}), {}, json({ properties: { a: { default: 1 } }, required: ['a'] })),
    { a: 1 },
  )
})

test('a large payload or a wide record does not lift the limit on memory', () => {
  const reader = new ByteReader(Buffer.alloc(2 ** 21), 0, false)
  assertRejected(() => reader.countItems(2 ** 24), /too many items/)
  const wide = record(
    'R',
    Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`f${index}`, 'null'])),
  )
  assertRejected(
    () => decode(avro({ type: 'array', items: wide }), `${encode(avro('int'), 90_000)}00`),
    /too many items/,
  )
})

test('a time keeps its meaning if its unit changes, and a string in a union its spelling', () => {
  const time = (logicalType: string, type = 'long') => avro({ type, logicalType })
  assert.equal(resolved(time('timestamp-millis'), new Date(5), time('timestamp-micros')), 5000n)
  assert.deepEqual(
    resolved(time('timestamp-micros'), -1500n, time('timestamp-millis')),
    new Date(-2),
  )
  assert.deepEqual(
    resolved(time('date', 'int'), new Date('2030-01-01'), time('timestamp-millis')),
    new Date('2030-01-01'),
  )
  assert.equal(resolved(time('time-millis', 'int'), 5, time('time-micros')), 5000n)
  const union = avro([{ type: 'bytes', logicalType: 'decimal', precision: 9, scale: 2 }, 'string'])
  both(union, '007')
  both(union, '0.07', '000207')
})

test('a value that would be written as another one is rejected', () => {
  assertRejected(() => encode(json({}), { a: [NaN] }), '$.a[0]: expected a finite number, not NaN')
  assertRejected(
    () => encode(json({}), { a: new Set([1]) }),
    '$.a: expected a JSON value, not a Set',
  )
  assertRejected(() => encode(json({}), { a: 1n }, { bigints: false }), /^\$\.a: a bigint/)
  assertRejected(() => encode(json({ type: 'object' }), new Date(0)), '$: must be object')
  assertRejected(
    () => encode(json({ required: ['message'] }), new Error('not enumerable')),
    '$.message: is missing',
  )
  assertRejected(
    () => encode(proto('int32 a = 1;'), Promise.resolve({ a: 1 })),
    '$: expected an object, not a Promise',
  )
})

test('JSON Schemas that a registry accepts read their valid records', () => {
  both(json({ multipleOf: 0.01 }), 1_234_567_890.13)
  assertRejected(() => encode(json({ multipleOf: 1e7 }), 1), /multiple of 10000000/)
  both(json({ pattern: '(?i)^abc$' }), 'ABC')
  const properties = {
    a: { $id: '#/properties/a', nullable: true },
    nullable: { $id: '#/properties/a', type: 'number' },
  }
  both(json({ properties, additionalProperties: false }), { a: null, nullable: 1 })
  assert.deepEqual(
    resolved(json({}), {}, json({ properties: { a: { type: 'string', default: null } } })),
    {},
  )
})

test('the default of a floating-point field can be NaN or infinite', () => {
  const schema = avro(
    record(
      'R',
      {},
      { name: 'a', type: 'double', default: 'NaN' },
      { name: 'b', type: 'float', default: '-Infinity' },
    ),
  )
  assert.deepEqual(resolved(schema, {}, schema), { a: NaN, b: -Infinity })
  assert.deepEqual(resolved(avro(record('R', {})), {}, schema), { a: NaN, b: -Infinity })
})

test('in a container, values of the type bytes have their length', () => {
  const sync = '00'.repeat(16)
  const metadata = encode(avro({ type: 'map', values: 'string' }), { 'avro.schema': '"bytes"' })
  const file = Buffer.from(`4f626a01${metadata}${sync}040a0201040203${sync}`, 'hex')
  assert.deepEqual(
    new AvroContainerReader().read(file, (_codec, block) => block),
    [Buffer.of(1), Buffer.of(2, 3)],
  )
})

test('a JSON number for an optional field is converted like one for a required field', () => {
  const optional = (type: unknown, given: unknown): unknown =>
    valueOfJson(avro(['null', type]), given)
  assert.deepEqual(optional({ type: 'long', logicalType: 'timestamp-millis' }, 5), new Date(5))
  assert.equal(
    optional({ type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 }, 1.5),
    '1.5',
  )
  assert.equal(optional('double', 2n ** 60n), 2 ** 60)
  assert.equal(optional({ type: 'long', logicalType: 'timestamp-millis' }, null), null)
})

test("Apicurio's name selects a message, and is not confused with indexes or fields", () => {
  const long = 'L'.repeat(200)
  const nested = (name: string) =>
    `message ${name} { int32 ${name[0]?.toLowerCase()} = 1; message Twin {} }`
  const schema = proto(`string s = 1; ${nested('Ab')} ${nested(long)}`)
  const sized = (hex: string) => encode(proto('bytes b = 1;'), { b: Buffer.from(hex, 'hex') })
  const named = (name: string) => sized(sized(Buffer.from(name).toString('hex'))).slice(2)
  const read = (hex: string, strict = false) =>
    compileDecoder(schema, { strict })(Buffer.from(hex, 'hex'), 0)
  assert.deepEqual(read(named('M')), { s: '' })
  assert.deepEqual(read(`${named('Ab')}0801`), { a: 1 })
  assert.deepEqual(read(`${named(long)}0801`), { l: 1 })
  assert.deepEqual(read(`${named('Twin')}06000200`), {})
  assertRejected(() => read(named('Twin')), /Apicurio.* 2 messages/)
  assertRejected(() => read(named('b')), /Apicurio.* 0 messages/)
  assertRejected(() => read(named('M'), true), /Apicurio.*send-indexes/)
  for (const s of ['abcdefghij', '\bno name!?'])
    for (const indexes of ['', '00']) assert.deepEqual(read(indexes + encode(schema, { s })), { s })
})
