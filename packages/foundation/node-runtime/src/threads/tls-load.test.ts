import assert from 'node:assert/strict'
import { test } from 'node:test'

import { nodeClock } from '../clock.ts'
import { TlsLoad } from './tls-load.ts'

/** Whether the load is high after `perSecond` calls in each of three seconds, and after a pause. */
function isHighAfter(perSecond: number, count: (load: TlsLoad) => void, pauseMs = 0): boolean {
  let nowMs = 0
  const load = new TlsLoad({ ...nodeClock, monotonicMs: () => nowMs })
  for (; nowMs < 3000; nowMs += 1000 / perSecond) count(load)
  nowMs += pauseMs
  return load.isHigh
}

const large = (load: TlsLoad): boolean => load.countBytes(16_384)
const handshake = (load: TlsLoad): void => load.countHandshake()

test('many large reads or handshakes are a high load, for some seconds', () => {
  assert.equal(isHighAfter(500, large), false)
  assert.equal(isHighAfter(2000, large, 9000), true)
  assert.equal(isHighAfter(2000, large, 11_000), false)
  assert.equal(isHighAfter(200, handshake), false)
  assert.equal(isHighAfter(300, handshake), true)
})

test('small requests are no load for threads, however many they are', () => {
  assert.equal(
    isHighAfter(50_000, (load) => load.countBytes(1000)),
    false,
  )
})
