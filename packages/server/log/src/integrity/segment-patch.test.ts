import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { WorstCase } from '../../test/log-world.ts'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  follow,
  markerAt,
  MEBIBYTE,
  offsetsOf,
  positionOf,
  replicaWith,
  sizedBatchAt,
  sparseReplica,
  transactionalAt,
} from '../../test/placed-batches.ts'
import { FIRST } from '../../test/replica.ts'
import type { Replica } from '../../test/replica.ts'
import { BEING_REPAIRED } from '../index.ts'
import type { LogConfig } from '../index.ts'
import type { Patch } from './integrity-api.ts'

/** A replica whose closed segment has these batches, of which some are damaged, and its patch. */
function patching(
  batches: readonly Buffer[],
  damagedIndexes: readonly number[],
  config: Partial<LogConfig> = {},
): { replica: Replica; patch: Patch } {
  const replica = replicaWith([batches, []], { indexIntervalBytes: 1, ...config })
  for (const index of damagedIndexes)
    replica.volume.corrupt(`${FIRST}.log`, positionOf(batches, index) + FIELD.checksum)
  return { replica, patch: replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail()) }
}

const take = (patch: Patch, ...batches: Buffer[]): boolean =>
  patch.take({ records: Buffer.concat(batches) })

const commit = (replica: Replica): boolean => replica.wait((done) => replica.segment.commit(done))

const rangesOf = ({ segment }: Replica): number[][] =>
  segment.damage.map(({ firstOffset, nextOffset }) => [firstOffset, nextOffset])

test('each batch of a copy can be read at once, and the patch asks for the next one', () => {
  const batches = batchesAt(0, 1, 2, 3, 4)
  const { replica, patch } = patching(batches, [1, 2, 3])
  for (const offset of [1, 2, 3]) {
    assert.deepEqual([patch.wantedOffset, replica.read(offset)], [offset, BEING_REPAIRED])
    assert.ok(!take(patch, batchAt(offset - 1)))
    assert.ok(take(patch, batchAt(offset - 1), batchAt(offset)))
    assert.deepEqual(replica.bytes(offset, 1), batchAt(offset))
  }
  assert.deepEqual(
    [patch.wantedOffset, take(patch, ...batches), rangesOf(replica)],
    [undefined, false, []],
  )
})

test('a commit makes a repair survive a loss of power, in place and by a new file', () => {
  for (const copy of [batchAt(1), sizedBatchAt(1)]) {
    const { replica, patch } = patching(batchesAt(0, 1, 2), [1], COMPACT)
    assert.ok(take(patch, copy) && commit(replica))
    replica.losePower(new WorstCase())
    assert.deepEqual(replica.file(), Buffer.concat([batchAt(0), copy, batchAt(2)]))
  }
})

test('without compaction a copy of another size is rejected, and the next copy is taken', () => {
  const batches = batchesAt(0, 1, 2)
  for (const difference of [-1, 1]) {
    const { replica, patch } = patching(batches, [0])
    assert.ok(!take(patch, sizedBatchAt(0, batchAt(0).length + difference)))
    assert.ok(take(patch, ...batches) && commit(replica))
    assert.deepEqual(replica.file(), Buffer.concat(batches))
  }
})

test('a batch that reaches over either end of the damaged range is rejected', () => {
  const { patch } = patching(batchesAt(0, 1, 2), [1], COMPACT)
  for (const offset of [0, 1]) assert.ok(!take(patch, batchAt(offset, { values: ['a', 'b'] })))
})

test('a batch behind a gap is rejected if the next header of the copy contradicts its offset', () => {
  const { patch } = patching(batchesAt(0, 1, 5), [1], COMPACT)
  assert.ok(!take(patch, batchAt(3), batchAt(3).subarray(0, 8)))
  assert.ok(take(patch, batchAt(3), batchAt(4).subarray(0, 8)))
})

test('a compacted segment gets the batches that the copy has in the range, however many', () => {
  for (const inRange of [[], [2], [2, 3], [1, 2, 3], [1, 2, 3, 4]]) {
    for (const isInPieces of [false, true]) {
      const { replica, patch } = patching(batchesAt(0, 2, 4, 5, 6), [1, 2], COMPACT)
      const copy = batchesAt(...inRange, 5)
      if (isInPieces) for (const batch of copy) take(patch, batch)
      else take(patch, ...copy)
      assert.ok(commit(replica))
      const expected = batchesAt(0, ...inRange, 5, 6)
      assert.deepEqual(replica.file(), Buffer.concat(expected))
      assert.deepEqual(replica.bytes(5), Buffer.concat(expected.slice(-2)))
      assert.deepEqual(replica.examine()?.damage, [])
    }
  }
})

test('the index keeps the entries of all batches outside of a splice, except one at the start', () => {
  const entriesOf = (replica: Replica): number[] => {
    const index = replica.file('.index')
    return Array.from({ length: index.length / 8 }, (_, at) => index.readInt32BE(8 * at))
  }
  for (const [damaged, indexed] of [
    [0, [2, 3]],
    [1, [2, 3]],
    [2, [1, 3]],
  ] as const) {
    const { replica, patch } = patching(batchesAt(0, 1, 2, 3), [damaged], COMPACT)
    assert.ok(take(patch, batchAt(damaged + 1)) && commit(replica))
    assert.deepEqual(entriesOf(replica), indexed)
    assert.equal(replica.examine()?.damagedIndexes.includes('.index'), false)
  }
})

test('the rest of a range that was repaired in part stays damaged, and is no gap of compaction', () => {
  const roomBytes = 2 * batchAt(0).length
  for (const leftBytes of [-1, 0, 60, 61, 62]) {
    const { replica, patch } = patching(batchesAt(0, 1, 2, 3), [1, 2], COMPACT)
    const copy = sizedBatchAt(1, roomBytes - leftBytes)
    assert.ok(take(patch, copy))
    const isInPlace = replica.bytes(1).equals(copy)
    assert.equal(isInPlace, leftBytes >= RECORD_BATCH_OVERHEAD)
    assert.ok(commit(replica))
    replica.restart().examine()
    assert.deepEqual([rangesOf(replica), offsetsOf(replica.bytes(0))], [[[2, 3]], [0, 1]])
  }
})

test('a repair in part keeps the rest of the range, even if that is only a batch without records', () => {
  const batches = [batchAt(0), sizedBatchAt(1), batchAt(2)]
  const { replica, patch } = patching(batches, [0, 1])
  replica.volume.corrupt(`${FIRST}.log`, positionOf(batches, 1) + FIELD.checksum)
  assert.ok(take(patch, batchAt(0)))
  assert.deepEqual(replica.file(), Buffer.concat(batches))
})

test('a range that begins below the log start offset is repaired from there on', () => {
  const { replica } = patching(batchesAt(0, 1, 2, 3), [0, 1])
  replica.log.deleteRecordsBefore(1)
  const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
  assert.equal(patch.wantedOffset, 1)
  assert.ok(take(patch, ...batchesAt(1, 2)) && commit(replica))
  assert.deepEqual(replica.examine()?.damage, [])
  assert.deepEqual(offsetsOf(replica.bytes(1)), [1, 2, 3])
})

test('a header is restored without a copy if its batch has at most two mebibytes', () => {
  for (const sizeBytes of [RECORD_BATCH_OVERHEAD, 2 * MEBIBYTE, 2 * MEBIBYTE + 1]) {
    const replica = sparseReplica([sizeBytes, 100])
    replica.volume.corrupt(`${FIRST}.log`, FIELD.magic)
    const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
    assert.equal(patch.wantedOffset, sizeBytes > 2 * MEBIBYTE ? 0 : undefined)
    assert.equal(replica.segment.damage.length, sizeBytes > 2 * MEBIBYTE ? 1 : 0)
  }
})

test('a patch wants no more copies once it holds more than 64 MiB', () => {
  const { patch } = patching(batchesAt(0, 1, 99), [1], COMPACT)
  const records = sizedBatchAt(0, 2 * MEBIBYTE)
  for (let offset = 1; offset <= 33; offset++) {
    records[FIELD.offset] = offset
    assert.ok(patch.take({ records }))
  }
  assert.equal(patch.wantedOffset, undefined)
})

test('a copy does not bring back the records of an aborted transaction that compaction has removed', () => {
  const copy = [
    transactionalAt(1, 1),
    transactionalAt(2, 2),
    transactionalAt(3, 1),
    markerAt(4, 1),
    transactionalAt(5, 1),
    markerAt(6, 1, 'COMMIT'),
    transactionalAt(7, 1),
    markerAt(8, 1),
    markerAt(9, 2),
  ]
  const own = [batchAt(0), transactionalAt(2, 2), markerAt(9, 2), batchAt(10)]
  const { replica, patch } = patching(own, [1, 2], COMPACT)
  const abortedTransactions = [
    { producerId: 1, firstOffset: 1 },
    { producerId: 2, firstOffset: 2 },
    { producerId: 1, firstOffset: 7 },
  ]
  assert.ok(patch.take({ records: Buffer.concat(copy), abortedTransactions }) && commit(replica))
  assert.deepEqual(offsetsOf(replica.bytes(0)), [0, 2, 4, 5, 6, 8, 9, 10])
})

test('only the abort markers of the range are restored, with the epoch of their offset', () => {
  const own = [
    ...[1, 2, 3, 4].map((producerId) => transactionalAt(producerId - 1, producerId)),
    markerAt(4, 1),
    markerAt(5, 2, 'ABORT', 1),
    markerAt(6, 3, 'ABORT', 1),
    markerAt(7, 4, 'ABORT', 1),
  ]
  for (const copied of [own.slice(6), own.slice(7)]) {
    const { replica, patch } = patching(own, [5, 6], COMPACT)
    assert.ok(take(patch, ...copied) && commit(replica))
    assert.deepEqual(replica.examine()?.damage, [])
    assert.deepEqual(offsetsOf(replica.bytes(4)), [4, 5, 6, 7])
    assert.ok(replica.file().includes(Buffer.concat(copied)))
  }
})

test('an abort marker behind the range is not added again if the copy lacks it', () => {
  const own = [transactionalAt(0, 1), batchAt(1), markerAt(2, 1), batchAt(3)]
  const { replica, patch } = patching(own, [1], COMPACT)
  assert.ok(take(patch, batchAt(3)) && commit(replica))
  assert.deepEqual(replica.file(), Buffer.concat(own.toSpliced(1, 1)))
})

test('the last range of a file gets the size of its copy, and grows in place', () => {
  for (const sizeBytes of [80, 120]) {
    const { replica, patch } = patching([batchAt(0), sizedBatchAt(1, 100)], [1])
    const copy = sizedBatchAt(1, sizeBytes)
    assert.ok(take(patch, copy))
    assert.equal(replica.bytes(1).equals(copy), sizeBytes > 100)
    assert.ok(commit(replica))
    assert.deepEqual(replica.file(), Buffer.concat([batchAt(0), copy]))
  }
})

test('a truncation finds the batches of a copy that has the size of the range but other positions', () => {
  const replica = replicaWith([[]], COMPACT)
  follow(replica.log, [sizedBatchAt(0, 100), sizedBatchAt(1, 200), batchAt(2)])
  replica.log.roll(1000)
  for (const position of [0, 100]) replica.volume.corrupt(`${FIRST}.log`, position + FIELD.checksum)
  assert.ok(replica.heal(replicaWith([[sizedBatchAt(0, 200), sizedBatchAt(1, 100)]], COMPACT)))
  replica.log.truncateTo(1)
  assert.deepEqual(replica.file(), sizedBatchAt(0, 200))
})
