import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HeldQueues } from '../../test/held-queues.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'

test('a new log avoids a slow directory, unless all are slow', () => {
  const queues = new HeldQueues()
  const world = new StoreWorld(['/a', '/b', '/c'], {}, { queues })
  const place = (partition: number): string => world.create('words', partition, TOPIC_ID).directory
  queues.of('/a').isSlow = true
  assert.deepEqual([0, 1, 2].map(place), ['/b', '/c', '/b'])
  queues.of('/b').isSlow = queues.of('/c').isSlow = true
  assert.deepEqual([3, 4, 5].map(place), ['/a', '/a', '/c'])
})

test('the files of a new partition are created when the queue is no longer busy', () => {
  const queues = new HeldQueues()
  const world = new StoreWorld(['/a'], {}, { queues })
  queues.of('/a').isBusy = true
  world.create('words', 0, TOPIC_ID)
  world.pass(20)
  assert.deepEqual(world.disk.list('/a/words-0'), ['partition.metadata'])
  queues.of('/a').isBusy = false
  world.pass(1)
  assert.equal(world.disk.list('/a/words-0').length, 5)
  assert.equal(world.disk.openFiles.size, 0)
})

test('retention waits for a busy directory, and leaves a stalled one to its next round', () => {
  for (const [state, logStartOffset] of [
    ['isBusy', 1],
    ['isStalled', 0],
  ] as const) {
    const queues = new HeldQueues()
    const world = new StoreWorld(['/a'], { retentionMs: 5 }, { queues })
    const log = world.create('words', 0, TOPIC_ID)
    append(world, log, 'old')
    world.pass(20)
    queues.of('/a')[state] = true
    world.store.deleteOldSegments()
    world.pass(5)
    assert.equal(log.logStartOffset, 0, state)
    queues.of('/a')[state] = false
    world.pass(1)
    assert.equal(log.logStartOffset, logStartOffset, state)
  }
})

test('a worker removes a deleted log only after the changes that were queued before', () => {
  const queues = new HeldQueues()
  const world = new StoreWorld(['/a'], { fileDeleteDelayMs: 0 }, { queues })
  world.create('words', 0, TOPIC_ID)
  queues.of('/a').hold()
  world.store.deleteLog('words', 0)
  world.pass(1)
  assert.equal(world.folders('/a').length, 1)
  queues.of('/a').release()
  world.pass(0)
  assert.deepEqual(world.folders('/a'), [])
})

test('a stop releases the lock of each directory when its own queue is empty', () => {
  const queues = new HeldQueues()
  const world = new StoreWorld(['/a', '/b'], {}, { queues })
  let stops = 0
  queues.of('/a').hold()
  world.store.close(1, () => stops++)
  world.pass(1)
  assert.deepEqual([stops, [...world.volume.locks.keys()]], [0, ['/a/.lock']])
  queues.of('/a').release()
  assert.deepEqual([stops, world.volume.locks.size], [1, 0])
})
