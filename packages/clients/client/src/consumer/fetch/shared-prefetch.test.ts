import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import { Simulation } from '@samsa/sim'
import { SharedPrefetch } from './shared-prefetch.ts'
import type { PrefetchShare } from './shared-prefetch.ts'

type Workload = (
  join: () => PrefetchShare,
  wait: (delayMs: number) => Promise<void>,
) => Promise<void>

/** The memory is enough for one turn. Each reader asks for it when it joins. */
function withOneTurn(name: string, workload: Workload): void {
  void test(name, async () => {
    const simulation = new Simulation({ seed: 1 })
    let outcome: Promise<void> | undefined
    let isOver = false
    const node = simulation.node('readers', async ({ clock }) => {
      const prefetch = new SharedPrefetch(clock, 8 * 1024 * 1024)
      const join = (): PrefetchShare => {
        const share = prefetch.join(() => {})
        share.request()
        return share
      }
      outcome = workload(join, (delayMs) => sleep(clock, delayMs))
      await outcome.catch(() => {})
      isOver = true
    })
    node.start()
    assert.ok(await simulation.until(() => isOver, 60_000))
    await outcome
  })
}

withOneTurn(
  'a reader keeps an unused turn until another has waited a second',
  async (join, wait) => {
    const first = join()
    await wait(10_000)
    assert.ok(first.mayFetchBacklog)
    const second = join()
    await wait(800)
    assert.deepEqual([first.hasTurn, second.hasTurn], [true, false])
    assert.ok(second.maxBytes <= first.maxBytes)
    await wait(400)
    assert.deepEqual([first.hasTurn, second.hasTurn], [false, true])
  },
)

withOneTurn('a busy reader stops fetching, and later loses its turn', async (join, wait) => {
  const busy = join()
  join()
  const seen: boolean[][] = []
  for (let step = 0; step < 8; step++) {
    busy.use()
    await wait(400)
    seen.push([busy.mayFetchBacklog, busy.hasTurn])
  }
  assert.deepEqual(
    [seen[0], seen[1], seen[6], seen[7]],
    [
      [true, true],
      [false, true],
      [false, true],
      [false, false],
    ],
  )
})

withOneTurn(
  'the reader that has had the least goes first, unless it has left',
  async (join, wait) => {
    const heavy = join()
    const holder = join()
    heavy.use()
    await wait(400)
    heavy.release()
    heavy.request()
    join().close()
    const light = join()
    holder.close()
    assert.deepEqual([heavy.hasTurn, light.hasTurn], [false, true])
    light.release()
    assert.ok(heavy.hasTurn)
  },
)
