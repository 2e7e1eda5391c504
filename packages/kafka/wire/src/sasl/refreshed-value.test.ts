import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RefreshedValue } from './refreshed-value.ts'

test('authentications share a load, back off after a failure, and use the old value until it expires', async () => {
  let nowMs = 0
  let loads = 0
  let isDown = false
  const value = new RefreshedValue({
    clock: { nowMs: () => nowMs, monotonicMs: () => nowMs, after: () => ({ cancel() {} }) },
    backoffMs: 10,
    maxBackoffMs: 100,
    async load() {
      loads++
      if (isDown) throw new Error('down')
      return { value: `of ${nowMs}`, refreshAtMs: nowMs + 80, expiresAtMs: nowMs + 100 }
    },
  })
  const at = async (timeMs: number): Promise<string> => {
    nowMs = timeMs
    return `${await value.get().catch(String)}, ${loads} loads`
  }
  await Promise.all([at(0), at(0)])
  value.doubt(50)
  assert.equal(await at(79), 'of 0, 1 loads')
  isDown = true
  assert.equal(await at(80), 'of 0, 2 loads')
  assert.equal(await at(89), 'of 0, 2 loads')
  assert.equal(await at(100), 'Error: down, 3 loads')
  isDown = false
  assert.equal(await at(119), 'Error: down, 3 loads')
  assert.equal(await at(120), 'of 120, 4 loads')
  value.doubt(0)
  assert.equal(await at(121), 'of 121, 5 loads')
})
