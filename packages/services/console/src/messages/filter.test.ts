import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compileDecoder, compileEncoder, parseSchema, valueOfJson } from '@samsa/schema'
import { parseJson } from '@samsa/values'
import { fieldsOfSchema } from './field-types.ts'
import { Filter } from './filter.ts'
import { Content, guess } from './formats.ts'

const money = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 }

/** As the console produces and then shows it. */
function roundTrip(type: 'AVRO' | 'PROTOBUF', text: string, json: string): Content {
  const schema = parseSchema({ type, text })
  const { encode, indexes } = compileEncoder(schema)
  const data = compileDecoder(schema)(encode(valueOfJson(schema, parseJson(json)), indexes), 0)
  const fields = fieldsOfSchema(schema)
  return new Content('schema', undefined, fields.display(data)).withFields(fields)
}

/** Each condition must hold, and its negation must not. */
function assertAll(value: Content, conditions: readonly string[]): void {
  const raw = { partition: 0, offset: 0, timestampMs: 0, key: null, value: null, headers: [] }
  const outcome = (expression: string): unknown => {
    const filter = new Filter(expression)
    const hits = filter.select([{ raw, key: null, value, headers: [] }])
    return filter.errors?.first ?? hits.length
  }
  for (const condition of conditions)
    assert.deepEqual([outcome(condition), outcome(`!(${condition})`)], [1, 0], condition)
}

test('the fields of Avro have the types of their schema', () => {
  const types = {
    net: money,
    tax: ['null', money],
    huge: money,
    parts: { type: 'array', items: money },
    byName: { type: 'map', values: ['null', 'int', 'string'] },
    code: 'string',
    share: 'float',
    at: { type: 'long', logicalType: 'timestamp-nanos' },
  }
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }))
  const json =
    '{"net":"0.10","tax":"0.20","huge":"12345678901234567890.01","parts":["9.00","10.00"],"byName":{"a":7,"b":"7"},"code":"007","share":0.1,"at":"1969-12-31T23:59:58.123456789Z"}'
  const value = roundTrip('AVRO', JSON.stringify({ type: 'record', name: 'Sale', fields }), json)
  assert.equal(value.text, json)
  assertAll(value, [
    'value.net + value.tax == 0.3 && 1 > value.tax && -value.net < 0',
    'value.tax / value.net == 2 && value.net * 3 == 0.3 && value.tax % 0.15 == 0.05',
    'value.huge == 12345678901234567890.01 && value.huge != 12345678901234567890.02',
    'value.net == "0.10" && value.net != null && string(value.net) == "0.10"',
    'value.parts[0] < value.parts[1] && value.parts.exists(part, part in [10])',
    '9 in value.parts && value.net in [5, 0.1] && !(value.net in [1]) && "a" in value.byName',
    'value.byName.a / 2 == 3 && value.byName.a * 0.5 == 3.5 && value.byName.b == "7"',
    'value.code != 7 && decimal(value.code) == 7 && value.code != "1.00000000000000000001"',
    'value.share == 0.1 && double(value.net) == 0.1 && int(value.parts[0]) == 9',
    'value.at < timestamp("1970-01-01T00:00:00Z") && value.at.getFullYear() == 1969',
  ])
})

test('the fields of Protobuf have the types of their schema', () => {
  const text = `syntax = "proto3"; import "confluent/type/decimal.proto";
    message Sale { confluent.type.Decimal total = 1; repeated sint32 steps = 2; uint64 id = 3; float share = 4; }`
  const json = '{"total":"19.90","steps":[-7],"id":18446744073709551615,"share":0.3}'
  assertAll(roundTrip('PROTOBUF', text, json), [
    'value.total > 9 && value.total == 19.9',
    'value.steps[0] / 2 == -3 && value.share == 0.3',
    'value.id == 18446744073709551615 && value.id > 1.5',
  ])
})

test('the numbers of JSON mix with integers, and keep their digits', () => {
  const json = '{"count":5,"id":9007199254740993,"exact":0.10000000000000000001}'
  assertAll(guess(Buffer.from(json)), [
    'value.count * 2 == 10 && value.count / 2 == 2.5 && value.count % 2 == 1',
    'value.id == 9007199254740993 && value.id != 9007199254740992',
    'value.exact > 0.1 && value.exact == 0.10000000000000000001',
  ])
})

test('a string compares with a time', () => {
  assertAll(guess(Buffer.from('{"at":"2026-01-02T03:00:00+01:00","note":"soon"}')), [
    'value.at == timestamp("2026-01-02T02:00:00Z") && value.note != timestamp(value.at)',
    'value.at < timestamp("2026-01-02T02:00:01Z") && timestamp(value.at) > "2026-01-02"',
    'value.at <= timestamp(value.at) && value.at >= timestamp(value.at)',
    '!(value.at < timestamp(value.at) || value.at > timestamp(value.at))',
  ])
})

test("the payload of Connect's JSON has the types of its own schema, unless it is masked", () => {
  const envelope = (scale: string, payload: string): Content => {
    const schema = {
      type: 'bytes',
      name: 'org.apache.kafka.connect.data.Decimal',
      parameters: { scale },
    }
    return guess(Buffer.from(JSON.stringify({ schema, payload })))
  }
  assertAll(envelope('2', 'Yw=='), ['value.payload == 0.99'])
  assertAll(envelope('1', 'Yw=='), ['value.payload == 9.9'])
  assertAll(envelope('1', '****'), ['value.payload == "****"'])
})
