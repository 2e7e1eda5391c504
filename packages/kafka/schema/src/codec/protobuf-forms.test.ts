import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createRegistry, fromJson, toBinary } from '@bufbuild/protobuf'
import * as wellKnown from '@bufbuild/protobuf/wkt'
import { DecodeLimitError, printJson } from '@samsa/values'
import {
  compileDecoder,
  compileDisplayDecoder,
  compileEncoder,
  hasField,
  parseSchema,
  topicModule,
  valueOfJson,
} from '../index.ts'
import type { Schema } from '../index.ts'

const proto = (text: string): Schema => parseSchema({ type: 'PROTOBUF', text })
const encode = (schema: Schema, value: unknown) =>
  compileEncoder(schema).encode(value).toString('hex')
const decode = (schema: Schema, hex: string, compile = compileDecoder) =>
  compile(schema, { unknownFields: 'keep' })(Buffer.from(`00${hex}`, 'hex'), 0) as Record<
    string,
    unknown
  >

test('an absent field has its declared default, and stays absent', () => {
  const defaults: [string, string, unknown][] = [
    ['E', 'B', 'B'],
    ['bool', 'true', true],
    ['bool', 'false', false],
    ['sint32', '-0x10', -16],
    ['uint64', '18446744073709551615', 2n ** 64n - 1n],
    ['float', '0.1', Math.fround(0.1)],
    ['double', '-inf', -Infinity],
    ['double', 'nan', NaN],
    ['string', String.raw`"\303\251\n\\1"`, 'é\n\\1'],
    ['string', '"é"', 'é'],
    ['string', '"ā"', 'ā'],
    ['bytes', String.raw`"\xff\0a"`, Buffer.of(255, 0, 97)],
  ]
  for (const [head, label] of [
    ['syntax = "proto2"', 'optional'],
    ['edition = "2023"', ''],
  ])
    for (const [type, constant, expected] of defaults) {
      const schema = proto(`${head}; enum E { A = 0; B = 1; }
        message M { ${label} ${type} f = 1 [default = ${constant}]; repeated M more = 2; }`)
      const value = decode(schema, '1200')
      assert.deepEqual([value['f'], hasField(value, 'f')], [expected, false])
      assert.deepEqual(decode(proto(schema.text), '')['f'], expected)
      assert.equal(encode(schema, { ...value }), '1200')
      const set = encode(schema, { f: expected })
      assert.ok(hasField(decode(schema, set), 'f'))
      assert.equal(encode(schema, decode(schema, set)), set)
    }
})

test('a default is written if it has changed, or if the target has another', () => {
  const version = (byDefault: number) =>
    proto(`syntax = "proto2"; message M { optional int32 n = 1 [default = ${byDefault}];
      oneof o { int32 a = 2 [default = 1]; } optional int32 bare = 3; }`)
  const value = decode(version(5), '2001')
  assert.deepEqual([Object.keys(value), hasField(value, 'bare')], [['n'], false])
  assert.equal(encode(version(5), value), '2001')
  assert.equal(encode(version(5), { ...value, n: 0 }), '08002001')
  assert.ok(hasField({ ...value, n: 0 }, 'n'))
  assert.equal(encode(version(6), value), '08052001')
  assert.equal(compileEncoder(version(5), { unknownFields: 'drop' }).encode(value).length, 0)
})

test('a field with a default is optional only in the generated type of the input', () => {
  const schema = proto('syntax = "proto2"; message M { optional int32 n = 1 [default = 5]; }')
  const text = topicModule([{ subject: 't-value', schema }], {
    locations: new Map(),
    tombstones: [],
  })
  assert.match(text, /\bM\b[^}]* n: number/)
  assert.match(text, /\bMInput\b[^}]* n\?: number/)
})

const event = proto(`syntax = "proto3"; package shop; import "google/protobuf/any.proto";
  message Event { string name = 1; google.protobuf.Any value = 2; }
  message Paid { repeated int32 cents = 1; google.protobuf.Int32Value tip = 2; }`)
const write = (value: unknown): string => encode(event, valueOfJson(event, { value }))
const show = (hex: string): unknown =>
  JSON.parse(printJson(decode(event, hex, compileDisplayDecoder)['value']))

test('well-known types have the JSON and the bytes of protobuf-es', () => {
  const registry = createRegistry(
    wellKnown.file_google_protobuf_any,
    wellKnown.file_google_protobuf_duration,
    wellKnown.file_google_protobuf_struct,
    wellKnown.file_google_protobuf_timestamp,
    wellKnown.file_google_protobuf_wrappers,
  )
  const packed = <T>(name: string, value: T) => ({
    '@type': `type.googleapis.com/google.protobuf.${name}`,
    value,
  })
  for (const value of [
    ...['0s', '1000s', '-0.500s', '-3.000000001s'].map((text) => packed('Duration', text)),
    packed('Struct', { a: [1.5, null, [false, ''], {}], fields: null }),
    packed('Timestamp', '2030-05-01T12:00:00.001Z'),
    packed('BytesValue', '/w=='),
    packed('Any', packed('BoolValue', false)),
  ]) {
    // An Option has the fields of our Event.
    const option = fromJson(wellKnown.OptionSchema, { value }, { registry })
    const hex = Buffer.from(toBinary(wellKnown.OptionSchema, option)).toString('hex')
    assert.deepEqual([show(hex), write(value)], [value, hex])
  }
  assert.throws(() => write(packed('Duration', '1m')), /like "1.5s"/)
})

test('an Any is unpacked for display if its message is known and fits, within the limits', () => {
  const paid = { '@type': 'x/shop.Paid', cents: [99] }
  assert.deepEqual(show(write({ ...paid, tip: null })), paid)
  assert.deepEqual(show(write({ ...paid, tip: { value: 0 } })), { ...paid, tip: 0 })
  assert.match(printJson(decode(event, write(paid))), /"type_url"/)
  for (const url of ['x/shop.Other', 'x/shop.Paid', '']) {
    const value = { type_url: url, value: '/w==' }
    assert.deepEqual(show(write(value)), value)
  }
  assert.throws(() => write({ '@type': 'x/shop.Other' }), /no message for the @type/)
  const large = write({ ...paid, cents: [...Buffer.alloc(300_000)] })
  assert.throws(
    () => show(large),
    (error) => DecodeLimitError.in(error) !== undefined,
  )
})
