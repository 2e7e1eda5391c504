// PostgreSQL's log omits a large value that an update has not changed. Such a row waits in memory
// until the commit, which then reads each file with previous versions once.
import { listFiles } from '@samsa/iceberg'
import type { DataFile, Field, Table } from '@samsa/iceberg'
import type { ChangedKeys } from './changed-keys.ts'
import type { FileSet, RowPlace } from './file-set.ts'
import { readDeleted } from './position-deletes.ts'
import { memoryOfRow } from './rows.ts'
import { readRowsAt } from './stored-file.ts'

export interface IncompleteRow {
  /** Its id, by `cellsKey`. */
  readonly key: string
  /** Undefined where the value is omitted. */
  readonly cells: readonly unknown[]
  readonly bytes: number
  /** The row with those values: one in a waiting file, the key of a stored one, or null for none. */
  readonly previous: RowPlace | string | null
  readonly origin: string
  readonly offset: number
}

/**
 * `cells` with the omitted values from `previous`. An omitted value is large and never null, so
 * null means that the previous row does not have it, as after a column was renamed.
 */
export function filled(
  cells: readonly unknown[],
  previous: (column: number) => unknown,
): unknown[] {
  return cells.map((cell, column) => (cell === undefined ? (previous(column) ?? undefined) : cell))
}

/**
 * Adds the incomplete rows to `files`, with the values of their previous versions. Those that have
 * none stay in `changed.incomplete`. After an error it can be called again.
 */
export async function completeRows(
  base: Table,
  changed: ChangedKeys,
  files: FileSet,
  idFields: readonly Field[],
): Promise<void> {
  const waiting = new Map<string, Map<number, IncompleteRow>>()
  const stored = new Map<string, IncompleteRow>()
  for (const row of changed.incomplete) {
    const { previous } = row
    if (typeof previous === 'string') stored.set(previous, row)
    else if (previous !== null) {
      const rows = waiting.get(previous.location) ?? new Map<number, IncompleteRow>()
      waiting.set(previous.location, rows.set(previous.position, row))
    }
  }
  const complete = async (file: DataFile, rows: ReadonlyMap<number, IncompleteRow>) => {
    const lacking = [...rows.values()]
    const fields = files.fields.filter((_, at) =>
      lacking.some(({ cells }) => cells[at] === undefined),
    )
    const places = files.fields.map((field) => fields.indexOf(field))
    for await (const group of readRowsAt(base, file, fields, rows.keys())) {
      for (const [position, values] of group) {
        const row = rows.get(position)!
        const cells = filled(row.cells, (column) => values[places[column]!])
        if (!cells.includes(undefined))
          changed.settle(row, files.addCells(cells, memoryOfRow(cells)))
      }
      await files.limitMemory()
    }
  }
  for (const { file } of files.uploaded.slice()) {
    const rows = waiting.get(file.file_path)
    if (rows !== undefined) await complete(file, rows)
  }
  if (stored.size === 0) return
  for (const live of (await listFiles(base)).data) {
    const found = [...(await changed.find(base, live.file, idFields))].filter(([, key]) =>
      stored.has(key),
    )
    if (found.length === 0) continue
    const deleted = await readDeleted(base, live)
    const rows = new Map<number, IncompleteRow>()
    for (const [position, key] of found) {
      const row = stored.get(key)
      if (row === undefined || deleted.has(position)) continue
      rows.set(position, row)
      stored.delete(key)
    }
    if (rows.size > 0) await complete(live.file, rows)
  }
}
