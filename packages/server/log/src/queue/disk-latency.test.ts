import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { DiskLatency } from './disk-latency.ts'
import type { TimedCall } from './disk-latency.ts'

const SLOW_MS = 2000
const STEP_MS = 100

/** Plays calls, each with its start and duration, and returns the first time at which it ails. */
function ailingFromMs(calls: readonly (readonly [number, number])[]): number | undefined {
  let nowMs = 0
  let fromMs: number | undefined
  const latency = new DiskLatency({
    clock: { monotonicMs: () => nowMs },
    slowMs: () => SLOW_MS,
  })
  const ends = new Map<TimedCall, number>()
  for (; nowMs <= 10 * SLOW_MS; nowMs += STEP_MS) {
    for (const [startMs, durationMs] of calls)
      if (startMs === nowMs) ends.set(latency.begin('flush', false), startMs + durationMs)
    for (const [call, endMs] of ends) if (endMs === nowMs) latency.end(call)
    if (latency.isAiling) fromMs ??= nowMs
    else assert.equal(fromMs, undefined, `it has recovered at ${nowMs} ms`)
  }
  return fromMs
}

test('one short stall does not move leaders, however many calls it holds up', () => {
  assert.equal(
    ailingFromMs([
      [0, 2100],
      [0, 2200],
      [100, 2500],
    ]),
    undefined,
  )
})

test('slow calls one after another move leaders, and so does one that hangs', () => {
  assert.equal(
    ailingFromMs([
      [0, 2100],
      [5000, 2100],
    ]),
    7000,
  )
  assert.equal(
    ailingFromMs([
      [0, Infinity],
      [1000, 2100],
    ]),
    4000,
  )
})

test('leaders do not return before the disk has been fast for a while', async () => {
  const ms = fc.integer({ min: 1, max: 50 }).map((steps) => steps * STEP_MS)
  await fc.assert(fc.property(fc.array(fc.tuple(ms, ms)), (calls) => void ailingFromMs(calls)))
})

test('after one slow call the threads take the calls for 30 s, and longer if it happens again', () => {
  let nowMs = 10_000_000
  const latency = new DiskLatency({ clock: { monotonicMs: () => nowMs }, slowMs: () => SLOW_MS })
  latency.took('flush', SLOW_MS - 1)
  assert.equal(latency.holdsUp, false)
  for (const holdMs of [30_000, 60_000]) {
    latency.took('flush', SLOW_MS)
    nowMs += holdMs - 1
    assert.equal(latency.holdsUp, true)
    nowMs++
    assert.equal(latency.holdsUp, false)
  }
})

test('the time with the threads starts again at 30 s after 16 minutes of direct calls', () => {
  const isHeldLonger = (directMs: number): boolean => {
    let nowMs = 0
    const latency = new DiskLatency({ clock: { monotonicMs: () => nowMs }, slowMs: () => SLOW_MS })
    latency.took('flush', SLOW_MS)
    nowMs += 30_000 + directMs
    latency.took('flush', SLOW_MS)
    nowMs += 30_000
    return latency.holdsUp
  }
  assert.deepEqual([16 * 60_000 - 1, 16 * 60_000].map(isHeldLonger), [true, false])
})

test('writes of less than 25 ms do not hold up the event loop, however many there are', () => {
  const holdsUp = (writeMs: number): boolean => {
    let nowMs = 0
    const latency = new DiskLatency({ clock: { monotonicMs: () => nowMs }, slowMs: () => SLOW_MS })
    for (; nowMs < 1000; nowMs += writeMs) latency.took('write', writeMs)
    return latency.holdsUp
  }
  assert.deepEqual([24, 25].map(holdsUp), [false, true])
})
