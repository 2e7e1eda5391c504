// Reads a Parquet file of a table into the rows that `rows.ts` makes, without changing a value.
import { gunzipSync, zstdDecompressSync } from 'node:zlib'
import { childrenOf, decodeLiteral, IcebergError, UnavailableError } from '@samsa/iceberg'
import type { DataFile, Field, Table, Type } from '@samsa/iceberg'
import { asBuffer } from '@samsa/stdx'
import { parquetMetadataAsync, parquetReadObjects, parquetSchema } from 'hyparquet'
import type { AsyncBuffer, FileMetaData, SchemaElement, SchemaTree } from 'hyparquet'

const compressors = {
  ZSTD: (bytes: Uint8Array) => zstdDecompressSync(bytes),
  GZIP: (bytes: Uint8Array) => gunzipSync(bytes),
}

interface Readable {
  readonly storage: Pick<Table['storage'], 'read'>
}

const nameOf = (id: number | undefined): string => `c${id}`

/**
 * The rows of each row group, with one cell for each of `fields`. Columns are found by their ids,
 * so they can have been renamed, added or widened since. Throws an IcebergError or an
 * UnavailableError.
 */
export async function* readRows(
  table: Readable,
  file: DataFile,
  fields: readonly Field[],
): AsyncGenerator<unknown[][]> {
  for await (const { rows, toCells } of readGroups(table, file, fields, () => true))
    yield rows.map(toCells)
}

/** The same for some rows, by their positions. Row groups without them are not read. */
export async function* readRowsAt(
  table: Readable,
  file: DataFile,
  fields: readonly Field[],
  positions: Iterable<number>,
): AsyncGenerator<[position: number, cells: unknown[]][]> {
  const wanted = [...positions]
  const within = (start: number, end: number): number[] =>
    wanted.filter((position) => position >= start && position < end)
  const groups = readGroups(table, file, fields, (start, end) => within(start, end).length > 0)
  for await (const { start, rows, toCells } of groups)
    yield within(start, start + rows.length).map((at) => [at, toCells(rows[at - start]!)])
}

async function* readGroups(
  { storage }: Readable,
  { file_path: location, file_size_in_bytes: size }: DataFile,
  fields: readonly Field[],
  isWanted: (start: number, end: number) => boolean,
) {
  const file: AsyncBuffer = {
    byteLength: Number(size),
    async slice(start, end = Number(size)) {
      const bytes = await storage.read(location, { start, end })
      if (bytes === undefined) throw new Error('it is missing, but the table refers to it')
      return new Uint8Array(bytes).buffer
    },
  }
  try {
    const metadata = withPlainColumns(await parquetMetadataAsync(file))
    const stored = new Set(parquetSchema(metadata).children.map(({ element }) => element.name))
    const cells = fields.map(({ id, type }) => ({ name: nameOf(id), read: cellReader(type) }))
    const columns = cells.map(({ name }) => name).filter((name) => stored.has(name))
    const toCells = (row: Record<string, unknown>) => cells.map(({ name, read }) => read(row[name]))
    let rowEnd = 0
    for (const group of metadata.row_groups) {
      const rowStart = rowEnd
      rowEnd += Number(group.num_rows)
      if (!isWanted(rowStart, rowEnd)) continue
      const options = { file, metadata, columns, rowStart, rowEnd, compressors, utf8: false }
      const rows =
        columns.length === 0
          ? Array.from({ length: rowEnd - rowStart }, () => ({}))
          : await parquetReadObjects(options)
      yield { start: rowStart, rows, toCells }
    }
  } catch (cause) {
    if (cause instanceof UnavailableError) throw cause
    throw new IcebergError(`Cannot read ${location}: ${(cause as Error).message}`, { cause })
  }
}

/**
 * The reader would round decimals and timestamps, and make strings of the keys of a map. So it gets
 * a footer in which primitives have no logical types, a map is a list of structs, and the names are
 * ids. The levels of the values are the same, because the added struct is required.
 */
function withPlainColumns(metadata: FileMetaData): FileMetaData {
  const schema: SchemaElement[] = []
  const leafPaths: string[][] = []
  const visit = ({ element, children }: SchemaTree, parent: string[], isInMap: boolean): void => {
    const { converted_type: converted, logical_type: _logical, ...plain } = element
    const isRepeated = element.repetition_type === 'REPEATED'
    if (element.field_id === undefined && !isRepeated)
      throw new Error(`its column ${element.name} has no id`)
    const name = isRepeated ? 'list' : nameOf(element.field_id)
    const path = [...parent, name]
    const isCollection = converted === 'LIST' || converted === 'MAP'
    schema.push({
      ...plain,
      name,
      ...(isCollection && { converted_type: 'LIST' }),
      ...(isInMap && { num_children: 1 }),
    })
    if (isInMap) {
      schema.push({ name: 'entry', repetition_type: 'REQUIRED', num_children: children.length })
      path.push('entry')
    }
    if (children.length === 0) leafPaths.push(path)
    for (const child of children) visit(child, path, converted === 'MAP')
  }
  const root = parquetSchema(metadata)
  schema.push(root.element)
  for (const child of root.children) visit(child, [], false)
  const groups = metadata.row_groups.map((group) => ({
    ...group,
    columns: group.columns.map((chunk, at) => ({
      ...chunk,
      meta_data: { ...chunk.meta_data!, path_in_schema: leafPaths[at]! },
    })),
  }))
  return { ...metadata, schema, row_groups: groups }
}

function cellReader(type: Type): (stored: unknown) => unknown {
  const read = typeof type === 'string' ? primitiveReader(type) : nestedReader(type)
  return (stored) => (stored === null || stored === undefined ? null : read(stored as never))
}

function primitiveReader(type: string): (stored: never) => unknown {
  if (type === 'string') return (bytes: Uint8Array) => asBuffer(bytes).toString()
  if (type !== 'long' && !type.startsWith('decimal')) return (stored) => stored
  return (stored: number | bigint | Uint8Array) =>
    stored instanceof Uint8Array ? decodeLiteral(type, stored) : BigInt(stored)
}

function nestedReader(type: Exclude<Type, string>): (stored: never) => unknown {
  const children = childrenOf(type).map((child) => ({ ...child, read: cellReader(child.type) }))
  if (type.type === 'list') return (items: unknown[]) => Array.from(items, children[0]!.read)
  const readStruct = (stored: Record<string, unknown>) =>
    Object.fromEntries(children.map(({ id, name, read }) => [name, read(stored[nameOf(id)])]))
  return type.type === 'struct' ? readStruct : (entries: never[]) => entries.map(readStruct)
}
