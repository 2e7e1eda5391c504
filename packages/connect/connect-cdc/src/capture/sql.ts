// The statements that are the same for all databases.
import { columnsAt } from '../table.ts'
import type { Column, Row, TableName } from '../table.ts'
import type { Selection } from './database.ts'

export interface Dialect {
  readonly quote: (name: string) => string
  readonly literal: (text: string) => string
  /** The expression that reads a column. */
  readonly output: (column: Column) => string
  /** Whether the database uses an index for `(a, b) > (1, 2)`. */
  readonly comparesRows: boolean
}

export const quotedTable = ({ quote }: Dialect, { namespace, name }: TableName): string =>
  `${quote(namespace)}.${quote(name)}`

const literalsOf = (dialect: Dialect, key: readonly Column[], row: Row): string[] =>
  key.map((column, index) => (column.type?.literal ?? dialect.literal)(row[index] ?? ''))

/** In a list of several rows, MySQL would not find an ENUM by its number. */
function listCondition(dialect: Dialect, key: readonly Column[], rows: readonly Row[]): string {
  const names = key.map(({ name }) => dialect.quote(name))
  const keys = rows.map((row) => literalsOf(dialect, key, row))
  if (names.length === 1) return `${names[0]} IN (${keys.join(', ')})`
  return keys
    .map((values) => values.map((value, index) => `${names[index]} = ${value}`).join(' AND '))
    .join(' OR ')
}

function keyCondition(
  dialect: Dialect,
  key: readonly Column[],
  operator: '>' | '<=',
  bound: Row,
): string {
  const names = key.map(({ name }) => dialect.quote(name))
  const values = literalsOf(dialect, key, bound)
  if (dialect.comparesRows) return `(${names.join(', ')}) ${operator} (${values.join(', ')})`
  return names.reduceRight((rest, name, index) => {
    const value = values[index]
    return rest === ''
      ? `${name} ${operator} ${value}`
      : `${name} ${operator[0]} ${value} OR ${name} = ${value} AND (${rest})`
  }, '')
}

/** `source` replaces the name of the table. */
export function selectStatement(
  dialect: Dialect,
  selection: Selection,
  source = quotedTable(dialect, selection.table),
): string {
  const { table, columns, from, filter, orderBy = [], descending, after, upTo, limit } = selection
  const key = columnsAt(table, orderBy)
  const outputs = table.columns.map((column, index) =>
    columns.includes(index) || orderBy.includes(index) ? dialect.output(column) : 'NULL',
  )
  const conditions = [
    filter,
    after && keyCondition(dialect, key, '>', after),
    upTo && keyCondition(dialect, key, '<=', upTo),
    selection.keys && listCondition(dialect, key, selection.keys),
  ].filter(Boolean)
  const order = key.map(({ name }) => dialect.quote(name) + (descending ? ' DESC' : ''))
  const clauses = [
    `SELECT ${outputs.join(', ')} FROM ${from === undefined ? source : `(${from.replace(/;\s*$/, '')}) AS selected`}`,
    conditions.length > 0 && `WHERE (${conditions.join(') AND (')})`,
    order.length > 0 && `ORDER BY ${order.join(', ')}`,
    limit !== undefined && `LIMIT ${limit}`,
    selection.skip && `OFFSET ${selection.skip}`,
  ]
  return clauses.filter(Boolean).join(' ')
}

/**
 * A query that fails if DDL has removed the table or a selected column since they were described.
 * In a transaction it also keeps further DDL out.
 */
export function probeStatement(dialect: Dialect, { table, columns, from }: Selection): string {
  const names = columnsAt(table, from === undefined ? columns : []).map(({ name }) =>
    dialect.quote(name),
  )
  return `SELECT ${['1', ...names].join(', ')} FROM ${quotedTable(dialect, table)} LIMIT 0`
}
