import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import * as fc from 'fast-check'
import { PartitionOffsets } from './partition-offsets.ts'
import type { CommittedOffset } from './partition-offsets.ts'

const committed = fc.record<CommittedOffset>(
  {
    recordOffset: fc.maxSafeNat(),
    offset: fc.maxSafeInteger(),
    leaderEpoch: fc.integer(),
    metadata: fc.constantFrom('', 'a', 'b'),
    commitTimestampMs: fc.maxSafeInteger(),
    expireTimestampMs: fc.option(fc.maxSafeNat(), { nil: undefined, freq: 2 }),
    topicId: fc.constantFrom(ZERO_UUID, 'old', 'new'),
  },
  { noNullPrototype: true },
)
const step = fc.tuple(fc.oneof(fc.nat(4), fc.nat()), fc.option(committed))

test('the offsets of a topic equal a map with sorted keys', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const offsets = new PartitionOffsets('old')
      const model = new Map<number, CommittedOffset>()
      for (const [partition, value] of steps) {
        if (value === null) assert.equal(offsets.delete(partition), model.delete(partition))
        else for (const changed of [offsets, model]) changed.set(partition, value)
        assert.deepEqual(offsets.get(partition), model.get(partition))
        assert.equal(offsets.size, model.size)
      }
      assert.deepEqual(
        offsets.entries(),
        [...model].sort(([a], [b]) => a - b),
      )
    }),
  )
})

test('an offset expires by its own time if it has one, and else by its commit', () => {
  const offsets = new PartitionOffsets('old')
  const base = { recordOffset: 0, offset: 0, leaderEpoch: 0, metadata: '', topicId: 'old' }
  const times = [[10], [11], [10, 21], [11, 20]] as const
  for (const [partition, [commitTimestampMs, expireTimestampMs]] of times.entries())
    offsets.set(partition, { ...base, commitTimestampMs, expireTimestampMs })
  assert.deepEqual(offsets.expired(10, 20), [0, 3])
  assert.deepEqual(offsets.expired(-Infinity, 21), [2, 3])
})
