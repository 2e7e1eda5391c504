import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Watermark } from './idleness.ts'

/** Returns a function that takes the watermark of inputs with these times, and 100 ms of patience. */
function watermarkOf({ isSource = true } = {}) {
  const watermark = new Watermark(100)
  return (nowMs: number, timesMs: number[], completeAtMs = nowMs) => {
    const parts = timesMs.map(
      (watermarkMs, index) => [String(index), { watermarkMs, completeAtMs, isSource }] as const,
    )
    return watermark.take(new Map(parts), nowMs)
  }
}

test('a watermark waits for a partition that is filled a moment later', () => {
  const take = watermarkOf()
  assert.deepEqual(
    [take(0, [50, Infinity]), take(99, [50, Infinity]), take(100, [50, 7])],
    [-1, -1, 7],
  )
})

test('a quiet source partition stops counting, but not one with lag or held results', () => {
  const last = (take: ReturnType<typeof watermarkOf>, completeAtMs = Infinity) =>
    [0, 900, 1000, 1100].map((nowMs) => take(nowMs, [5, 50], Math.min(nowMs, completeAtMs)))
  assert.deepEqual(last(watermarkOf()), [-1, 5, 5, 50])
  assert.deepEqual(last(watermarkOf(), 900), [-1, 5, 5, 5])
  assert.deepEqual(last(watermarkOf({ isSource: false })), [-1, 5, 5, 5])
})
