// What DuckDB makes of the whole input. The column TS has the time of a record.
import { DuckDBInstance } from '@duckdb/node-api'

import type { Value } from '../../src/types/value.ts'
import { TYPES } from './expressions.ts'
import { DEFINITIONS, isTable, SOURCES } from './inputs.ts'
import type { Input } from './inputs.ts'

export type Result = Record<string, unknown>

/**
 * Resolves to the rows of each query. A table has its last rows, and `NAME_VERSIONS` has every row
 * that it ever had, from TS to before UNTIL.
 */
export async function askDuckDb(
  queries: readonly string[],
  inputs: readonly Input[],
): Promise<Result[][]> {
  using resources = new DisposableStack()
  const database = await DuckDBInstance.create(':memory:', { threads: '1' })
  resources.defer(() => database.closeSync())
  const duckdb = await database.connect()
  resources.defer(() => duckdb.closeSync())
  // The reference is the plain meaning of a query, and the tables are small.
  await duckdb.run(`PRAGMA disable_optimizer;
    CREATE TABLE inputs (N INT, SOURCE VARCHAR, IS_ROW BOOLEAN, TS BIGINT, K INT, ${DEFINITIONS});
    INSERT INTO inputs VALUES ${inputs.map(printInput).join()};
    ${SOURCES.map(defineSource).join(';')}`)
  return await Array.fromAsync(queries, async (query) =>
    (await duckdb.runAndReadAll(query)).getRowObjects(),
  )
}

function printInput({ source, key, value, timestamp }: Input, index: number): string {
  const literal = (item: Value) => (item === null ? 'NULL' : `'${String(item)}'`)
  const columns = value ?? TYPES.map(() => null)
  return `(${[index, source, value !== null, timestamp, key, ...columns].map(literal).join()})`
}

function defineSource(name: string): string {
  const records = `FROM inputs WHERE SOURCE = '${name}'`
  if (!isTable(name)) return `CREATE TABLE ${name} AS ${records} AND IS_ROW`
  const never = Number.MAX_SAFE_INTEGER
  return `CREATE TABLE ${name}_VERSIONS AS
      SELECT *, LEAD(TS, 1, ${never}) OVER (PARTITION BY K ORDER BY N) AS UNTIL ${records} QUALIFY IS_ROW;
    CREATE TABLE ${name} AS FROM ${name}_VERSIONS WHERE UNTIL = ${never}`
}

export function keepLast<Item>(items: readonly Item[], identify: (item: Item) => unknown): Item[] {
  return [...new Map(items.map((item) => [identify(item), item])).values()]
}

/** X is the only column whose last digits may differ. */
export function printRows(rows: readonly Result[]): string[] {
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
