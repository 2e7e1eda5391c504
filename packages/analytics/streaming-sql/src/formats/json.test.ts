import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unlessThrown } from '@samsa/stdx'
import { parseExactJson } from '@samsa/values'
import * as fc from 'fast-check'
import { Decimal } from '@samsa/values/decimal'
import { readType } from '../types/type-pattern.ts'
import type { Value } from '../types/value.ts'
import { jsonReader } from './json-reader.ts'
import type { JsonReadOptions } from './json-reader.ts'
import { fromJsonValue, printJsonValue } from './json-value.ts'
import { withRounding } from './rounding.ts'

/** The text is in the middle of other bytes, as a record is in its batch. */
function reader(type: string, options?: JsonReadOptions) {
  const read = jsonReader(readType(type), options)
  return (text: string | Buffer): Value => {
    const bytes = Buffer.concat([Buffer.from('"1'), Buffer.from(text), Buffer.from('1e1"]}')])
    return read(bytes, 2, bytes.length - 6)
  }
}

const READ: readonly (readonly [type: string, text: string, value: Value])[] = [
  ['BIGINT', '9007199254740993', 9_007_199_254_740_993n],
  ['BIGINT', '-9223372036854775808', -(2n ** 63n)],
  ['BIGINT', '9007199254740991', Number.MAX_SAFE_INTEGER],
  ['BIGINT', '"42"', 42],
  ['BIGINT', '1.5e3', 1500],
  ['INTEGER', ' -0 ', 0],
  ['INTEGER', '"-0"', 0],
  ['INTEGER', '7.0', 7],
  ['DOUBLE', '0.1', 0.1],
  ['DOUBLE', '1.7976931348623157e308', Number.MAX_VALUE],
  ['DOUBLE', '"NaN"', NaN],
  ['DECIMAL(22, 2)', '12345678901234567890.1', new Decimal(1_234_567_890_123_456_789_010n, 2)],
  ['DECIMAL(4, 1)', '"2.50"', new Decimal(25n, 1)],
  ['STRING', '"Gr\\u00fc\\u00dfe, 世界\\n"', 'Grüße, 世界\n'],
  ['STRING', '1.50', '1.50'],
  ['STRING', '{ "a" : [1, "x y"] }', '{"a":[1,"x y"]}'],
  ['STRING', '[1, "x", null, [true]]', '[1, x, null, [true]]'],
  ['BYTES', '"AP8="', Buffer.of(0, 255)],
  ['TIME', '1000', 1000],
  ['ARRAY<BOOLEAN>', '[true,null,false]', [true, null, false]],
  ['MAP<STRING, INTEGER>', '{"a":1,"A":null}', new Map(Object.entries({ a: 1, A: null }))],
  ['STRUCT<A INTEGER, B INTEGER>', '{"other":{"a":[2]},"b":1}', [null, 1]],
  ['STRUCT<A INTEGER>', '{"A":1,"a":2}', [1]],
  ['STRUCT<A INTEGER>', '{"a":2,"A":1}', [1]],
  ['STRUCT<`a` INTEGER, A INTEGER>', '{"a":2}', [2, 2]],
  ['STRUCT<`a` INTEGER>', '{"A":1}', [null]],
]

test('JSON is read by type', () => {
  for (const [type, text, value] of READ) assert.deepEqual(reader(type)(text), value, text)
})

const REJECTED: readonly (readonly [type: string, text: string | Buffer, message: RegExp])[] = [
  ['INTEGER', '1.5', /more digits after the point/],
  ['INTEGER', '2147483648', /does not fit INTEGER/],
  ['BIGINT', '9223372036854775808', /exceeds 64 bits/],
  ['BIGINT', '"seven"', /expected a number/],
  ['DOUBLE', '1e999', /does not fit DOUBLE/],
  ['DOUBLE', '1e-999', /more digits than a DOUBLE/],
  ['DECIMAL(3, 1)', '1.25', /more digits after the point than DECIMAL\(3, 1\)/],
  ['DECIMAL(3, 1)', '100', /does not fit DECIMAL\(3, 1\)/],
  ['TIME', '-1', /does not fit TIME/],
  ['BOOLEAN', '"true"', /expected a boolean, not a string/],
  ['BYTES', '"a b"', /base64/],
  ['STRING', Buffer.of(0x22, 0xff, 0x22), /expected UTF-8/],
  ['STRING', '['.repeat(600), /levels of nesting/],
  ['STRUCT<A ARRAY<INTEGER>>', '{"a":[1,{}]}', /\$\.a\[1\]: expected a number, not an object/],
  ['STRUCT<A INTEGER>', '{"a":1}{"a":2}', /at byte 7: expected the end/],
]

test('a value that would change is rejected, with its path', () => {
  for (const [type, text, message] of REJECTED) assert.throws(() => reader(type)(text), message)
})

test('the order of the names may change from record to record', () => {
  const read = reader('STRUCT<A INTEGER, AB INTEGER>')
  const texts = ['{"a":1,"ab":2}', '{"ab":3,"a":4}', '{"ab" : 5}', '{"a":6,"x":0,"ab":7}', '{}']
  const rows = [
    [1, 2],
    [4, 3],
    [null, 5],
    [6, 7],
    [null, null],
  ]
  assert.deepEqual([...texts, ...texts].map(read), [...rows, ...rows])
})

test('a field that is not used is skipped, but must be valid', () => {
  const read = reader('STRUCT<A STRING, B STRING, C INTEGER>', { used: new Set(['B']) })
  assert.deepEqual(read('{"a":"x","b":"y"}'), [null, 'y', null])
  assert.throws(() => read('{"b":"y","c":"z"}'), /\$\.c: expected a number/)
})

test('it accepts the same texts as JSON.parse', async () => {
  const read = withRounding(reader('STRUCT<A DOUBLE, B STRING>'), () => {})
  const texts = fc
    .tuple(fc.double({ noNaN: true }), fc.string({ unit: 'binary' }), fc.jsonValue())
    .map(([a, b, c]) => JSON.stringify({ a, b, c }))
  const edits = fc.constantFrom('', ...'"\\,:{}[]0.e- \n'.split(''))
  const property = fc.property(texts, fc.nat(), edits, fc.nat(1), (valid, at, edit, removed) => {
    const parts = Array.from(valid)
    parts.splice(at % parts.length, removed, edit)
    const text = parts.join('')
    const expected = unlessThrown(() => JSON.parse(text) as { a?: unknown; b?: unknown })
    if (expected === undefined) return assert.throws(() => read(text), /^InvalidValueError/)
    const isTyped = Number.isFinite(expected.a) && typeof expected.b === 'string'
    if (isTyped) assert.deepEqual(read(text), [expected.a, expected.b])
  })
  await fc.assert(property, { numRuns: 300 })
})

test('values of the API keep their digits, and have times in ISO 8601', () => {
  const type = readType(
    'STRUCT<N BIGINT, D DECIMAL(22, 2), X DOUBLE, S STRING, DAY DATE, T TIME, TS TIMESTAMP, M MAP<INTEGER, BYTES>>',
  )
  const amount = new Decimal(1_234_567_890_123_456_789_010n, 2)
  const row = [2n ** 62n + 1n, amount, 2, 'é"', 1, 1500, 0, new Map([[4_000_000, Buffer.of(1)]])]
  const text =
    '{"N":4611686018427387905,"D":12345678901234567890.10,"X":2.0,"S":"é\\"","DAY":"1970-01-02",' +
    '"T":"00:00:01.500","TS":"1970-01-01T00:00:00.000","M":{"4000000":"AQ=="}}'
  assert.equal(printJsonValue(type)(row), text)
  assert.deepEqual(fromJsonValue(type)(parseExactJson(text)), row)
  assert.throws(() => fromJsonValue(type)({ nn: 1 }), /nn is none of N, D/)
})
