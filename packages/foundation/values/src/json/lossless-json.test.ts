import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stringifyExactJson } from './lossless-json.ts'
import { toJsonForm } from '../validated/plain-data.ts'

test('an invalid Date is not written as null', () => {
  const value = { none: null, valid: new Date(0), due: new Date(NaN) }
  for (const form of [value, toJsonForm(value), toJsonForm(value, 'text')])
    assert.throws(() => stringifyExactJson(form), /an invalid Date in "due"/)
})
