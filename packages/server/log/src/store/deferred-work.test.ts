import assert from 'node:assert/strict'
import { test } from 'node:test'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'

const MIB = 1024 * 1024

test('a disk is nearly full if less than both 5 % and 512 MiB are free', () => {
  for (const [totalBytes, limitBytes] of [
    [100 * MIB, 5 * MIB],
    [100_000 * MIB, 512 * MIB],
  ] as const)
    for (const freeBytes of [limitBytes, limitBytes - 1]) {
      const world = new StoreWorld(['/a'])
      world.create('words', 0, TOPIC_ID)
      world.volume.quota.capacityBytes = totalBytes
      world.volume.quota.usedBytes = totalBytes - freeBytes
      world.store.deleteLog('words', 0)
      world.pass(0)
      assert.equal(world.folders('/a').length, freeBytes < limitBytes ? 0 : 1, `${freeBytes} free`)
    }
})

test('a deletion without a delay does not report a disk that is nearly full', () => {
  const world = new StoreWorld(['/a'], { fileDeleteDelayMs: 0 })
  world.create('words', 0, TOPIC_ID)
  world.volume.quota.capacityBytes = world.volume.quota.usedBytes
  world.store.deleteLog('words', 0)
  assert.doesNotMatch(world.logger.lines.join(), /nearly full/)
})

test('retention removes the files of a segment after the delay, also if one is gone', () => {
  const world = new StoreWorld(['/a'], { retentionMs: 5, fileDeleteDelayMs: 100 })
  append(world, world.create('words', 0, TOPIC_ID), 'old')
  world.pass(20)
  world.store.deleteOldSegments()
  world.pass(99)
  const deleted = (): string[] =>
    world.disk.list('/a/words-0').filter((name) => name.endsWith('.deleted'))
  world.disk.remove(`/a/words-0/${deleted()[0]}`)
  assert.notDeepEqual(deleted(), [])
  world.pass(1)
  assert.deepEqual([deleted(), world.failures], [[], []])
  assert.doesNotMatch(world.logger.lines.join(), /ERROR/)
})

test('a file of a segment that cannot be removed takes its directory offline', () => {
  const world = new StoreWorld(['/a', '/b'], { retentionMs: 5, fileDeleteDelayMs: 100 })
  append(world, world.create('words', 0, TOPIC_ID), 'old')
  world.pass(20)
  world.store.deleteOldSegments()
  world.pass(1)
  world.volume.fault = (action) => (action === 'remove' ? 'EROFS' : undefined)
  world.pass(100)
  assert.deepEqual(world.failures, ['/a EROFS'])
})
