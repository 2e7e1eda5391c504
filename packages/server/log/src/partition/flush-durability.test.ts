import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readFiles } from '../../test/log-world.ts'
import { SteppedWorld, transactionOf } from '../../test/stepped-world.ts'
import { offsetName } from '../files/file-name.ts'
import { decodeEpochs } from './leader-epochs.ts'

type History = (world: SteppedWorld) => void
type Flush = (world: SteppedWorld) => boolean

const CONFIG = { segmentBytes: 1000, indexIntervalBytes: 1 }

const inBackground: Flush = (world) => world.wait((done) => world.log.flush(done))
const inOrder: Flush = (world) => {
  world.log.flushNow()
  return world.wait((done) => world.log.whenWritten(done))
}

/** What has happened to a log before its flush. Background operations are still under way. */
const HISTORIES = {
  'a first batch': (world) => world.append(),
  'a first segment that is half full': (world) => world.append({ values: ['x'.repeat(500)] }),
  'new epochs': (world) => {
    world.append()
    inBackground(world)
    for (const leaderEpoch of [1, 2]) world.append({}, leaderEpoch)
  },
  'a roll after an aborted transaction': (world) => {
    world.append(transactionOf(1))
    world.abort(1)
    world.roll()
    world.append()
  },
  'an append after a flush': (world) => {
    world.append()
    world.log.flushNow()
    world.append()
  },
  'an append during a flush': (world) => {
    world.append()
    world.log.flush()
    world.append()
  },
  'a truncation': (world) => {
    for (const leaderEpoch of [0, 1]) world.append({}, leaderEpoch)
    inBackground(world)
    world.log.truncateTo(1)
    world.append({ values: ['other'] })
  },
  'a kill': (world) => {
    world.append()
    world.kill()
    world.open()
  },
} satisfies Record<string, History>

/** Recovery builds the indexes of the active segment again, so they need not survive. */
function assertSurvivesLossOfPower(world: SteppedWorld, message: string): void {
  const { log, path } = world
  const closed = log.tier.closedSegments(0).map(({ baseOffset }) => offsetName(baseOffset))
  const needed = new RegExp(`\\.log$|^partition.metadata$|^(${closed.join('|')})\\.\\w*index$`)
  const files = readFiles(world.disk, path, needed)
  world.losePower()
  assert.deepEqual(readFiles(world.disk, path, needed), files, message)
  const epochs = decodeEpochs(world.disk.readFile(`${path}/leader-epoch-checkpoint`))
  assert.deepEqual(epochs, log.tier.epochs, message)
}

test('a flush responds when batches, indexes, epochs and names are durable, in any order', () => {
  for (const [name, history] of Object.entries(HISTORIES)) {
    for (let index = 0, wasDelayed = true; wasDelayed; index++) {
      const world = new SteppedWorld(CONFIG)
      const hasDelayed = world.delayOperation(index)
      history(world)
      assert.ok(inBackground(world))
      assert.equal(world.log.recoveryPoint, world.log.logEndOffset)
      wasDelayed = hasDelayed()
      assertSurvivesLossOfPower(world, `${name}, operation ${index}`)
    }
  }
})

test('both kinds of flush cover the same files, with a queue and without', () => {
  for (const [name, history] of Object.entries(HISTORIES)) {
    for (const [flush, isQueued] of [
      [inOrder, false],
      [inOrder, true],
      [inBackground, true],
    ] as const) {
      const world = new SteppedWorld(CONFIG, { isQueued })
      history(world)
      // A kill has lost the queued batch, and with it the reason for a flush.
      if (world.log.logEndOffset === 0) continue
      assert.ok(flush(world), name)
      assertSurvivesLossOfPower(world, `${name}, ${flush.name}, queued: ${isQueued}`)
    }
  }
})

/** Runs `check` after a flush, once for each of its disk operations, which fails. */
function withEachFault(
  code: string,
  flush: Flush,
  histories: readonly (keyof typeof HISTORIES)[],
  check: (world: SteppedWorld, isDurable: boolean, message: string) => void,
): void {
  for (const name of histories) {
    for (let index = 0; ; index++) {
      const world = new SteppedWorld(CONFIG)
      HISTORIES[name](world)
      const removeFault = world.failOperation(index, code)
      const isDurable = flush(world)
      if (!removeFault()) break
      check(world, isDurable, `${name}, ${flush.name}, operation ${index}`)
    }
  }
}

test('after a passing fault the log stays online, and the next flush covers the same files', () => {
  const histories = ['a first batch', 'a roll after an aborted transaction'] as const
  const check = (world: SteppedWorld, isDurable: boolean, message: string): void => {
    if (!isDurable) assert.ok(inBackground(world), message)
    assert.deepEqual([world.log.isOffline, world.failures], [false, []], message)
    assertSurvivesLossOfPower(world, message)
  }
  withEachFault('ENOMEM', inBackground, [...histories, 'new epochs'], check)
  withEachFault('ENOMEM', ({ log }) => log.flushNow(), histories, check)
})

test('a flush that meets a failed disk takes the log offline, and reports it once', () => {
  const check = (world: SteppedWorld, isDurable: boolean, message: string): void => {
    // The sync of a producer snapshot may fail, since recovery can do without it.
    if (isDurable) return assertSurvivesLossOfPower(world, message)
    world.settle()
    assert.deepEqual([world.log.isOffline, world.failures], [true, ['EIO']], message)
    assert.deepEqual([inBackground(world), world.log.flushNow()], [false, false], message)
  }
  withEachFault('EIO', ({ log }) => log.flushNow(), ['a first batch'], check)
  const afterRoll: Flush = (world) => {
    world.roll()
    return inBackground(world)
  }
  withEachFault('EIO', afterRoll, ['an append after a flush'], check)
})

test('a clean stop makes every file durable, and of the producer snapshots the last', () => {
  for (const [name, history] of Object.entries(HISTORIES)) {
    const world = new SteppedWorld(CONFIG)
    history(world)
    world.settle()
    world.append({ producerId: 2, producerEpoch: 0, baseSequence: 0 }, world.log.latestEpoch)
    assert.ok(world.log.close())
    const snapshot = `${offsetName(world.log.logEndOffset)}.snapshot`
    const needed = new RegExp(`${snapshot}|(?<!snapshot)$`)
    const files = readFiles(world.disk, world.path, needed)
    assert.ok(snapshot in files, name)
    world.losePower()
    assert.deepEqual(readFiles(world.disk, world.path, needed), files, name)
  }
})
