import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes, Rejection, ZERO_UUID } from '@samsa/protocol'
import { LogWorld, readFiles } from '../../test/log-world.ts'
import { FIRST, Replica } from '../../test/replica.ts'
import { SteppedWorld, transactionOf } from '../../test/stepped-world.ts'
import { TOPIC_ID } from '../../test/store-world.ts'
import { createTieredWorld } from '../../test/tiered-world.ts'
import { offsetName } from '../files/file-name.ts'
import type { PartitionLog } from '../index.ts'
import { StoredLog } from './stored-log.ts'

type Change = (world: SteppedWorld) => unknown

/** Three committed batches in a segment each, and an empty active one. */
function createWorld(isQueued = false): SteppedWorld {
  const world = new SteppedWorld({}, { isQueued })
  for (const leaderEpoch of [0, 1, 2]) {
    world.append({}, leaderEpoch)
    world.roll()
  }
  world.log.updateHighWatermark(3)
  world.settle()
  return world
}

const boundsOf = (log: PartitionLog): number[] => [log.logStartOffset, log.logEndOffset]

test('the observer is told of a new high watermark or start, a truncation and a stop', () => {
  const changes: [Change, boolean][] = [
    [({ log }) => log.updateHighWatermark(1), true],
    [({ log }) => log.deleteRecordsBefore(1), true],
    [({ log }) => log.truncateTo(1), true],
    [({ log }) => log.close(), true],
    [
      ({ log, volume }) => {
        volume.fault = () => 'EIO'
        log.search(0)
      },
      true,
    ],
    [(world) => world.append({}, 2), false],
  ]
  for (const [change, isReported] of changes) {
    const world = createWorld()
    let hasChanged = false
    world.log.observer = { changed: () => void (hasChanged = true) }
    change(world)
    assert.equal(hasChanged, isReported, String(change))
  }
})

test('a queued change counts as written only when a kill would keep it', () => {
  const changes: Change[] = [
    (world) => world.append({}, 2),
    ({ log }) => log.deleteRecordsBefore(1),
    ({ log }) => log.maybeIncrementLogStartOffset(1, 'leader offset increment'),
    ({ log }) => log.truncateTo(1),
    ({ log }) => log.truncateFullyAndStartAt(9),
  ]
  for (const change of changes) {
    const world = createWorld(true)
    const { log } = world
    assert.ok(log.isWritten)
    change(world)
    assert.ok(!log.isWritten, String(change))
    assert.ok(world.wait((done) => log.whenWritten(done)) && log.isWritten)
    world.kill()
    assert.deepEqual(boundsOf(world.open()), boundsOf(log), String(change))
  }
})

test('a change that the queue cannot make is never reported as written or durable', () => {
  const world = createWorld(true)
  const { log } = world
  const results: boolean[] = []
  world.append({}, 2)
  log.whenWritten((isWritten) => results.push(isWritten))
  log.flushNow()
  log.flush((isDurable) => results.push(isDurable))
  world.volume.fault = () => 'EIO'
  world.settle()
  assert.deepEqual([results, log.isWritten, log.recoveryPoint], [[false, false], false, 3])
})

test('a log without a topic id takes one and stores it, and then rejects any other', () => {
  const world = new SteppedWorld()
  const options = { path: '/data/words-1', topicId: ZERO_UUID }
  const log = world.open(options)
  assert.deepEqual(world.disk.list(options.path), [])
  assert.equal(log.assignTopicId(TOPIC_ID), undefined)
  assert.equal(log.assignTopicId(TOPIC_ID), undefined)
  assert.match(
    log.assignTopicId('otherotherotherotherAA') ?? '',
    /already contained topic ID words/,
  )
  world.kill()
  assert.deepEqual([log.topicId, world.open(options).topicId], [TOPIC_ID, TOPIC_ID])
})

test('DeleteRecords moves the start up to the high watermark, which -1 stands for', () => {
  const { log } = createWorld()
  log.updateHighWatermark(2)
  const outOfRange = new Rejection('OFFSET_OUT_OF_RANGE')
  assert.deepEqual(
    [-2, 3, 1, 0, -1].map((offset) => log.deleteRecordsBefore(offset)),
    [outOfRange, outOfRange, 1, 1, 2],
  )
  assert.deepEqual(log.tier.epochs, [{ epoch: 2, startOffset: 2 }])
})

test('a transaction whose marker was deleted is no longer unstable', () => {
  const world = new SteppedWorld()
  const { log } = world
  world.append(transactionOf(1))
  world.append(transactionOf(2))
  world.abort(1)
  log.updateHighWatermark(2)
  assert.equal(log.lastStableOffset, 0)
  log.deleteRecordsBefore(2)
  assert.equal(log.firstUnstableOffset, 2)
})

test('a truncation below the start of the log lowers it, also after a kill', () => {
  for (const truncate of [
    (log: PartitionLog) => log.truncateTo(1),
    (log: PartitionLog) => log.truncateFullyAndStartAt(1),
  ]) {
    const world = createWorld()
    world.log.deleteRecordsBefore(2)
    truncate(world.log)
    for (let count = 0; count < 2; count++) world.append({}, 3)
    world.kill()
    assert.deepEqual(boundsOf(world.open()), [1, 3])
  }
})

test('the producer snapshots of deleted and truncated segments are removed with them', () => {
  const world = createWorld()
  const { log, disk, path, clock } = world
  const snapshots = (): string[] => disk.list(path).filter((name) => name.includes('.snapshot'))
  log.truncateTo(2)
  log.deleteRecordsBefore(2)
  assert.deepEqual(snapshots(), [`${offsetName(1)}.snapshot`, `${offsetName(2)}.snapshot`])
  log.deleteOldSegments(0)
  assert.deepEqual(snapshots(), [`${offsetName(1)}.snapshot.deleted`, `${offsetName(2)}.snapshot`])
  clock.advance(log.config.fileDeleteDelayMs)
  assert.deepEqual(snapshots(), [`${offsetName(2)}.snapshot`])
  assert.ok(!disk.list(path).some((name) => name.endsWith('.deleted')))
})

test('a closed log changes no file, whatever it is asked', () => {
  const world = createTieredWorld()
  const { log, disk, path } = world
  log.close()
  const files = readFiles(disk, path)
  log.truncateTo(1)
  log.truncateFullyAndStartAt(9)
  log.roll(0)
  log.assignEpochStartOffset(7, 5)
  log.tier.restoreEpochs([])
  const offline = [
    log.deleteRecordsBefore(1),
    log.read(0, 1, { isolation: 'logEnd', minOneMessage: true }),
  ]
  world.settle()
  assert.deepEqual(readFiles(disk, path), files)
  for (const outcome of offline)
    assert.equal(typeof outcome === 'object' && outcome.errorCode, errorCodes.KAFKA_STORAGE_ERROR)
})

test('only a read within the log waits for a thread to fetch its position', () => {
  const world = createWorld(true)
  world.append({ values: ['x'.repeat(100_000)] }, 2)
  world.log.close()
  world.settle()
  const log = world.open({ wasCleanShutdown: true, recoveryPoint: 4, logStartOffset: 1 })
  assert.deepEqual(
    [0, 1, 3, 4].map((offset) => log.warmUp(offset) !== undefined),
    [false, true, true, false],
  )
})

test('a transaction is open again when its marker is truncated', () => {
  const world = new SteppedWorld()
  const { log } = world
  world.append(transactionOf(1))
  world.abort(1)
  log.updateHighWatermark(2)
  log.truncateTo(1)
  assert.deepEqual([log.firstUnstableOffset, log.lastStableOffset], [0, 0])
})

test('a truncation warns only if damage makes it cut earlier', () => {
  const replica = new Replica(4, { indexIntervalBytes: 4096 }).restart()
  const warnings = (): string[] => replica.logger.lines.filter((line) => line.startsWith('WARN'))
  const batchBytes = replica.file().length / 4
  replica.log.truncateTo(6)
  assert.deepEqual(warnings(), [])
  replica.volume.corrupt(`${FIRST}.log`, batchBytes + 8)
  replica.log.truncateTo(4)
  assert.match(warnings().join(), /before a damaged batch.*"target":4,"offset":2/)
})

test('a segment that a replay could not read is handed to the repair again after a restart', () => {
  const replica = new Replica()
  replica.volume.corrupt(`${FIRST}.log`, 70)
  replica.log.truncateTo(6)
  replica.log.roll(0)
  replica.close(1)
  replica.suspects.clear()
  replica.reopen().pass(0)
  assert.equal(replica.suspects.size, 1)
})

test('compaction is told of the producers whose last batch is in its range', () => {
  const world = new SteppedWorld()
  const { log } = world
  assert.ok(log instanceof StoredLog)
  for (const producerId of [10, 11, 12])
    world.append({ producerId, producerEpoch: 0, baseSequence: 0 })
  world.abort(13)
  assert.deepEqual(
    [...log.lastOfProducers(1, 2).keys()].toSorted((a, b) => a - b),
    [11, 13],
  )
})

test('a truncation at any step of a compaction is not undone by a kill', () => {
  for (let turns = 0, isDone = false; !isDone; turns++) {
    const world = new LogWorld({ cleanupPolicy: ['compact'], segmentBytes: 100 })
    for (const key of ['a', 'b', 'c']) {
      world.append({ keys: [key, key], values: ['old', 'new'] })
      world.log.roll(0)
    }
    world.log.updateHighWatermark(6)
    const outcome = world.startCleaning(10_000)
    assert.ok(outcome !== undefined)
    for (let turn = 0; turn < turns; turn++) world.turn()
    isDone = outcome() !== undefined
    world.truncate(0)
    world.crash()
    const { logEndOffset, sizeInBytes } = world.open(false)
    assert.deepEqual([logEndOffset, sizeInBytes], [0, 0], `${turns} turns`)
  }
})
