import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import { Prng } from '@samsa/stdx'
import { buildTestBatch, ManualClock } from '../../test/log-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import { runSliced } from './sliced-work.ts'

test('a log is flushed when flush.ms has passed since its last flush', () => {
  const world = new StoreWorld(
    ['/a'],
    { flushMs: 100 },
    { initialTaskDelayMs: 1, flushCheckIntervalMs: 1 },
  )
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'one')
  world.pass(99)
  assert.equal(log.recoveryPoint, 0)
  world.pass(1)
  assert.equal(log.recoveryPoint, 1)
})

test('idle producers expire periodically, also more than one step checks', () => {
  const world = new StoreWorld(
    ['/a'],
    {},
    { producerIdExpirationCheckIntervalMs: 10, producerIdExpirationMs: () => 100 },
  )
  const log = world.create('words', 0, TOPIC_ID)
  const nowMs = world.clock.timeMs
  for (let producerId = 0; producerId < 4100; producerId++) {
    const batch = { values: ['one'], producerId, producerEpoch: 0, baseSequence: 0 }
    log.append(buildTestBatch(batch, nowMs), { origin: 'client', leaderEpoch: 0, nowMs })
  }
  world.pass(90)
  assert.equal(log.producerIdCount, 4100)
  world.pass(20)
  assert.equal(log.producerIdCount, 0)
})

for (const isAsked of [true, false]) {
  test(`checkpoints are written ${isAsked ? 'on request' : 'in intervals'}`, () => {
    const world = new StoreWorld(['/a'])
    const log = world.create('words', 0, TOPIC_ID)
    for (const value of ['one', 'two']) append(world, log, value)
    log.roll(world.clock.timeMs)
    append(world, log, 'three')
    log.deleteRecordsBefore(1)
    world.pass(0)
    if (isAsked) world.store.checkpoint()
    world.pass(isAsked ? 0 : 30_000)
    const lines = ['log-start', 'recovery-point', 'replication'].map(
      (name) => world.text(`/a/${name}-offset-checkpoint`).split('\n')[2],
    )
    assert.deepEqual(lines, ['words 0 1', 'words 0 2', 'words 0 3'])
  })
}

test("an empty partition gets Kafka's files, unless it starts at another offset", () => {
  const world = new StoreWorld(['/a'])
  world.create('words', 0, TOPIC_ID)
  world.create('words', 1, TOPIC_ID).truncateFullyAndStartAt(7)
  world.pass(20)
  const hasFirstSegment = (partition: number): boolean =>
    world.disk.list(`/a/words-${partition}`).includes('00000000000000000000.log')
  assert.deepEqual([0, 1].map(hasFirstSegment), [true, false])
  assert.equal(world.text('/a/cleaner-offset-checkpoint'), '')
})

test('a log that was deleted before a crash is removed after it, and a stray one stays', () => {
  const world = new StoreWorld(['/a'])
  const logs = [0, 1].map((partition) => world.create('words', partition, TOPIC_ID))
  world.store.deleteLog('words', 0)
  world.store.markStray('words', 1)
  assert.ok(logs.every((log) => log.isOffline))
  assert.equal(world.store.logCount, 0)
  world.kill()
  world.open()
  world.pass(60_000)
  assert.match(world.folders('/a').join(), /^words-1\.\w+-stray$/)
})

test('a log without a topic id takes the first one that it is given', () => {
  const world = new StoreWorld(['/a'])
  const log = world.create('words', 0, ZERO_UUID)
  for (const topicId of [TOPIC_ID, TOPIC_ID, ZERO_UUID])
    assert.equal(world.create('words', 0, topicId), log)
  world.kill()
  assert.equal(world.open().log('words', 0)?.topicId, TOPIC_ID)
})

test('a log is created in the requested directory, and otherwise in one that is not cordoned', () => {
  const world = new StoreWorld(['/a', '/b'], {}, { cordoned: () => new Set(['/a']) })
  const directoryId = 'directorydirectorydiAA'
  world.disk.writeFile(
    '/a/meta.properties',
    Buffer.from(`version=1\nnode.id=1\ncluster.id=${TOPIC_ID}\ndirectory.id=${directoryId}\n`),
  )
  world.close(1)
  const store = world.open()
  const created = [directoryId, ZERO_UUID, ZERO_UUID, TOPIC_ID].map((wanted, partition) => {
    const log = store.createLog('words', partition, {
      topicId: TOPIC_ID,
      config: world.config,
      directoryId: wanted,
    })
    return 'append' in log ? log.directory : String(log.errorMessage)
  })
  assert.deepEqual(created, [
    '/a',
    '/b',
    '/b',
    `This broker has no log directory with the id ${TOPIC_ID}`,
  ])
  assert.equal(store.directoryById(directoryId)?.path, '/a')
  assert.equal(store.directoryByPath('/a')?.directoryId, directoryId)
})

test('after a move and a loss of power, only the new directory has the log', () => {
  for (let seed = 0; seed < 10; seed++) {
    const world = new StoreWorld(['/a', '/b'])
    world.create('words', 0, TOPIC_ID).flushNow()
    world.store.createLog('words', 0, { topicId: TOPIC_ID, config: world.config, future: true })
    world.store.replaceCurrentWithFuture('words', 0)
    assert.equal(world.store.futureLog('words', 0), undefined)
    world.losePower(new Prng(seed))
    assert.deepEqual(
      [world.folders('/a').includes('words-0'), world.folders('/b')],
      [false, ['words-0']],
    )
  }
})

test('a log that is shorter than at its clean stop is reported', () => {
  const world = new StoreWorld(['/a'])
  for (const partition of [0, 1]) append(world, world.create('words', partition, TOPIC_ID), 'one')
  world.close(1)
  world.disk.writeFile('/a/words-1/00000000000000000000.log', new Uint8Array(0))
  world.open()
  assert.deepEqual(world.logger.lines.join('\n').match(/(?<=Records are lost.*)words-\d/g), [
    'words-1',
  ])
})

test('a store that stops before it is loaded does not mark the stop as clean', () => {
  const world = new StoreWorld(['/a'])
  append(world, world.create('words', 0, TOPIC_ID), 'one')
  world.kill()
  world.store = world.openSecond()
  world.store.load({ configFor: () => world.config }, () => assert.fail('the loading continued'))
  world.close(1)
  assert.equal(world.open().directories[0]?.wasCleanShutdown, false)
})

test('long work takes turns of two milliseconds', () => {
  const clock = new ManualClock()
  const startMs = clock.timeMs
  function* steps(): Generator<void, void> {
    for (let step = 0; step < 5; step++) yield void clock.timeMs++
  }
  let isDone = false
  runSliced(clock, steps(), () => (isDone = true))
  for (const expected of ['2 false', '4 false', '5 true']) {
    clock.advanceOne()
    assert.equal(`${clock.timeMs - startMs} ${isDone}`, expected)
  }
})

test('a checkpoint releases the indexes of sealed segments', () => {
  const world = new StoreWorld(['/a'])
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'sealed')
  log.roll(world.clock.timeMs)
  world.store.checkpoint()
  const used = new Set<string>()
  world.volume.fault = (_action, path) => void used.add(path.slice(path.indexOf('.')))
  log.search(0)
  assert.deepEqual(used, new Set(['.log', '.index', '.timeindex']))
})

test('retention runs on request, and segment.jitter.ms rolls segments early', () => {
  const world = new StoreWorld(['/a'], { segmentMs: 1000, segmentJitterMs: 1000, retentionMs: 500 })
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'old')
  world.pass(1000)
  append(world, log, 'new')
  world.store.deleteOldSegments()
  world.pass(0)
  assert.equal(log.logStartOffset, 1)
})

test('a start reports what it loads, and sets the second copy of a partition aside', () => {
  const world = new StoreWorld(['/a', '/b'])
  assert.doesNotMatch(world.logger.lines.join(), /Recovering|Loading/)
  append(world, world.create('words', 0, TOPIC_ID), 'value')
  world.disk.makeDirectory('/b/words-0')
  world.kill()
  world.open().markStray('words', 0)
  assert.match(
    world.logger.lines.join(),
    /Recovering the log directory.*Loading logs.*stray partition.*Loaded all logs.*Marked a log as stray/,
  )
})

test('a store that finds a directory locked releases the others', () => {
  const world = new StoreWorld(['/a', '/b'])
  world.close(1)
  world.disk.lock('/b/.lock')
  assert.throws(() => world.openSecond(), /Failed to acquire lock/)
  assert.ok(world.disk.lock('/a/.lock'))
})

test('a log without new records is not flushed by time', () => {
  const world = new StoreWorld(
    ['/a'],
    { flushMs: 10 },
    { initialTaskDelayMs: 1, flushCheckIntervalMs: 1 },
  )
  append(world, world.create('words', 0, TOPIC_ID), 'one')
  for (let turn = 0; turn < 5; turn++) world.pass(10)
  assert.equal(world.flushes, 1)
})

test('a checkpoint of many logs takes several turns, and has a line for each', () => {
  const world = new StoreWorld(['/a'])
  for (let partition = 0; partition < 501; partition++) world.create('words', partition, TOPIC_ID)
  const log = world.create('last', 0, TOPIC_ID)
  append(world, log, 'sealed')
  log.roll(world.clock.timeMs)
  world.store.checkpoint()
  world.disk.settle()
  assert.equal(world.disk.stat('/a/replication-offset-checkpoint'), undefined)
  world.pass(0)
  assert.match(world.text('/a/replication-offset-checkpoint'), /^0\n502\n.*\nlast 0 1\n$/s)
  const used = new Set<string>()
  world.volume.fault = (_action, path) => void used.add(path.slice(path.indexOf('.')))
  log.search(0)
  assert.ok(used.has('.timeindex'), 'the indexes of the last log were released too')
})

test('without log.flush.scheduler.interval.ms no log is flushed by time', () => {
  const world = new StoreWorld(['/a'], { flushMs: 10 })
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'one')
  world.pass(60_000)
  assert.equal(log.recoveryPoint, 0)
})

test('a checkpoint writes waiting index entries, or takes their directory offline', () => {
  for (const code of [undefined, 'EIO']) {
    const world = new StoreWorld(['/a', '/b'], { indexIntervalBytes: 1 })
    const log = world.create('words', 0, TOPIC_ID)
    for (let count = 0; count < 40; count++) append(world, log, 'value')
    const index = '/a/words-0/00000000000000000000.index'
    // Each batch but the first has an entry, which begins with its offset.
    const lastEntry = (): number => Buffer.from(world.disk.readFile(index)).readInt32BE(38 * 8)
    assert.equal(lastEntry(), 0)
    world.volume.fault = (action, path) => (action === 'write' && path === index ? code : undefined)
    world.pass(30_000)
    assert.deepEqual([lastEntry(), world.failures], code ? [0, ['/a EIO']] : [39, []])
  }
})
