import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { HeldQueues } from '../../test/held-queues.ts'
import { buildTestBatch, WorstCase } from '../../test/log-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import type { LogConfig } from '../index.ts'

/** A log of one record in `/a`, and a future log in `/b` that has caught up. */
function caughtUp(config: Partial<LogConfig> = {}) {
  const queues = new HeldQueues()
  const world = new StoreWorld(['/a', '/b'], config, { queues })
  const { store } = world
  const old = world.create('words', 0, TOPIC_ID)
  const future = store.createLog('words', 0, {
    topicId: TOPIC_ID,
    config: world.config,
    future: true,
  })
  assert.ok('append' in future)
  for (const log of [old, future]) append(world, log, 'moved')
  old.flushNow()
  return { world, store, queues, old, future }
}

/** The folders of both directories, without the random part of their names. */
function folders(world: StoreWorld): string[] {
  return ['/a', '/b'].flatMap((path) =>
    world.folders(path).map((name) => `${path}/${name.replace(/\.\w+/, '')}`),
  )
}

test('a move waits for each directory in turn, and nothing is written before its end', () => {
  const { world, store, queues, future } = caughtUp()
  for (const path of ['/a', '/b']) queues.of(path).hold()
  assert.equal(store.replaceCurrentWithFuture('words', 0), true)
  const written: boolean[] = []
  append(world, future, 'new')
  future.whenWritten((isWritten) => written.push(isWritten))
  assert.deepEqual(folders(world), ['/a/words-0', '/b/words-0-future'])
  queues.of('/b').release()
  assert.deepEqual([folders(world), written], [['/a/words-0-delete', '/b/words-0-future'], []])
  queues.of('/a').release()
  assert.deepEqual([folders(world), written], [['/a/words-0-delete', '/b/words-0'], [true]])
  world.losePower(new WorstCase())
  assert.equal(world.open().log('words', 0)?.logEndOffset, 2)
})

test('the future log is durable before the old one is deleted', () => {
  const { world, store, queues } = caughtUp()
  queues.of('/a').hold()
  store.replaceCurrentWithFuture('words', 0)
  world.losePower(new WorstCase())
  const restarted = world.open()
  assert.equal(restarted.log('words', 0), undefined)
  assert.equal(restarted.replaceCurrentWithFuture('words', 0), true)
  assert.equal(restarted.log('words', 0)?.logEndOffset, 1)
  world.losePower(new WorstCase())
  assert.deepEqual(folders(world), ['/a/words-0-delete', '/b/words-0'])
})

test('if the old directory fails during a move, the replica is offline and the copy stays', () => {
  const { world, store, queues, old, future } = caughtUp()
  queues.of('/b').hold()
  store.replaceCurrentWithFuture('words', 0)
  const written: boolean[] = []
  future.whenWritten((isWritten) => written.push(isWritten))
  store.fail('/a', new DiskError('EIO', '/a', 'broken'))
  queues.of('/b').release()
  assert.equal(store.log('words', 0), old)
  assert.equal(store.futureLog('words', 0), future)
  assert.deepEqual([old.isOffline, future.isOffline, written], [true, true, [false]])
  assert.equal(store.replaceCurrentWithFuture('words', 0), false)
  world.pass(60_000)
  assert.deepEqual(folders(world), ['/a/words-0', '/b/words-0-future'])
})

test('a partition that is deleted during its move leaves no folder, and can be moved again', () => {
  for (const held of ['/a', '/b']) {
    const { world, store, queues } = caughtUp()
    queues.of(held).hold()
    store.replaceCurrentWithFuture('words', 0)
    store.deleteLog('words', 0)
    queues.of(held).release()
    world.pass(60_000)
    assert.deepEqual([folders(world), world.failures], [[], []], held)
    world.create('words', 0, TOPIC_ID)
    store.createLog('words', 0, { topicId: TOPIC_ID, config: world.config, future: true })
    assert.equal(store.replaceCurrentWithFuture('words', 0), true)
  }
})

test('until it is renamed, the old log keeps its checkpoints and prevents a clean stop', () => {
  const { world, store, queues, old } = caughtUp()
  queues.of('/b').hold()
  store.replaceCurrentWithFuture('words', 0)
  assert.equal(old.isOffline, true)
  store.checkpoint()
  world.pass(0)
  assert.equal(world.text('/a/replication-offset-checkpoint'), '0\n1\nwords 0 1\n')
  store.close(1, () => {})
  world.pass(1)
  queues.of('/b').release()
  for (let turn = 0; turn < 10; turn++) world.pass(1)
  assert.deepEqual(
    ['/a', '/b'].map((path) => world.disk.stat(`${path}/.kafka_cleanshutdown`) !== undefined),
    [false, true],
  )
})

test('a clean stop keeps a future log as such, and gives it no line in a checkpoint', () => {
  const { world } = caughtUp()
  world.close(1)
  assert.equal(world.text('/b/recovery-point-offset-checkpoint'), '0\n0\n')
  const store = world.open()
  assert.deepEqual(
    [store.log('words', 0)?.directory, store.futureLog('words', 0)?.directory],
    ['/a', '/b'],
  )
})

test('the copy of a move that was given up keeps its producers over a stop', () => {
  const { world, store, queues, future } = caughtUp()
  const nowMs = world.clock.timeMs
  const batch = { values: ['one'], producerId: 1, producerEpoch: 0, baseSequence: 0 }
  future.append(buildTestBatch(batch, nowMs), { origin: 'client', leaderEpoch: 0, nowMs })
  queues.of('/a').hold()
  store.replaceCurrentWithFuture('words', 0)
  store.fail('/a', new DiskError('EIO', '/a', 'broken'))
  queues.of('/a').release()
  world.close(1)
  const copy = world.open().futureLog('words', 0)
  assert.deepEqual([copy?.logEndOffset, copy?.producerIdCount], [2, 1])
})

test('a move is rejected if the name of its topic does not fit into that of a future folder', () => {
  for (const length of [213, 214]) {
    const world = new StoreWorld(['/a', '/b'])
    const topic = 't'.repeat(length)
    world.create(topic, 0, TOPIC_ID)
    const options = { topicId: TOPIC_ID, config: world.config, future: true }
    const isCreated = 'append' in world.store.createLog(topic, 0, options)
    world.close(1)
    const topics = Array.from(world.open().logs(), (log) => log.topic)
    assert.deepEqual(
      [isCreated, topics],
      length === 213 ? [true, [topic, topic]] : [false, [topic]],
    )
  }
})

test('a move keeps a log that was created only at the second attempt', () => {
  const world = new StoreWorld(['/a', '/b'])
  const options = { topicId: TOPIC_ID, config: world.config }
  world.volume.fault = (action) => (action === 'open' ? 'EMFILE' : undefined)
  assert.ok(!('append' in world.store.createLog('words', 0, options)))
  world.volume.fault = undefined
  world.create('words', 0, TOPIC_ID)
  world.store.createLog('words', 0, { ...options, future: true })
  world.pass(1)
  assert.deepEqual(folders(world), ['/a/words-0', '/b/words-0-future'])
})
