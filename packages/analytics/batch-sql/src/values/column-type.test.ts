import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseJson } from '@samsa/values'
import * as fc from 'fast-check'
import { cellConverter } from './cells.ts'
import { freeName, merged } from './column-type.ts'
import { inferredType } from './json.ts'
import { cellValueMapper, toColumnType } from './schema-types.ts'

test('the merged type of JSON values holds each of them', async () => {
  const keys = fc.constantFrom('a', 'b', 'constructor', '__proto__')
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      fc.jsonValue({ maxDepth: 0 }),
      fc.constant('2026-01-31T12:00:00Z'),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(keys, tie('value'), { maxKeys: 2 }),
    ),
  }))
  await fc.assert(
    fc.property(fc.array(value, { maxLength: 4 }), (values) => {
      const convert = cellConverter(
        values.map((sample) => inferredType(sample)).reduce(merged, 'unknown'),
      )
      assert.ok(values.every((candidate) => convert(candidate) !== undefined))
    }),
    { numRuns: 500 },
  )
})

test('large integers keep their digits', () => {
  assert.deepEqual(parseJson('{"a":[9007199254740993,-9007199254740993,1e20]}'), {
    a: [9_007_199_254_740_993n, -9_007_199_254_740_993n, 1e20],
  })
})

test('names that differ only in their case get numbers', () => {
  const taken = new Set(['_key'])
  assert.deepEqual(
    ['id', 'ID', '_KEY', ''].map((name) => freeName(name, taken)),
    ['id', 'ID_1', '_KEY_1', '_'],
  )
})

test('a day that does not exist is no time', () => {
  assert.deepEqual(
    ['2024-02-29T00:00:00Z', '2026-02-29T00:00:00Z'].map((text) => inferredType(text)),
    ['timestamptz', 'string'],
  )
  assert.deepEqual(['1970-01-31', '1970-04-31'].map(cellConverter('date')), [30, undefined])
})

test('a column of JSON keeps NaN', () => {
  assert.equal(cellConverter('json')({ ratio: NaN }), '{"ratio":"NaN"}')
})

test('a decimal with a negative scale is read from its bytes', () => {
  const logical = { kind: 'decimal', precision: 2, scale: -3 } as const
  const type = { type: 'bytes', optional: false, logical } as const
  const value = cellValueMapper(type, false)?.(Buffer.of(49))
  assert.equal(cellConverter(toColumnType(type))(value), 49_000n)
})
