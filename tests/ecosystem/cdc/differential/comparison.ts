// Compares tables by the server's own text of their values. It shares no code with the connectors,
// or with `samsa connect verify`.
import type { TextRow } from '../../../harness/databases.ts'
import type { ColumnType, Dialect } from './dialect.ts'

export interface Column {
  readonly name: string
  readonly type: ColumnType
}

/** A table whose rows differ in their column `id`, or in that and `secondKey`. */
export interface Table {
  readonly name: string
  readonly columns: readonly Column[]
  readonly secondKey?: string
  /** Whether its copy is created with the same statement. Otherwise the sink creates it. */
  readonly isPrepared: boolean
}

/** The text of each column. A column that a copy lacks is undefined. */
export type Row = Readonly<Record<string, string | null | undefined>>

export type Query = (sql: string) => Promise<TextRow[]>

async function select(query: Query, table: string, cells: [string, string][]): Promise<Row[]> {
  const all = [['id', 'id'], ...cells]
  const rows = await query(`SELECT ${all.map(([, sql]) => sql).join(', ')} FROM ${table}`)
  return rows.map((row) => Object.fromEntries(all.map(([name], index) => [name, row[index]])))
}

export function readSource(query: Query, dialect: Dialect, table: Table): Promise<Row[]> {
  return select(
    query,
    table.name,
    table.columns.map(({ name, type }) => [name, dialect.print(type, name)]),
  )
}

/** A table that does not exist has no rows. */
export async function readCopy(query: Query, dialect: Dialect, table: Table): Promise<Row[]> {
  const described = await query(dialect.columnsOf(table.name))
  const copyTypes = new Map(described.map(([column, type]) => [column, type ?? undefined]))
  if (copyTypes.size === 0) return []
  const cells = table.columns
    .filter(({ name }) => copyTypes.has(name))
    .map(({ name, type }): [string, string] => [
      name,
      dialect.print(type, name, table.isPrepared ? undefined : copyTypes.get(name)),
    ])
  return await select(query, table.name, cells)
}

export const keyOf = ({ secondKey }: Table, row: Row): string =>
  secondKey === undefined ? `${row['id']}` : `${row['id']}/${row[secondKey]}`

function shown(text: string | null | undefined): string {
  if (typeof text !== 'string') return text === null ? 'NULL' : 'no such column'
  return JSON.stringify(text.length > 70 ? `${text.slice(0, 70)}…` : text)
}

/** Describes the differences in the set of rows, and the first one in each column. */
export function compareRows(
  table: Table,
  expected: readonly Row[],
  copied: readonly Row[],
): string[] {
  const found = Map.groupBy(copied, (row) => keyOf(table, row))
  const wanted = new Map(expected.map((row) => [keyOf(table, row), row]))
  const keys = {
    lacks: [...wanted.keys()].filter((key) => !found.has(key)),
    'has the extra': [...found.keys()].filter((key) => !wanted.has(key)),
    repeats: [...found].flatMap(([key, rows]) => (rows.length > 1 ? key : [])),
  }
  const ofRows = Object.entries(keys).flatMap(([verb, list]) =>
    list.length > 0 ? `${table.name} ${verb} rows ${list.join(', ')}` : [],
  )
  const ofColumns = table.columns.flatMap(({ name, type }) => {
    for (const [key, row] of wanted) {
      const [copy = row] = found.get(key) ?? []
      const place = `${table.name}.${name} (${type.sql}), row ${key}`
      if (copy[name] !== row[name]) return `${place}: ${shown(copy[name])}, not ${shown(row[name])}`
    }
    return []
  })
  return [...ofRows, ...ofColumns]
}
