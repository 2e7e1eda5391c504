import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchBuilder } from '@samsa/protocol'
import { SharePartition } from '@samsa/share'
import { parseBatches } from './read-batches.ts'

/** What a fetch acquires of one batch with records at these offsets, as `first-last`. */
function acquire(offsets: readonly number[], lastOffset: number, value = Buffer.from('v')): string {
  const builder = new BatchBuilder({ baseOffset: 0, compression: 'zstd' })
  for (const offset of offsets) builder.appendAt(offset, 1, null, value)
  const batches = parseBatches(builder.build(lastOffset), Infinity, null)
  const partition = new SharePartition(0, [], () => ({
    maxRecordLocks: 2000,
    deliveryCountLimit: 5,
    lockDurationMs: 1000,
    mayRenew: true,
    deadLetterTopic: '',
  }))
  return partition
    .acquire(0, 'member', { maxRecords: 500, batchSize: 500, isExact: false }, 0, batches)
    .map((range) => `${range.firstOffset}-${range.lastOffset}`)
    .join()
}

test('a member gets the short gaps of a batch, and none of the long ones', () => {
  assert.equal(acquire([0, 2], 900), '0-900')
  assert.equal(acquire([0, 2], 2 ** 30), '0-2')
  assert.equal(acquire([0, 2 ** 29], 2 ** 30), '0-0')
  assert.equal(acquire([], 0), '')
})

test('of a sparse batch that is too large to decode, it gets only as many offsets as it wants', () => {
  assert.equal(acquire([0], 2 ** 30, Buffer.alloc(9 * 1024 * 1024)), '0-499')
})
