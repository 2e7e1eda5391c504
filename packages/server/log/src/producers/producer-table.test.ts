import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { ProducerEntry } from './producer-entry.ts'
import type { BatchMetadata } from './producer-entry.ts'
import { ProducerTable } from './producer-table.ts'

const MAX_INT = 2 ** 31 - 1
const batch = fc.record(
  {
    lastSequence: fc.oneof(fc.nat(5), fc.nat()),
    lastOffset: fc.maxSafeNat(),
    offsetDelta: fc.nat(3),
    timestampMs: fc.maxSafeInteger(),
  },
  { noNullPrototype: true },
)
const append = fc.record({
  producerId: fc.constantFrom(0, 1, Number.MAX_SAFE_INTEGER),
  producerEpoch: fc.constantFrom(0, 0, 0, 0, 0, 0, -1, 32_767, -32_768),
  coordinatorEpoch: fc.integer(),
  lastTimestampMs: fc.maxSafeInteger(),
  transactionStart: fc.oneof(fc.constant(-1), fc.maxSafeNat()),
  batches: fc.array(batch, { maxLength: 7 }),
})

test('the table equals a map of producers, each with the last five batches of its epoch', async () => {
  await fc.assert(
    fc.property(fc.array(append, { maxLength: 20 }), (appends) => {
      const table = new ProducerTable()
      const model = new Map<number, { producerEpoch: number; batches: BatchMetadata[] }>()
      for (const { batches, ...fields } of appends) {
        const { producerId, producerEpoch } = fields
        const next = new ProducerEntry(producerId)
        for (const added of batches) next.addBatch(producerEpoch, added)
        table.merge(Object.assign(next, fields))
        const before = model.get(producerId)
        const all = [...(before?.producerEpoch === producerEpoch ? before.batches : []), ...batches]
        model.set(producerId, { producerEpoch, batches: all })

        const expected = Object.assign(new ProducerEntry(producerId), fields)
        expected.batches = all.slice(-1)
        assert.deepEqual(table.get(producerId), expected)
        for (const { lastSequence, offsetDelta } of all) {
          const first = (lastSequence - offsetDelta) & MAX_INT
          assert.deepEqual(
            table.findDuplicate(producerId, producerEpoch, first, lastSequence),
            all
              .slice(-5)
              .find(
                (kept) => kept.lastSequence === lastSequence && kept.offsetDelta === offsetDelta,
              ),
          )
          assert.equal(table.findDuplicate(producerId, 1, first, lastSequence), undefined)
        }
      }
      assert.deepEqual(
        Array.from(table.values(), (entry) => entry.producerId),
        [...model.keys()].sort((a, b) => a - b),
      )
    }),
  )
})

test('idle producers are removed in steps, except those in a transaction', () => {
  const table = new ProducerTable()
  for (let id = 0; id < 100; id++) {
    const transactionStart = id === 7 ? 0 : -1
    table.merge(Object.assign(new ProducerEntry(id), { lastTimestampMs: id, transactionStart }))
  }
  assert.equal(table.removeIdle(97, -Infinity, 60), 59)
  assert.equal(table.size, 41)
  assert.equal(table.removeIdle(97, 59, 60), undefined)
  assert.deepEqual([...table.keys()], [7, 98, 99])
})
