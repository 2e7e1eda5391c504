// What `samsa connect verify` needs from the two sides that it compares. Connectors read the rows,
// and the command decides which values are equal.
import type { World } from '@samsa/ports'

/** A table with its schema or database, such as `['public', 'orders']`. SQLite's have one part. */
export type QualifiedName = readonly string[]

/** Where a connector reads or writes. Each part may still contain variables, or be hidden. */
export interface SideAddress {
  readonly url: string
  readonly user: string | undefined
  readonly password: string | undefined
}

/** The address after the options of the command. A side must not use other credentials. */
export interface SideAccess {
  readonly url: string
  readonly user: string | null
  readonly password: string | null
  /** Whether the caller has given the configuration as a file. Otherwise a worker has. */
  readonly isOwn: boolean
  readonly world: World
}

/** Which spellings of a value are equal. `text` is compared as it is. */
export type ValueFamily =
  | 'text'
  | 'char'
  | 'number'
  | 'float32'
  | 'float64'
  | 'bytes'
  | 'bits'
  | 'timestamp'
  | 'time'
  | 'interval'
  | 'json'
  | 'geometry'
  | 'shape'

/** How the values of a column are compared. */
export interface Reading {
  readonly family: ValueFamily
  /** That of the items of an array. */
  readonly items?: ValueFamily
  /** The digits of the seconds of a timestamp. */
  readonly digits?: number
  /** Whether a member of a JSON object that is null equals one that is missing. */
  readonly isSparse?: boolean
}

/** A column of a side. */
export interface SideColumn {
  readonly name: string
  /** As the side spells it. */
  readonly type: string
  /** That of the source's column applies to both sides. */
  readonly reading: Reading
  readonly nullable: boolean
  /** Its position in the primary key from 1, or 0. */
  readonly keyPosition: number
}

/** A table or a view of a side. */
export interface SideTable {
  readonly name: QualifiedName
  readonly isView: boolean
  /** Whether its rows are those of its partitions. */
  readonly isPartitioned?: boolean
  /** The condition and the columns of a publication. */
  readonly filter?: string | undefined
  readonly columns?: readonly string[] | undefined
  /** A table of the copy that did not exist at the start. It counts as empty. */
  readonly isMissing?: boolean
}

/** A value as PostgreSQL would print it, or as a number, a boolean or bytes. Times are in UTC. */
export type SideCell = null | string | number | bigint | boolean | Uint8Array

/** A column to read. */
export interface SelectedField {
  readonly name: string
  /** Undefined if the table lacked it at the start. It is then read as NULL. */
  readonly column: SideColumn | undefined
  readonly reading: Reading
}

/** A row in the form in which it is compared. */
export interface ComparedRow {
  /** Of the side that has read it. */
  readonly selection: RowSelection
  /** As that side has returned it. */
  readonly key: readonly SideCell[]
  /** Equal on both sides for the same key. */
  readonly id: string
  /** One for each value. Long ones are hashes. */
  readonly cells: readonly (string | null)[]
}

/** The tables and columns to read. Several tables are read as one. */
export interface RowSelection {
  readonly tables: readonly SideTable[]
  readonly keys: readonly SelectedField[]
  readonly values: readonly SelectedField[]
  /** Takes the cells of the key, followed by those of all values or of none. */
  compared(cells: readonly SideCell[]): ComparedRow
  /** The key of a row of either side, in a form that this side can look for. */
  keyOf(row: ComparedRow): readonly SideCell[]
}

/** With `keys`, a reader may leave out the values. */
export type RowContent = 'rows' | 'keys'

/** Reads the rows of a selection. Its memory must not grow with the tables. */
export interface RowReader {
  /** All rows that have a key, in the side's own order. Rows with one key are in one range. */
  ranges(size: number, content: RowContent): AsyncIterable<readonly ComparedRow[]>
  /** The rows with the keys of these rows, which can be of either side. */
  find(wanted: readonly ComparedRow[], content: RowContent): Promise<readonly ComparedRow[]>
  /** The rows with NULL in their key. If the selection has no key, these are all. */
  keyless(): AsyncIterable<readonly ComparedRow[]>
  /** Moves a reader of snapshots to the newest one. */
  refresh?(): Promise<void>
  /**
   * The keys of rows of either side as a capture of this side takes them in `ResentRows`. Undefined
   * for a key that its columns cannot hold.
   */
  keyTexts?(rows: readonly ComparedRow[]): Promise<(string[] | undefined)[]>
}

/** An open source or copy. It only reads. */
export interface Side extends AsyncDisposable {
  /** Such as `postgresql`. */
  readonly product: string
  /** Whether two columns of one type, both of this product, spell equal values alike. */
  readonly hasStrictTypes: boolean
  /** The database of the connection, if the names of tables do not begin with it. */
  readonly database?: string | undefined
  /** Tables and views. With a publication, under the names and with the filters that it has. */
  tables(publication?: string): Promise<SideTable[]>
  /** Empty if the table does not exist. A source without a schema goes by those of its `copy`. */
  columns(table: QualifiedName, copy?: readonly SideColumn[]): Promise<SideColumn[]>
  /** Whether row-level security applies to the user. */
  mayHideRows?(table: QualifiedName): Promise<boolean>
  /** Reads nothing yet. */
  select(selection: RowSelection): RowReader
}

/** The records of one table of the source, as a sink gets them after all transforms. */
export interface TableOrigin {
  readonly table: QualifiedName
  readonly database: string
  readonly topic: string
  /** Whether they are still change events. Otherwise their values are rows. */
  readonly hasChangeEvents: boolean
}

/** The tables that a sink writes, for `samsa connect verify`. */
export interface SinkTables extends SideAddress {
  /** How long the sink may hold a record before readers see it. */
  readonly delayMs: number
  /** Why a row that is sent again would not replace its copy, with the way out. */
  readonly whyNoUpserts: string | undefined
  /** The same for a delete. */
  readonly whyNoDeletes: string | undefined
  /** Connects to the database or the catalog, with the rights that `access` gives. */
  open(access: SideAccess): Promise<Side>
  /** The tables that get these records. Throws if that depends on their rows. */
  tablesOf(origin: TableOrigin, copy: Side): QualifiedName[]
  /** Whether it writes this field, which is not part of the key. */
  writesField(topic: string, field: string): boolean
}
