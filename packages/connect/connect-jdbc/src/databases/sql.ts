// The SQL that several databases share.
import { asBuffer } from '@samsa/connect'
import type { Cascade, Cell, Column, Row, TableName, Write } from './database.ts'
import { Shape } from './shape.ts'

export function doubleQuoted(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}

export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`
}

export function tableText(table: TableName, quote = doubleQuoted): string {
  return table.map(quote).join('.')
}

export function columnList(columns: readonly Column[], quote = doubleQuoted): string {
  return columns.map(({ name }) => quote(name)).join(', ')
}

export function isUpdatable({ isGenerated, isInsertOnly }: Column): boolean {
  return !isGenerated && isInsertOnly !== true
}

/** Of `items`, which has an entry for each column of a write, those that an insert names. */
export function inserted<T>({ keys, values }: Write, items: readonly T[]): T[] {
  return items.filter((_item, index) => !(keys[index] ?? values[index - keys.length]!).isGenerated)
}

/** The same for the columns that an update sets. It needs one, so it may set the key to itself. */
export function updated<T>({ keys, values }: Write, items: readonly T[]): T[] {
  const chosen = items.slice(keys.length).filter((_item, index) => isUpdatable(values[index]!))
  return chosen.length > 0 ? chosen : items.slice(0, keys.length)
}

/** What turns an insert into an upsert in PostgreSQL and SQLite. */
export function onConflict({ operation, keys, values }: Write): string {
  if (operation !== 'upsert') return ''
  const updates = values
    .filter(isUpdatable)
    .map(({ name }) => `${doubleQuoted(name)} = excluded.${doubleQuoted(name)}`)
  return ` ON CONFLICT (${columnList(keys)}) DO ${updates.length === 0 ? 'NOTHING' : `UPDATE SET ${updates.join(', ')}`}`
}

/**
 * Groups the rows of a catalog. Each has the id of a foreign key, the schema and name of its table,
 * 1 if it refers to that table, one of its columns, and the column that this one refers to.
 */
export function toCascades(rows: readonly Row[]): Cascade[] {
  const byKey = Map.groupBy(rows, (row) => JSON.stringify(row.slice(0, 3).map(String)))
  return Array.from(byKey.values(), (ofKey) => ({
    table: ofKey[0]!.slice(1, 3).map(String),
    isSelf: Number(ofKey[0]![3]) === 1,
    columns: ofKey.map((row) => [String(row[4]), String(row[5])] as const),
  }))
}

/** Groups the rows of a catalog. Each has the name of an index and one of its columns. */
export function toKeys(rows: readonly Row[]): string[][] {
  const byIndex = Map.groupBy(rows, ([index]) => String(index))
  return Array.from(byIndex.values(), (ofIndex) => ofIndex.map(([, column]) => String(column)))
}

/** Selects a row that refers to another row, `target` of `table`, for which `condition` holds. */
export function selectReferring(
  table: TableName,
  cascade: Cascade,
  condition: string,
  quote = doubleQuoted,
): string {
  const compare = (side: 0 | 1): string =>
    cascade.columns
      .map((pair) => `child.${quote(pair[side])} = target.${quote(pair[1])}`)
      .join(' AND ')
  const isOther = cascade.isSelf ? ` AND (${compare(1)}) IS NOT TRUE` : ''
  return `SELECT 1 FROM ${tableText(table, quote)} AS target
    JOIN ${tableText(cascade.table, quote)} AS child ON ${compare(0)}${isOther} WHERE ${condition} LIMIT 1`
}

export function hexOf(bytes: Uint8Array): string {
  return asBuffer(bytes).toString('hex')
}

/** An array as JSON, for a database that has no arrays. */
export function toJson(cell: Cell): string {
  if (Array.isArray(cell)) return `[${cell.map(toJson).join(',')}]`
  if (cell instanceof Uint8Array) return `"${asBuffer(cell).toString('base64')}"`
  const isSpecial = typeof cell === 'number' && !Number.isFinite(cell)
  return typeof cell === 'string' || cell instanceof Shape || isSpecial
    ? JSON.stringify(String(cell))
    : String(cell)
}
