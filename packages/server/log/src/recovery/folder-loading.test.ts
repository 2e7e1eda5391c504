import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogWorld, readFiles, WorstCase } from '../../test/log-world.ts'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  follow,
  replicaWith,
  markerAt,
  transactionalAt,
  warningsOf,
} from '../../test/placed-batches.ts'
import { FIRST } from '../../test/replica.ts'
import { offsetName } from '../files/file-name.ts'

/** Segments at 0, 2 and 4, each in its own leader epoch. */
const SEGMENTS = [0, 1, 2].map((epoch) => [0, 1].map((at) => batchAt(2 * epoch + at, {}, epoch)))

/** A log with these segments, after a clean stop. */
function stopped(segments = SEGMENTS): LogWorld {
  const world = new LogWorld({ indexIntervalBytes: 1 })
  for (const [index, batches] of segments.entries()) {
    if (index > 0) world.log.roll(1000)
    follow(world.log, batches)
  }
  world.log.close()
  world.crash()
  return world
}

const pathOf = ({ path }: LogWorld, offset: number, suffix: string): string =>
  `${path}/${offsetName(offset)}${suffix}`

const listOffsets = ({ disk, path }: LogWorld, pattern: RegExp): number[] =>
  Object.keys(readFiles(disk, path, pattern)).map((name) => Number.parseInt(name, 10))

/** The base offsets of the segments whose batches are read from now on. */
function watchReads({ volume }: LogWorld): Set<number> {
  const offsets = new Set<number>()
  volume.fault = (action, path) => {
    if (action === 'read' && path.endsWith('.log')) offsets.add(Number(path.slice(-24, -4)))
    return undefined
  }
  return offsets
}

test('a start reads no flushed segment and warns of nothing', () => {
  for (const isClean of [true, false]) {
    const world = stopped()
    const read = watchReads(world)
    assert.equal(world.open(isClean, 4).logEndOffset, 6)
    assert.deepEqual([[...read], warningsOf(world)], [[4], []])
  }
})

test('epochs that begin with the first segment, or at the log start offset, are not read again', () => {
  for (const [deletedBefore, checkpointed] of [
    [2, 0],
    [3, 3],
  ] as const) {
    const world = stopped()
    const log = world.open(true)
    log.updateHighWatermark(6)
    log.maybeIncrementLogStartOffset(deletedBefore, 'segment deletion')
    log.deleteOldSegments(1000)
    world.disk.settle()
    world.crash()
    const read = watchReads(world)
    assert.equal(world.open(false, 5, checkpointed).logStartOffset, deletedBefore)
    assert.deepEqual([...read], [4])
  }
})

test('an unreadable checkpoint of epochs is written again from the batches', () => {
  const world = stopped()
  const path = `${world.path}/leader-epoch-checkpoint`
  world.disk.writeFile(path, Buffer.from('damaged'))
  world.open(true).close()
  assert.equal(Buffer.from(world.disk.readFile(path)).toString(), '0\n3\n0 0\n1 2\n2 4\n')
  assert.match(warningsOf(world).join(), /Rebuilding the leader epochs/)
})

test('the indexes of a flushed segment are rebuilt if one is missing or ends within an entry', () => {
  for (const isClean of [true, false]) {
    for (const suffix of ['.index', '.timeindex']) {
      for (const isRemoved of [true, false]) {
        const world = stopped([[batchAt(0), batchAt(1), batchAt(2, { timestampMs: 2000 })], []])
        const { disk } = world
        const original = readFiles(disk, world.path, /^0+\..*index$/)
        const path = pathOf(world, 0, suffix)
        if (isRemoved) disk.remove(path)
        else disk.writeFile(path, disk.readFile(path).subarray(0, -1))
        world.open(isClean, 3)
        assert.deepEqual(readFiles(disk, world.path, /^0+\..*index$/), original)
      }
    }
  }
})

test('after a clean stop an empty time index is rebuilt only if the records have timestamps', () => {
  for (const timestampMs of [-1, 0, 1000]) {
    const world = stopped([[batchAt(0, { timestampMs })], []])
    const path = pathOf(world, 0, '.timeindex')
    const original = world.disk.readFile(path)
    world.disk.writeFile(path, new Uint8Array(0))
    world.open(true)
    assert.deepEqual(world.disk.readFile(path), original)
    assert.equal(warningsOf(world).length, timestampMs < 0 ? 0 : 1)
  }
})

test('the indexes of an unflushed segment are rebuilt once, and without a warning', () => {
  const world = stopped([[transactionalAt(0, 1), markerAt(1, 1)]])
  const original = readFiles(world.disk, world.path, /\.txnindex$/)
  world.disk.remove(pathOf(world, 0, '.index'))
  world.volume.corrupt(pathOf(world, 0, '.txnindex'), 1)
  world.open(false, 0)
  assert.deepEqual(readFiles(world.disk, world.path, /\.txnindex$/), original)
  assert.deepEqual(warningsOf(world), [])
})

test('a rebuilt transaction index has the transactions that began in earlier segments', () => {
  const world = stopped([[transactionalAt(0, 1)], [markerAt(1, 1)], [transactionalAt(2, 2)]])
  world.volume.corrupt(pathOf(world, 1, '.txnindex'), 1)
  const log = world.open(true)
  log.updateHighWatermark(3)
  assert.deepEqual(
    [log.abortedTransactions(0, 3), log.lastStableOffset],
    [[{ producerId: 1, firstOffset: 0 }], 2],
  )
})

test('a start removes what a crash has left: deleted and unfinished files, and stray indexes', () => {
  const world = stopped()
  const names = (): string[] => world.disk.list(world.path)
  world.open(true).close()
  world.disk.writeFile(pathOf(world, 1, '-0000000001.checkpoint.deleted'), new Uint8Array(0))
  const kept = names()
  for (const suffix of ['.log.deleted', '.log.cleaned', '.index', '.timeindex', '.txnindex'])
    world.disk.writeFile(pathOf(world, 3, suffix), new Uint8Array(0))
  world.open(true).close()
  assert.deepEqual(names(), kept)
})

test('a swap replaces all files from its base offset to its last batch, and leaves none open', () => {
  const world = stopped([...SEGMENTS, []])
  const swapped = Buffer.concat([batchAt(3, {}, 1), batchAt(5, {}, 2)])
  world.disk.writeFile(pathOf(world, 2, '.log.swap'), swapped)
  world.disk.writeFile(pathOf(world, 2, '.txnindex'), new Uint8Array(0))
  world.open(true).close()
  assert.deepEqual([listOffsets(world, /\.log/), listOffsets(world, /txnindex/)], [[0, 2, 6], []])
  assert.deepEqual(Buffer.from(world.disk.readFile(pathOf(world, 2, '.log'))), swapped)
  assert.equal(world.disk.openFiles.size, 0)
})

test('a log that ends exactly at its start offset keeps its segments', () => {
  const world = stopped()
  const log = world.open(true, 6, 6)
  assert.deepEqual([log.logStartOffset, listOffsets(world, /\.log$/)], [6, [0, 2, 4]])
})

test('what recovery has cut off does not come back after a loss of power', () => {
  const world = stopped()
  world.volume.corrupt(pathOf(world, 2, '.log'), batchAt(2).length + FIELD.checksum)
  assert.equal(world.open(false).logEndOffset, 3)
  assert.deepEqual(listOffsets(world, /\.snapshot$/), [2, 3])
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.equal(world.disk.stat(pathOf(world, 2, '.log'))?.sizeBytes, batchAt(2).length)
})

test('recovery takes a snapshot at the start of each segment that it reads', () => {
  const world = stopped([...SEGMENTS, [batchAt(6, {}, 2)]])
  for (const offset of listOffsets(world, /\.snapshot$/))
    world.disk.remove(pathOf(world, offset, '.snapshot'))
  world.open(false)
  assert.deepEqual(listOffsets(world, /\.snapshot$/), [2, 4, 6, 7])
})

test('a start does not open an offset index that is empty', () => {
  const world = stopped([[batchAt(0)]])
  world.volume.fault = (action, path) =>
    action === 'open' && path.endsWith('.index') ? 'EIO' : undefined
  assert.equal(world.open(true).logEndOffset, 1)
})

test('a gap before a segment is no loss if compaction has reached that segment', () => {
  for (const [cleanedTo, logEndOffset] of [
    [1, 1],
    [2, 3],
  ]) {
    const replica = replicaWith([batchesAt(0, 1), batchesAt(2)])
    const { disk } = replica
    disk.writeFile(`${FIRST}.log`, batchAt(0))
    disk.writeFile('/data/cleaner-offset-checkpoint', Buffer.from(`0\n1\nwords 0 ${cleanedTo}\n`))
    disk.writeFile('/data/recovery-point-offset-checkpoint', Buffer.from('0\n0\n'))
    replica.kill()
    assert.equal(replica.reopen().log.logEndOffset, logEndOffset)
  }
})

test('a compacted log ends where an unflushed segment lacks its noted end, and the note is removed', () => {
  const world = stopped([batchesAt(0, 1), batchesAt(2)])
  world.config = { ...world.config, ...COMPACT }
  world.disk.writeFile(pathOf(world, 0, '.log'), batchAt(0))
  world.disk.writeFile(pathOf(world, 2, '.unflushed'), new Uint8Array(0))
  assert.deepEqual([world.open(false).logEndOffset, listOffsets(world, /unflushed/)], [1, []])
})

test('a snapshot that is neither at the start of a segment nor the newest is removed', () => {
  const world = stopped()
  world.disk.writeFile(pathOf(world, 3, '.snapshot'), new Uint8Array(0))
  world.open(true)
  assert.deepEqual(listOffsets(world, /\.snapshot$/), [2, 4, 6])
})

test('a tiered log without a checkpoint of epochs gets those of its batches, if it has any', () => {
  for (const segments of [SEGMENTS, []]) {
    const world = stopped(segments)
    const path = `${world.path}/leader-epoch-checkpoint`
    const original = readFiles(world.disk, world.path, /checkpoint/)
    if (world.disk.stat(path) !== undefined) world.disk.remove(path)
    world.config = { ...world.config, remoteStorageEnable: true }
    world.open(true).close()
    assert.deepEqual(readFiles(world.disk, world.path, /checkpoint/), original)
  }
})

test('a log has no epoch whose batches recovery has cut off', () => {
  const world = stopped()
  world.volume.corrupt(pathOf(world, 2, '.log'), FIELD.checksum)
  assert.deepEqual(world.open(false).tier.epochs, [{ epoch: 0, startOffset: 0 }])
})

test('epochs that are read again replace the checkpoint, even if the batches have none', () => {
  const world = stopped([[batchAt(0, {}, -1), batchAt(1, {}, -1)]])
  world.disk.writeFile(`${world.path}/leader-epoch-checkpoint`, Buffer.from('0\n1\n3 1\n'))
  assert.deepEqual(world.open(false).tier.epochs, [])
})

test('a segment that is read for its transaction index and again for recovery counts once', () => {
  const world = stopped([[transactionalAt(0, 1), markerAt(1, 1), transactionalAt(2, 1)]])
  world.volume.corrupt(pathOf(world, 0, '.txnindex'), 1)
  assert.deepEqual(world.open(false, 1).abortedTransactions(0, 3), [
    { producerId: 1, firstOffset: 0 },
  ])
})
