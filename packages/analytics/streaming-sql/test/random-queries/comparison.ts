// Runs one random query on our engine and on DuckDB, and compares the final results.
import assert from 'node:assert/strict'

import { DuckDBInstance } from '@duckdb/node-api'
import type { DuckDBConnection } from '@duckdb/node-api'
import { Prng } from '@samsa/stdx'

import { Decimal } from '@samsa/values/decimal'
import { LocalEngine } from '../../src/testing/local-engine.ts'
import type { ResultRow } from '../../src/topology/runtime.ts'
import { toLong } from '../../src/types/value.ts'
import type { Row, Value } from '../../src/types/value.ts'
import { COLUMNS, TYPES, WORDS } from './expressions.ts'
import { LAST_MS, Queries } from './queries.ts'
import type { RandomQuery } from './queries.ts'

interface Input {
  readonly source: string
  readonly key: number | null
  readonly value: Row | null
  readonly timestamp: number
}

type Result = Record<string, unknown>

const SOURCES = ['T1', 'T2', 'S1', 'S2']
const DEFINITIONS = TYPES.map((type) => `${type} ${COLUMNS[type]}`).join(', ')
const isTable = (source: string) => source.startsWith('T')

function randomRow(random: Prng): Row {
  const small = () => random.between(-9, 9)
  const values = [
    random.between(-1, 5),
    random.chance(0.15) ? toLong(2n ** 53n + BigInt(small())) : small(),
    new Decimal(BigInt(random.between(-999, 999)), 2),
    small() / 4,
    random.pick(WORDS),
    random.chance(0.5),
  ]
  return values.map((value) => (random.chance(0.15) ? null : value))
}

/** Tables get updates and tombstones. Streams get NULL keys, and records out of order. */
function randomInputs(random: Prng, { needsOrder }: RandomQuery): Input[] {
  const inputs = Array.from({ length: 70 }, (_, index): Input => {
    const source = random.pick(index < 30 ? ['T1', 'T2'] : ['S1', 'S2'])
    return {
      source,
      key: !isTable(source) && random.chance(0.1) ? null : random.below(6),
      value: isTable(source) && random.chance(0.2) ? null : randomRow(random),
      timestamp: (needsOrder ? Math.floor(index * 0.8) : random.below(60)) * 1000,
    }
  })
  const last = { key: 0, value: [0, ...randomRow(random).slice(1)], timestamp: LAST_MS }
  return [...inputs, { ...last, source: 'S1' }, { ...last, source: 'S2' }]
}

async function askEngine(query: RandomQuery, inputs: Input[], random: Prng): Promise<Result[]> {
  using engine = new LocalEngine()
  for (const name of SOURCES) {
    const [kind, key] = isTable(name) ? ['TABLE', 'PRIMARY KEY'] : ['STREAM', 'KEY']
    // Sources that differ in their partitions make the planner repartition them for a join.
    await engine.execute(`CREATE ${kind} ${name} (K INT ${key}, ${DEFINITIONS})
      WITH (KAFKA_TOPIC = '${name}', FORMAT = 'JSON', PARTITIONS = ${random.between(1, 2)});`)
  }
  await engine.execute(`CREATE ${query.kind} RESULT AS ${query.ours};`)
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

function keepLast<Item>(items: readonly Item[], identify: (item: Item) => unknown): Item[] {
  return [...new Map(items.map((item) => [identify(item), item])).values()]
}

async function askDuckDb(duckdb: DuckDBConnection, query: RandomQuery, inputs: Input[]) {
  const literal = (value: Value) => (value === null ? 'NULL' : `'${String(value)}'`)
  const statements = SOURCES.flatMap((name) => {
    const records = inputs.filter(({ source }) => source === name)
    const rows = (isTable(name) ? keepLast(records, ({ key }) => key) : records).flatMap(
      ({ key, value, timestamp }) =>
        value === null
          ? []
          : `(${[key, ...value, isTable(name) ? 0 : timestamp].map(literal).join()})`,
    )
    const create = `CREATE OR REPLACE TABLE ${name} (K INT, ${DEFINITIONS}, TS BIGINT)`
    return rows.length === 0 ? create : [create, `INSERT INTO ${name} VALUES ${rows.join()}`]
  })
  await duckdb.run(statements.join(';'))
  return (await duckdb.runAndReadAll(query.duckdb)).getRowObjects()
}

/** X is the only column whose last digits may differ. */
function printRows(rows: readonly Result[]): string[] {
  const print = (name: string, value: unknown) => {
    if (typeof value === 'string') return `'${value}'`
    if (name === 'X') return (Number(value) + Math.PI).toPrecision(7)
    // Decimals have other scales in DuckDB.
    return String(value)
      .replace(/^(-?)\./, '$10.')
      .replace(/\.0+$|(\.\d*[1-9])0+$/, '$1')
  }
  const printRow = (row: Result) =>
    Object.entries(row)
      .map(([name, value]) => `${name}=${print(name, value)}`)
      .sort()
      .join(' ')
  return rows.map(printRow).sort()
}

/** Returns the number of rows of the result. Rejects with the seed and the query if they differ. */
async function compare(duckdb: DuckDBConnection, seed: number): Promise<number> {
  const random = new Prng(seed)
  const query = new Queries(random).make()
  const inputs = randomInputs(random, query)
  try {
    const expected = printRows(await askDuckDb(duckdb, query, inputs))
    assert.deepEqual(printRows(await askEngine(query, inputs, random)), expected)
    return expected.length
  } catch (cause) {
    throw new Error(`The seed ${seed} fails with this query: ${query.ours}`, { cause })
  }
}

/** Compares the query of each seed. Returns the share of them whose result has rows. */
export async function compareWithDuckDb(firstSeed: number, count: number): Promise<number> {
  const database = await DuckDBInstance.create(':memory:', { threads: '1' })
  try {
    const duckdb = await database.connect()
    // The reference is the plain meaning of a query, and the tables are tiny.
    await duckdb.run('PRAGMA disable_optimizer')
    let withRows = 0
    for (let seed = firstSeed; seed < firstSeed + count; seed++)
      if ((await compare(duckdb, seed)) > 0) withRows++
    return withRows / count
  } finally {
    database.closeSync()
  }
}
