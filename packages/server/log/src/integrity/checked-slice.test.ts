import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  follow,
  MEBIBYTE,
  replicaWith,
  sparseReplica,
} from '../../test/placed-batches.ts'
import { FIRST } from '../../test/replica.ts'
import type { Replica } from '../../test/replica.ts'
import type { RecordsSlice } from '../index.ts'

const BATCHES = batchesAt(0, 1, 2)
const BATCH_BYTES = batchAt(0).length

function sliceOf(replica: Replica, offset: number, maxBytes?: number): RecordsSlice {
  const read = replica.read(offset, maxBytes)
  assert.ok('records' in read)
  return read.records
}

/** Each returns the count of bytes that it has put into the buffer, from its fourth byte on. */
const COPIES: Record<string, (replica: Replica, slice: RecordsSlice, into: Buffer) => number> = {
  'a copy': (_replica, slice, into) => slice.copyTo(into, 3),
  'a cold read': (replica, slice, into) => replica.wait((done) => slice.readCold(into, 3, done)),
}

for (const [name, copy] of Object.entries(COPIES)) {
  test(`${name} ends before the first damaged batch, and reports it if it begins there`, () => {
    for (const sound of [3, 2, 1, 0]) {
      const replica = replicaWith([BATCHES, []])
      if (sound < 3) replica.volume.corrupt(`${FIRST}.log`, sound * BATCH_BYTES + FIELD.checksum)
      const into = Buffer.alloc(1000)
      const count = copy(replica, sliceOf(replica, 0), into)
      replica.pass(0)
      assert.deepEqual(into.subarray(3, 3 + count), Buffer.concat(BATCHES.slice(0, sound)))
      assert.equal(replica.suspects.size, sound === 0 ? 1 : 0)
    }
  })

  test(`${name} returns nothing and reports nothing after a truncation`, () => {
    const replica = replicaWith([BATCHES, []])
    const slice = sliceOf(replica, 1)
    replica.log.truncateTo(0)
    follow(replica.log, [batchAt(0, { values: ['longer'] }), batchAt(1)])
    assert.equal(copy(replica, slice, Buffer.alloc(1000)), 0)
    replica.pass(0)
    assert.equal(replica.suspects.size, 0)
  })

  test(`${name} returns -1 if the disk fails`, () => {
    const replica = replicaWith([BATCHES, []])
    const slice = sliceOf(replica, 0)
    replica.volume.fault = () => 'EIO'
    assert.equal(copy(replica, slice, Buffer.alloc(1000)), -1)
    assert.deepEqual(replica.failures, ['/data EIO'])
  })

  test(`${name} reports a file that another program has emptied`, () => {
    const replica = replicaWith([BATCHES, []])
    const slice = sliceOf(replica, 0)
    replica.disk.writeFile(`${FIRST}.log`, new Uint8Array(0))
    assert.equal(copy(replica, slice, Buffer.alloc(1000)), 0)
    replica.pass(0)
    assert.equal(replica.suspects.size, 1)
  })
}

test('a checked read of 64 KiB or more is left to the thread pool, even if it is cached', () => {
  const replica = sparseReplica([100, 64 * 1024])
  replica.bytes(0)
  for (const file of replica.disk.openFiles) Object.assign(file, { isCached: () => true })
  assert.deepEqual(
    [64 * 1024 - 1, 64 * 1024].map((maxBytes) => sliceOf(replica, 0, maxBytes).hot),
    [true, false],
  )
})

test('a cold read checks a mebibyte per turn, and stops at a truncation between two turns', () => {
  const replica = sparseReplica([MEBIBYTE / 2, MEBIBYTE / 2, MEBIBYTE / 2])
  const counts: number[] = []
  const into = Buffer.alloc(2 * MEBIBYTE)
  const start = (): void => {
    sliceOf(replica, 0, into.length).readCold(into, 0, (count) => void counts.push(count))
    replica.disk.settle()
  }
  start()
  assert.deepEqual(counts, [])
  replica.clock.advanceOne()
  start()
  replica.log.truncateTo(2)
  replica.pass(0)
  assert.deepEqual(counts, [1.5 * MEBIBYTE, MEBIBYTE])
})

test('behind a gap a batch is returned only if the next one confirms its offset, wherever the read ends', () => {
  for (const grownBy of [0, 4]) {
    const replica = replicaWith([batchesAt(0, 2, 6, 9), []], COMPACT)
    replica.volume.corrupt(`${FIRST}.log`, BATCH_BYTES + FIELD.offset, grownBy)
    for (const extraBytes of [0, 7, 8, 9])
      assert.equal(
        replica.bytes(0, 2 * BATCH_BYTES + extraBytes).length,
        (grownBy === 0 ? 2 : 1) * BATCH_BYTES,
      )
  }
})

test('a read returns its batches although the header behind them cannot be read', () => {
  const replica = replicaWith([batchesAt(0, 2, 6), []], COMPACT)
  const slice = sliceOf(replica, 0, 2 * BATCH_BYTES)
  let reads = 0
  replica.volume.fault = (action) => (action === 'read' && ++reads > 1 ? 'EIO' : undefined)
  assert.deepEqual([slice.bytes().length, reads], [2 * BATCH_BYTES, 2])
})
