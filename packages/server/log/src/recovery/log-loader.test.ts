import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  buildTestBatch,
  readFiles,
  LogWorld,
  manualCompute,
  WorstCase,
} from '../../test/log-world.ts'
import { offsetName } from '../files/file-name.ts'
import { runLoading } from './loading.ts'
import type { Loading } from './loading.ts'

/**
 * Three segments of two records, each in its own leader epoch, from producer 0. Nothing is flushed.
 */
function written(): LogWorld {
  const world = new LogWorld({ indexIntervalBytes: 1 })
  for (let offset = 0; offset < 6; offset++) {
    if (offset === 2 || offset === 4) world.log.roll(world.clock.timeMs)
    world.append(
      { values: ['value'], producerId: 0, producerEpoch: 0, baseSequence: offset },
      { leaderEpoch: offset >> 1 },
    )
  }
  world.log.updateHighWatermark(6)
  return world
}

const listOffsets = ({ disk, path }: LogWorld, suffix: string): number[] =>
  disk
    .list(path)
    .filter((name) => name.endsWith(suffix))
    .map((name) => Number.parseInt(name, 10))

function storedEpochs({ disk, path }: LogWorld): string[] {
  disk.settle()
  return Buffer.from(disk.readFile(`${path}/leader-epoch-checkpoint`))
    .toString()
    .split('\n')
    .slice(2, -1)
}

const FLUSHED = /log$|[02]\.(time)?index$|checkpoint$|metadata$/
const SYNCS: Record<string, readonly [(world: LogWorld) => unknown, RegExp]> = {
  'a flush at once': [({ log }) => log.flushNow(), FLUSHED],
  'a flush in the background': [
    ({ log, disk }) => {
      log.flush()
      disk.settle()
    },
    FLUSHED,
  ],
  'a clean stop': [({ log }) => log.close(), /log$|index$|checkpoint$|metadata$/],
}

for (const [name, [sync, pattern]] of Object.entries(SYNCS)) {
  test(`${name} makes the files durable, also those that a killed process has written`, () => {
    for (const isKilled of [false, true]) {
      const single = new LogWorld()
      single.append({ values: ['value'] })
      for (const [world, names] of [
        [written(), pattern],
        [single, /log$|checkpoint$/],
      ] as const) {
        if (isKilled) {
          world.crash()
          world.open(false)
        }
        sync(world)
        const before = readFiles(world.disk, world.path, names)
        world.crash((volume) => volume.losePower(new WorstCase()))
        assert.deepEqual(readFiles(world.disk, world.path, names), before)
      }
    }
  })
}

test('a clean stop of a flushed log makes its last snapshot durable', () => {
  const world = written()
  world.log.flushNow()
  world.disk.settle()
  world.log.close()
  const before = readFiles(world.disk, world.path, /6.snapshot/)
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.deepEqual(
    [readFiles(world.disk, world.path, /6.snapshot/), storedEpochs(world)],
    [before, ['0 0', '1 2', '2 4']],
  )
})

test('a log that ends before its start offset begins there, without epochs and producers', () => {
  const world = written()
  world.crash()
  const log = world.open(false, 0, 9)
  assert.deepEqual(
    [log.logEndOffset, log.producerIdCount, listOffsets(world, '.log'), storedEpochs(world)],
    [9, 0, [9], []],
  )
})

test('records that come back with an earlier start offset after a crash have their epochs', () => {
  const world = written()
  world.log.maybeIncrementLogStartOffset(5, 'segment deletion')
  assert.deepEqual(storedEpochs(world), ['2 5'])
  world.crash()
  const log = world.open(false, 6, 0)
  assert.deepEqual(
    [log.logStartOffset, log.endOffsetForEpoch(1)],
    [0, { leaderEpoch: 1, endOffset: 4 }],
  )
})

test('a crash while the epochs are read again leaves no part of them behind', () => {
  const world = written()
  world.log.maybeIncrementLogStartOffset(5, 'segment deletion')
  world.disk.settle()
  world.crash()
  const { disk } = world
  const open = disk.open.bind(disk)
  disk.open = (path, ...rest) =>
    path.endsWith('2.log') ? assert.fail('the process ends') : open(path, ...rest)
  assert.throws(() => world.open(false, 6, 0), /the process ends/)
  disk.settle()
  world.crash()
  assert.deepEqual(world.open(false, 6, 0).endOffsetForEpoch(0), { leaderEpoch: 0, endOffset: 2 })
})

test('epochs and snapshots follow the start of the log', () => {
  const world = written()
  world.log.deleteRecordsBefore(4)
  world.log.deleteOldSegments(world.clock.timeMs)
  assert.deepEqual([storedEpochs(world), listOffsets(world, '.snapshot')], [['2 4'], [4]])
  world.log.close()
  world.open(true, 6, 4).close()
  assert.deepEqual(listOffsets(world, '.snapshot'), [6])
  world.open(true, 6, 5)
  assert.deepEqual(storedEpochs(world), ['2 5'])
  world.log.truncateFullyAndStartAt(9)
  assert.deepEqual(storedEpochs(world), [])
})

test('a start without snapshots writes those of the last two segments and of the end', () => {
  for (const isClean of [true, false]) {
    const world = written()
    world.log.close()
    for (const name of Object.keys(readFiles(world.disk, world.path, /snapshot/)))
      world.disk.remove(`${world.path}/${name}`)
    assert.equal(world.open(isClean, 5).producerIdCount, isClean ? 0 : 1)
    assert.deepEqual(listOffsets(world, '.snapshot'), [2, 4, 6])
  }
})

test('producer state is replayed from a batch that is larger than the read buffer', () => {
  const world = new LogWorld({ maxMessageBytes: 2_000_000 })
  for (const [baseSequence, length] of [1, 1_100_000, 1, 1].entries()) {
    world.append({ values: ['v'.repeat(length)], producerId: 0, producerEpoch: 0, baseSequence })
  }
  world.log.updateHighWatermark(4)
  world.log.truncateTo(3)
  assert.deepEqual(
    [world.log.activeProducers().toArray()[0]?.lastSequence, world.log.highWatermark],
    [2, 3],
  )
  world.crash()
  assert.equal(world.open(false).logEndOffset, 3)
})

test('producer state is replayed from a last batch whose records were all cleaned', () => {
  const world = new LogWorld({ cleanupPolicy: ['compact'] })
  world.append({ keys: ['key'], values: ['old'], producerId: 0, producerEpoch: 0, baseSequence: 0 })
  world.append({ keys: ['key'], values: ['new'] })
  world.log.roll(world.clock.timeMs)
  world.log.updateHighWatermark(2)
  world.clean(1000, 1000)
  world.truncate(1)
  assert.deepEqual([world.log.sizeInBytes, world.log.producerIdCount], [61, 1])
  const follower = new LogWorld()
  follower.log.appendAsFollower(world.disk.readFile(`${world.path}/00000000000000000000.log`), 0, 0)
  follower.crash()
  assert.equal(follower.open(false).logEndOffset, 1)
})

const pathOf = ({ path }: LogWorld, offset: number, suffix: string): string =>
  `${path}/${offsetName(offset)}${suffix}`

function recovered(world: LogWorld): void {
  world.crash()
  world.open(false).close()
  world.disk.settle()
  assert.equal(world.disk.openFiles.size, 0)
}

test('a swap is completed only if none of its files is still being written', () => {
  for (const [suffix, segments] of [
    ['.index.swap', [0, 4]],
    ['.index.cleaned', [0, 2, 4]],
  ] as const) {
    const world = written()
    const { disk } = world
    disk.writeFile(
      pathOf(world, 0, '.log.swap'),
      Buffer.concat([0, 2].map((offset) => disk.readFile(pathOf(world, offset, '.log')))),
    )
    disk.writeFile(pathOf(world, 0, suffix), new Uint8Array(0))
    recovered(world)
    assert.deepEqual(listOffsets(world, '.log'), segments)
  }
})

test('a missing segment ends the log, and its indexes are removed', () => {
  const world = written()
  world.disk.remove(pathOf(world, 2, '.log'))
  recovered(world)
  assert.deepEqual([world.log.logEndOffset, listOffsets(world, '.index')], [2, [0]])
})

test('recovery corrects stored epochs that the batches contradict', () => {
  for (const stored of ['0 0\n7 1', '0 0\n2 4']) {
    const world = written()
    world.disk.writeFile(`${world.path}/leader-epoch-checkpoint`, Buffer.from(`0\n2\n${stored}\n`))
    recovered(world)
    assert.deepEqual(storedEpochs(world), ['0 0', '1 2', '2 4'])
  }
})

test('an empty log keeps its start offset in the name of its segment', () => {
  const world = new LogWorld()
  assert.deepEqual(listOffsets(world, '.log'), [])
  world.log.truncateFullyAndStartAt(7)
  recovered(world)
  assert.equal(world.log.logEndOffset, 7)
})

test('loading pauses after two milliseconds', () => {
  const { clock, disk } = new LogWorld()
  let steps = 0
  function* loading(): Loading<void> {
    for (;;) {
      steps++
      clock.timeMs++
      yield undefined
    }
  }
  runLoading(
    clock,
    manualCompute(clock, () => disk),
    loading(),
    () => {},
  )
  for (const expected of [2, 4]) {
    clock.advanceOne()
    assert.equal(steps, expected)
  }
})

test('the name of the first segment is synced in the background once it is half full', () => {
  const world = new LogWorld({ segmentBytes: 100 })
  world.append({ values: ['value'] })
  world.disk.settle()
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.deepEqual(listOffsets(world, '.log'), [0])
})

test('a damaged transaction index of a flushed segment is rebuilt, also after a crash', () => {
  for (const isClean of [true, false]) {
    const world = new LogWorld()
    const producer = { producerId: 0, producerEpoch: 0, baseSequence: 0 }
    const batch = { values: ['value'], ...producer, isTransactional: true }
    world.log.appendAsFollower([buildTestBatch(batch, world.clock.timeMs)], 0, world.clock.timeMs)
    world.endTransaction('ABORT', 0, 0)
    world.log.roll(world.clock.timeMs)
    world.log.close()
    world.crash()
    const index = `${world.path}/${offsetName(0)}.txnindex`
    const entries = world.disk.readFile(index)
    // The first two bytes are the version.
    world.disk.writeFile(index, entries.with(1, 9))
    world.open(isClean, 2).flushNow()
    assert.deepEqual(world.disk.readFile(index), entries, `clean: ${isClean}`)
  }
})
