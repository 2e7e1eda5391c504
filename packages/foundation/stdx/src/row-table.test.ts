import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { RowTable } from './row-table.ts'

const step = fc.record({
  action: fc.constantFrom('set', 'set', 'delete', 'find'),
  key: fc.oneof(fc.integer({ min: -20, max: 120 }), fc.maxSafeInteger()),
  // Runs of keys fill and empty whole chunks, in both directions.
  run: fc.integer({ min: 1, max: 40 }),
  stride: fc.constantFrom(-1, 1, 3),
  values: fc.array(fc.double(), { maxLength: 5 }),
})

function valuesAtCursor(table: RowTable): number[] {
  return Array.from({ length: table.valueCount }, (_, column) => table.value(column))
}

test('a table equals a map with sorted keys', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
      const table = new RowTable()
      const model = new Map<number, number[]>()
      for (const { action, key: first, run, stride, values } of steps) {
        for (let index = 0; index < run; index++) {
          const key = first + index * stride
          if (action === 'set') {
            table.set(key, Float64Array.of(...values, 7), values.length)
            model.set(key, [...values])
          } else if (action === 'delete') assert.equal(table.delete(key), model.delete(key))
          else assert.deepEqual(table.find(key) ? valuesAtCursor(table) : undefined, model.get(key))
        }
        assert.equal(table.size, model.size)
      }
      assert.deepEqual(
        Array.from(table.keys(), (key) => [key, valuesAtCursor(table)]),
        [...model].sort(([a], [b]) => a - b),
      )
    }),
    { numRuns: 200 },
  )
})

test('an iteration continues after its last key when the table changes', () => {
  const table = new RowTable()
  const none = new Float64Array()
  for (let key = 0; key < 100; key += 2) table.set(key, none, 0)
  const seen: number[] = []
  for (const key of table.keys()) {
    seen.push(key)
    table.delete(key)
    if (key % 2 === 0) table.set(key + 1, none, 0)
    table.set(-1 - key, none, 0)
  }
  assert.deepEqual(
    seen,
    Array.from({ length: 100 }, (_, key) => key),
  )
})
