import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Clock } from './clock.ts'
import { staggeredRace } from './staggered-race.ts'
import type { RaceOptions } from './staggered-race.ts'

/** A race of attempts that the test settles. `timers` are the delays that have not been cancelled. */
function race(count: number, options?: RaceOptions) {
  const timers = new Map<() => void, number>()
  const clock: Clock = {
    nowMs: () => 0,
    monotonicMs: () => 0,
    after(delayMs, fire) {
      timers.set(fire, delayMs)
      return { cancel: () => void timers.delete(fire) }
    },
  }
  const started: (PromiseWithResolvers<string> & { signal: AbortSignal })[] = []
  const attempt = (signal: AbortSignal): Promise<string> => {
    const resolvers = Promise.withResolvers<string>()
    started.push({ ...resolvers, signal })
    return resolvers.promise
  }
  const attempts = Array.from({ length: count }, () => attempt)
  return { timers, started, result: staggeredRace(clock, attempts, options) }
}

test('silent attempts are joined by others at growing intervals, and any of them can win', async () => {
  const { timers, started, result } = race(6)
  const delaysMs = [1, 2, 3, 4].map(() => {
    const [fire, delayMs] = [...timers][0] ?? []
    fire?.()
    return delayMs
  })
  assert.deepEqual(delaysMs, [250, 500, 1000, 1000])
  started[1]?.resolve('second')
  assert.equal(await result, 'second')
  assert.deepEqual([started.length, timers.size, started[0]?.signal.aborted], [5, 0, true])
})

test('a failure starts the next attempt at once, and the last one rejects with all errors', async () => {
  const { timers, started, result } = race(2, { delayMs: Infinity })
  assert.equal(timers.size, 0)
  started[0]?.reject('first')
  await nextTurn()
  started[1]?.reject('second')
  await assert.rejects(result, { errors: ['first', 'second'] })
})

test('a fatal error ends the race', async () => {
  const { timers, started, result } = race(2, { isFatal: (error) => error instanceof RangeError })
  started[0]?.reject(new RangeError('wrong password'))
  await assert.rejects(result, RangeError)
  assert.deepEqual([started.length, timers.size], [1, 0])
})
