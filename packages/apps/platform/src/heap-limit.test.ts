import assert from 'node:assert/strict'
import { test } from 'node:test'
import { heapMibFor } from './heap-limit.ts'

test('the heap gets half of a small container, and more of a large one', () => {
  const heaps = [128, 224, 1024, 2048, 4096, 8192].map((mib) => heapMibFor(mib * 2 ** 20))
  assert.deepEqual(heaps, [48, 80, 480, 1248, 2784, 4096])
})
