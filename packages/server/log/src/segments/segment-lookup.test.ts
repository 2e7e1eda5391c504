import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildTestBatch } from '../../test/log-world.ts'
import { SegmentWorld } from '../../test/segment-world.ts'
import type { Damage } from '../integrity/integrity-api.ts'

function damageOf(position: number, end: number): Damage {
  return { position, end, firstOffset: 0, nextOffset: 1, fault: 'checksum', isLost: false }
}

test("the largest timestamp is the file's time of change only if no record has one", () => {
  const world = new SegmentWorld()
  world.append(-1)
  assert.equal(world.log.active.largestTimestampMs, world.clock.timeMs)
  world.append(0)
  assert.equal(world.log.active.largestTimestampMs, 0)
})

test("the newest batch gives its own timestamp, or the file's time of change if it is damaged", () => {
  const world = new SegmentWorld()
  const { active } = world.log
  world.append(5)
  const [newest, last] = [world.append(9), world.append(7)]
  const timestamps = [damageOf(0, newest), damageOf(newest, last), damageOf(last, last + 1)].map(
    (damage) => {
      active.health.damage = [damage]
      return active.newestBatchTimestampMs()
    },
  )
  assert.deepEqual(timestamps, [9, world.clock.timeMs, 9])
})

test('with checked reads, a wrong index entry is skipped, and reported until a scan has found damage', () => {
  const world = new SegmentWorld()
  const { active } = world.log
  world.append()
  const [second, third] = [world.append(), world.append()]
  // The last byte of the base offset.
  world.volume.corrupt(active.file.path, third + 7)
  assert.deepEqual([active.indexedPosition(2), world.checks.suspects], [second, [0]])
  active.health.damage = [damageOf(third, active.sizeBytes)]
  assert.deepEqual([active.indexedPosition(2), world.checks.suspects], [second, [0]])
})

test('the start of the batch at a position is known only for the bytes of an indexed batch', () => {
  const world = new SegmentWorld({ indexIntervalBytes: 100 })
  const [, , indexed = 0, next = 0] = Array.from({ length: 4 }, () => world.append())
  assert.deepEqual(
    [indexed - 1, indexed, next - 1, next].map((at) => world.log.active.startOfBatchAt(at)),
    [-1, indexed, indexed, -1],
  )
})

test('the end of a segment is warm, and so are its last 64 KiB while they are hot', () => {
  const world = new SegmentWorld()
  const { active } = world.log
  world.write(buildTestBatch({ values: ['v'.repeat(70_000)] }, 1))
  Object.assign(active.file.get(), { isCached: () => false })
  const warmth = (): boolean[] =>
    [65_536, 65_535, 1, 0].map((left) => active.isWarm(active.sizeBytes - left, 100))
  assert.deepEqual(warmth(), [false, true, true, true])
  active.heat.readNow(10)
  assert.deepEqual(warmth(), [false, false, false, true])
})

test('the indexes give the next entry after a position, and the first at or after a time', () => {
  const world = new SegmentWorld()
  const { offsetIndex, timeIndex } = world.log.active
  world.append(10)
  const [second, third] = [world.append(20), world.append(30)]
  assert.deepEqual(
    [0, second - 1, second, third].map((position) => offsetIndex.positionAfter(position)),
    [second, second, third, undefined],
  )
  assert.deepEqual(
    [0, 20, 21, 30, 31].map((timestampMs) => timeIndex.ceiling(timestampMs)?.offset),
    [1, 1, 2, 2, undefined],
  )
})
