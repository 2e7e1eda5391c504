import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Decimal } from '@samsa/values/decimal'
import { comparator, equality } from './compare.ts'
import { readType } from './type-pattern.ts'

test('a decimal keeps its digits', () => {
  const texts = ['-0.050', '.5', '+12.', '1.5e3', '15E-3', '123456789012345678901234567890.1']
  assert.deepEqual(
    texts.map((text) => Decimal.parse(text).toString()),
    ['-0.050', '0.5', '12', '1500', '0.015', '123456789012345678901234567890.1'],
  )
  for (const text of ['', '.', '-', '1e', '1 ', 'NaN']) assert.throws(() => Decimal.parse(text))
  assert.equal(Decimal.of(1e-7).toString(), '0.0000001')
})

test('each rounding goes its way', () => {
  const expected = {
    'half-up': '3 -3 2 -3',
    'half-down': '2 -2 2 -3',
    down: '2 -2 2 -2',
    floor: '2 -3 2 -3',
    ceiling: '3 -2 3 -2',
  } as const
  const values = ['2.5', '-2.5', '2.1', '-2.9'].map((text) => Decimal.parse(text))
  for (const rounding of Object.keys(expected) as (keyof typeof expected)[])
    assert.equal(values.map((value) => value.rescale(0, rounding)).join(' '), expected[rounding])
  assert.throws(() => values[0]!.rescale(0, 'exact'))
  assert.equal(Decimal.parse('149.9').rescale(-2).toString(), '100')
})

test('NULL is the least value and NaN the greatest', () => {
  const sorted = [NaN, 1, null, -Infinity].sort(comparator(readType('DOUBLE')))
  assert.deepEqual(sorted, [null, -Infinity, 1, NaN])
})

test('strings in containers are not mistaken for their separators or for NULL', () => {
  const isSame = equality(readType('ARRAY<STRING>'))
  assert.equal(isSame(['a,b'], ['a', 'b']), false)
  assert.equal(isSame(['null'], [null]), false)
  assert.equal(isSame(['a', null], ['a', null]), true)
})
