import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { DataType, LogicalType, ScalarType } from './data-type.ts'
import { placeholderTest } from './placeholder.ts'
import { compareShapes, compareTypes, describeChange } from './schema-changes.ts'

const plain = (type: ScalarType['type'], optional = false): DataType => ({ type, optional })
const means = (logical: LogicalType): DataType => ({ type: 'bytes', optional: false, logical })
const decimal = (precision?: number, scale?: number) => means({ kind: 'decimal', precision, scale })
const named = (type: ScalarType['type'], name: string): DataType => ({
  ...plain(type),
  name: `io.debezium.${name}`,
})
const list = (items: DataType): DataType => ({ type: 'array', optional: false, items })

test('a type is wider if it holds every value of the other', () => {
  const pairs = [
    [plain('int32'), plain('int64')],
    [plain('int32'), plain('float64')],
    [plain('float32'), plain('float64')],
    [plain('int32'), decimal(12, 2)],
    [decimal(5, 2), decimal(6, 3)],
    [decimal(5, 2), decimal()],
    [named('int64', 'time.Timestamp'), named('int64', 'time.MicroTimestamp')],
    [named('string', 'data.Uuid'), plain('string')],
    [list(plain('int16')), list(plain('int32'))],
  ] as const
  for (const [narrow, wide] of pairs)
    assert.deepEqual([compareTypes(narrow, wide), compareTypes(wide, narrow)], ['widened', 'fits'])
})

test('types of which neither holds the other are retyped', () => {
  const pairs = [
    [plain('int64'), plain('float64')],
    [plain('int32'), plain('string')],
    [plain('int32'), plain('uint64')],
    [plain('int32'), decimal(11, 2)],
    [decimal(5, 2), decimal(5, 3)],
    [plain('int64'), named('int64', 'time.MicroTimestamp')],
    [named('int64', 'time.Timestamp'), named('string', 'time.ZonedTimestamp')],
    [list(plain('int32')), plain('int32')],
  ] as const
  for (const [left, right] of pairs)
    assert.deepEqual([compareTypes(left, right), compareTypes(right, left)], ['retyped', 'retyped'])
})

test('two shapes give their changes, that of the key first', () => {
  const shape = (key: string[], columns: Record<string, DataType>) => ({
    key,
    columns: Object.entries(columns).map(([name, schema]) => ({ name, schema })),
  })
  const table = shape(['a', 'b'], { a: plain('int32'), b: plain('int32'), c: plain('string') })
  assert.deepEqual(compareShapes(table, { ...table, key: ['b', 'a'] }), [])
  const record = shape(['a'], { a: plain('int64'), b: plain('int16', true), d: plain('string') })
  assert.deepEqual(
    compareShapes(table, record).map((change) => describeChange('t', change)),
    [
      'The table t has the key (a, b), but the record has the key (a)',
      'The column a of t has changed from int32 to int64',
      'The column b of t can now be null',
      'The table t has no column d',
      'Records no longer have the column c of t',
    ],
  )
})

test('a placeholder in hex is recognized as text, bytes and numbers', () => {
  const values = ['ab', Buffer.from('ab'), ['ab'], [97, 98], 'hex:6162', [97], null]
  assert.deepEqual(values.filter(placeholderTest('hex:6162')), values.slice(0, 4))
})
