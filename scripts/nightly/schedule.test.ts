import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'

import { schedule } from './schedule.ts'

/** How many jobs ran at the start of each. */
async function countsAtStarts(hasRoom: boolean, lastJob?: number): Promise<number[]> {
  const counts: number[] = []
  const stopped = new AbortController()
  let running = 0
  const run = async (job: number): Promise<void> => {
    counts.push(++running)
    if (job === lastJob) stopped.abort()
    for (let turn = 0; turn < 10 * job; turn++) await setImmediate()
    running--
  }
  const limits = { maxRunning: 3, signal: stopped.signal, hasRoom: () => setImmediate(hasRoom) }
  await schedule([1, 2, 3, 4, 5], run, limits)
  assert.equal(running, 0)
  return counts
}

test('an idle machine runs jobs up to the limit, and a busy one runs one at a time', async () => {
  assert.deepEqual(await countsAtStarts(true), [1, 2, 3, 3, 3])
  assert.deepEqual(await countsAtStarts(false), [1, 1, 1, 1, 1])
})

test('after the signal the running jobs finish, and no other starts', async () => {
  assert.deepEqual(await countsAtStarts(true, 2), [1, 2])
})
