import assert from 'node:assert/strict'
import { test } from 'node:test'
import { asFloat } from './value-checks.ts'

test('a float may round a fraction, but not change an integer or leave its range', () => {
  for (const value of [0, -0, NaN, Infinity, 1 / 3, 2 ** 24, -3e10, 1.2345679e8, 1.4e-45, 3.4e38])
    assert.equal(asFloat(value), value)
  assert.throws(() => asFloat(-16_777_217), /change -16777217 to -16777216: declare a double/)
  for (const value of [1e-60, 1e39]) assert.throws(() => asFloat(value), /range of a float/)
})
