import assert from 'node:assert/strict'
import { test } from 'node:test'
import { writeInt64 } from '@samsa/protocol'
import { BATCH_BYTES, CleanedWorld, distinct, FOLDER, keyed } from '../../test/cleaned-world.ts'
import { buildTestBatch, readFiles, WorstCase } from '../../test/log-world.ts'
import type { TestBatch } from '../../test/log-world.ts'

const KEYLESS: TestBatch = { values: ['value'] }

/** Three segments that become one, with the offsets 1 to 3. */
const threeSegments = (): CleanedWorld =>
  new CleanedWorld([[keyed('aa'), keyed('bb')], [keyed('aa')], [keyed('cc')]])

const names = (world: CleanedWorld, pattern: RegExp): string[] =>
  Object.keys(readFiles(world.disk, FOLDER, pattern))

test('a round reports what it has read and written, and tells the throttle the same bytes', () => {
  const world = threeSegments()
  let pacedBytes = 0
  const outcome = world.clean({
    pace: (bytes) => {
      pacedBytes += bytes
      return 0
    },
  })
  assert.ok(outcome?.state === 'cleaned')
  assert.partialDeepStrictEqual(outcome, {
    endOffset: 4,
    stats: {
      mapBytesRead: 4 * BATCH_BYTES,
      mapMessagesRead: 4,
      bytesRead: 4 * BATCH_BYTES,
      bytesWritten: 3 * BATCH_BYTES,
      messagesRead: 4,
      messagesWritten: 3,
      invalidMessages: 0,
    },
  })
  assert.equal(pacedBytes, (4 + 4 + 3) * BATCH_BYTES)
  assert.ok(outcome.stats.bufferUtilization > 0)
})

test('a disk that fails at any point of a round takes the directory offline, and ends the round once', () => {
  const actions = ['open', 'read', 'write', 'sync', 'remove', 'rename', 'syncDirectory']
  for (const action of actions) {
    const world = threeSegments()
    world.volume.fault = (tried) => (tried === action ? 'EIO' : undefined)
    world.clean()
    world.pass(0)
    assert.deepEqual([world.outcomes, world.failures], [[{ state: 'aborted' }], ['/a EIO']], action)
  }
})

test('a lack of descriptors in a worker ends only the round, and its output is removed', () => {
  const world = threeSegments()
  world.volume.fault = (action, path) =>
    action === 'open' && path.endsWith('.timeindex.cleaned') ? 'EMFILE' : undefined
  assert.equal(world.clean()?.state, 'aborted')
  assert.deepEqual([names(world, /cleaned/), world.failures], [[], []])
  world.volume.fault = undefined
  assert.equal(world.clean()?.state, 'cleaned')
  world.close(1)
  assert.equal(world.disk.openFiles.size, 0)
})

test('the files of replaced segments are deleted after file.delete.delay.ms', () => {
  const world = threeSegments()
  world.clean()
  const base = (offset: number): string => String(offset).padStart(20, '0')
  assert.deepEqual(names(world, /\.(log|snapshot)$/), [
    `${base(0)}.log`,
    `${base(4)}.log`,
    `${base(4)}.snapshot`,
  ])
  assert.equal(names(world, /\.log\.deleted/).length, 3)
  world.pass(world.config.fileDeleteDelayMs)
  assert.deepEqual(names(world, /deleted/), [])
})

test('records that are truncated at any step of a round do not return after a loss of power', () => {
  for (let turns = 0; ; turns++) {
    const world = threeSegments()
    assert.ok(turns < 100, 'the round does not end')
    if (world.clean({}, turns) !== undefined) break
    world.log.truncateTo(2)
    world.log.flushNow()
    world.losePower(new WorstCase())
    assert.equal(world.open().log('words', 0)?.logEndOffset, 2, `after ${turns} turns`)
  }
})

test('a map that is too small for the keys cleans the log in several rounds', () => {
  const keys = Array.from({ length: 600 }, (_, at) => `${at >> 1}`)
  const world = new CleanedWorld([[{ keys, values: keys }], distinct(1)])
  const endOffsets: number[] = []
  for (let round = 0; round < 3; round++) {
    // 251 slots, of which 125 may be used.
    const outcome = world.clean({ dedupeBufferBytes: 251 * 24, loadFactor: 0.5 })
    assert.ok(outcome?.state === 'cleaned')
    endOffsets.push(outcome.endOffset)
  }
  assert.deepEqual(endOffsets, [249, 497, 601])
  assert.equal(world.offsets().length, 300)
})

/** A segment from before the topic was compacted. */
function withKeylessRecords(batches: TestBatch[]): CleanedWorld {
  const world = new CleanedWorld([batches], { cleanupPolicy: ['delete'] })
  world.log.updateConfig({ ...world.config, cleanupPolicy: ['compact'] })
  return world
}

test('a round with a full map ends right before the first key that does not fit', () => {
  const endOffsets = [0, 1, 2].map((fitting) => {
    const world = withKeylessRecords(distinct(3).flatMap((batch) => [KEYLESS, batch]))
    const outcome = world.clean({ dedupeBufferBytes: 5 * 24, loadFactor: (fitting + 0.5) / 5 })
    return outcome?.state === 'cleaned' && outcome.endOffset
  })
  assert.deepEqual(endOffsets, [1, 3, 5])
})

test('each record without a key is dropped and counted as invalid', () => {
  const world = withKeylessRecords([KEYLESS, keyed('aa'), KEYLESS])
  assert.partialDeepStrictEqual(world.clean(), { stats: { invalidMessages: 2 } })
  assert.deepEqual(world.offsets(), [1])
})

test('a round ends where the next segment begins, also if a gap comes before it', () => {
  const world = new CleanedWorld([], { segmentBytes: BATCH_BYTES })
  const nowMs = world.clock.timeMs
  for (const baseOffset of [0, 10]) {
    const bytes = buildTestBatch(keyed('aa'), nowMs)
    writeInt64(bytes, 0, baseOffset)
    assert.equal(world.log.appendAsFollower(bytes, 0, nowMs).errorCode, 0)
  }
  world.log.updateHighWatermark(11)
  assert.partialDeepStrictEqual(world.clean(), { endOffset: 10 })
})

test('the zeros at the end of an index that was not trimmed do not make a round read clean batches', () => {
  const world = new CleanedWorld([distinct(12)])
  const path = `${FOLDER}/00000000000000000000.index`
  world.disk.writeFile(path, Buffer.concat([world.disk.readFile(path), Buffer.alloc(800)]))
  world.log.deleteRecordsBefore(10)
  assert.partialDeepStrictEqual(world.clean(), { stats: { mapBytesRead: 2 * BATCH_BYTES } })
})

test('batches that grow by their delete horizon are written whole', () => {
  const tombstones = distinct(40).map((batch) => ({ ...batch, values: [null] }))
  const world = new CleanedWorld([tombstones])
  const sizeBytes = world.log.sizeInBytes
  assert.equal(world.clean({ ioBufferBytes: sizeBytes })?.state, 'cleaned')
  assert.ok(world.log.sizeInBytes > sizeBytes)
  assert.deepEqual(world.offsets(), [...tombstones.keys()])
})

test('with a retention.ms of 0 only segments of the same time become one', () => {
  const segments = [0, 1, 1].map((timestampMs, at) => [{ ...keyed(`${at}`), timestampMs }])
  const world = new CleanedWorld(segments, { cleanupPolicy: ['compact', 'delete'], retentionMs: 0 })
  world.clean()
  assert.deepEqual(
    names(world, /\.log$/).map((name) => parseInt(name)),
    [0, 1, 3],
  )
})

test('a slice that waits for a worker reads nothing after an abort', () => {
  for (let turns = 0; ; turns++) {
    const world = threeSegments()
    assert.ok(turns < 100, 'the round does not end')
    if (world.clean({}, turns) !== undefined) break
    world.store.compaction.abort(world.log)
    world.volume.fault = (action, path) =>
      action === 'read' ? assert.fail(`${path} is read after ${turns} turns`) : undefined
    world.pass(0)
  }
})

test('an abort completes a swap that readers have seen, on the device', () => {
  const world = threeSegments()
  world.clean({}, 0)
  for (let turn = 0; world.log.segmentCount > 2; turn++) {
    assert.ok(turn < 100, 'the segments are not swapped')
    world.clock.advanceOne()
    world.disk.settle()
  }
  world.store.compaction.abort(world.log)
  world.losePower(new WorstCase())
  assert.deepEqual(names(world, /^0+[0-3]\.log(\.swap)?$/), ['00000000000000000000.log'])
})
