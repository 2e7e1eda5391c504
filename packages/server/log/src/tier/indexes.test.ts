import assert from 'node:assert/strict'
import { test } from 'node:test'
import { writeInt32, writeInt64 } from '@samsa/protocol'
import { abortedEntries, offsetBefore, positionBefore } from './indexes.ts'

test('the last stable offset of an abort is never beyond its marker, although a follower of Apache Kafka stores it so', () => {
  const index = new Uint8Array(68)
  for (const [at, field] of [7, 0, 1, 3].entries()) writeInt64(index, 2 + 8 * at, field)
  for (const [at, field] of [7, 2, 4, 3].entries()) writeInt64(index, 36 + 8 * at, field)
  assert.deepEqual(Array.from(abortedEntries(index, 0)), [
    { producerId: 7, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 },
    { producerId: 7, firstOffset: 2, lastOffset: 4, lastStableOffset: 3 },
  ])
})

test('the offset index gives the position of the last entry at or below an offset, or 0', () => {
  const index = new Uint8Array(3 * 8)
  for (const [at, field] of [10, 100, 20, 200, 30, 300].entries()) writeInt32(index, 4 * at, field)
  assert.deepEqual(
    [0, 9, 10, 19, 20, 29, 30, 1000].map((offset) => positionBefore(index, offset)),
    [0, 0, 100, 100, 200, 200, 300, 300],
  )
  assert.equal(positionBefore(new Uint8Array(0), 10), 0)
})

test('the time index gives the offset of the last entry at or before a time, or 0', () => {
  const index = new Uint8Array(3 * 12)
  for (const [at, offset] of [10, 20, 30].entries()) {
    writeInt64(index, 12 * at, 100 * offset)
    writeInt32(index, 12 * at + 8, offset)
  }
  assert.deepEqual(
    [999, 1000, 1999, 2000, 2999, 3000, 2 ** 40].map((timeMs) => offsetBefore(index, timeMs)),
    [0, 10, 10, 20, 20, 30, 30],
  )
  assert.equal(offsetBefore(new Uint8Array(0), 1000), 0)
})

test('a read gets the aborted transactions whose markers are at or after its offset', () => {
  const index = new Uint8Array(3 * 34)
  for (const [at, marker] of [10, 20, 30].entries()) writeInt64(index, 34 * at + 18, marker)
  const markersFrom = (offset: number): number[] =>
    Array.from(abortedEntries(index, offset), ({ lastOffset }) => lastOffset)
  assert.deepEqual([10, 11, 30, 31].map(markersFrom), [[10, 20, 30], [20, 30], [30], []])
})
