import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Entry } from './entry.ts'

test('the tree holds a path only until the calls that concern it are made', () => {
  const root = new Entry(undefined, '/d')
  const entry = root.find('/d/a/x')
  const calls = [entry.awaitName(), entry.awaitChange({ position: 0, timeMs: 0 })]
  const sizes = calls.map((made) => {
    made()
    return root.children?.size
  })
  assert.deepEqual(sizes, [1, 0])
})
