import assert from 'node:assert/strict'
import { test } from 'node:test'

import { OwnedMemory, recycleResponse, ReusedMemory } from './response-memory.ts'

test('the memory of a response is reused once after it is recycled, and other memory never', () => {
  const [memory, frame] = [new OwnedMemory(), new Uint8Array(131_072)]
  recycleResponse(frame.buffer)
  const first = memory.take(frame.length)
  memory.give(first)
  const second = memory.copy(frame)
  recycleResponse(first.buffer)
  recycleResponse(first.buffer)
  const known = [frame, first, second].map(({ buffer }) => buffer)
  assert.deepEqual(
    [first, second, memory.copy(frame), memory.copy(frame)].map(({ buffer }) =>
      known.indexOf(buffer),
    ),
    [1, 2, 1, -1],
  )
})

test('reused memory holds a copy of each response, small or large, where the last one was', () => {
  for (const length of [100, 4096, 4097]) {
    const memory = new ReusedMemory()
    const first = memory.copy(new Uint8Array(length).fill(1))
    const frame = new Uint8Array(length).fill(2)
    const second = memory.copy(frame)
    frame.fill(3)
    assert.deepEqual(second, Buffer.alloc(length, 2))
    assert.deepEqual(first, second)
  }
})
