import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { compareLiterals, decodeLiteral, lowerBound, upperBound } from './literals.ts'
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

test('short bounds enclose a string', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', '\uD7FF', '\uFFFF', '😀', '\u{10FFFF}'),
    minLength: 14,
    maxLength: 20,
  })
  await fc.assert(
    fc.property(text, (value) => {
      const [lower, upper] = [lowerBound('string', value), upperBound('string', value)]
      assert.ok(
        lower.compare(Buffer.from(value)) <= 0 && (upper?.compare(Buffer.from(value)) ?? 0) >= 0,
      )
      assert.ok(Array.from(String(upper ?? '')).length <= 16)
    }),
  )
})

test('a row is in the partition in which other engines look for it', () => {
  const cases: [term: string, type: string, Literal, Literal][] = [
    ['bucket(a, 1000)', 'date', 17_486, 226],
    ['month(a)', 'date', 17_486, 574],
    ['year(a)', 'date', 17_486, 47],
    ['hour(a)', 'timestamp', -3_600_000_000n, -1],
    ['truncate(a, 10)', 'long', 2n ** 63n - 1n, 2n ** 63n - 8n],
    ['truncate(a, 50)', 'decimal(9,2)', -1065n, -1100n],
    ['truncate(a, 1)', 'binary', Buffer.of(1, 2), Buffer.of(1)],
  ]
  for (const [term, type, value, partition] of cases)
    assert.deepEqual(transformed(term, type, value), partition, term)
})

test('bounds have the bytes of the specification, and those of long binaries enclose them', () => {
  const cases: [type: string, Literal, hex: string][] = [
    ['boolean', true, '01'],
    ['date', -2, 'feffffff'],
    ['timestamp', -2n, 'feffffffffffffff'],
    ['float', -1, '000080bf'],
    ['double', -1, '000000000000f0bf'],
    ['decimal(9,2)', 128n, '0080'],
    ['fixed[17]', Buffer.alloc(17), '00'.repeat(17)],
  ]
  for (const [type, value, hex] of cases) {
    assert.equal(upperBound(type, value)?.toString('hex'), hex, type)
    assert.deepEqual(decodeLiteral(type, Buffer.from(hex, 'hex')), value, type)
  }
  assert.equal(decodeLiteral('long', lowerBound('int', -2)), -2n)
  assert.deepEqual(upperBound('binary', Buffer.alloc(17, 255).fill(1, 0, 1)), Buffer.of(2))
  assert.equal(upperBound('binary', Buffer.alloc(17, 255)), undefined)
})
