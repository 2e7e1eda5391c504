import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Clock } from '@samsa/ports'
import { AwakeClock } from './awake-clock.ts'

/**
 * `run` advances the time while the process runs. `stop` suspends the machine: all timers that were
 * due then fire at once.
 */
class StoppableClock implements Clock {
  timeMs = 0
  #timers: { readonly dueMs: number; readonly fire: () => void }[] = []

  nowMs(): number {
    return this.timeMs
  }
  monotonicMs(): number {
    return this.timeMs
  }
  after(delayMs: number, fire: () => void) {
    const timer = { dueMs: this.timeMs + delayMs, fire }
    this.#timers.push(timer)
    return { cancel: () => void (this.#timers = this.#timers.filter((other) => other !== timer)) }
  }
  run(ms: number): void {
    for (const endMs = this.timeMs + ms; this.timeMs < endMs;) {
      this.timeMs += 10
      this.#fire()
    }
  }
  stop(ms: number): void {
    this.timeMs += ms
    this.#fire()
  }
  #fire(): void {
    const due = this.#timers.filter(({ dueMs }) => dueMs <= this.timeMs)
    this.#timers = this.#timers.filter(({ dueMs }) => dueMs > this.timeMs)
    for (const { fire } of due) fire()
  }
}

test('the clock advances normally while the process runs', () => {
  const clock = new StoppableClock()
  const awake = new AwakeClock(clock)
  let firedMs = 0
  awake.after(9000, () => (firedMs = clock.timeMs))
  clock.run(60_000)
  assert.equal(awake.monotonicMs(), 60_000)
  assert.equal(firedMs, 9000)
})

test('an hour in which the process did not run expires no session', () => {
  const clock = new StoppableClock()
  const awake = new AwakeClock(clock)
  let firedMs = 0
  awake.after(9000, () => (firedMs = clock.timeMs))
  clock.run(3000)
  clock.stop(3_600_000)
  assert.equal(awake.monotonicMs(), 4000)
  clock.run(4990)
  assert.equal(firedMs, 0)
  clock.run(100)
  assert.ok(firedMs > 0)
})

test('each time that the process stands still for half a second is reported', () => {
  const clock = new StoppableClock()
  const blocks: number[] = []
  const awake = new AwakeClock(clock, (blockedMs) => blocks.push(blockedMs))
  for (const stoppedMs of [200, 500, 20_000]) {
    clock.run(1000)
    clock.stop(stoppedMs)
  }
  awake.stop()
  assert.equal(blocks.length, 2)
  assert.ok((blocks[1] ?? 0) >= 19_750)
})
