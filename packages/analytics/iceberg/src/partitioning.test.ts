import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
import { compareLiterals, lowerBound, upperBound } from './literals.ts'
import { bindSpec, bucketHash, parsePartitionSpec } from './partitioning.ts'
import type { Literal } from './types.ts'

function transformed(term: string, type: string, value: Literal): Literal | null | undefined {
  const schema = { type: 'struct', fields: [{ id: 1, name: 'a', required: false, type }] } as const
  return bindSpec(parsePartitionSpec(term, schema), schema)[0]?.apply(value)
}

test('strings are ordered by their UTF-8 bytes', () => {
  const strings = ['', 'a', 'ab', '\ue000', '\uffff', '😀', '😀a', '😁']
  for (const left of strings)
    for (const right of strings)
      assert.equal(compareLiterals(left, right), Buffer.from(left).compare(Buffer.from(right)))
})

test('buckets have the hashes of the specification', () => {
  const cases: [string, Literal, number][] = [
    ['int', 34, 2_017_239_379],
    ['long', 34n, 2_017_239_379],
    ['decimal(9,2)', 1420n, -500_754_589],
    ['date', 17_486, -653_330_422],
    ['timestamp', 1_510_871_468_000_000n, -2_047_944_441],
    ['string', 'iceberg', 1_210_000_089],
    ['binary', Uint8Array.of(0, 1, 2, 3), -188_683_207],
  ]
  for (const [type, value, hash] of cases) assert.equal(bucketHash(type, value), hash, type)
})

test('times and numbers are rounded down', () => {
  assert.deepEqual(
    ['year(a)', 'months(a)', 'day(a)', 'hour(a)'].map((term) =>
      transformed(term, 'timestamptz', -1n),
    ),
    [-1, -1, -1, -1],
  )
  assert.deepEqual(
    [transformed('truncate(a, 10)', 'int', -1), transformed('truncate(a, 1)', 'string', '😀b')],
    [-10, '😀'],
  )
})

test('an invalid spec is explained', () => {
  assert.throws(() => transformed('hour(a)', 'date', 1), /hour does not apply to date/)
  assert.throws(() => transformed('day(b)', 'date', 1), /Cannot partition by b: the columns are a/)
  assert.throws(() => transformed('bucket(a)', 'int', 1), /'bucket\(a\)' is not a column/)
})

test('short bounds enclose a string', () => {
  const text = fc.string({
    unit: fc.constantFrom('a', '\uD7FF', '\uFFFF', '😀', '\u{10FFFF}'),
    minLength: 14,
    maxLength: 20,
  })
  fc.assert(
    fc.property(text, (value) => {
      const [lower, upper] = [lowerBound('string', value), upperBound('string', value)]
      assert.ok(
        lower.compare(Buffer.from(value)) <= 0 && (upper?.compare(Buffer.from(value)) ?? 0) >= 0,
      )
      assert.ok(Array.from(String(upper ?? '')).length <= 16)
    }),
  )
})
