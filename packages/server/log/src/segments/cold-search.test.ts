import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ColdWorld } from '../../test/cold-world.ts'

/** The largest timestamp is in two segments, and neither is the last. */
const SEGMENTS = [
  [10, 11, 12, 13, 14, 15, 16, 17, 18],
  [20, 21, 22, 5, 5, 5, 5, 30, 5],
  [5, 5, 30],
  [25, 26, 27],
]

/** Whether it calls back at once. */
function isWarm({ log }: ColdWorld, timestampMs: number | 'latest'): boolean {
  let isDone = false
  log.warmUpSearch(timestampMs, 0, () => (isDone = true))
  return isDone
}

test('a search for any time does not wait for the device once it is warmed up', () => {
  const world = new ColdWorld(SEGMENTS)
  const timestamps = SEGMENTS.flat()
  for (const time of [0, 12, 14, 18, 19, 22, 23, 30, 31, 'latest'] as const) {
    world.restart()
    const found: unknown[] = []
    world.log.warmUpSearch(time, 0, () => found.push(world.log.search(time)))
    world.work()
    const offset = timestamps.findIndex((other) => other >= (time === 'latest' ? 30 : time))
    const expected = { offset, timestampMs: timestamps[offset], leaderEpoch: 0 }
    assert.deepEqual([found, world.disk.misses], [[offset < 0 ? undefined : expected], []])
  }
})

test('a warm-up calls back at once if all is cached, unless the directory is stalled', () => {
  const world = new ColdWorld(SEGMENTS)
  assert.equal(isWarm(world, 22), false)
  world.work()
  world.log.search(22)
  assert.equal(isWarm(world, 22), true)
  world.queue.isStalled = true
  assert.equal(isWarm(world, 22), false)
})

test('a warm-up calls back, and skips the batches of a segment that is deleted at any step', () => {
  for (let steps = 0; steps < 3; steps++) {
    const world = new ColdWorld(SEGMENTS.slice(0, 2))
    let isDone = false
    world.log.warmUpSearch(12, 0, () => (isDone = true))
    world.work(steps)
    world.deleteBefore(9)
    world.work()
    assert.ok(isDone)
    assert.ok(!world.prefetched.includes('00000000000000000000.log'))
  }
})

test('a warm-up calls back also if the disk fails', () => {
  const world = new ColdWorld(SEGMENTS)
  world.disk.volume.fault = () => 'EIO'
  assert.equal(isWarm(world, 22), true)
})
