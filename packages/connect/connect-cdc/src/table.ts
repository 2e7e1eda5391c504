// The description of a table, independent of its database.
import type { Schema, Value } from '@samsa/connect'

/**
 * The values of a row as strings, in the order of the columns. Snapshots and logs use the same
 * ones, so both give the same events. `undefined` is a value that the log omits: a large one
 * that did not change, or a generated one.
 */
export type Row = readonly (string | null | undefined)[]

/** The mapping of an SQL type to Connect's data. */
export interface ColumnType {
  /** It has no default. It is only optional if the fields of required columns are optional too. */
  readonly schema: Schema
  /** Returns null for a value that the schema cannot hold, such as the date 0000-00-00. */
  readonly parse: (text: string) => Value
  /**
   * If `parse` would change this value: what the value is and, if there is one, the setting that
   * keeps it. The text follows "The column is".
   */
  readonly loss?: ((text: string) => string | undefined) | undefined
  /** Replaces null in a required column, as in the old row of a delete that has only its key. */
  readonly zero: Value
  /** The placeholder for a value that the log omits, if sinks can recognize one in this type. */
  readonly unavailable?: Value | undefined
  /**
   * The SQL for a value, if a string with its text would not compare in the order of the column.
   */
  readonly literal?: (text: string) => string
  /** Present if the order of the database is known. */
  readonly compare?: (left: string, right: string) => number
}

export interface Column {
  readonly name: string
  /** A column without a mapping is not part of events. */
  readonly type: ColumnType | undefined
  readonly optional: boolean
  readonly defaultValue?: Value | undefined
  readonly doc?: string | undefined
  readonly sqlType: {
    readonly name: string
    readonly length?: number | undefined
    readonly scale?: number | undefined
  }
}

export interface TableName {
  /** The schema in PostgreSQL, the database in MariaDB and MySQL. */
  readonly namespace: string
  readonly name: string
}

/** A schema change makes a new object, so work can be cached by identity. */
export interface Table extends TableName {
  readonly columns: readonly Column[]
  /** The columns of the primary key, or of a unique index in its place. */
  readonly key: readonly string[]
  /** Whether the key of its records only has to be unique at the end of a statement or later. */
  readonly hasDeferrableKey?: boolean
  /** The ids of the tables of which it is a partition. */
  readonly roots?: readonly string[]
}

export const idOf = ({ namespace, name }: TableName): string => `${namespace}.${name}`

/** The positions of these columns in a row. Unknown names are omitted. */
export function indexesOf(table: Table, names: readonly string[]): number[] {
  return names
    .map((name) => table.columns.findIndex((column) => column.name === name))
    .filter((index) => index >= 0)
}

export const columnsAt = (table: Table, indexes: readonly number[]): Column[] =>
  indexes.flatMap((index) => table.columns[index] ?? [])

/** Names a row by its key, for messages. */
export function describeRow(table: Table, row: Row): string {
  const key = indexesOf(table, table.key).map(
    (index) => `${table.columns[index]?.name}=${row[index]?.slice(0, 100)}`,
  )
  return key.length > 0 ? `the row ${key.join(', ')} of ${idOf(table)}` : `a row of ${idOf(table)}`
}
