import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes, readBatches, RecordBatch, Rejection } from '@samsa/protocol'
import { Prng } from '@samsa/stdx'
import { LogWorld } from '../../test/log-world.ts'
import { FIRST, Replica } from '../../test/replica.ts'
import { SteppedWorld, transactionOf } from '../../test/stepped-world.ts'
import { BEING_REPAIRED } from '../index.ts'
import type { PartitionLog, ReadOptions } from '../index.ts'

function read(
  log: PartitionLog,
  offset: number,
  maxBytes: number,
  options: Partial<ReadOptions> = {},
): Uint8Array {
  const outcome = log.read(offset, maxBytes, {
    isolation: 'logEnd',
    minOneMessage: false,
    ...options,
  })
  assert.ok('records' in outcome)
  return outcome.records.bytes()
}

const baseOffsetsOf = (bytes: Uint8Array): number[] =>
  Array.from(readBatches(bytes), ({ baseOffset }) => baseOffset)

test('a search finds what a look at every record finds, from each offset and for each time', () => {
  for (let seed = 0; seed < 12; seed++) {
    const prng = new Prng(seed)
    const world = new SteppedWorld({ indexIntervalBytes: 100 })
    const records: { offset: number; timestampMs: number; leaderEpoch: number }[] = []
    for (let leaderEpoch = 0; leaderEpoch < 6; leaderEpoch++) {
      const times = Array.from({ length: prng.between(1, 3) }, () => prng.below(8))
      world.append({ values: times.map(String), timestampMs: times }, leaderEpoch)
      for (const timestampMs of times)
        records.push({ offset: records.length, timestampMs, leaderEpoch })
      if (prng.chance(0.3)) world.roll()
    }
    for (let from = 0; from <= records.length; from++) {
      const firstAt = (timeMs: number): object | undefined =>
        records.slice(from).find(({ timestampMs }) => timestampMs >= timeMs)
      const latestMs = Math.max(...records.slice(from).map(({ timestampMs }) => timestampMs))
      const message = `seed ${seed}, from ${from}`
      assert.deepEqual(world.log.search('latest', from), firstAt(latestMs), message)
      for (let timeMs = 0; timeMs <= 8; timeMs++)
        assert.deepEqual(world.log.search(timeMs, from), firstAt(timeMs), `${message}, ${timeMs}`)
    }
  }
})

test('with log-append time a search goes by the time of the append', () => {
  const world = new SteppedWorld({ messageTimestampType: 'LogAppendTime' })
  world.append({ timestampMs: 5 })
  const timestampMs = world.clock.timeMs
  assert.deepEqual(world.log.search(1000), { offset: 0, timestampMs, leaderEpoch: 0 })
})

test('a search that meets a damaged header is rejected, and starts the repair, if any', () => {
  const searches = [
    (log: PartitionLog) => log.search(1003),
    (log: PartitionLog) => log.search('latest', 7),
  ]
  for (const search of searches) {
    const replica = new Replica(4, { indexIntervalBytes: 4096 })
    replica.log.truncateTo(8)
    replica.volume.corrupt(`${FIRST}.log`, replica.file().length / 4 + 8)
    assert.equal(search(replica.log), BEING_REPAIRED)
    replica.pass(0)
    assert.equal(replica.suspects.size, 1)
  }
  const world = new LogWorld()
  for (const timestampMs of [1, 2]) world.append({ values: ['value'], timestampMs })
  world.volume.corrupt(`${FIRST}.log`, 8)
  assert.deepEqual(world.log.search(2), new Rejection('CORRUPT_MESSAGE'))
})

test('a read ends with the batch that reaches its last offset, and never passes its bound', () => {
  const world = new SteppedWorld()
  for (let count = 0; count < 4; count++) world.append({ values: ['a', 'b'] })
  world.log.updateHighWatermark(6)
  for (let offset = 0; offset < 6; offset++) {
    for (let lastOffset = 0; lastOffset < 9; lastOffset++) {
      const bytes = read(world.log, offset, 1000, { isolation: 'highWatermark', lastOffset })
      const expected = [0, 2, 4].filter(
        (base) => base + 1 >= offset && base <= Math.max(offset, lastOffset),
      )
      assert.deepEqual(baseOffsetsOf(bytes), expected, `${offset} to ${lastOffset}`)
    }
  }
})

test('a first batch beyond the limit of a read comes whole or not at all, checked or not', () => {
  for (const { log } of [new Replica(), new Replica().restart()]) {
    const { length } = read(log, 0, 0, { minOneMessage: true })
    const lengths = [0, length - 1, length].map((maxBytes) => read(log, 0, maxBytes).length)
    assert.deepEqual(lengths, [0, 0, length])
    assert.ok(length > 0)
  }
})

test('a read returns nothing of a batch that its bound cuts, and reports no damage for it', () => {
  for (const replica of [new Replica(), new Replica().restart()]) {
    replica.log.updateHighWatermark(3)
    const options = { isolation: 'highWatermark', minOneMessage: true } as const
    assert.equal(read(replica.log, 2, 1000, options).length, 0)
    assert.equal(replica.suspects.size, 0)
  }
})

test('a read may end early from 256 KiB on, unless its first batch would be left out', () => {
  const world = new SteppedWorld({ indexIntervalBytes: 1 })
  const limit = 256 * 1024
  for (const length of [100, limit + 100, 1]) world.append({ values: ['x'.repeat(length)] })
  const lengthOf = (offset: number, maxBytes: number): number =>
    read(world.log, offset, maxBytes, { mayEndEarly: true, minOneMessage: true }).length
  assert.deepEqual(
    [lengthOf(0, limit - 1), lengthOf(0, limit), lengthOf(1, limit)],
    [limit - 1, lengthOf(0, 1), lengthOf(1, 1)],
  )
})

test('a read lists the aborted transactions of its range, not those of the whole segment', () => {
  const replica = new Replica(0, { indexIntervalBytes: 1 })
  const world = new SteppedWorld({ indexIntervalBytes: 1 })
  for (const producerId of [1, 2, 3]) {
    world.append(transactionOf(producerId))
    world.abort(producerId)
  }
  replica.log.truncateTo(0)
  assert.equal(replica.log.appendAsFollower(read(world.log, 0, 1000), 0, 0).errorCode, 0)
  for (const log of [world.log, replica.restart().log]) {
    log.updateHighWatermark(6)
    const outcome = log.read(2, 1, { isolation: 'lastStable', minOneMessage: true })
    assert.deepEqual('records' in outcome && outcome.abortedTransactions, [
      { producerId: 2, firstOffset: 2 },
    ])
  }
})

test('a read outside the log is rejected, and one at its end is empty', () => {
  const { log } = new Replica()
  log.deleteRecordsBefore(2)
  const errors = [1, 2, 10, 11].map(
    (offset) => log.read(offset, 1000, { isolation: 'logEnd', minOneMessage: true }).errorCode,
  )
  assert.deepEqual(errors, [errorCodes.OFFSET_OUT_OF_RANGE, 0, 0, errorCodes.OFFSET_OUT_OF_RANGE])
  assert.deepEqual(
    [log.isInEarlierSegment(2, 7), log.isInEarlierSegment(7, 8), log.isInEarlierSegment(8, 2)],
    [false, true, false],
  )
})

test('a read without room for a batch does not use the disk', () => {
  const replica = new Replica().restart()
  replica.volume.fault = () => 'EIO'
  assert.equal(read(replica.log, 4, 0).length, 0)
})

test('a checked read in a gap at the end of a segment continues in the next segment', () => {
  const replica = new Replica(1, { cleanupPolicy: ['compact'], segmentBytes: 100 })
  const batch = replica.bytes(0)
  new RecordBatch(batch).setBaseOffset(9)
  new RecordBatch(batch).setPartitionLeaderEpoch(1)
  replica.log.appendAsFollower(batch, 1, 0)
  assert.deepEqual(baseOffsetsOf(replica.restart().bytes(5)), [9])
})
