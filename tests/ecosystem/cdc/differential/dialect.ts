import type { Properties } from '../../../harness/connect-worker.ts'
import type { DatabaseKind } from '../../../harness/databases.ts'
import type { Dice } from './dice.ts'

/** A column type with its values, which are strings as the server reads them. */
export interface ColumnType {
  readonly sql: string
  /** Limits, and values that are easily confused with others. They must arrive unchanged. */
  readonly values: readonly string[]
  readonly random?: (dice: Dice) => string
  /** A value that PostgreSQL stores outside its row, and omits from the log while unchanged. */
  readonly large?: (dice: Dice) => string
  /** Values that Debezium's events cannot hold. They arrive unchanged, or cause an error. */
  readonly extremes?: readonly string[]
  /** Whether it is also tried in primary keys. */
  readonly isKey?: boolean
  /** Whether the first value is also tried as the default of a column that is added later. */
  readonly isDefault?: boolean
  /** A type that holds the same values and more. */
  readonly wider?: string
  /** Whether it is JSON of which the server keeps no text, so that its log spells it otherwise. */
  readonly isParsedJson?: boolean
  /** Makes the SQL for a value, where that is not a quoted string. */
  readonly literal?: (value: string) => string
  /** Makes an expression with the exact text of a column, where a plain cast does not. */
  readonly print?: (column: string) => string
}

export type SinkKind = 'jdbc' | 'iceberg' | 'parquet'

/** A change of a column's type that also changes its values, or their kind. */
interface Conversion {
  readonly to: string
  /** PostgreSQL's expression for the new value, with `$` for the column. */
  readonly using?: string
  readonly mayStop: readonly SinkKind[]
}

/** What the differential tests know of a kind of server. */
export interface Dialect {
  readonly name: DatabaseKind
  readonly product: 'postgresql-18' | 'mysql' | 'mariadb'
  /** A killed process loses nothing with these. Only a crash of the machine would. */
  readonly serverSettings: Properties
  /** Runs in each new database. */
  readonly preamble: string
  readonly types: readonly ColumnType[]
  literal(type: ColumnType, value: string): string
  /**
   * An expression for the server's text of a column. `copyType` is the column's type in a table
   * that the sink has created.
   */
  print(type: ColumnType, column: string, copyType?: string): string
  /** Selects the names and types of the columns of a table. */
  readonly columnsOf: (table: string) => string
  /** The clause of ALTER TABLE that gives a nullable column another type. */
  retype(column: string, sql: string, using?: string): string
  /** By the type that they start from. */
  readonly conversions: Readonly<Record<string, Conversion>>
  /** The clause of ALTER TABLE that drops the primary key. */
  dropKey(table: string): string
  /** No rollback undoes these, so the log gets the rows that it does undo, and the rollback. */
  readonly lastingStatements: readonly string[]
}

/** The values of a list whose items are separated by ` | `. */
export const split = (list: string): string[] => list.split(' | ')

export const AWKWARD_STRINGS = ['plain', '', ' a ', 'NULL', 'it\'s "\\n"', '😀\n\t', '007']
