import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  follow,
  markerAt,
  offsetsOf,
  replicaWith,
  transactionalAt,
  warningsOf,
} from '../../test/placed-batches.ts'
import { FIRST } from '../../test/replica.ts'
import { BEING_REPAIRED } from '../index.ts'

const BATCH_BYTES = batchAt(0).length
/** The lowest byte of a batch's last offset delta. */
const DELTA = 26
const UNINDEXED = { indexIntervalBytes: 4096 }

test('a read in a gap of compaction begins at the next batch, also in the next segment', () => {
  for (const indexIntervalBytes of [1, 4096]) {
    const replica = replicaWith([batchesAt(1, 2, 5, 8), batchesAt(9)], {
      ...COMPACT,
      indexIntervalBytes,
    })
    const firstOffsets = [1, 2, 3, 4, 5, 6, 8, 9].map((at) => offsetsOf(replica.bytes(at))[0])
    replica.pass(0)
    assert.deepEqual([firstOffsets, replica.suspects.size], [[1, 2, 5, 5, 5, 8, 8, 9], 0])
  }
})

test('a last offset that has shrunk is not taken for a gap, in the middle or at the end', () => {
  const batches = [0, 2].map((offset) => batchAt(offset, { values: ['a', 'b'] }))
  for (const [index, batch] of batches.entries()) {
    const replica = replicaWith([batches, batchesAt(4)], { ...COMPACT, ...UNINDEXED })
    replica.volume.corrupt(`${FIRST}.log`, index * batch.length + DELTA, 1)
    assert.equal(replica.read(2 * index + 1), BEING_REPAIRED)
  }
})

test('damaged records hide neither the batches behind them nor those behind a later gap', () => {
  const replica = replicaWith([batchesAt(0, 1, 4), []], { ...COMPACT, ...UNINDEXED })
  replica.volume.corrupt(`${FIRST}.log`, FIELD.checksum)
  assert.deepEqual([offsetsOf(replica.bytes(1)), offsetsOf(replica.bytes(2))], [[1, 4], [4]])
})

test('a read is rejected at once if its batch claims an offset of the next segment', () => {
  const replica = replicaWith([batchesAt(0, 1), batchesAt(2)], { ...COMPACT, ...UNINDEXED })
  replica.volume.corrupt(`${FIRST}.log`, BATCH_BYTES + FIELD.offset, 1 ^ 2)
  assert.equal(replica.read(1), BEING_REPAIRED)
  replica.pass(0)
  assert.equal(replica.suspects.size, 1)
})

test('a truncation of a sound segment ends at its target, and warns of nothing', () => {
  for (const indexIntervalBytes of [1, 4096]) {
    for (let target = 0; target < 8; target++) {
      const replica = replicaWith([batchesAt(0, 1, 2, 4, 5, 7)], { ...COMPACT, indexIntervalBytes })
      replica.log.truncateTo(target)
      assert.equal(replica.log.logEndOffset, target)
      assert.deepEqual(warningsOf(replica), [])
    }
  }
})

test('a truncation keeps the sound batches below its target that precede a damaged header', () => {
  for (const [field, indexIntervalBytes, targets] of [
    [FIELD.offset, 4096, [1, 2, 3]],
    [FIELD.length, 4096, [1, 2, 3]],
    [FIELD.length, 1, [1, 2]],
  ] as const) {
    for (const target of targets) {
      const replica = replicaWith([batchesAt(0, 1, 2, 3), []], { indexIntervalBytes })
      replica.volume.corrupt(`${FIRST}.log`, 2 * BATCH_BYTES + field, 2 ^ 4)
      replica.log.truncateTo(target)
      assert.deepEqual(replica.file(), Buffer.concat(batchesAt(0, 1).slice(0, target)))
      assert.equal(replica.log.logEndOffset, Math.min(target, 2))
    }
  }
})

test('a checked read lists the aborted transactions of its batches, also if an index entry is too low', () => {
  const aborted = [1, 2, 3].flatMap((id) => [transactionalAt(2 * id, id), markerAt(2 * id + 1, id)])
  for (const isDamaged of [false, true]) {
    const replica = replicaWith([[...batchesAt(0, 1), ...aborted], []], { indexIntervalBytes: 1 })
    // The entry of offset 3 now says 2.
    if (isDamaged) replica.volume.corrupt(`${FIRST}.index`, 2 * 8 + 3, 1)
    const read = replica.log.read(0, 2 * BATCH_BYTES + transactionalAt(2, 1).length, {
      isolation: 'lastStable',
      minOneMessage: true,
    })
    assert.ok('records' in read)
    const producerIds = read.abortedTransactions?.map(({ producerId }) => producerId)
    assert.deepEqual(producerIds, isDamaged ? [1, 2, 3] : [1])
  }
})

test('a read in a gap at the end of a segment continues in the next one', () => {
  const replica = replicaWith([batchesAt(0, 5)], COMPACT)
  replica.log.truncateTo(3)
  replica.log.roll(1000)
  follow(replica.log, batchesAt(3))
  assert.deepEqual(offsetsOf(replica.restart().bytes(1)), [3])
})

test('a truncation warns of a damaged batch that begins at its target', () => {
  const replica = replicaWith([batchesAt(0, 1, 2), []], UNINDEXED)
  replica.volume.corrupt(`${FIRST}.log`, BATCH_BYTES + FIELD.offset, 1 ^ 2)
  replica.log.truncateTo(1)
  assert.match(warningsOf(replica).join(), /Truncating before a damaged batch.*"offset":1/)
})

test('a truncation leaves no gap where a last batch has moved to the end of its segment', () => {
  const replica = replicaWith([[batchAt(0), batchAt(1, { values: ['a', 'b'] })], []], UNINDEXED)
  replica.volume.corrupt(`${FIRST}.log`, BATCH_BYTES + FIELD.offset, 1 ^ 2)
  replica.log.truncateTo(2)
  assert.equal(replica.log.logEndOffset, 1)
})
