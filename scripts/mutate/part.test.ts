import assert from 'node:assert/strict'
import { test } from 'node:test'

import { parsePart } from './part.ts'

test('the parts together have each index once', () => {
  assert.deepEqual(
    ['1/3', '2/3', '3/3'].map((text) => [0, 1, 2, 3, 4].filter(parsePart(text))),
    [[0, 3], [1, 4], [2]],
  )
})

test('a part that would be empty, and so pass, is rejected', () => {
  for (const text of ['0/3', '4/3', '2', '1.5/3', ''])
    assert.throws(() => parsePart(text), /--part must be N\/PARTS/)
})
