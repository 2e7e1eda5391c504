import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseJsonDigits, printJson } from '@samsa/values'
import { compileDisplayDecoder, compileEncoder, parseSchema, valueOfJson } from './index.ts'
import type { Schema } from './index.ts'

const LONG = '12345678901234567890.12'
const money = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 }
const avro = (type: unknown): Schema => parseSchema({ type: 'AVRO', text: JSON.stringify(type) })

/** As a tool writes the text, and shows it again. */
function roundTrip(schema: Schema, text: string, message?: string): string {
  const { encode, indexes } = compileEncoder(schema, { message })
  const bytes = encode(valueOfJson(schema, parseJsonDigits(text), message), indexes)
  return printJson(compileDisplayDecoder(schema)(bytes, 0))
}

test('a long number keeps its digits in a list or a map, and is rejected alone', () => {
  assert.equal(
    roundTrip(avro({ type: 'array', items: money }), `[1,${LONG}]`),
    `["1.00","${LONG}"]`,
  )
  const map = avro({ type: 'map', values: ['null', money] })
  assert.equal(roundTrip(map, `{"a":${LONG}}`), `{"a":"${LONG}"}`)
  assert.throws(() => roundTrip(avro(money), LONG), /must be given as a string/)
  assert.equal(roundTrip(avro(money), '1234567890123.45'), '"1234567890123.45"')
  assert.equal(roundTrip(avro('double'), '0.30000000000000004'), '0.30000000000000004')
})

test('an error has the path of its member', () => {
  const schema = avro({ type: 'map', values: { type: 'array', items: 'bytes' } })
  assert.throws(() => roundTrip(schema, '{"a":["","?"]}'), /\$\.a\[1\]: bytes must be/)
})

test('text is not taken for the base64 of other bytes', () => {
  for (const text of ['hello world', 'a b c d', 'hello', 'secret', 'YQ=', 'YWJj='])
    assert.throws(() => roundTrip(avro('bytes'), JSON.stringify(text)), /as base64/, text)
  for (const text of ['+/8=', '-_8', '+/\r\n8=\n'])
    assert.equal(roundTrip(avro('bytes'), JSON.stringify(text)), '"+/8="')
})

test('a timestamp does not lose a fraction', () => {
  const schema = avro({ type: 'long', logicalType: 'timestamp-millis' })
  assert.equal(roundTrip(schema, '1'), '"1970-01-01T00:00:00.001Z"')
  assert.throws(() => roundTrip(schema, '1.5'), /whole number of milliseconds/)
})

test('two keys of a map do not become one number', () => {
  const text = 'syntax = "proto3"; message Counts { map<int32, string> names = 1; }'
  const schema = parseSchema({ type: 'PROTOBUF', text })
  const distinct = '{"names":{"0":"a","10":"b","-1":"c"}}'
  assert.equal(roundTrip(schema, distinct), distinct)
  for (const names of ['{"1":"a","01":"b"}', '{"0":"a","-0":"b"}'])
    assert.throws(() => roundTrip(schema, `{"names":${names}}`), /names/)
})

test('a 64-bit integer of Protobuf can be given as a string', () => {
  const text = 'syntax = "proto3"; message Ids { repeated uint64 ids = 1; }'
  const schema = parseSchema({ type: 'PROTOBUF', text })
  const largest = 2n ** 64n - 1n
  assert.equal(roundTrip(schema, `{"ids":["5","${largest}"]}`), `{"ids":[5,${largest}]}`)
  for (const id of ['', '-1', '1.5', `${largest + 1n}`])
    assert.throws(() => roundTrip(schema, `{"ids":["${id}"]}`), /ids\[0\]: expected/)
})

test('digits are not taken for base64', () => {
  const decimal = {
    type: 'string',
    'connect.type': 'bytes',
    title: 'org.apache.kafka.connect.data.Decimal',
    'connect.parameters': { scale: '2' },
  }
  const schema = parseSchema({
    type: 'JSON',
    text: JSON.stringify({ type: 'array', items: decimal }),
  })
  assert.equal(roundTrip(schema, `[1000,"Yw==",${LONG}]`), `["1000.00","0.99","${LONG}"]`)
  assert.throws(() => roundTrip(schema, '["1000"]'), /\$\[0\]: .* also be base64/)
})

test('each message of a file has its own types, also in an Any', () => {
  const schema = parseSchema({
    type: 'PROTOBUF',
    text: `syntax = "proto3";
      import "google/protobuf/any.proto"; import "google/protobuf/timestamp.proto";
      message First { google.protobuf.Any any = 1; }
      message Second { google.protobuf.Timestamp at = 1; }`,
  })
  const fine = '{"at":"2026-01-02T03:04:05.000000001Z"}'
  assert.equal(roundTrip(schema, fine, 'Second'), fine)
  const packed = '{"any":{"@type":"x/Second","at":"2026-02-30T00:00:00Z"}}'
  assert.throws(() => roundTrip(schema, packed), /\$\.any\.at: .*ISO 8601/)
})
