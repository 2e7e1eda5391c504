import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildSegments, partition, segment } from '../../test/remote-segments.ts'
import type { SegmentState } from './segment.ts'

test('the readable segments are sorted by offset, and are the same array until they change', () => {
  const [a, b, c] = [segment('a', '0@0', 9), segment('b', '0@10', 19), segment('c', '0@20', 29)]
  const segments = buildSegments([b, 'copied'], [a], [c])
  const update = (id: string, state: SegmentState) => {
    segments.apply({ kind: 'update', partition, id, state })
    return segments.copied
  }
  const before = segments.copied
  assert.deepEqual(before, [b])
  assert.equal(update('c', 'deleting'), before)
  assert.deepEqual(update('a', 'copied'), [a, b])
  assert.deepEqual(update('b', 'deleting'), [a])
})
