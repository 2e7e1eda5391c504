import type { Table } from './catalogs/catalog.ts'
import { IcebergError } from './errors.ts'
import { Content, isOwnManifest, liveEntries, readManifestList } from './manifests.ts'
import type { DataFile } from './manifests.ts'
import { ancestry, specById } from './metadata.ts'
import type { PartitionSpec } from './partitioning.ts'
import type { TableSchema } from './types.ts'

const PATH_ID = 2_147_483_546

/** The columns of a file that deletes rows by their positions. The specification has their ids. */
export const POSITION_DELETES: TableSchema = {
  type: 'struct',
  'schema-id': 0,
  fields: [
    { id: PATH_ID, name: 'file_path', required: true, type: 'string' },
    { id: PATH_ID - 1, name: 'pos', required: true, type: 'long' },
  ],
}

/** A file of the current snapshot. */
export interface LiveFile {
  readonly file: DataFile
  readonly spec: PartitionSpec
  readonly sequenceNumber: bigint
  readonly manifestPath: string
  /** This package has listed the file, and can remove it. */
  readonly isOwn: boolean
}

export interface LiveDataFile extends LiveFile {
  /** The files of position deletes that can name its rows. */
  readonly deletes: readonly LiveFile[]
}

/** The data files of the current snapshot, oldest first, and its equality deletes. */
export async function listFiles(
  table: Table,
): Promise<{ data: LiveDataFile[]; equalityDeletes: LiveFile[] }> {
  const files: LiveFile[] = []
  for (const manifest of await readManifestList(table, ancestry(table.metadata)[0])) {
    const spec = specById(table.metadata, manifest.partition_spec_id)
    const common = { spec, manifestPath: manifest.manifest_path, isOwn: isOwnManifest(manifest) }
    for (const { data_file: file, sequence_number: sequence } of await liveEntries(table, manifest))
      files.push({ ...common, file, sequenceNumber: sequence ?? 0n })
  }
  files.sort((a, b) => Number(a.sequenceNumber - b.sequenceNumber))
  const byContent = Map.groupBy(files, ({ file }) => file.content ?? Content.DATA)
  const byTarget = Map.groupBy(byContent.get(Content.POSITION_DELETES) ?? [], ({ file }) =>
    onlyTarget(file),
  )
  const shared = Map.groupBy(byTarget.get(undefined) ?? [], ({ spec }) => spec['spec-id'])
  const data = (byContent.get(Content.DATA) ?? []).map((live) => ({
    ...live,
    deletes: [
      ...(byTarget.get(live.file.file_path) ?? []),
      ...(shared.get(live.spec['spec-id']) ?? []),
    ].filter((deletes) => deletes.sequenceNumber >= live.sequenceNumber),
  }))
  return { data, equalityDeletes: byContent.get(Content.EQUALITY_DELETES) ?? [] }
}

/** The data file that all rows of a delete file name, if its bounds show one. */
function onlyTarget({ lower_bounds: lower, upper_bounds: upper }: DataFile): string | undefined {
  const [first, last] = [lower, upper].map((bounds) => {
    const bytes = bounds?.find(({ key }) => key === PATH_ID)?.value
    return bytes && Buffer.from(bytes).toString()
  })
  return first === last ? first : undefined
}

/**
 * The data files of the current snapshot, for a reader that applies their position deletes. Throws
 * an IcebergError if that would not give the table's rows, or if a file is not Parquet.
 */
export async function dataFiles(table: Table): Promise<LiveDataFile[]> {
  const { data, equalityDeletes } = await listFiles(table)
  if (equalityDeletes.length > 0)
    throw new IcebergError(
      `The table ${table.name} has equality deletes, which are not supported: compact it, or read it with Spark or Flink`,
    )
  for (const { file } of data.flatMap((live) => [live, ...live.deletes]))
    if (file.file_format.toUpperCase() !== 'PARQUET')
      throw new IcebergError(`${file.file_path} is ${file.file_format}; only Parquet is supported`)
  return data
}
