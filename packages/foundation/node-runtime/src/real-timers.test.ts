import assert from 'node:assert/strict'
import { test } from 'node:test'
import { nodeClock } from './clock.ts'

// The suite toolchains runs whole clients under Jest and Vitest.
test('the clock runs under fake timers', { timeout: 30_000 }, async (context) => {
  context.mock.timers.enable({ apis: ['Date', 'setImmediate', 'setTimeout'] })
  assert.notEqual(nodeClock.nowMs(), Date.now())
  const waits = [0, 1].map((ms) => new Promise<void>((fire) => nodeClock.after(ms, fire)))
  context.mock.timers.reset()
  await Promise.all(waits)
})
