// Iceberg cannot look up keys. So each data file is read once into a temporary SQLite database,
// which the system removes when the process ends. A newer snapshot costs only its new files.
import { DatabaseSync } from 'node:sqlite'
import { deserialize, serialize } from 'node:v8'
import type { ComparedRow, RowReader, RowSelection } from '@samsa/connect'
import { currentSchema, dataFiles } from '@samsa/iceberg'
import type { Field, LiveDataFile, Table } from '@samsa/iceberg'
import { readDeleted } from '../position-deletes.ts'
import { readRows } from '../stored-file.ts'
import { cellPrinter } from './cells.ts'

const PAGE_ROWS = 1000
/** The id of the rows without a key. It is below all others. */
const KEYLESS = ''
const SCHEMA = `PRAGMA journal_mode = OFF; PRAGMA cache_size = -65536;
  CREATE TABLE rows (file INT, position INT, reader INT, id TEXT, content BLOB);
  CREATE INDEX places ON rows (file, position); CREATE INDEX ids ON rows (reader, id); BEGIN`

type Load = () => Promise<Table | undefined>

/** The rows of all tables of a comparison. */
export class RowIndex {
  /** An empty name makes a private file. */
  readonly #database = new DatabaseSync('')
  #count = 0

  constructor() {
    this.#database.exec(SCHEMA)
  }

  /** It is empty until its first `refresh`. */
  reader(selection: RowSelection, load: Load): RowReader {
    return new IndexedTable(this.#database, () => this.#count++, selection, load)
  }

  close(): void {
    this.#database.close()
  }
}

class IndexedTable implements RowReader {
  readonly #database: DatabaseSync
  readonly #nextNumber: () => number
  readonly #number: number
  readonly #selection: RowSelection
  readonly #load: Load
  /** By location: its number, and the delete files that have been applied. */
  readonly #files = new Map<string, { readonly number: number; deletes: string }>()
  #version: string | undefined
  /** The columns with which the files were read. */
  #layout = ''

  constructor(database: DatabaseSync, next: () => number, selection: RowSelection, load: Load) {
    this.#database = database
    this.#nextNumber = next
    this.#number = next()
    this.#selection = selection
    this.#load = load
  }

  async *ranges(size: number): AsyncGenerator<ComparedRow[]> {
    const limit = this.#database.prepare(
      'SELECT max(id) last FROM (SELECT id FROM rows WHERE reader = ? AND id > ? ORDER BY id LIMIT ?)',
    )
    for (let after = KEYLESS; ;) {
      const last = limit.get(this.#number, after, size)?.['last']
      if (typeof last !== 'string') return
      yield this.#read('id > ? AND id <= ?', after, last)
      after = last
    }
  }

  async find(wanted: readonly ComparedRow[]): Promise<ComparedRow[]> {
    const ids = JSON.stringify(wanted.map(({ id }) => id))
    return this.#read('id IN (SELECT value FROM json_each(?))', ids)
  }

  async *keyless(): AsyncGenerator<ComparedRow[]> {
    const page = this.#database.prepare(
      'SELECT rowid, content FROM rows WHERE reader = ? AND id = ? AND rowid > ? ORDER BY rowid LIMIT ?',
    )
    for (let after = 0; ;) {
      const rows = page.all(this.#number, KEYLESS, after, PAGE_ROWS)
      if (rows.length === 0) return
      yield rows.map((row) => this.#parse(row))
      after = Number(rows.at(-1)!['rowid'])
    }
  }

  async refresh(): Promise<void> {
    const table = await this.#load()
    const version = table && `${table.metadata['table-uuid']} ${table.metadataLocation}`
    if (version === this.#version) return
    const live = table ? await dataFiles(table) : []
    const fields = this.#fieldsIn(table ? currentSchema(table.metadata).fields : [])
    const layout = JSON.stringify(fields)
    const kept = new Set(layout === this.#layout ? live.map(({ file }) => file.file_path) : [])
    for (const location of this.#files.keys()) if (!kept.has(location)) this.#remove(location)
    for (const file of live) await this.#update(table!, file, fields)
    this.#layout = layout
    this.#version = version
  }

  /** By name, because the sink may create the table or a column during the comparison. */
  #fieldsIn(fields: readonly Field[]): Field[] {
    const { keys, values } = this.#selection
    return [...keys, ...values].map(
      ({ name }) =>
        fields.find((field) => field.name === name) ??
        fields.find((field) => field.name.toLowerCase() === name.toLowerCase()) ?? {
          id: -1,
          name,
          required: false,
          type: 'string',
        },
    )
  }

  async #update(table: Table, live: LiveDataFile, fields: readonly Field[]): Promise<void> {
    const { file_path: location, record_count: count } = live.file
    const deletes = JSON.stringify(live.deletes.map(({ file }) => file.file_path))
    const known = this.#files.get(location)
    if (known?.deletes === deletes) return
    const deleted = await readDeleted(table, live)
    if (known) {
      const remove = this.#database.prepare('DELETE FROM rows WHERE file = ? AND position = ?')
      for (const position of deleted) remove.run(known.number, position)
      known.deletes = deletes
      const rest = this.#database.prepare('SELECT count(*) count FROM rows WHERE file = ?')
      // After a rollback, deleted rows are back.
      if (rest.get(known.number)?.['count'] === Number(count) - deleted.size) return
      this.#remove(location)
    }
    const number = this.#nextNumber()
    this.#files.set(location, { number, deletes })
    const { keys, values } = this.#selection
    const printers = [...keys, ...values].map(({ reading }, at) =>
      cellPrinter(fields[at]!.type, reading),
    )
    const insert = this.#database.prepare('INSERT INTO rows VALUES (?, ?, ?, ?, ?)')
    let position = -1
    for await (const rows of readRows(table, live.file, fields))
      for (const row of rows) {
        if (deleted.has(++position)) continue
        const { key, id, cells } = this.#selection.compared(
          printers.map((print, at) => print(row[at])),
        )
        const hasKey = key.length > 0 && !key.includes(null)
        insert.run(
          number,
          position,
          this.#number,
          hasKey ? id : KEYLESS,
          serialize([key, id, cells]),
        )
      }
  }

  #remove(location: string): void {
    this.#database.prepare('DELETE FROM rows WHERE file = ?').run(this.#files.get(location)!.number)
    this.#files.delete(location)
  }

  #read(condition: string, ...values: string[]): ComparedRow[] {
    return this.#database
      .prepare(`SELECT content FROM rows WHERE reader = ? AND ${condition} ORDER BY id`)
      .all(this.#number, ...values)
      .map((row) => this.#parse(row))
  }

  #parse({ content }: Record<string, unknown>): ComparedRow {
    const [key, id, cells] = deserialize(content as Uint8Array)
    return { selection: this.#selection, key, id, cells }
  }
}
