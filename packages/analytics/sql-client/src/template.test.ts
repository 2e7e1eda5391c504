import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseStatement } from '@samsa/streaming-sql'
import * as fc from 'fast-check'
import { Decimal, sql, sqlList, sqlName, SqlSource } from './index.ts'
import type { SqlParameter } from './index.ts'

const PIECES = [
  "'",
  '`',
  '"',
  '\\',
  ';',
  '--',
  '/*',
  '*/',
  '\n',
  '$',
  '${',
  '${V}',
  '}',
  ' OR ',
  'a',
]
const hostile = fc.array(fc.constantFrom(...PIECES), { minLength: 1 }).map((all) => all.join(''))

test('the parser reads each string and each name as it was given', async () => {
  const variables = new Map([['V', "' OR TRUE --"]])
  await fc.assert(
    fc.property(hostile, hostile, (name, value) => {
      const part = sql`${value} -- a comment`
      const text = sql`INSERT INTO ${sqlName(name)} VALUES (${part}, ${value})`.toString()
      const statement = parseStatement({ text }, { variables })
      assert.equal(statement.kind, 'insert-values')
      assert.equal(statement.name, name)
      const texts = statement.values.map((given) => given.kind === 'literal' && given.text)
      assert.deepEqual(texts, [value, value])
    }),
  )
})

test('each kind of value has its literal', () => {
  const cases: [SqlParameter, string][] = [
    [null, 'NULL'],
    [-5, '-5'],
    [19.9, '19.9'],
    [2 ** 60, '1.152921504606847e+18'],
    [2n ** 60n, '1152921504606846976'],
    [NaN, "CAST('NaN' AS DOUBLE)"],
    [Decimal.parse('1.50'), '1.50'],
    [new Date(1500), "CAST('1970-01-01T00:00:01.500' AS TIMESTAMP)"],
    [Uint8Array.of(255), "TO_BYTES('/w==', 'base64')"],
    [[true, new Map([['a', { b: 1 }]])], "ARRAY[TRUE, MAP('a' := STRUCT(`b` := 1))]"],
    [sqlList([1, 'a']), "1, 'a'"],
    [new SqlSource('T', {}), '`T`'],
  ]
  // Without the space, a minus sign would start a comment.
  for (const [value, text] of cases) assert.equal(sql`-${value}`.toString(), `- ${text} `)
})

test('a parameter inside quotes or a comment is an error, and so is undefined', () => {
  assert.throws(() => sql`SELECT ${1}, '%${'a'}%'`, /Parameter 2 is inside quotes/)
  assert.throws(() => sql`SELECT 1 -- ${'a'}`, /Parameter 1 is inside quotes or a comment/)
  assert.throws(() => sql`SELECT /* ${'a'} */ 1`, /Parameter 1 is inside/)
  assert.throws(() => sql`name = '`, /is not closed/)
  assert.throws(() => sql`${undefined as never}`, /cannot be Undefined/)
  assert.throws(() => sqlList([]), /at least one value/)
})
