import { toPlain } from '@samsa/connect'
import type { TableFormats } from '../events/table-format.ts'
import { columnsAt, indexesOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import type { RowChange } from './database.ts'

/**
 * The keys of a repair that a query has not found. They come from a copy, which may spell them in
 * another way than the log, so they are compared as the keys of records.
 */
export class AbsentKeys {
  readonly #formats: TableFormats
  readonly #rows = new Map<string, Row>()

  /** Throws unless these keys make deletes. `names` are their columns. */
  constructor(formats: TableFormats, table: Table, names: readonly string[], keys: readonly Row[]) {
    this.#formats = formats
    const format = formats.of(table)
    const own = columnsAt(table, format.keyIndexes).map(({ name }) => name)
    if (own.length === 0) throw new Error('Its deletes have no key. Give it a primary key.')
    if (own.length !== names.length || !own.every((name) => names.includes(name)))
      throw new Error(
        `Its records have another key. Repair it with --key ${format.id}=${own.join()}`,
      )
    const indexes = indexesOf(table, names)
    for (const key of keys) {
      const row = table.columns.map((_column, index) => key[indexes.indexOf(index)] ?? null)
      this.#rows.set(this.#identityOf(table, row), row)
    }
  }

  /** Each has only the key. */
  get rows(): Iterable<Row> {
    return this.#rows.values()
  }

  found(table: Table, row: Row): void {
    if (this.#rows.size > 0) this.#rows.delete(this.#identityOf(table, row))
  }

  /** A row that appears after the query must not be deleted. */
  changed({ table, after }: RowChange): void {
    if (after) this.found(table, after)
  }

  #identityOf(table: Table, row: Row): string {
    return JSON.stringify(toPlain(this.#formats.of(table).keyOf(row)), (_name, value: unknown) =>
      typeof value === 'bigint' || typeof value === 'number' ? String(value) : value,
    )
  }
}
