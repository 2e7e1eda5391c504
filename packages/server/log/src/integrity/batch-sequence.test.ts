import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchSequence } from './batch-sequence.ts'

test('the epoch of an offset does not depend on the offsets that were asked before', () => {
  const epochs = [
    { epoch: 3, startOffset: 2 },
    { epoch: 5, startOffset: 4 },
  ]
  const sequence = new BatchSequence(0, { endOffset: 9, hasGaps: false, epochs })
  assert.deepEqual(
    [1, 2, 8, 4, 3, 1].map((offset) => sequence.epochAt(offset)),
    [-1, 3, 5, 5, 3, -1],
  )
})
