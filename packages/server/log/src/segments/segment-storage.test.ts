import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildTestBatch } from '../../test/log-world.ts'
import { SegmentWorld } from '../../test/segment-world.ts'
import type { Segment } from './segment.ts'
import { encodeAborted } from './transaction-index.ts'

const ABORTED = { producerId: 1, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 }

function indexBytes({ offsetIndex, timeIndex }: Segment): number[] {
  return [offsetIndex, timeIndex].map(({ file }) => file.read().length)
}

test('the index files have their full size while a segment is active, also after a truncation', () => {
  const world = new SegmentWorld({ segmentIndexBytes: 1200 })
  const { active } = world.log
  for (const timestampMs of [1, 2, 3]) world.append(timestampMs)
  assert.deepEqual(indexBytes(active), [1200, 1200])
  world.roll()
  assert.deepEqual(indexBytes(active), [2 * 8, 2 * 12])
  world.log.truncateTo(2, 0)
  assert.deepEqual(indexBytes(active), [1200, 1200])
})

test('index entries that wait are not lost when memory is given back, and a truncation writes them', () => {
  const world = new SegmentWorld()
  const { active, home } = world.log
  while (home.earlyIndexWrites.admit());
  for (const timestampMs of [1, 2, 3, 4]) world.append(timestampMs)
  active.unloadIndexes()
  assert.deepEqual([active.offsetIndex.count, active.timeIndex.count], [3, 3])
  world.log.truncateTo(3, 0)
  active.unloadIndexes()
  assert.deepEqual([active.offsetIndex.isLoaded, active.timeIndex.isLoaded], [false, false])
  assert.deepEqual([active.offsetIndex.count, active.timeIndex.count], [2, 2])
})

test('a segment that is sealed without records has its files', () => {
  const world = new SegmentWorld()
  world.roll(5)
  for (const suffix of ['.log', '.index', '.timeindex'])
    assert.deepEqual(world.names(suffix), ['0', '5'])
})

test('a new segment discards the bytes of an old file with its name', () => {
  const world = new SegmentWorld()
  world.disk.writeFile('/log/00000000000000000005.log', new Uint8Array(500))
  world.roll(5)
  assert.equal(world.log.active.file.sizeOnDisk(), 0)
})

test('a retained file can be read after its removal, also if it was not open before', () => {
  const world = new SegmentWorld()
  world.append()
  world.roll()
  const { first } = world.log.segments
  assert.ok(first.file.release())
  first.file.retain()
  world.log.removeNow(first)
  assert.equal(first.file.batchSizeAt(0), first.sizeBytes)
})

test('an aborted transaction whose write met a passing fault reaches the file with the other indexes', () => {
  for (const write of ['writeIndexesEarly', 'writeIndexes', 'seal'] as const) {
    const world = new SegmentWorld()
    const { active } = world.log
    world.append()
    world.volume.fault = () => 'EMFILE'
    active.transactionIndex.append(ABORTED)
    world.volume.fault = undefined
    active.transactionIndex.reload()
    active[write]()
    assert.deepEqual(active.transactionIndex.file.read(), encodeAborted([ABORTED]), write)
  }
})

test('a repaired transaction index is read at once, so that later damage does not reach readers', () => {
  const { disk, volume, log } = new SegmentWorld()
  const { transactionIndex } = log.active
  disk.writeFile(transactionIndex.path, encodeAborted([ABORTED]))
  transactionIndex.reload()
  volume.corrupt(transactionIndex.path, 9)
  assert.deepEqual(transactionIndex.entries(), [ABORTED])
})

test('a segment whose files a repair has replaced closes the old ones and reads the new', () => {
  const [damaged, sound] = [new SegmentWorld(), new SegmentWorld()]
  for (const timestampMs of [1, 2]) damaged.append(timestampMs)
  sound.write(buildTestBatch({ values: ['a longer value'] }, 3))
  const position = sound.append(4)
  for (const world of [damaged, sound]) world.roll()
  const segment = damaged.log.segments.first
  const openFiles = damaged.disk.openFiles.size
  for (const { path } of [segment.file, segment.offsetIndex, segment.timeIndex]) {
    damaged.disk.writeFile('/log/copy', sound.disk.readFile(path))
    damaged.disk.rename('/log/copy', path)
  }
  segment.fileReplaced(sound.log.segments.first.sizeBytes)
  segment.indexesReplaced()
  assert.deepEqual(
    [segment.positionOf(1), segment.firstTimestampMs, segment.largestTimestampMs],
    [position, 3, 4],
  )
  assert.equal(damaged.disk.openFiles.size, openFiles)
})
