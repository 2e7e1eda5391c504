// The rules for the columns of a stream or table.
import { parseTimestamp } from '@samsa/values/date-patterns'
import { checkLimit } from '../limits.ts'
import { isSystemColumn } from '../plan/source-columns.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { checkUnique } from '../syntax/literals.ts'
import { printName } from '../syntax/print.ts'
import type { ColumnDefinition, SourceKind } from '../syntax/statement.ts'
import { BYTES, isSameType, printType, STRING } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { suggestName } from './catalog.ts'
import type { TimestampColumn, ValueColumn } from './source.ts'
import type { WithClause } from './with-clause.ts'

const ALL_HEADERS: SqlType = {
  kind: 'ARRAY',
  item: {
    kind: 'STRUCT',
    fields: [
      { name: 'KEY', type: STRING },
      { name: 'VALUE', type: BYTES },
    ],
  },
}

export interface Columns {
  readonly keys: readonly Field[]
  readonly values: readonly ValueColumn[]
}

/** Sorts the columns of a statement into key and value. */
export function readColumns(definitions: readonly ColumnDefinition[], kind: SourceKind): Columns {
  const keys: Field[] = []
  const values: ValueColumn[] = []
  const keyRole = kind === 'STREAM' ? 'KEY' : 'PRIMARY KEY'
  for (const definition of definitions) {
    const { name, type, role, at } = definition
    checkNotPseudo(name, at)
    if (role === 'value') values.push({ name, type })
    else if (role === 'HEADERS' || role === 'HEADER') values.push(headerColumn(definition))
    else if (role === keyRole) keys.push({ name, type })
    else {
      const problem = `A ${kind.toLowerCase()} cannot have a ${role} column.`
      throw new SqlError(problem, { at, suggestion: `Write ${keyRole} after ${printName(name)}.` })
    }
  }
  return { keys, values }
}

function checkNotPseudo(name: string, at: Position | undefined): void {
  if (!isSystemColumn(name)) return
  throw new SqlError(`${name} is the name of a pseudo column.`, {
    at,
    suggestion: 'Give the column another name.',
  })
}

function headerColumn({ name, type, header, at }: ColumnDefinition): ValueColumn {
  const needed = header === undefined ? ALL_HEADERS : BYTES
  if (isSameType(type, needed)) {
    return { name, type, headers: header === undefined ? 'all' : { key: header } }
  }
  throw new SqlError(`The header column ${printName(name)} cannot be a ${printType(type)}.`, {
    at,
    suggestion: `Its type must be ${printType(needed)}.`,
  })
}

/** Checks all columns together, also those that come from a schema. */
export function checkColumns({ keys, values }: Columns, at: Position | undefined): void {
  checkLimit('columns', keys.length + values.length, at)
  checkLimit('keys', keys.length, at)
  const all = [...keys, ...values].map(({ name }) => ({ name, ...(at && { at }) }))
  checkUnique(all, 'column')
  for (const { name } of all) checkNotPseudo(name, at)
  const headers = values.flatMap((column) => column.headers ?? [])
  const distinct = new Set(headers.map((header) => JSON.stringify(header)))
  const overlaps = headers.includes('all') ? headers.length > 1 : distinct.size < headers.length
  if (overlaps) {
    throw new SqlError('Two columns have the same header.', {
      at,
      suggestion: 'Use either one HEADERS column, or one HEADER column for each key.',
    })
  }
}

/** Reads TIMESTAMP and TIMESTAMP_FORMAT. */
export function readTimestamp(
  clause: WithClause,
  { keys, values }: Columns,
): { timestamp?: TimestampColumn } {
  const written = clause.text('TIMESTAMP')
  const format = clause.text('TIMESTAMP_FORMAT')
  if (written === undefined) {
    if (format === undefined) return {}
    const suggestion = 'Name the column with TIMESTAMP.'
    throw clause.error('TIMESTAMP_FORMAT', 'TIMESTAMP_FORMAT has no column.', suggestion)
  }
  const types = new Map([...keys, ...values].map(({ name, type }) => [name, type]))
  const column = /^(["`])(.*)\1$/.exec(written)?.[2] ?? written.toUpperCase()
  const type = types.get(column)
  if (type === undefined) {
    const suggestion = suggestName(column, types) ?? 'It must be a column of this statement.'
    throw clause.error('TIMESTAMP', `There is no column ${printName(column)}.`, suggestion)
  }
  const kinds = format === undefined ? ['BIGINT', 'TIMESTAMP'] : ['STRING']
  if (!kinds.includes(type.kind)) {
    throw clause.error(
      'TIMESTAMP',
      `The ${printType(type)} column ${printName(column)} cannot give the time in this way.`,
      'Use a BIGINT or a TIMESTAMP without TIMESTAMP_FORMAT, or a STRING with it.',
    )
  }
  if (format === undefined) return { timestamp: { column } }
  try {
    parseTimestamp(format)
  } catch (error) {
    const problem = error instanceof SqlError ? error.problem : (error as Error).message
    throw clause.error('TIMESTAMP_FORMAT', problem, "An example is 'yyyy-MM-dd HH:mm:ss'.")
  }
  return { timestamp: { column, format } }
}
