import { DataError } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { currentSchema } from '@samsa/iceberg'
import type { Table } from '@samsa/iceberg'
import { ChangedKeys } from './changed-keys.ts'
import type { Change } from './changes.ts'
import type { FileSet } from './file-set.ts'
import { filled } from './incomplete-rows.ts'
import { cellsKey } from './open-file.ts'
import { originOf } from './positions.ts'
import { findIdFields, keyNames, RowIds } from './row-ids.ts'
import { memoryOfRow } from './rows.ts'
import type { IcebergConfig } from './settings.ts'

/** Applies changes to the rows that wait for the next commit of a table with ids. */
export class Upserts {
  readonly changed = new ChangedKeys()
  /** Undefined until an upsert or a delete needs it. */
  ids: RowIds | undefined
  readonly #config: IcebergConfig

  constructor(config: IcebergConfig) {
    this.#config = config
  }

  /** Throws a DataError, and then changes nothing. */
  apply(change: Change, record: SinkRecord, table: Table, files: FileSet): void {
    const { row, deleted, omitted } = change
    const { changed } = this
    if (change.truncates) return changed.truncate()
    const ids = (this.ids ??= this.#findIds(table, row ?? record))
    if (row === undefined) return changed.set(ids.ofDeleted(deleted!), null)
    const id = ids.ofRow(row)
    const formerId = deleted && ids.ofFormerRow(deleted)
    const newest = omitted ? this.#addPartial(row, omitted, id, formerId, files) : files.add(row)
    if (formerId !== undefined) changed.set(formerId, null)
    changed.set(id, newest)
  }

  #findIds({ metadata }: Table, record: SinkRecord): RowIds {
    const schema = currentSchema(metadata)
    return new RowIds(
      findIdFields(schema, this.#config, keyNames(record, schema, this.#config)),
      this.#config,
    )
  }

  #addPartial(
    row: SinkRecord,
    omitted: readonly string[],
    id: readonly unknown[],
    formerId: readonly unknown[] | undefined,
    files: FileSet,
  ) {
    const omittedId = this.ids?.fields.find(({ name }) => omitted.includes(name))
    if (omittedId !== undefined)
      throw new DataError(`The id column ${omittedId.name} has a placeholder instead of its value`)
    let cells = files.toCells(row, omitted)
    let previous = this.changed.newest(formerId ?? id)
    if (typeof previous === 'object' && previous !== null && 'cells' in previous) {
      const earlier = previous
      const isLost = cells.some((cell, at) => cell === undefined && earlier.cells[at] === null)
      cells = filled(cells, (column) => earlier.cells[column])
      previous = isLost ? null : earlier.previous
    }
    const bytes = memoryOfRow(cells)
    if (!cells.includes(undefined)) return files.addCells(cells, bytes)
    return { key: cellsKey(id), cells, bytes, previous, origin: originOf(row), offset: row.offset }
  }
}
