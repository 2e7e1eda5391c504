import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MAX_JSON_DIGITS, parseJson, stringifyExactJson } from './lossless-json.ts'
import { toJsonForm } from '../validated/plain-data.ts'

test('an invalid Date is not written as null', () => {
  const value = { none: null, valid: new Date(0), due: new Date(NaN) }
  for (const form of [value, toJsonForm(value), toJsonForm(value, 'text')])
    assert.throws(() => stringifyExactJson(form), /an invalid Date in "due"/)
})

test('integers beyond 2^53 are bigints at any depth, up to the limit of digits', () => {
  assert.deepEqual(parseJson('{"a":[9007199254740991,-9007199254740993,1e30]}'), {
    a: [9_007_199_254_740_991, -9_007_199_254_740_993n, 1e30],
  })
  const deep = `${'['.repeat(300)}${10n ** 50n + 1n}${']'.repeat(300)}`
  assert.equal(stringifyExactJson(parseJson(deep)), deep)
  assert.throws(() => parseJson('1'.repeat(MAX_JSON_DIGITS + 1)), RangeError)
})
