import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from './clock.ts'
import { retry } from './retry.ts'
import type { RetryPolicy } from './retry.ts'

/** Fails `count` times. Returns the outcome and the times of the attempts, on a clock that jumps. */
async function run(policy: RetryPolicy, count = 20, drawn = 500) {
  const startMs = 5000
  let elapsedMs = 0
  const clock: Clock = {
    nowMs: () => 0,
    monotonicMs: () => startMs + elapsedMs,
    after(delayMs, fire) {
      const timer = setImmediate(() => {
        elapsedMs += delayMs
        fire()
      })
      return { cancel: () => clearImmediate(timer) }
    },
  }
  const random = { below: () => drawn, bytes: (length: number) => new Uint8Array(length) }
  const times: number[] = []
  const outcome = await retry({ clock, random }, policy, (failures) => {
    if (times.push(elapsedMs) <= count) throw new Error(`failure ${failures}`)
    return 'done'
  }).catch((error: Error) => error.message)
  assert.equal(elapsedMs, times.at(-1) ?? 0, 'no wait follows the last attempt')
  return [outcome, ...times]
}

test('the delay doubles up to its limit, and varies by a fifth', async () => {
  assert.deepEqual(await run({}, 6), ['done', 0, 100, 300, 700, 1500, 2500, 3500])
  assert.deepEqual(await run({}, 1, 0), ['done', 0, 80])
  assert.deepEqual(await run({}, 1, 1000), ['done', 0, 120])
  const backoff = { firstMs: 10, largestMs: 50, multiplier: 3, jitter: 0 }
  assert.deepEqual(await run({ backoff }, 3, 0), ['done', 0, 10, 40, 90])
  assert.deepEqual(await run({ backoff: (failures) => 7 + failures }, 2, 0), ['done', 0, 7, 15])
})

test('the retries and the time are limits', async () => {
  assert.deepEqual(await run({ retries: 0 }), ['failure 0', 0])
  assert.deepEqual(await run({ retries: 2 }), ['failure 2', 0, 100, 300])
  assert.deepEqual(await run({ timeoutMs: 300 }), ['failure 2', 0, 100, 300])
  assert.deepEqual(await run({ timeoutMs: 299 }), ['failure 1', 0, 100])
})

test('an error that is not retriable comes out as it is, also from the last attempt', async () => {
  const policy = { retries: 1, exhausted: (error: unknown) => new Error(`after ${String(error)}`) }
  assert.deepEqual(await run(policy), ['after Error: failure 1', 0, 100])
  const isRetriable = (error: unknown) => String(error).endsWith('0')
  assert.deepEqual(await run({ ...policy, isRetriable }), ['failure 1', 0, 100])
})

test('a signal prevents the first attempt, ends a wait, and prevents the log line', async () => {
  const reason = new Error('stop')
  assert.deepEqual(await run({ signal: AbortSignal.abort(reason) }), ['stop'])
  const waiting = new AbortController()
  setImmediate(() => waiting.abort(reason))
  assert.deepEqual(await run({ signal: waiting.signal }), ['stop', 0])
  const working = new AbortController()
  const outcome = run({
    signal: working.signal,
    isRetriable() {
      working.abort(reason)
      return true
    },
    onRetry: () => assert.fail('logged'),
  })
  assert.deepEqual(await outcome, ['stop', 0])
})

test('onRetry ends before each wait, and can end the loop', async () => {
  const steps: unknown[] = []
  const outcome = await run({
    retries: 2,
    async onRetry(...details) {
      await new Promise(setImmediate)
      steps.push(details.join())
    },
    sleep: async (delayMs) => steps.push(delayMs),
  })
  assert.deepEqual(outcome, ['failure 2', 0, 0, 0])
  assert.deepEqual(steps, ['Error: failure 0,0,100', 100, 'Error: failure 1,1,200', 200])
  assert.deepEqual(await run({ onRetry: () => Promise.reject(new Error('no')) }), ['no', 0])
})
