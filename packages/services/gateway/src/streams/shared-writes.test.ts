import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Slice } from './shared-fetches.ts'
import { SharedWrites } from './shared-writes.ts'
import type { StreamEvent } from './shared-writes.ts'
import type { StreamRequest } from './stream-request.ts'
import { textFrames } from './text-frames.ts'

const request: StreamRequest = {
  topic: 'news',
  partition: undefined,
  from: 'latest',
  resume: undefined,
  readCommitted: true,
  formats: { key: 'text', value: 'text' },
}

const sliceWith = (...texts: string[]): Slice => ({
  records: texts.map((json, offset) => ({ partition: 0, offset, json })),
  bytes: 0,
  next: async () => undefined,
})

/** A stream at the start of partition 0, and at `otherOffset` of partition 1. */
const reader = (key: string, otherOffset = 0) => ({
  request,
  nextOffsets: new Map([0, otherOffset].entries()),
  encoding: {
    key,
    encode: (events: readonly StreamEvent[]) =>
      Buffer.from(events.map(({ position, json }) => `${key} ${position} ${json};`).join('')),
  },
})

test('streams share a write only with the same slice, position and encoding', () => {
  const writes = new SharedWrites({ total: 1 })
  const slice = sliceWith('x', 'y')
  const { bytes } = writes.at(slice, 0, reader('a'))
  assert.equal(String(bytes), 'a 0:0,1:-1 x;a 0:1,1:-1 y;')
  assert.equal(writes.at(slice, 0, reader('a')).bytes, bytes)
  assert.equal(String(writes.at(slice, 0, reader('b')).bytes), 'b 0:0,1:-1 x;b 0:1,1:-1 y;')
  assert.equal(String(writes.at(slice, 0, reader('a', 8)).bytes), 'a 0:0,1:7 x;a 0:1,1:7 y;')
  assert.equal(String(writes.at(sliceWith('masked'), 0, reader('a')).bytes), 'a 0:0,1:-1 masked;')
})

test('a slice that a slow stream holds does not keep the writes of the others', () => {
  const writes = new SharedWrites({ total: 1 })
  const slice = sliceWith('x'.repeat(1_000_000), 'y')
  const first = writes.at(slice, 0, reader('first'))
  assert.deepEqual([first.recordCount, first.nextOffsets.get(0)], [1, 1])
  for (const key of 'abcde') writes.at(slice, 0, reader(key))
  assert.notEqual(writes.at(slice, 0, reader('first')), first)
})

test('many streams that share no write get smaller ones', () => {
  const writes = new SharedWrites({ total: 1000 })
  const slice = sliceWith(...Array<string>(60).fill('x'.repeat(1000)))
  const counts = Array.from(
    { length: 20 },
    (_, id) => writes.at(slice, 0, reader(`${id}`)).recordCount,
  )
  assert.deepEqual([counts[0], counts[19]], [60, 9])
})

test('a frame states its length in bytes in the shortest form', () => {
  for (const [text, header] of [
    ['x'.repeat(125), '817d'],
    ['ü'.repeat(63), '817e007e'],
    ['x'.repeat(65_535), '817effff'],
    ['x'.repeat(65_536), '817f0000000000010000'],
  ] as const) {
    const expected = [Buffer.from(header, 'hex'), Buffer.from(text), Buffer.from('810121', 'hex')]
    assert.deepEqual(textFrames([text, '!']), Buffer.concat(expected))
  }
})
