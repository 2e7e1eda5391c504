import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ColdWorld } from '../../test/cold-world.ts'
import { LogWorld } from '../../test/log-world.ts'
import { COLD_PATIENCE_MS } from './cold-starts.ts'

const BATCHES = 12

function twoSegments(): ColdWorld {
  const timestamps = Array.from({ length: BATCHES }, () => 1)
  return new ColdWorld([timestamps, timestamps])
}

function lookUp({ log }: ColdWorld, offset: number): void {
  assert.equal(log.read(offset, 1, { isolation: 'logEnd', minOneMessage: true }).errorCode, 0)
}

test('a read at any offset does not wait for the device once its start is done', () => {
  const world = twoSegments()
  for (let offset = 0; offset < 2 * BATCHES; offset++) {
    world.restart()
    let reads = 0
    world.log.warmUp(offset)?.whenDone(() => {
      reads++
      lookUp(world, offset)
    })
    world.work()
    assert.deepEqual([reads, world.disk.misses], [1, []], `offset ${offset}`)
  }
})

test('a start also reads the headers behind the next two index entries', () => {
  const world = twoSegments()
  world.log.warmUp(2)
  world.work()
  // Every third batch has an entry.
  for (const offset of [5, 8]) lookUp(world, offset)
  assert.deepEqual(world.disk.misses, [])
})

test('a read needs no start if its headers are cached, unless the directory is stalled', () => {
  const world = twoSegments()
  world.log.warmUp(2)
  world.work()
  lookUp(world, 2)
  assert.equal(world.log.warmUp(3), undefined)
  assert.notEqual(world.log.warmUp(BATCHES - 1), undefined)
  world.queue.isStalled = true
  assert.notEqual(world.log.warmUp(3), undefined)
})

test('a reader at the tail needs no start, although the batches before it are not cached', () => {
  const world = twoSegments()
  world.append(1, 10)
  world.append(1, 10)
  assert.equal(world.log.warmUp(2 * BATCHES + 1), undefined)
  assert.deepEqual(world.prefetched, [])
})

test('a log without a thread for prefetches has no starts', () => {
  const world = new LogWorld()
  world.append({ values: ['value'] })
  assert.ok(world.log.close())
  assert.equal(world.open(true).warmUp(0), undefined)
})

test('readers of one offset share a start, and a done start calls back at once', () => {
  const world = twoSegments()
  const start = world.log.warmUp(2)
  assert.notEqual(world.log.warmUp(8), start)
  assert.equal(world.log.warmUp(2), start)
  world.work()
  let isDone = false
  start?.whenDone(() => (isDone = true))
  assert.ok(isDone)
})

test('a done start serves for two seconds from its first use, even if the cache is too small', () => {
  const world = twoSegments()
  world.log.warmUp(2)
  world.work()
  world.disk.cached.clear()
  const needsStart = [60_000, 1999, 1].map((durationMs) => {
    world.clock.advance(durationMs)
    return world.log.warmUp(2) !== undefined
  })
  assert.deepEqual(needsStart, [false, false, true])
})

test('of 256 starts those that have served make room first, and then the oldest', () => {
  const world = new ColdWorld([[1]])
  for (let count = 0; count < 600; count++) world.append(1, 0)
  world.queue.isStalled = true
  const startAll = (from: number, count: number): void => {
    for (let offset = from; offset < from + count; offset++) world.log.warmUp(offset)
  }
  startAll(0, 256)
  world.work()
  startAll(1, 255)
  world.clock.advance(2000)
  startAll(256, 255)
  assert.equal(world.log.warmUp(0), undefined)
  startAll(511, 1)
  assert.notEqual(world.log.warmUp(0), undefined)
})

test('a start that takes too long is late, and reports that when it is done', () => {
  for (const [durationMs, isLate] of [
    [COLD_PATIENCE_MS - 1, false],
    [COLD_PATIENCE_MS, true],
  ] as const) {
    const world = new ColdWorld([[1]])
    let wasReported = false
    const start = world.log.warmUp(0, () => (wasReported = true))
    world.clock.advance(durationMs)
    assert.deepEqual([start?.isLate, wasReported], [isLate, false])
    world.work()
    assert.equal(wasReported, isLate)
  }
})

test('a start is done also if its segment is deleted or its index cannot be read', () => {
  for (const interfere of [
    (world: ColdWorld) => world.deleteBefore(BATCHES),
    (world: ColdWorld) => (world.disk.volume.fault = () => 'EIO'),
  ]) {
    const world = twoSegments()
    let isDone = false
    world.log.warmUp(2)?.whenDone(() => (isDone = true))
    interfere(world)
    world.work()
    assert.deepEqual([isDone, world.prefetched], [true, ['00000000000000000000.index']])
  }
})
