import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Decimal } from '@samsa/values/decimal'
import { STRING } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { internalSerde } from './internal-serde.ts'

const CONTEXT = { topic: 'state', isKey: false, headers: [] }
const serdeFor = (count: number) => internalSerde(Array.from({ length: count }, () => STRING))

const { value: values } = fc.letrec<{ value: Value }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 2 },
    fc.constantFrom(null, true, false, -0, NaN, 111, 112, '\ud800', 'a'.repeat(128)),
    fc.integer(),
    fc.double(),
    fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
    fc.string({ unit: 'binary' }),
    fc.string({ maxLength: 200, size: 'max' }),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc.tuple(fc.bigInt(), fc.nat(40)).map((parts) => new Decimal(...parts)),
    fc.array(tie('value')),
    fc.array(fc.tuple(fc.string(), tie('value'))).map((entries) => new Map(entries)),
  ),
}))

test('a row is read as it was written', async () => {
  await fc.assert(
    fc.property(fc.array(values), (row) => {
      const serde = serdeFor(row.length)
      assert.deepEqual(serde.deserialize(serde.serialize(row, CONTEXT), CONTEXT), row)
    }),
  )
})

test('the bytes of stored rows never change', () => {
  const row: Row = [
    null,
    true,
    5,
    -1,
    0.5,
    2n ** 60n,
    'ab',
    'é',
    [Buffer.of(9)],
    new Decimal(-15n, 1),
  ]
  assert.equal(
    serdeFor(row.length).serialize(row, CONTEXT).toString('hex'),
    '00021503ffffffff04000000000000e03f0500000000000000108261620612c3a909110811090b11832d3135',
  )
})

test('added columns are NULL, and a row that is cut short is an error', () => {
  const bytes = serdeFor(1).serialize(['abc'], CONTEXT)
  assert.deepEqual(serdeFor(3).deserialize(bytes, CONTEXT), ['abc', null, null])
  assert.throws(() => serdeFor(1).deserialize(bytes.subarray(0, 3), CONTEXT), /ends too early/)
})
