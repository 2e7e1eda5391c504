import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { internalSerde } from '../formats/internal-serde.ts'
import { BUILT_IN_FUNCTIONS } from '../functions/built-in.ts'
import { listSteps } from '../plan/plan.ts'
import { LocalEngine } from '../testing/local-engine.ts'
import type { Row } from '../types/value.ts'
import { compileFold } from './fold.ts'

const CONTEXT = { topic: '', isKey: false, headers: [] }

const engine = new LocalEngine()
await engine.execute(`
  CREATE TABLE t (id INT PRIMARY KEY, v DOUBLE) WITH (value_format='JSON', partitions=1);
  CREATE TABLE o AS SELECT 1 AS k, SUM(v), COUNT(*), AVG(v), SUM_LIST(ARRAY[v]) FROM t GROUP BY 1;`)
const { plan } = engine.catalog.ownQuery('O') ?? assert.fail()
engine[Symbol.dispose]()
const step = listSteps(plan.step).find((found) => found.kind === 'aggregate') ?? assert.fail()
const fold = compileFold(step, { functions: BUILT_IN_FUNCTIONS, report() {} })

const write = (state: Row, serde = fold.serde): Buffer =>
  Buffer.from(serde.serialize(state, CONTEXT))

/** Each state passes through its bytes. */
function change(first: Row, added: readonly (number | null)[], removed: typeof added = []): Row {
  let state = first
  for (const [update, values] of [
    [fold.add, added],
    [fold.subtract, removed],
  ] as const)
    for (const value of values)
      state = fold.serde.deserialize(write(update([1], [value], state)), CONTEXT)
  return state
}

const results = (state: Row): Row => fold.result(state, [])

test('the doubles that have left a group leave no trace in its sum', async () => {
  const anyValue = fc.option(fc.oneof(fc.double(), fc.constantFrom(NaN, Infinity, -Infinity, 1e20)))
  await fc.assert(
    fc.property(fc.double(), fc.array(anyValue), fc.array(anyValue), (kept, earlier, later) => {
      const state = change(fold.initial(), [...earlier, kept, ...later], [...later, ...earlier])
      assert.deepEqual(results(state), [kept + 0, 1, kept + 0, kept + 0])
      assert.deepEqual(results(change(state, [], [kept])), [0, 0, 0, 0])
    }),
  )
})

test('a sum is infinite or NaN while the values of its group make it so', () => {
  const sumOf = (...values: number[]) => results(change(fold.initial(), values))[0]
  const { MAX_VALUE } = Number
  assert.deepEqual(
    [sumOf(1, Infinity), sumOf(-Infinity, 1), sumOf(Infinity, -Infinity), sumOf(NaN, 1)],
    [Infinity, -Infinity, NaN, NaN],
  )
  assert.equal(sumOf(MAX_VALUE, MAX_VALUE), Infinity)
  assert.equal(sumOf(MAX_VALUE, MAX_VALUE, -MAX_VALUE), MAX_VALUE)
})

test('a release without exact sums can read the state, and its state is continued', () => {
  const earlier = internalSerde(fold.types)
  const read = earlier.deserialize(write(change(fold.initial(), [1, 2])), CONTEXT)
  assert.deepEqual(read, [3, 2, [3, 2], 3])
  const stored = fold.serde.deserialize(write(read, earlier), CONTEXT)
  assert.deepEqual(results(change(stored, [1e20], [1e20])), [3, 2, 1.5, 3])
})

test('an average that an earlier release has left as NaN ends with the rows of its group', () => {
  assert.equal(results(change(change([NaN, 1, [NaN, 1], NaN], [], [1]), [2]))[2], 2)
})
