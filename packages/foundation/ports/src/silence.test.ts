import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { watchSilence } from './silence.ts'
import type { Watched } from './silence.ts'

/** The time at which a connection with a timeout of 8 s counts as silent, within a minute. */
async function silentAtMs(watched: Partial<Watched>): Promise<number | undefined> {
  let nowMs = 0
  let silentMs: number | undefined
  const timers: { atMs: number; fire: () => void }[] = []
  const after = (delayMs: number, fire: () => void) => {
    timers.push({ atMs: nowMs + delayMs, fire })
    return { cancel() {} }
  }
  watchSilence({ nowMs: () => nowMs, monotonicMs: () => nowMs, after }, 8000, {
    received: () => 0,
    isWaiting: () => true,
    isBusy: () => Promise.resolve(false),
    onSilence: () => (silentMs = nowMs),
    ...watched,
  })
  for (let timer = timers.shift(); timer && timer.atMs < 60_000; timer = timers.shift()) {
    nowMs = timer.atMs
    timer.fire()
    await setImmediate()
  }
  return silentMs
}

test('a server is silent if it is idle or the question about it fails or hangs', async () => {
  assert.equal(await silentAtMs({}), 8000)
  assert.equal(await silentAtMs({ isBusy: () => Promise.reject(new Error('refused')) }), 8000)
  assert.equal(await silentAtMs({ isBusy: () => new Promise(() => {}) }), 8000)
})

test('a busy server, a paused socket and a response to a nudge are no silence', async () => {
  assert.equal(await silentAtMs({ isBusy: () => Promise.resolve(true) }), undefined)
  assert.equal(await silentAtMs({ isWaiting: () => false }), undefined)
  let bytes = 0
  assert.equal(await silentAtMs({ received: () => bytes, nudge: () => bytes++ }), undefined)
})
