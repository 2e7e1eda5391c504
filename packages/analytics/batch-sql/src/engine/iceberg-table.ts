import { isDeepStrictEqual } from 'node:util'
import * as api from '@duckdb/node-api'
import type { TableSchema, Type } from '@samsa/iceberg'
import type { Condition, IcebergFiles } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { quotedName, quotedText } from './database.ts'
import { host } from './host.ts'
import { selectStandIn } from './plan.ts'
import { SCAN_FUNCTION } from './scan-function.ts'
import type { Chunk, Scannable } from './scan-function.ts'

const PRIMITIVES: Readonly<Record<string, api.DuckDBType>> = {
  boolean: api.BOOLEAN,
  int: api.INTEGER,
  long: api.BIGINT,
  float: api.FLOAT,
  double: api.DOUBLE,
  date: api.DATE,
  time: api.TIME,
  timestamp: api.TIMESTAMP,
  timestamptz: api.TIMESTAMPTZ,
  string: api.VARCHAR,
  uuid: api.UUID,
  binary: api.BLOB,
}

/**
 * While a query is checked, the table is an empty scan. Then it becomes the Parquet files that the
 * plan needs.
 */
export class IcebergTable implements Scannable {
  readonly name: string
  /** The argument of the scan function. No topic has such a name. */
  readonly key: string
  readonly #schema: TableSchema
  #last: { readonly request: unknown; readonly files: IcebergFiles } | undefined

  constructor(name: string, schema: TableSchema) {
    this.name = name
    this.key = `iceberg:${name}`
    this.#schema = schema
  }

  selectStandIn(): string {
    return selectStandIn(this.key, this.scanColumns())
  }

  selectNothing(): string {
    return `from ${SCAN_FUNCTION}(${quotedText(this.key)})`
  }

  /**
   * Columns are found by their ids, so they can have been renamed, added or widened since a file
   * was written.
   */
  selectFiles(condition: Condition, maxRows: number): string {
    // A live query is planned again and again.
    if (!isDeepStrictEqual(this.#last?.request, [condition, maxRows]))
      this.#last = {
        request: [condition, maxRows],
        files: host('icebergFiles', this.name, condition, maxRows),
      }
    const { paths, locations, deletePaths } = this.#last!.files
    if (paths.length === 0) return this.selectNothing()
    // The columns are read under their ids, so that none hides `file_index` or `file_row_number`.
    const { fields } = this.#schema
    const columns = fields.map(
      ({ id, type }) =>
        `${id}: {name: 'c${id}', type: ${quotedText(String(toDuckType(type)))}, default_value: null}`,
    )
    const names = fields.map(({ id, name }) => `c${id} as ${quotedName(name)}`)
    const rows = `select ${names.join(', ')} from ${readParquet(paths, `schema = map {${columns.join(', ')}}`)} rows`
    if (deletePaths.length === 0) return rows
    const targets = locations.map((location, index) => `(${quotedText(location)}, ${index})`)
    return `${rows} anti join (
      select target, pos from ${readParquet(deletePaths, 'union_by_name = true')}
      join (values ${targets.join(', ')}) targets(file_path, target) using (file_path)
    ) on rows.file_index = target and rows.file_row_number = pos`
  }

  scanColumns(): ReturnType<Scannable['scanColumns']> {
    return this.#schema.fields.map(({ name, type }) => ({ name, type: toDuckType(type) }))
  }

  scan(): Iterator<Chunk, void> {
    return [].values()
  }
}

function readParquet(paths: readonly string[], option: string): string {
  // DuckDB takes a path for a pattern.
  const files = paths.map((path) => quotedText(path.replaceAll(/[*?[]/g, '[$&]')))
  return `read_parquet([${files.join(', ')}], hive_partitioning = false, ${option})`
}

function toDuckType(type: Type): api.DuckDBType {
  if (typeof type === 'string') {
    const [, precision, scale] = /^decimal\((\d+), *(\d+)\)$/.exec(type) ?? []
    const known =
      precision === undefined
        ? PRIMITIVES[type.startsWith('fixed') ? 'binary' : type]
        : api.DECIMAL(Number(precision), Number(scale))
    if (known === undefined) throw new QueryError(`Iceberg's type ${type} is not supported`)
    return known
  }
  if (type.type === 'list') return api.LIST(toDuckType(type.element))
  if (type.type === 'map') return api.MAP(toDuckType(type.key), toDuckType(type.value))
  return new api.DuckDBStructType(
    type.fields.map(({ name }) => name),
    type.fields.map((field) => toDuckType(field.type)),
  )
}
