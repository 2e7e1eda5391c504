import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes } from '@samsa/protocol'
import { Replica } from '../../test/replica.ts'
import { SteppedWorld } from '../../test/stepped-world.ts'
import { createTieredWorld } from '../../test/tiered-world.ts'
import { offsetName } from '../files/file-name.ts'
import type { PartitionLog } from '../index.ts'
import type { RetentionLimits } from '../log-config.ts'
import type { LogStartState } from '../log-tier-api.ts'

const KEEP_NOTHING = { bytes: 0, ms: -1 }

function applyLocalRetention(
  world: SteppedWorld,
  copiedEndOffset: number,
  limits: RetentionLimits = KEEP_NOTHING,
): Error | undefined {
  return world.wait((done) =>
    world.log.tier.applyLocalRetention(copiedEndOffset, limits, world.compute, done),
  )
}

/** The state of the tiered log when its local part starts at offset 4. */
function startStateAtFour(): LogStartState {
  const world = createTieredWorld()
  applyLocalRetention(world, 4)
  const state = world.log.tier.startState()
  assert.ok(state !== undefined)
  return state
}

function describeStart(log: PartitionLog): object {
  return {
    offsets: [log.logStartOffset, log.localLogStartOffset, log.logEndOffset, log.highWatermark],
    firstUnstableOffset: log.firstUnstableOffset,
    epochs: log.tier.epochs,
  }
}

test('local retention deletes only copied segments, and the log start and the epochs stay', () => {
  const world = createTieredWorld()
  const { log } = world
  const localStarts = [1, 2, 3].map((copiedEndOffset) => {
    assert.equal(applyLocalRetention(world, copiedEndOffset), undefined)
    return log.localLogStartOffset
  })
  assert.deepEqual(localStarts, [0, 2, 2])
  assert.deepEqual(
    (['earliest', 'earliestLocal', 'latest'] as const).map((point) => log.offsetFor(point)),
    [
      { offset: 0, leaderEpoch: 0, timestampMs: -1 },
      { offset: 2, leaderEpoch: 1, timestampMs: -1 },
      { offset: 6, leaderEpoch: 2, timestampMs: -1 },
    ],
  )
  const read = log.read(1, 1000, { isolation: 'logEnd', minOneMessage: true })
  assert.equal(read.errorCode, errorCodes.OFFSET_OUT_OF_RANGE)
})

test('local retention rolls the active segment when it is next, so that it can be copied', () => {
  const world = createTieredWorld()
  const closed = (): number[] =>
    world.log.tier.closedSegments(0).map(({ baseOffset }) => baseOffset)
  applyLocalRetention(world, 2)
  assert.deepEqual(closed(), [2])
  applyLocalRetention(world, 6)
  assert.deepEqual(closed(), [4])
})

test('local retention applies the stricter limit, and ages a future record from its write', () => {
  const world = new SteppedWorld({ remoteStorageEnable: true })
  const startMs = world.clock.timeMs
  for (const laterMs of [100, 5000, 0]) {
    world.append({ timestampMs: startMs + laterMs })
    world.roll()
  }
  world.log.updateHighWatermark(3)
  const localStartAfter = (waitMs: number, limits: RetentionLimits): number => {
    world.clock.advance(waitMs)
    applyLocalRetention(world, 3, limits)
    return world.log.localLogStartOffset
  }
  const bytes = (2 * world.log.sizeInBytes) / 3
  assert.equal(localStartAfter(100, { bytes: -1, ms: 50 }), 0, 'the record is of this moment')
  assert.equal(localStartAfter(0, { bytes, ms: 1000 }), 1)
  assert.equal(localStartAfter(901, { bytes, ms: 1000 }), 3)
})

test('a transaction that began in a deleted segment is still open after a loss of power', () => {
  const world = createTieredWorld()
  world.log.flushNow()
  world.settle()
  world.disk.remove(`${world.path}/${offsetName(4)}.snapshot`)
  world.disk.syncDirectory(world.path)
  applyLocalRetention(world, 4, { bytes: 1, ms: -1 })
  world.disk.syncDirectory(world.path)
  world.losePower()
  const log = world.open()
  assert.deepEqual([log.localLogStartOffset, log.firstUnstableOffset], [4, 2])
})

test('local retention deletes nothing if it cannot make the producer snapshot durable', () => {
  for (const failing of ['open', 'sync', 'syncDirectory']) {
    const world = createTieredWorld()
    world.settle()
    world.volume.fault = (action) => (action === failing ? 'EMFILE' : undefined)
    assert.ok(applyLocalRetention(world, 2) instanceof Error, failing)
    assert.equal(world.log.localLogStartOffset, 0)
  }
})

test('local retention deletes nothing if the log changes at any time before it', () => {
  const changes: ((log: PartitionLog) => void)[] = [
    (log) => log.truncateTo(3),
    (log) => log.updateConfig({ ...log.config, remoteLogCopyDisable: true }),
    (log) => {
      log.deleteRecordsBefore(2)
      log.deleteOldSegments(0)
    },
  ]
  for (const change of changes) {
    for (let steps = 0; ; steps++) {
      const world = createTieredWorld()
      const { log, compute } = world
      world.settle()
      let responses = 0
      log.tier.applyLocalRetention(4, { bytes: 1, ms: -1 }, compute, () => responses++)
      for (let step = 0; step < steps; step++) world.step()
      if (responses > 0) break
      change(log)
      world.settle()
      assert.deepEqual([responses, log.localLogStartOffset], [1, log.logStartOffset])
    }
  }
})

test('the retention of the topic deletes local segments only if they will not be copied', () => {
  for (const [config, deleted] of [
    [{}, 0],
    [{ remoteLogCopyDisable: true }, 1],
    [{ cleanupPolicy: ['compact', 'delete'] }, 1],
  ] as const) {
    const { log, clock } = createTieredWorld()
    log.updateConfig({ ...log.config, ...config })
    assert.equal(log.deleteOldSegments(clock.timeMs), deleted)
  }
})

test('a log that is no longer tiered starts at its first local segment', () => {
  const world = createTieredWorld()
  const { log } = world
  applyLocalRetention(world, 2)
  log.updateConfig({ ...log.config, retentionMs: 5 })
  assert.equal(log.logStartOffset, 0)
  log.updateConfig({ ...log.config, remoteStorageEnable: false })
  assert.equal(log.logStartOffset, 2)
})

test('a truncation to the first local offset keeps the remote part; one below starts over', () => {
  const world = createTieredWorld()
  const { log } = world
  applyLocalRetention(world, 2)
  log.truncateTo(2)
  assert.deepEqual([log.logStartOffset, log.logEndOffset, log.firstUnstableOffset], [0, 2, 1])
  log.truncateTo(1)
  assert.deepEqual([log.logStartOffset, log.logEndOffset, log.tier.epochs], [0, 0, []])
})

test('a log starts again with the producers and epochs of another one, durably', () => {
  const state = { ...startStateAtFour(), logStartOffset: 1 }
  const world = new SteppedWorld({ remoteStorageEnable: true })
  world.append({ producerId: 9, producerEpoch: 0, baseSequence: 0 }, 7)
  world.log.flushNow()
  assert.equal(world.log.tier.restart(state), undefined)
  const expected = {
    offsets: [1, 4, 4, 4],
    firstUnstableOffset: 2,
    epochs: [
      { epoch: 0, startOffset: 1 },
      { epoch: 1, startOffset: 2 },
    ],
  }
  assert.deepEqual(describeStart(world.log), expected)
  assert.equal(world.log.hasProducer(9), false)
  world.losePower()
  assert.deepEqual(describeStart(world.open({ logStartOffset: 1 })), expected)
})

test('an interrupted new start leaves the old log, an empty one, or the complete new one', () => {
  const state = startStateAtFour()
  for (let index = 0; ; index++) {
    const world = new SteppedWorld({ remoteStorageEnable: true })
    world.append()
    world.log.flushNow()
    const removeFault = world.failOperation(index, 'EIO')
    const reason = world.log.tier.restart(state)
    if (!removeFault()) break
    if (world.log.isOffline) assert.equal(reason, 'the log is offline')
    world.losePower()
    const { logEndOffset, firstUnstableOffset, latestEpoch } = world.open()
    const expected = [
      [0, undefined, -1],
      [1, undefined, 0],
      [4, 2, 1],
    ].find(([endOffset]) => endOffset === logEndOffset)
    assert.deepEqual(
      [logEndOffset, firstUnstableOffset, latestEpoch],
      expected,
      `operation ${index}`,
    )
  }
})

test('a log without a remote part starts again empty, whatever the state holds', () => {
  const { log } = createTieredWorld()
  assert.equal(log.tier.restart({ ...startStateAtFour(), logStartOffset: 4 }), undefined)
  assert.deepEqual([log.logEndOffset, log.producerIdCount, log.tier.epochs], [4, 0, []])
})

test('a damaged producer snapshot is neither taken nor passed on', () => {
  const world = createTieredWorld()
  const { tier } = world.log
  const damaged = { ...startStateAtFour(), producerSnapshot: new Uint8Array(20) }
  assert.match(tier.restart(damaged) ?? '', /the producer snapshot is damaged/)
  assert.equal(world.log.logEndOffset, 6)
  const withoutProducers = tier.startState()?.producerSnapshot
  applyLocalRetention(world, 2)
  world.volume.corrupt(`${world.path}/${offsetName(2)}.snapshot`, 12)
  assert.deepEqual(tier.startState()?.producerSnapshot, withoutProducers)
  world.volume.fault = () => 'EMFILE'
  assert.equal(tier.startState(), undefined)
})

test('restored epochs replace those of the log, also in the file', () => {
  const world = createTieredWorld()
  const epochs = [{ epoch: 2, startOffset: 0 }]
  world.settle()
  world.log.tier.restoreEpochs(epochs)
  world.log.close()
  assert.deepEqual(world.open({ wasCleanShutdown: true, recoveryPoint: 6 }).tier.epochs, epochs)
})

test('a tiered log that deletes segments without a copy keeps its new start after a kill', () => {
  const config = { remoteStorageEnable: true, remoteLogCopyDisable: true, retentionBytes: 1 }
  const replica = new Replica(4, config)
  replica.store.checkpoint()
  replica.pass(0)
  assert.equal(replica.log.deleteOldSegments(0), 1)
  replica.kill()
  assert.equal(replica.reopen().log.logStartOffset, 8)
})

test('local retention deletes nothing of a log that cannot be flushed', () => {
  const world = createTieredWorld()
  world.volume.fault = (action) => (action === 'sync' ? 'ENOMEM' : undefined)
  assert.match(applyLocalRetention(world, 2)?.message ?? '', /cannot be flushed/)
  assert.equal(world.log.localLogStartOffset, 0)
})

test('restored epochs that meet a passing fault are written by the next flush', () => {
  const world = new SteppedWorld()
  const removeFault = world.failOperation(0, 'EMFILE')
  world.log.tier.restoreEpochs([{ epoch: 3, startOffset: 0 }])
  assert.ok(removeFault())
  world.append({}, 3)
  assert.ok(world.log.close())
  const log = world.open({ wasCleanShutdown: true, recoveryPoint: 1 })
  assert.deepEqual(log.tier.epochs, [{ epoch: 3, startOffset: 0 }])
})
