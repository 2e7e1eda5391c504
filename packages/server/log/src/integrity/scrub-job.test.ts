import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  MEBIBYTE,
  positionOf,
  replicaWith,
  sizedBatchAt,
  SOUND,
  sparseReplica,
} from '../../test/placed-batches.ts'
import { FIRST, FOLDER } from '../../test/replica.ts'
import type { Replica } from '../../test/replica.ts'
import { LARGE_BATCH_BYTES } from './batch-sequence.ts'

const BATCH_BYTES = batchAt(0).length

/** What a scan finds, as `fault firstOffset-nextOffset`. */
function found(replica: Replica): string[] | undefined {
  return replica
    .examine()
    ?.damage.map(({ fault, firstOffset, nextOffset }) => `${fault} ${firstOffset}-${nextOffset}`)
}

function corrupt({ volume }: Replica, position: number, mask = 0x40): void {
  volume.corrupt(`${FIRST}.log`, position, mask)
}

test('a scan names the damaged field, and the range is exactly its batch', () => {
  const batches = [batchAt(0), sizedBatchAt(1), batchAt(2), sizedBatchAt(3)]
  const replica = replicaWith([batches, [batchAt(4)]])
  assert.deepEqual(replica.examine(), SOUND)
  for (const [fault, field] of Object.entries(FIELD)) {
    for (const index of batches.keys()) {
      const [position, end] = [positionOf(batches, index), positionOf(batches, index + 1)]
      corrupt(replica, position + field)
      assert.deepEqual(replica.examine()?.damage, [
        { fault, position, end, firstOffset: index, nextOffset: index + 1, isLost: false },
      ])
      corrupt(replica, position + field)
    }
  }
})

test('a sound batch between two damaged ones is kept if a neighbour confirms its offset', () => {
  for (const [first, second, expected] of [
    [FIELD.checksum, FIELD.offset, ['checksum 0-1', 'offset 2-3']],
    [FIELD.length, FIELD.checksum, ['length 0-1', 'checksum 2-3']],
    [FIELD.length, FIELD.offset, ['length 0-3']],
  ] as const) {
    const replica = replicaWith([batchesAt(0, 1, 2, 3), []])
    corrupt(replica, first)
    corrupt(replica, 2 * BATCH_BYTES + second)
    assert.deepEqual(found(replica), expected)
  }
})

test('a batch with the offset of the damaged one before it does not end the range', () => {
  const replica = replicaWith([batchesAt(0, 1, 2), []], COMPACT)
  corrupt(replica, FIELD.checksum)
  corrupt(replica, BATCH_BYTES + FIELD.offset, 1)
  assert.deepEqual(found(replica), ['checksum 0-2'])
})

test('of two batches that overlap behind a gap both count as damaged', () => {
  for (const [grownBy, expected] of [
    [1, []],
    [4, ['overlap 1-9']],
  ] as const) {
    const replica = replicaWith([batchesAt(0, 2, 6, 9), []], COMPACT)
    corrupt(replica, BATCH_BYTES + FIELD.offset, grownBy)
    assert.deepEqual(found(replica), expected)
  }
})

test('a batch behind a gap is not confirmed by an offset of the next segment', () => {
  const replica = replicaWith([batchesAt(0, 2, 3), []], COMPACT)
  corrupt(replica, 2 * BATCH_BYTES + FIELD.offset, 3 ^ 4)
  assert.deepEqual(found(replica), ['overlap 1-4'])
})

test('a file that ends within a batch lacks the rest of its offsets', () => {
  for (const [leftBytes, fault] of [
    [RECORD_BATCH_OVERHEAD - 1, 'missing'],
    [RECORD_BATCH_OVERHEAD, 'length'],
  ] as const) {
    const replica = replicaWith([batchesAt(0, 1, 2), []])
    replica.close(1)
    replica.disk.writeFile(`${FIRST}.log`, replica.file().subarray(0, BATCH_BYTES + leftBytes))
    assert.deepEqual(found(replica.reopen()), [`${fault} 1-3`])
  }
})

test('a gap in a log that is not compacted is real if four batches confirm it', () => {
  for (const [witnesses, expected] of [
    [3, ['offset 1-6', 'checksum 8-9']],
    [4, ['checksum 9-10']],
  ] as const) {
    const replica = replicaWith([batchesAt(0, 5, 6, 7, 8, 9), []])
    corrupt(replica, (1 + witnesses) * BATCH_BYTES + FIELD.checksum)
    assert.deepEqual(found(replica), expected)
  }
})

test('the checkpoint of epochs is wrong if four batches, or all up to the next segment, say so', () => {
  for (const [count, loweredIndex, isDisproved] of [
    [2, undefined, true],
    [5, 4, true],
    [5, 3, false],
  ] as const) {
    const batches = Array.from({ length: count }, (_, offset) => batchAt(offset, {}, 3))
    const replica = replicaWith([batches, [batchAt(count, {}, 3), batchAt(count + 1, {}, 4)]])
    replica.close(1)
    replica.disk.writeFile(`${FOLDER}/leader-epoch-checkpoint`, Buffer.from('0\n1\n1 0\n'))
    if (loweredIndex !== undefined) corrupt(replica, loweredIndex * BATCH_BYTES + FIELD.epoch, 1)
    assert.deepEqual(found(replica.reopen()), isDisproved ? [] : [`epoch 0-${count}`])
  }
})

test('a scan goes in slices of 8 MiB, and waits between them as long as it is told', () => {
  const replica = sparseReplica([8 * MEBIBYTE, 100])
  const events: unknown[] = []
  const pace = (bytes: number): number => {
    events.push(bytes)
    return 50
  }
  replica.segment.scan(pace, (result) => void events.push(result))
  replica.pass(49)
  assert.deepEqual(events, [8 * MEBIBYTE])
  replica.pass(1)
  assert.deepEqual(events, [8 * MEBIBYTE, 100, SOUND])
})

test('the length of a batch above 16 MiB must be confirmed by the next header or the end of the file', () => {
  for (const [sizes, expected] of [
    [[LARGE_BATCH_BYTES, 100], ['magic 1-2']],
    [[LARGE_BATCH_BYTES + 1, 100], ['length 0-2']],
    [[LARGE_BATCH_BYTES + 1], []],
  ] as const) {
    const replica = sparseReplica(sizes)
    if (sizes.length > 1) corrupt(replica, sizes[0] + FIELD.magic)
    const isReadable = 'records' in replica.read(0)
    assert.deepEqual([isReadable, found(replica)], [expected[0] !== 'length 0-2', expected])
  }
  const sound = sparseReplica([LARGE_BATCH_BYTES + 1, 100])
  assert.deepEqual(['records' in sound.read(0), found(sound)], [true, []])
})

test('a last batch whose offset has grown to the next segment is found in a compacted log', () => {
  const replica = replicaWith([batchesAt(0, 2), []], COMPACT)
  corrupt(replica, BATCH_BYTES + FIELD.offset, 2 ^ 3)
  assert.deepEqual(found(replica), ['offset 1-3'])
})

test('the batch behind a damaged length is found although its leader epoch looks like a magic byte', () => {
  const replica = replicaWith([[0, 1, 2].map((offset) => batchAt(offset, {}, 2)), []])
  corrupt(replica, FIELD.length)
  assert.deepEqual(found(replica), ['length 0-1'])
})
