// Runs one random query without a broker and on DuckDB, and compares the final results.
import assert from 'node:assert/strict'

import { Prng } from '@samsa/stdx'

import { LocalEngine } from '../../src/testing/local-engine.ts'
import type { ResultRow } from '../../src/topology/runtime.ts'
import { declareSource, randomInputs, SOURCES } from './inputs.ts'
import type { Input } from './inputs.ts'
import { Queries } from './queries.ts'
import type { RandomQuery } from './queries.ts'
import { askDuckDb, keepLast, printRows } from './reference.ts'
import type { Result } from './reference.ts'

/** These match each other, and close the windows of an outer join. */
const LAST_INPUTS = ['S1', 'S2'].map((source): Input => ({
  source,
  key: 0,
  value: [0, 1, null, 1, 'a', true],
  timestamp: 300_000,
}))

async function askEngine(query: RandomQuery, inputs: Input[], random: Prng): Promise<Result[]> {
  using engine = new LocalEngine()
  // Sources that differ in their partitions make the planner repartition them for a join.
  for (const name of SOURCES) await engine.execute(declareSource(name, name, random.between(1, 2)))
  await engine.execute(query.ours)
  for (const { source, key, ...record } of inputs)
    await engine.insert(source, { key: key === null ? null : [key], ...record })
  assert.deepEqual(engine.deadLetters, [])
  assert.ifError(engine.problems.find(({ kind }) => kind === 'expression')?.error)

  const { keys, values } = engine.catalog.source('RESULT')
  const changes = await engine.rows('RESULT')
  const identify = ({ key, window }: ResultRow) => JSON.stringify([key?.map(String), window])
  const rows = query.kind === 'STREAM' ? changes : keepLast(changes, identify)
  return rows.flatMap(({ key, value, timestamp }) => {
    if (value === null) return []
    const all = [...(key ?? [null]), ...value]
    const columns = [...keys, ...values].map(({ name }, at) => [name, all[at]])
    return { ...Object.fromEntries(columns), TS: query.kind === 'STREAM' ? timestamp : 0 }
  })
}

/** Returns the number of rows of the result. Rejects with the seed and the query if they differ. */
async function compare(seed: number): Promise<number> {
  const random = new Prng(seed)
  const disorderMs = random.pick([0, 40_000])
  const query = new Queries(random, { name: 'RESULT', disorderMs, hasWatermarks: false }).make()
  const shape = { startMs: 0, keys: 6, count: 50, disorderMs }
  const inputs = [...randomInputs(random, shape), ...LAST_INPUTS]
  try {
    const [expected = []] = await askDuckDb([query.duckdb], inputs)
    assert.deepEqual(printRows(await askEngine(query, inputs, random)), printRows(expected))
    return expected.length
  } catch (cause) {
    throw new Error(`The seed ${seed} fails with this query: ${query.ours}`, { cause })
  }
}

/** Compares the query of each seed. Returns the share of them whose result has rows. */
export async function compareWithDuckDb(firstSeed: number, count: number): Promise<number> {
  let withRows = 0
  for (let seed = firstSeed; seed < firstSeed + count; seed++)
    if ((await compare(seed)) > 0) withRows++
  return withRows / count
}
