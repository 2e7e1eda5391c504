import type { SourcePosition } from '../data/record.ts'
import type { QualifiedName, Side, SideAccess, SideAddress } from './comparison.ts'

/** The tables that a source connector reads from a database, for `samsa connect verify`. */
export interface SourceTables extends SideAddress {
  /** Whether the value of a record is a change event. Otherwise it is the row. */
  readonly hasChangeEvents: boolean
  /** PostgreSQL's publication, which can omit rows and columns, and decides on partitions. */
  readonly publication?: string
  /** Absent if the connector cannot send rows again. */
  readonly repair?: SourceRepair
  /** Without it, `url` is a JDBC URL. */
  open?(access: SideAccess): Promise<Side>
  /** Returns undefined for a table that the connector does not read. */
  topicOf(table: QualifiedName, isView: boolean): string | undefined
  /** The name of a column in records. Returns undefined for one that is omitted or masked. */
  fieldOf(table: QualifiedName, column: string): string | undefined
}

/**
 * `samsa connect verify --repair` reaches a capture through three fields of its offset. The task
 * commits its offset as soon as it has removed one of the first two.
 *
 * - `accept_gap`: true if it may continue after a gap. It then sets `repair_verified` to `[]`.
 * - `repair_rows`: a JSON list of `ResentRows`, which stays until they are written.
 * - `repair_verified`: a JSON list of the tables that have been equal since the gap. The task keeps
 *   it, and warns until the command removes it.
 *
 * The task adds `removals` when it fails at rows that are gone without events. After `accept_gap`
 * it reads to the end of the log, and then removes that field.
 */
export interface SourceRepair {
  /** That of the offset. */
  readonly partition: SourcePosition
  /** Why this configuration cannot send rows again, with the way out. */
  readonly whyNoRows: string | undefined
  /** The same for deletes. */
  readonly whyNoDeletes: string | undefined
  /** Whether a snapshot is unfinished whose rows copies still lack. */
  isInSnapshot(offset: SourcePosition): boolean
}

/** Rows that a capture reads again: those of `keys`, or else those of a range. */
export interface ResentRows {
  /** The tables that share a copy, each as its qualified name with dots. */
  readonly tables: readonly string[]
  /** Those of the key. */
  readonly columns: readonly string[]
  readonly keys?: readonly (readonly string[])[]
  /** Whether a key that none of the tables has gets a delete. */
  readonly deletes?: boolean
  /** Without it and `keys`, the whole table is read. */
  readonly range?: { readonly after?: readonly string[]; readonly upTo: readonly string[] }
}
