import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CompressionLoad } from './compression-load.ts'

test('a burst starts threads after 50 ms, and returns to running ones after 2 ms', () => {
  const load = new CompressionLoad()
  const requestsUntilHigh = (nowMs: number, hasThreads: boolean): number => {
    for (let requests = 1; ; requests++) {
      load.count(0.5, nowMs, hasThreads)
      if (load.isHigh) return requests
    }
  }
  assert.equal(requestsUntilHigh(0, false), 100)
  // Some of the excess is left.
  assert.equal(requestsUntilHigh(300, false), 1)
  assert.equal(requestsUntilHigh(1000, true), 4)
  assert.equal(requestsUntilHigh(2000, false), 100)
})

test('a tenth of the time is no load, even for running threads', () => {
  const load = new CompressionLoad()
  for (let nowMs = 0; nowMs < 10_000; nowMs += 5) {
    load.count(0.5, nowMs, true)
    assert.equal(load.isHigh, false)
  }
})
