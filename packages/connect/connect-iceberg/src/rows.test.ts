// Which table a record goes to, and what its values become there.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DataError, Decimal, Schema, Struct } from '@samsa/connect'
import type { Properties, Value } from '@samsa/connect'

import { recordAt } from '../test/lake.ts'
import { widened } from './evolution.ts'
import { createRouter } from './routing.ts'
import { RowMaker } from './rows.ts'
import { resolveConfig } from './settings.ts'

/** The type of a column, a value with its cell, and values that are rejected. */
type Case = [type: string, value: Value, cell: unknown, misfits: Value[]]

function toCell(type: string, row: Value, properties: Properties = {}, required = true): unknown {
  const fields = [{ id: 1, name: 'a', required, type }]
  return new RowMaker({ fields }, resolveConfig(properties)).toRow(recordAt(0, row))[0]
}

function check(cases: Case[], properties?: Properties): void {
  for (const [type, value, cell, misfits] of cases) {
    assert.deepEqual(toCell(type, { a: value }, properties), cell, type)
    for (const a of [...misfits, null])
      assert.throws(() => toCell(type, { a }, properties), DataError, `${type} ${String(a)}`)
  }
}

test('a column takes a value unchanged, or rejects it', () => {
  const uuid = 'ffffffff-ffff-ffff-ffff-ffffffffffff'
  check([
    ['boolean', false, false, [0, 'false']],
    ['int', -(2n ** 31n), -(2 ** 31), [2 ** 31, 2n ** 31n, 0.5, '1']],
    ['long', 2n ** 63n - 1n, 2n ** 63n - 1n, [2n ** 63n, 2 ** 53]],
    ['float', 0.1, Math.fround(0.1), [0.123_456_789_012, 1e39]],
    ['double', Decimal.parse('0.5'), 0.5, [Decimal.parse('0.12345678901234567890')]],
    ['decimal(3, 1)', '-99.90', -999n, ['100', '0.05', '']],
    ['date', new Date(-86_400_000), -1, [new Date(1), 1]],
    ['time', new Date(86_399_999), 86_399_999_000n, [new Date(-1), new Date(86_400_000)]],
    ['time', '12:00:01.000002', 43_201_000_002n, ['24:00', '12:00:00.0000001', '12:00:00+02:00']],
    ['timestamptz', '1970-01-01T01:00:00.000001+01:00', 1n, ['1970-01-01T00:00:00.0000001Z', 1]],
    ['uuid', uuid, Buffer.alloc(16, 255), [`${uuid}ff`, `ff${uuid}`]],
    ['fixed[2]', Buffer.of(1, 2), Uint8Array.of(1, 2), [Buffer.of(1), Buffer.of(1, 2, 3)]],
    ['string', 1n, '1', [[1], Buffer.of(1)]],
  ])
})

test("Apache's mapping also converts text and counts, but guesses nothing", () => {
  const apache = { 'iceberg.tables.type-mapping': 'apache' }
  check(
    [
      ['long', '9007199254740993', 2n ** 53n + 1n, ['', '1.5', '1x', '007']],
      ['boolean', 'TRUE', true, ['yes', 'trueish']],
      ['boolean', 'false', false, []],
      ['date', -1, -1, [0.5]],
      ['timestamp', 1n, 1000n, [0.5]],
      ['time', '00:00:01', 1_000_000n, ['25:00']],
      ['binary', 'AQ==', Uint8Array.of(1), ['a b', 'hello']],
      ['string', { n: [1] }, '{"n":[1]}', []],
    ],
    apache,
  )
  const nanos = Schema.struct({ a: Schema.int64({ name: 'io.debezium.time.NanoTimestamp' }) })
  assert.throws(() => toCell('timestamp', new Struct(nanos, [1n]), apache), DataError)
})

test('a null does not become the default of its field', () => {
  const schema = Schema.struct({ a: Schema.int32({ optional: true, defaultValue: 7 }) })
  assert.equal(toCell('int', new Struct(schema, [null]), {}, false), null)
})

test('a column with rows changes only to a type that reads them as they are', () => {
  const types = [
    'int',
    'long',
    'float',
    'double',
    'decimal(4, 1)',
    'decimal(5, 1)',
    'decimal(9, 2)',
  ]
  const changes = types.flatMap((from) =>
    types.filter((to) => widened(from, to, false) !== from).map((to) => `${from} to ${to}`),
  )
  assert.deepEqual(changes, ['int to long', 'float to double', 'decimal(4, 1) to decimal(5, 1)'])
})

test('a record goes to each of its tables, and to no other', () => {
  const route = (properties: Properties, ...names: string[]): string[] => {
    const router = createRouter(resolveConfig(properties), properties)
    return names.map((name) => router({ ...recordAt(0, { to: { name } }), topic: name }).join())
  }
  const tables = { 'iceberg.tables': 'n.a,n.b,n.c' }
  const field = { 'iceberg.tables.route-field': 'to.name' }
  const patterns = { 'iceberg.table.n.a.route-regex': 'x', 'iceberg.table.n.b.route-regex': 'x|y' }
  const dynamic = { ...field, 'iceberg.tables.dynamic-enabled': 'true' }
  assert.deepEqual(route({}, 'a', 'b.c', 'a'), ['kafka.a', 'kafka.b_c', 'kafka.a'])
  assert.deepEqual(route(tables, 'x'), ['n.a,n.b,n.c'])
  assert.deepEqual(route({ ...tables, ...field, ...patterns }, 'x', 'y', 'xy'), [
    'n.a,n.b',
    'n.b',
    '',
  ])
  assert.deepEqual(route(dynamic, 'N.A'), ['n.a'])
  assert.throws(() => route(dynamic, 'n./../a'), DataError)
})
