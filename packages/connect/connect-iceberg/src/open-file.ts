import { zstdCompressSync } from 'node:zlib'
import {
  childrenOf,
  Content,
  dataFolder,
  flattenColumns,
  compareLiterals,
  lowerBound,
  upperBound,
} from '@samsa/iceberg'
import type { Catalog, Column, DataFile, Literal, Table, TableSchema, Type } from '@samsa/iceberg'
import { javaUuid } from '@samsa/stdx'
import { ByteWriter, ParquetWriter } from 'hyparquet-writer'
import { isStorable, parquetSchemaOf } from './parquet-schema.ts'

/** Rows are encoded and compressed when they take this much memory. */
const ROW_GROUP_BYTES = 24 * 2 ** 20
/**
 * As in Iceberg, later columns have no statistics, which keeps the manifests of wide tables small.
 */
const COLUMNS_WITH_STATISTICS = 100

type Chunk = NonNullable<ParquetWriter['row_groups'][number]['columns'][number]['meta_data']>

export function newLocation(
  { metadata }: Table,
  { random }: Catalog['world'],
  suffix = '',
): string {
  return `${dataFolder(metadata)}/${javaUuid(random)}${suffix}.parquet`
}

/** A string that is the same for equal primitive cells, also if a column was widened between. */
export function cellsKey(cells: readonly unknown[]): string {
  let key = ''
  for (const cell of cells)
    key +=
      typeof cell === 'string'
        ? `${cell.length}:${cell}/`
        : `${cell instanceof Uint8Array ? cell.join() : Object.is(cell, -0) ? '-0' : String(cell)}/`
  return key
}

const hasFloats = (type: Type): boolean =>
  type === 'float' || type === 'double' || childrenOf(type).some((child) => hasFloats(child.type))

function hasNegativeZero(cell: unknown): boolean {
  if (typeof cell !== 'object' || cell === null) return Object.is(cell, -0)
  if (cell instanceof Uint8Array) return false
  return (Array.isArray(cell) ? cell : Object.values(cell)).some(hasNegativeZero)
}

/** A Parquet file in memory, with the rows of one partition of a table. */
export class OpenFile {
  readonly location: string
  rowCount = 0
  readonly #schema: TableSchema
  readonly #partition: DataFile['partition']
  readonly #output = new ByteWriter()
  readonly #writer: ParquetWriter
  readonly #columns: { name: string; type: Type; data: unknown[] }[]
  readonly #groupOffsets: bigint[] = []
  #rowBytes = 0

  constructor(location: string, schema: TableSchema, partition: DataFile['partition']) {
    this.location = location
    this.#schema = schema
    this.#partition = partition
    this.#columns = schema.fields.map(({ name, type }) => ({ name, type, data: [] }))
    this.#writer = new ParquetWriter({
      writer: this.#output,
      schema: parquetSchemaOf(schema),
      codec: 'ZSTD',
      compressors: { ZSTD: zstdCompressSync },
    })
  }

  get memoryBytes(): number {
    return this.#rowBytes + this.#output.offset
  }

  add(row: readonly unknown[], bytes: number): void {
    for (let index = 0; index < row.length; index++) this.#columns[index]?.data.push(row[index])
    this.rowCount++
    this.#rowBytes += bytes
    if (this.#rowBytes >= ROW_GROUP_BYTES) this.encode()
  }

  /** Makes a row group of the waiting rows. Returns false if there are none. */
  encode(): boolean {
    if (this.#rowBytes === 0) return false
    this.#groupOffsets.push(BigInt(this.#output.offset))
    // Iceberg's vectorized reader in Spark rejects booleans in RLE, which the writer would choose.
    // And the writer's dictionaries take -0 for 0.
    const columnData = this.#columns.flatMap(({ name, type, data }) => {
      if (!isStorable(type)) return []
      const isPlain = type === 'boolean' || (hasFloats(type) && hasNegativeZero(data))
      return { name, data, ...(isPlain && { encoding: 'PLAIN' as const }) }
    })
    void this.#writer.write({ columnData, rowGroupSize: Number.MAX_SAFE_INTEGER })
    for (const column of this.#columns) column.data = []
    this.#rowBytes = 0
    return true
  }

  finish(): { readonly bytes: Uint8Array; readonly file: DataFile } {
    this.encode()
    const statistics = flattenColumns(this.#schema)
      .slice(0, COLUMNS_WITH_STATISTICS)
      .map((column) => computeStatistics(column, this.#encodeChunks(column)))
    void this.#writer.finish()
    const bytes = this.#output.getBytes()
    const byColumn = <K extends keyof Statistics>(name: K) =>
      statistics.flatMap((statistic) =>
        statistic[name] === undefined
          ? []
          : { key: statistic.id, value: statistic[name] as NonNullable<Statistics[K]> },
      )
    const file: DataFile = {
      content: Content.DATA,
      file_path: this.location,
      file_format: 'PARQUET',
      partition: this.#partition,
      record_count: this.#writer.num_rows,
      file_size_in_bytes: BigInt(bytes.length),
      column_sizes: byColumn('bytes'),
      value_counts: byColumn('values'),
      null_value_counts: byColumn('nulls'),
      nan_value_counts: byColumn('nans'),
      lower_bounds: byColumn('lower'),
      upper_bounds: byColumn('upper'),
      split_offsets: this.#groupOffsets,
    }
    return { bytes, file }
  }

  #encodeChunks({ path }: Column): Chunk[] {
    const isOwn = (names: readonly string[]): boolean =>
      names.length === path.length && names.every((name, at) => name === path[at])
    return this.#writer.row_groups.flatMap(({ columns }) =>
      columns.flatMap(({ meta_data: chunk }) =>
        chunk && isOwn(chunk.path_in_schema) ? chunk : [],
      ),
    )
  }
}

type Statistics = ReturnType<typeof computeStatistics>

function computeStatistics({ id, type }: Column, chunks: readonly Chunk[]) {
  const sum = (count: (chunk: Chunk) => bigint | undefined): bigint =>
    chunks.reduce((total, chunk) => total + (count(chunk) ?? 0n), 0n)
  const extremes = chunks
    .flatMap(
      ({ statistics }) => [statistics?.min_value, statistics?.max_value] as (Literal | undefined)[],
    )
    .filter((value) => value !== undefined)
    .sort(compareLiterals)
  const [least, greatest] = [extremes[0], extremes.at(-1)]
  const isFloat = type === 'float' || type === 'double'
  return {
    id,
    bytes: sum((chunk) => chunk.total_compressed_size),
    values: sum((chunk) => chunk.num_values),
    nulls: sum((chunk) => chunk.statistics?.null_count),
    nans: isFloat
      ? sum((chunk) => (chunk.statistics as { nan_count?: bigint }).nan_count)
      : undefined,
    // Iceberg orders -0 before 0.
    lower: least === undefined ? undefined : lowerBound(type, least === 0 ? -0 : least),
    upper: greatest === undefined ? undefined : upperBound(type, greatest === 0 ? 0 : greatest),
  }
}
