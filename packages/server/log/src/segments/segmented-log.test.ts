import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogWorld, WorstCase } from '../../test/log-world.ts'
import { SegmentWorld } from '../../test/segment-world.ts'

test('the jitter of a segment is below both segment.jitter.ms and segment.ms', () => {
  const jitters = [0, 50, 500].map(
    (segmentJitterMs) => new SegmentWorld({ segmentJitterMs, segmentMs: 100 }).log.active.jitterMs,
  )
  assert.deepEqual(jitters, [0, 49, 99])
})

test('a compacted log notes the unflushed ends only of segments with records', () => {
  const world = new SegmentWorld({ cleanupPolicy: ['compact'] })
  world.append()
  world.roll(5)
  world.roll(9)
  assert.deepEqual(world.names('.unflushed'), ['1'])
})

test('recovery after a crash begins below the flushed end, unless the active segment is empty', () => {
  const world = new SegmentWorld()
  const { log } = world
  world.append(1, 5)
  log.flushedTo(6)
  assert.equal(log.crashRecoveryPoint, 5)
  log.truncateTo(3, 0)
  assert.equal(log.crashRecoveryPoint, 3)
})

test('each truncation is counted, and reported to the checks of reads', () => {
  const world = new SegmentWorld()
  for (let count = 0; count < 3; count++) world.append()
  world.log.truncateTo(2, 0)
  world.log.truncateFullyAndStartAt(7, 0)
  assert.deepEqual([world.log.truncations, world.checks.truncations], [2, [2, 7]])
})

test('a truncation becomes durable in the background, without a further append or flush', () => {
  const world = new LogWorld()
  for (let count = 0; count < 3; count++) world.append({ values: ['value'] })
  assert.ok(world.log.flushNow())
  world.truncate(1)
  world.clock.advance(0)
  world.disk.settle()
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.equal(world.open(false).logEndOffset, 1)
})
