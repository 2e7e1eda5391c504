import assert from 'node:assert/strict'
import { test } from 'node:test'
import { testContext } from '../../test/context.ts'
import { Lag } from './lag.ts'
import { Waits } from './waits.ts'

/** Its clock is a day ahead of the worker's. */
const SKEW_MS = 86_400_000

class Scene {
  nowMs = 0
  end = 100
  position: number | undefined = 100
  lastCommitMs: number | undefined
  isDown = false
  readonly warnings = new Map<string, string | undefined>()
  readonly #base = testContext()
  readonly context = {
    ...this.#base,
    world: {
      ...this.#base.world,
      clock: { ...this.#base.world.clock, monotonicMs: () => this.nowMs },
    },
    warning: (subject: string, message?: string) => void this.warnings.set(subject, message),
  }
  readonly lag = new Lag<number>(this.context, {
    position: () => this.position,
    hasReached: (position, goal) => position >= goal,
    lastCommitMs: () => this.lastCommitMs,
    measure: async (position = this.end) => {
      if (this.isDown) throw new Error('refused')
      return { end: this.end, bytes: this.end - position, serverNowMs: this.nowMs + SKEW_MS }
    },
  })

  /** Measures every 2 s, and returns the lag in ms and bytes. */
  async pass(ms: number, step = (): void => {}): Promise<number[]> {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs; this.nowMs += 2000) {
      step()
      await this.lag.measure()
    }
    return [this.lag.ms, this.lag.bytes]
  }
}

test('the lag is the age of the oldest part of the log that is not delivered', async () => {
  const scene = new Scene()
  scene.lastCommitMs = SKEW_MS - 3_600_000
  assert.deepEqual(await scene.pass(60_000), [0, 0])
  assert.deepEqual(await scene.pass(10_000, () => (scene.end += 10)), [10_000, 50])
  assert.equal(scene.lag.warningAbove(10_000), undefined)
  assert.match(scene.lag.warningAbove(9000) ?? '', /over 9 s \(lag.warning.ms\) behind/)
  assert.equal(scene.lag.warningAbove(0), undefined)
  scene.position = 130
  assert.deepEqual(await scene.pass(2000), [6000, 20])
  scene.position = 150
  assert.deepEqual([scene.lag.ms, scene.lag.bytes], [0, 0])
})

test('a long stall keeps its start, and an end on a lost history is forgotten', async () => {
  const scene = new Scene()
  assert.deepEqual(await scene.pass(4_000_000, () => scene.end++), [4_000_000, 2000])
  scene.end = scene.position = 101
  assert.deepEqual(await scene.pass(2000), [0, 0])
})

test('a backlog from before the start is as old as its commits, by the clock of the server', async () => {
  const scene = new Scene()
  Object.assign(scene, { position: 40, lastCommitMs: SKEW_MS - 3_600_000 })
  assert.deepEqual(await scene.pass(4000), [3_604_000, 60])
})

test('the lag grows before the first offset, and while the database is away', async () => {
  const scene = new Scene()
  scene.position = undefined
  assert.deepEqual(await scene.pass(8000), [8000, 0])
  Object.assign(scene, { position: 100, isDown: true })
  assert.deepEqual(await scene.pass(20_000), [22_000, 0])
  assert.match(scene.lag.warningAbove(9000) ?? '', /could not be measured .*: refused/)
})

test('a wait is a warning from 5 s on until it ends, with those who block it', () => {
  const scene = new Scene()
  const waits = new Waits(scene.context)
  const reportAt = (nowMs: number): string => {
    scene.nowMs = nowMs
    waits.report(['Ada has a lock.'])
    return [...scene.warnings.values()].join('')
  }
  {
    using _wait = waits.begin({ subject: 'a', waiter: 'It', what: 'rows', mayBeBlocked: true })
    assert.equal(reportAt(4999), '')
    assert.equal(reportAt(5000), 'It has waited over 5 s for rows. Ada has a lock.')
  }
  assert.equal(reportAt(6000), '')
})
