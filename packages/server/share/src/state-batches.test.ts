import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { combineBatches } from './state-batches.ts'
import type { StateBatch } from './state-batches.ts'

const rankOf = ({ deliveryCount, deliveryState }: StateBatch): number =>
  deliveryCount * 10 + deliveryState

test('combined batches have the highest delivery count and state of each offset, once', async () => {
  const batch = fc.record({
    firstOffset: fc.nat(20),
    lastOffset: fc.nat(30),
    deliveryState: fc.nat(4),
    deliveryCount: fc.nat(2),
  })
  const property = fc.property(
    fc.array(batch),
    fc.integer({ min: -1, max: 15 }),
    (batches, startOffset) => {
      const combined = combineBatches(batches, startOffset)
      for (let offset = 0; offset <= 30; offset++) {
        const ranks = (all: StateBatch[]): number[] =>
          all
            .filter(
              (candidate) => candidate.firstOffset <= offset && offset <= candidate.lastOffset,
            )
            .map(rankOf)
        assert.deepEqual(
          ranks(combined),
          offset < startOffset
            ? []
            : ranks(batches)
                .sort((a, b) => b - a)
                .slice(0, 1),
        )
      }
      for (const [at, current] of combined.entries()) {
        const next = combined[at + 1]
        if (next !== undefined)
          assert.ok(
            next.firstOffset > current.lastOffset + Number(rankOf(next) === rankOf(current)),
          )
      }
    },
  )
  await fc.assert(property, { numRuns: 200 })
})
