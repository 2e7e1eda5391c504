import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildTestBatch, LogWorld, WorstCase } from '../../test/log-world.ts'
import { batchAt } from '../../test/placed-batches.ts'

const PRODUCER = { values: ['value'], producerId: 1, producerEpoch: 0 }

/**
 * Runs `change` once for each of its disk operations, which fails for lack of memory, and then
 * `check`.
 */
function withEachFault(
  prepare: (world: LogWorld) => void,
  change: (world: LogWorld) => void,
  check: (world: LogWorld) => void,
): void {
  for (let failing = 0; ; failing++) {
    const world = new LogWorld()
    prepare(world)
    let operations = 0
    world.volume.fault = () => (operations++ === failing ? 'ENOMEM' : undefined)
    change(world)
    world.volume.fault = undefined
    check(world)
    if (operations <= failing) return
  }
}

test('a log whose truncation was interrupted does not acknowledge a removed batch as a duplicate', () => {
  withEachFault(
    (world) => {
      for (const baseSequence of [0, 1, 2]) {
        world.append({ ...PRODUCER, baseSequence })
        world.log.roll(world.clock.timeMs)
      }
    },
    ({ log }) => log.truncateTo(1),
    (world) => {
      if (world.log.isOffline) return
      for (const baseSequence of [0, 1, 2])
        assert.equal(world.append({ ...PRODUCER, baseSequence }).errorCode, 0)
      assert.equal(world.log.sizeInBytes, 3 * buildTestBatch(PRODUCER, 0).length)
    },
  )
})

test('an aborted transaction ends and stays hidden if its index cannot be written at once', () => {
  const assertAborted = ({ log }: LogWorld): void => {
    log.updateHighWatermark(log.logEndOffset)
    const read = log.read(0, 1000, { isolation: 'lastStable', minOneMessage: true })
    assert.deepEqual('records' in read && read.abortedTransactions, [
      { producerId: 1, firstOffset: 0 },
    ])
  }
  withEachFault(
    ({ log, clock }) =>
      log.appendAsFollower(
        buildTestBatch({ ...PRODUCER, baseSequence: 0, isTransactional: true }, clock.timeMs),
        0,
        0,
      ),
    (world) =>
      world.endTransaction('ABORT', 1, 0).errorCode === 0 || world.endTransaction('ABORT', 1, 0),
    (world) => {
      assertAborted(world)
      world.log.close()
      world.open(true, world.log.logEndOffset)
      assertAborted(world)
    },
  )
})

test('a roll that has failed leaves no segment that would hide later changes after a restart', () => {
  const changes: [(world: LogWorld) => unknown, number][] = [
    [(world) => world.append({ values: ['value'] }), 3],
    [({ log }) => log.truncateTo(1), 1],
    [({ log }) => log.truncateFullyAndStartAt(1), 1],
    [({ log }) => log.appendAsFollower(batchAt(2 ** 32), 0, 0), 2 ** 32 + 1],
  ]
  for (const [change, endOffset] of changes) {
    withEachFault(
      (world) => [0, 1].map(() => world.append({ values: ['value'] })),
      (world) => world.log.roll(world.clock.timeMs),
      (world) => {
        change(world)
        const { segmentCount } = world.log
        assert.ok(world.log.close())
        world.disk.settle()
        assert.equal(world.disk.openFiles.size, 0)
        const log = world.open(true, endOffset)
        assert.deepEqual([log.logEndOffset, log.segmentCount], [endOffset, segmentCount])
      },
    )
  }
})

test('a log whose only segment cannot be replaced goes offline, and still has its offsets', () => {
  const changes: ((world: LogWorld) => void)[] = [
    ({ log }) => log.roll(0),
    ({ log }) => log.truncateFullyAndStartAt(5),
  ]
  for (const change of changes) {
    const world = new LogWorld()
    world.log.truncateFullyAndStartAt(5)
    world.volume.fault = (action) => (action === 'open' ? 'EMFILE' : undefined)
    change(world)
    assert.deepEqual([world.log.isOffline, world.log.localLogStartOffset], [true, 5])
  }
})

test('an interrupted rebuild of indexes does not let appends overwrite records', () => {
  withEachFault(
    (world) => {
      world.log.updateConfig((world.config = { ...world.config, indexIntervalBytes: 1 }))
      for (let count = 0; count < 4; count++) world.append({ values: ['value'] })
      world.log.close()
      // The position of the first entry.
      world.volume.corrupt(`${world.path}/00000000000000000000.index`, 7, 1)
      world.open(true, 4)
    },
    ({ log }) => log.read(1, 1000, { isolation: 'logEnd', minOneMessage: true }),
    ({ log }) => {
      if (!log.isOffline)
        assert.equal(log.sizeInBytes, 4 * buildTestBatch({ values: ['value'] }, 0).length)
    },
  )
})

test('the epochs of batches that a follower could not append do not change earlier ones', () => {
  const inEpoch = (offset: number, leaderEpoch: number) => batchAt(offset, {}, leaderEpoch)
  const next = Buffer.concat([inEpoch(1, 3), inEpoch(2, 4)])
  withEachFault(
    ({ log }) => log.appendAsFollower(inEpoch(0, 3), 4, 0),
    ({ log }) => log.appendAsFollower(next, 4, 0),
    ({ log }) => {
      if (log.logEndOffset === 1) {
        assert.equal(log.latestEpoch, 3)
        log.appendAsFollower(next, 4, 0)
      }
      assert.deepEqual(
        [0, 1, 2].map((offset) => log.epochForOffset(offset)),
        [3, 3, 4],
      )
    },
  )
})

test('a loss of power after a truncation does not bring back the segment of a failed roll', () => {
  const world = new LogWorld()
  for (let count = 0; count < 2; count++) world.append({ values: ['value'] })
  world.volume.fault = (_action, path) => (path.endsWith('2.timeindex') ? 'EMFILE' : undefined)
  world.log.roll(0)
  world.volume.fault = undefined
  assert.ok(world.log.flushNow())
  world.log.truncateTo(1)
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.equal(world.open(false).segmentCount, 1)
})

test('a new leader keeps its epoch if its first append fails', () => {
  const world = new LogWorld()
  world.append({ values: ['value'] })
  world.log.assignEpochStartOffset(5, 1)
  world.volume.fault = (action, path) =>
    action === 'write' && path.endsWith('.log') ? 'ENOMEM' : undefined
  assert.notEqual(world.append({ values: ['value'] }, { leaderEpoch: 5 }).errorCode, 0)
  assert.equal(world.log.latestEpoch, 5)
})
