import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BATCH_BYTES, CleanedWorld, distinct, FOLDER, keyed } from '../../test/cleaned-world.ts'
import { buildTestBatch, LogWorld, readFiles, WorstCase } from '../../test/log-world.ts'
import { TOPIC_ID } from '../../test/store-world.ts'

/** Each with the end offset of the log after it. */
const INTERRUPTIONS: Record<
  string,
  readonly [(world: CleanedWorld) => unknown, number | undefined]
> = {
  'an abort': [({ store, log }) => store.compaction.abort(log), 3],
  'a truncation': [({ log }) => log.truncateTo(1), 1],
  'a new start of the log': [({ log }) => log.truncateFullyAndStartAt(0), 0],
  'the policy delete': [
    ({ log }) => log.updateConfig({ ...log.config, cleanupPolicy: ['delete'] }),
    3,
  ],
  'a deletion': [({ store }) => store.deleteLog('words', 0), undefined],
  'a move': [
    ({ store, config }) => store.createLog('words', 0, { topicId: TOPIC_ID, config, future: true }),
    3,
  ],
}

for (const [name, [interrupt, logEndOffset]] of Object.entries(INTERRUPTIONS)) {
  test(`${name} at any step of a round ends it, and leaves no temporary or open file`, () => {
    for (let turns = 0; ; turns++) {
      const world = new CleanedWorld(distinct(3).map((batch) => [batch]))
      assert.ok(turns < 100, 'the round does not end')
      if (world.clean({}, turns) !== undefined) break
      const temporary = () =>
        world
          .folders('/a')
          .flatMap((folder) => Object.keys(readFiles(world.disk, `/a/${folder}`, /cleaned|swap/)))
      interrupt(world)
      assert.deepEqual(temporary(), [], `after ${turns} turns`)
      world.close(1)
      assert.deepEqual(
        [world.outcomes, temporary(), world.disk.openFiles.size, world.failures],
        [[{ state: 'aborted' }], [], 0, []],
      )
      assert.equal(world.open().log('words', 0)?.logEndOffset, logEndOffset)
    }
  })
}

test('a store stops without waiting for the pause of a throttled round', () => {
  const world = new CleanedWorld([distinct(2)])
  world.clean({ pace: () => 1e9 }, 10)
  world.close(1)
  assert.deepEqual(world.outcomes, [{ state: 'aborted' }])
})

test('a round goes on after a new configuration only if the log is still compacted', () => {
  for (const [cleanupPolicy, offsets] of [
    [['delete'], [0, 1]],
    [['compact', 'delete'], [1]],
  ] as const) {
    const world = new CleanedWorld([[keyed('10'), keyed('10')]])
    assert.equal(world.clean({ pace: () => 50 }), undefined)
    world.log.updateConfig({ ...world.log.config, cleanupPolicy })
    for (let turn = 0; turn < 10; turn++) world.pass(50)
    assert.deepEqual(world.offsets(), offsets)
  }
})

test('a throttled round continues after each pause', () => {
  const world = new CleanedWorld([distinct(2)])
  assert.equal(world.clean({ pace: () => 50 }), undefined)
  for (let turn = 0; turn < 10; turn++) world.pass(50)
  assert.equal(world.outcomes[0]?.state, 'cleaned')
})

test('a segment that keeps all its records gets the same files, on the device', () => {
  const batches = distinct(20).map((batch, at) => ({ ...batch, timestampMs: 1000 + (at >> 2) }))
  const world = new CleanedWorld([
    [...batches, { keys: ['large'], values: ['v'.repeat(3000)], timestampMs: 2000 }],
  ])
  const files = () => readFiles(world.disk, FOLDER, /^0+\.\w+$/)
  const before = files()
  assert.equal(world.clean()?.state, 'cleaned')
  world.losePower(new WorstCase())
  assert.deepEqual(files(), before)
})

test('a round that begins within a segment finds its first batch in the index', () => {
  for (const firstDirtyOffset of [1, 2, 9, 10]) {
    const world = new CleanedWorld([distinct(12)])
    world.log.deleteRecordsBefore(firstDirtyOffset)
    const outcome = world.clean()
    assert.ok(outcome?.state === 'cleaned')
    // Every second batch has an entry.
    assert.equal(outcome.stats.mapMessagesRead, 12 - firstDirtyOffset + (firstDirtyOffset % 2))
    world.close(1)
    assert.equal(world.disk.openFiles.size, 0)
  }
})

test('an empty key is compacted like any other', () => {
  const world = new CleanedWorld([[keyed(''), keyed('')]])
  world.clean()
  assert.deepEqual(world.offsets(), [1])
})

test('a record above max.decompressed.message.bytes fails the round', () => {
  const world = new CleanedWorld([
    [{ keys: ['key'], values: ['v'.repeat(5000)], compression: 'gzip' }],
  ])
  world.log.updateConfig({ ...world.config, maxDecompressedMessageBytes: 1000 })
  assert.equal(world.clean()?.state, 'failed')
})

test('a damaged segment fails the round, and its output is removed', () => {
  const world = new CleanedWorld([distinct(8)])
  world.log.deleteRecordsBefore(7)
  const magicOfFifthBatch = 4 * BATCH_BYTES + 16
  world.volume.corrupt(`${FOLDER}/00000000000000000000.log`, magicOfFifthBatch)
  assert.equal(world.clean({ sliceBytes: 10_000 })?.state, 'failed')
  world.close(1)
  assert.deepEqual([readFiles(world.disk, FOLDER, /cleaned/), world.disk.openFiles.size], [{}, 0])
})

test('the checkpoint follows its log to another directory, and is deleted with it', () => {
  const world = new CleanedWorld([distinct(2)])
  world.clean()
  assert.deepEqual(world.checkpoints(), ['words 0 2', ''])
  world.store.createLog('words', 0, { topicId: TOPIC_ID, config: world.config, future: true })
  world.store.replaceCurrentWithFuture('words', 0)
  assert.deepEqual(world.checkpoints(), ['', 'words 0 2'])
  world.store.markStray('words', 0)
  assert.deepEqual(world.checkpoints(), ['', ''])
})

test('a checkpoint outside of the log is reset with a warning, and one of an unknown log is dropped', () => {
  for (const [stored, expected] of [
    [0, 'words 0 0gone 0 1'],
    [9, 'words 0 0'],
  ] as const) {
    const world = new CleanedWorld([distinct(2)])
    world.close(1)
    world.disk.writeFile(
      '/a/cleaner-offset-checkpoint',
      Buffer.from(`0\n2\nwords 0 ${stored}\ngone 0 1\n`),
    )
    const store = world.open()
    store.compaction.examine(store.log('words', 0) ?? assert.fail(), world.clock.timeMs)
    world.close(1)
    assert.deepEqual(
      [world.checkpoints()[0], world.logger.lines.join().includes('outside the log')],
      [expected, stored === 9],
    )
  }
})

test('a segment can be cleaned exactly min.compaction.lag.ms after its last record', () => {
  const { store, log, clock } = new CleanedWorld([distinct(2)], { minCompactionLagMs: 100 })
  assert.deepEqual(
    [99, 100].map(
      (ageMs) => store.compaction.examine(log, clock.timeMs + ageMs)?.firstUncleanableOffset,
    ),
    [undefined, 2],
  )
})

test('frequent rounds do not renew old records, if the log also has a retention', () => {
  const baseOffsets = (cleanupPolicy: string[]): number[] => {
    const world = new CleanedWorld([], { cleanupPolicy, retentionMs: 3000 })
    const [log, startMs] = [world.log, world.clock.timeMs]
    for (const [second, batch] of distinct(10).entries()) {
      const nowMs = world.clock.timeMs
      const bytes = buildTestBatch(batch, startMs + 1000 * second)
      log.append(bytes, { origin: 'client', leaderEpoch: 0, nowMs })
      log.roll(nowMs)
      log.updateHighWatermark(log.logEndOffset)
      assert.equal(world.clean()?.state, 'cleaned')
    }
    const names = Object.keys(readFiles(world.disk, FOLDER, /\.log$/))
    return names.sort().map((name) => parseInt(name))
  }
  assert.deepEqual(baseOffsets(['compact']), [0, 10])
  assert.deepEqual(baseOffsets(['compact', 'delete']), [0, 4, 8, 10])
})

test('the memory of the map is returned after each round, and the next round clears it', () => {
  const world = new CleanedWorld([[keyed('a'), keyed('a'), keyed('b')]])
  assert.equal(world.clean()?.state, 'cleaned')
  const nowMs = world.clock.timeMs
  world.log.append(buildTestBatch(keyed('b'), nowMs), { origin: 'client', leaderEpoch: 0, nowMs })
  world.log.roll(nowMs)
  world.log.updateHighWatermark(world.log.logEndOffset)
  world.pass(0)
  assert.equal(world.clean()?.state, 'cleaned')
  assert.deepEqual(
    [world.offsets(), world.discarded.length, new Set(world.discarded).size],
    [[1, 3], 2, 1],
  )
})

test('a first timestamp of 0 counts as none for max.compaction.lag.ms, as in Apache Kafka', () => {
  const delays = [0, 1].map((timestampMs) => {
    const { store, log } = new CleanedWorld([[{ ...keyed('a'), timestampMs }]], {
      maxCompactionLagMs: 100,
    })
    return store.compaction.examine(log, 1000)?.delayMs
  })
  assert.deepEqual(delays, [0, 899])
})

test('a disk that fails while a log is examined takes its directory offline', () => {
  const world = new CleanedWorld([distinct(2)], { maxCompactionLagMs: 100 })
  world.close(1)
  const log = world.open().log('words', 0) ?? assert.fail()
  world.volume.fault = () => 'EIO'
  assert.equal(world.store.compaction.examine(log, world.clock.timeMs), undefined)
  world.pass(0)
  assert.deepEqual(world.failures, ['/a EIO'])
})

test('a directory is idle only after the round of its log, and others are idle at once', () => {
  const world = new LogWorld({ cleanupPolicy: ['compact'] })
  world.append(keyed('a'))
  world.log.roll(world.clock.timeMs)
  world.log.updateHighWatermark(1)
  const outcome = world.startCleaning(1000) ?? assert.fail()
  const idle: string[] = []
  for (const directory of ['/data', '/dat'])
    world.compaction.whenIdle(directory, () => idle.push(directory))
  for (let turn = 0; outcome() === undefined; turn++) {
    assert.ok(turn < 100, 'the round does not end')
    assert.deepEqual(idle, ['/dat'])
    world.turn()
  }
  assert.deepEqual(idle, ['/dat', '/data'])
})
