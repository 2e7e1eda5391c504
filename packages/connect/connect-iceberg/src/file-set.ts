import { DataError } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { bindSpec, currentSchema, currentSpec, partitionRecord } from '@samsa/iceberg'
import type {
  BoundField,
  Catalog,
  Field,
  Literal,
  NewFile,
  PartitionSpec,
  Table,
  TableSchema,
} from '@samsa/iceberg'
import { sumOf } from '@samsa/stdx'
import { cellsKey, newLocation, OpenFile } from './open-file.ts'
import { RowMaker } from './rows.ts'
import type { IcebergConfig } from './settings.ts'

/** The schema and the partitions of the open files. */
interface Layout {
  readonly schema: TableSchema
  readonly spec: PartitionSpec
  readonly fields: readonly (BoundField & { readonly column: number })[]
  readonly rows: RowMaker
}

export interface RowPlace {
  readonly location: string
  readonly position: number
}

/** The files for the next snapshot of a table. Each is open, then finished, then uploaded. */
export class FileSet {
  readonly uploaded: NewFile[] = []
  readonly #world: Catalog['world']
  readonly #config: IcebergConfig
  /** By the values of the partition. */
  readonly #open = new Map<string, OpenFile>()
  readonly #finished: (NewFile & { readonly bytes: Uint8Array })[] = []
  #table: Table
  #layout: Layout

  constructor(table: Table, config: IcebergConfig, world: Catalog['world']) {
    this.#world = world
    this.#config = config
    this.#table = table
    this.#layout = this.#resolveLayout(table)
  }

  get fields(): readonly Field[] {
    return this.#layout.schema.fields
  }

  get isEmpty(): boolean {
    return this.#open.size + this.#finished.length + this.uploaded.length === 0
  }

  get openFiles(): Iterable<OpenFile> {
    return this.#open.values()
  }

  /** Later rows get the schema and the partitions of this version. */
  use(table: Table): void {
    const { schema, spec } = this.#layout
    if (
      schema['schema-id'] !== table.metadata['current-schema-id'] ||
      spec['spec-id'] !== table.metadata['default-spec-id']
    ) {
      this.finish()
      this.#layout = this.#resolveLayout(table)
    }
    this.#table = table
  }

  /** Throws a DataError, and then adds nothing. */
  add(record: SinkRecord): RowPlace {
    const { rows } = this.#layout
    return this.addCells(rows.toRow(record), rows.bytes)
  }

  /** One cell for each of `fields`, undefined for the `omitted` ones. Throws a DataError. */
  toCells(record: SinkRecord, omitted: readonly string[]): unknown[] {
    return this.#layout.rows.toRow(record, omitted)
  }

  /** Throws a DataError, and then adds nothing. */
  addCells(row: readonly unknown[], bytes: number): RowPlace {
    const { schema, fields } = this.#layout
    const values = fields.map(({ name, type, column, source, apply }) => {
      let cell = row[column]
      for (let level = 1; level < source.path.length && cell !== null; level++)
        cell = (cell as Record<string, unknown>)[source.path[level] ?? '']
      const value = cell === null ? null : apply(cell as Literal)
      if (type === 'int' && value !== null && (Number(value) | 0) !== value)
        throw new DataError(`The time is infinite or too far away for the partition field ${name}`)
      return value
    })
    const key = cellsKey(values)
    let file = this.#open.get(key)
    if (file === undefined) {
      const location = newLocation(this.#table, this.#world)
      this.#open.set(key, (file = new OpenFile(location, schema, partitionRecord(fields, values))))
    }
    file.add(row, bytes)
    return { location: file.location, position: file.rowCount - 1 }
  }

  /** Finishes some open files; by default all. */
  finish(isChosen: (file: OpenFile) => boolean = () => true): void {
    for (const [key, file] of this.#open) {
      if (!isChosen(file)) continue
      this.#finished.push({ ...file.finish(), spec: this.#layout.spec })
      this.#open.delete(key)
    }
  }

  /** Uploads the finished files. After an error it can be called again. */
  async upload(): Promise<void> {
    for (let next = this.#finished[0]; next !== undefined; next = this.#finished[0]) {
      await this.#table.storage.write(next.file.file_path, next.bytes)
      this.uploaded.push({ file: next.file, spec: next.spec })
      this.#finished.shift()
    }
  }

  /** For rows that are added during a commit, while the task does not watch the memory. */
  async limitMemory(): Promise<void> {
    const open = [...this.#open.values()]
    const isFull = (): boolean =>
      sumOf(open, (file) => file.memoryBytes) > this.#config['iceberg.buffer.max.bytes'] / 2
    if (isFull()) for (const file of open) file.encode()
    if (isFull()) this.finish()
    await this.upload()
  }

  #resolveLayout({ metadata }: Table): Layout {
    const [schema, spec] = [currentSchema(metadata), currentSpec(metadata)]
    const fields = bindSpec(spec, schema).map((field) => ({
      ...field,
      column: schema.fields.findIndex(({ name }) => name === field.source.path[0]),
    }))
    return { schema, spec, fields, rows: new RowMaker(schema, this.#config) }
  }
}
