import assert from 'node:assert/strict'
import { test } from 'node:test'

import { parseExactJson, stringifyExactJson } from '../json/lossless-json.ts'
import { withHiddenContentOf } from './hidden-content.ts'

test('hidden content stays with its item when a list is sorted, filtered or converted', () => {
  const [a, b] = [1, 2].map((digit) => `"x":0.1000000000000000000${digit}`)
  const original = parseExactJson(`[{"id":1,${a}},{"id":2,${b}}]`)
  const write = (...ids: number[]) =>
    stringifyExactJson(
      withHiddenContentOf(
        original,
        ids.map((id) => ({ id, x: 0.1 })),
      ),
    )
  assert.equal(write(2, 1), `[{"id":2,${b}},{"id":1,${a}}]`)
  assert.equal(write(2), `[{"id":2,${b}}]`)
  assert.equal(write(10, 20), `[{"id":10,${a}},{"id":20,${b}}]`)
  assert.equal(write(30), '[{"id":30,"x":0.1}]')
})
