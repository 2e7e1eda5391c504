import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Decimal } from '@samsa/values/decimal'
import * as fc from 'fast-check'
import { sortableBytes } from '../formats/sortable-bytes.ts'
import { LocalEngine } from '../testing/local-engine.ts'
import { comparator } from '../types/compare.ts'
import { BIGINT, BOOLEAN, BYTES, DOUBLE, INTEGER, STRING } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import { toLong } from '../types/value.ts'
import type { Value } from '../types/value.ts'

test('sortable bytes have the order of their values', async () => {
  const unit = fc.constantFrom('\0', 'a', '\xfd', '\xfe', '\xff', '\u0100', '😀', '\uffff')
  const types: [SqlType, fc.Arbitrary<Value>][] = [
    [BOOLEAN, fc.boolean()],
    [INTEGER, fc.integer({ min: -300, max: 300 })],
    [BIGINT, fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(toLong)],
    [BIGINT, fc.bigInt(2n ** 60n - 300n, 2n ** 60n + 300n)],
    [DOUBLE, fc.oneof(fc.double(), fc.constantFrom(0, -0, NaN, Infinity, -Infinity))],
    [{ kind: 'DECIMAL', precision: 99, scale: 2 }, fc.bigInt().map((n) => new Decimal(n, 2))],
    [STRING, fc.string({ unit, maxLength: 2 })],
    [BYTES, fc.uint8Array({ maxLength: 2 }).map((bytes) => Buffer.from(bytes))],
  ]
  for (const [item, values] of types) {
    const fields = [
      { name: 'A', type: { kind: 'ARRAY', item } as const },
      { name: 'B', type: item },
    ]
    const type: SqlType = { kind: 'STRUCT', fields }
    const rows = fc.tuple(fc.array(fc.option(values), { maxLength: 2 }), fc.option(values))
    const hasSameOrder = (one: Value, other: Value): boolean =>
      sortableBytes(type, one).compare(sortableBytes(type, other)) ===
      Math.sign(comparator(type)(one, other))
    await fc.assert(fc.property(rows, rows, hasSameOrder), { numRuns: 1000 })
  }
})

test('sortable bytes stay the same when a query keeps its state for a wider type', () => {
  const struct = (...types: SqlType[]): SqlType => ({
    kind: 'STRUCT',
    fields: types.map((type, at) => ({ name: `F${at}`, type })),
  })
  assert.deepEqual(
    sortableBytes(struct(INTEGER, INTEGER), [7, -7]),
    sortableBytes(struct(BIGINT, DOUBLE, STRING), [7, -7, null]),
  )
})

test('MIN and MAX of a table follow updates, moves, deletes and NULL', async () => {
  using engine = new LocalEngine()
  await engine.execute(`
    CREATE TABLE bids (id INT PRIMARY KEY, lot INT, n INT) WITH (format='JSON', partitions=1);
    CREATE TABLE o AS SELECT lot, MIN(n), MAX(n), COUNT(n), MAX(-n) FROM bids GROUP BY lot;`)
  const bid = fc.tuple(fc.nat(2), fc.option(fc.integer({ min: -3, max: 3 })))
  const bids = new Map<number, [number, number | null] | null>()
  for (const [id, value] of await fc.sample(fc.tuple(fc.nat(9), fc.option(bid)), {
    numRuns: 120,
    seed: 1,
  })) {
    bids.set(id, value)
    await engine.insert('BIDS', { key: [id], value })
    const results = new Map((await engine.rows('O')).map((row) => [row.key?.[0], row.value]))
    assert.ok(value === null || results.has(value[0]))
    for (const [lot, result] of results) {
      const all = [...bids.values()].flatMap((row) => (row?.[0] === lot ? (row?.[1] ?? []) : []))
      const expected = [Math.min(...all), Math.max(...all), all.length, 0 - Math.min(...all)]
      assert.deepEqual(result, all.length === 0 ? [null, null, 0, null] : expected)
    }
  }
})
