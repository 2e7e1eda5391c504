// A snapshot has a list of manifests, and each manifest lists data files with their partitions and
// statistics.
import { twosComplement } from '@samsa/values/decimal'
import { avroFile, readAvroFile } from './avro-files.ts'
import type { Table } from './catalogs/catalog.ts'
import { compareLiterals, literalBytes, decodeLiteral } from './literals.ts'
import { avroName, MANIFEST_FILE, manifestEntrySchema } from './manifest-schemas.ts'
import { currentSchema } from './metadata.ts'
import type { Snapshot, TableMetadata } from './metadata.ts'
import { bindSpec } from './partitioning.ts'
import type { BoundField, PartitionSpec } from './partitioning.ts'
import { fixedBytesOf, flattenColumns } from './types.ts'
import type { Literal, TableSchema } from './types.ts'

export const EntryStatus = { EXISTING: 0, ADDED: 1, DELETED: 2 } as const
export const Content = { DATA: 0, POSITION_DELETES: 1, EQUALITY_DELETES: 2 } as const

/** Begins the names of the manifests that this package writes. */
export const OWN_PREFIX = 'samsa-'

/** The keys are the ids of columns. */
export type ByColumn<T> = readonly { readonly key: number; readonly value: T }[]

export interface DataFile {
  /** One of `Content`. Format version 1 has only data, and leaves it out. */
  readonly content?: number
  readonly file_path: string
  readonly file_format: string
  /** As `partitionRecord` returns it. */
  readonly partition: Readonly<Record<string, Literal | null>>
  readonly record_count: bigint
  readonly file_size_in_bytes: bigint
  readonly column_sizes?: ByColumn<bigint> | null
  readonly value_counts?: ByColumn<bigint> | null
  readonly null_value_counts?: ByColumn<bigint> | null
  readonly nan_value_counts?: ByColumn<bigint> | null
  readonly lower_bounds?: ByColumn<Uint8Array> | null
  readonly upper_bounds?: ByColumn<Uint8Array> | null
  readonly split_offsets?: readonly bigint[] | null
}

/** Where an added entry has null, it inherits the value of its manifest. */
export interface ManifestEntry {
  readonly status: number
  readonly snapshot_id: bigint | null
  readonly sequence_number: bigint | null
  readonly file_sequence_number: bigint | null
  readonly data_file: DataFile
}

/** An entry of a manifest list. */
export interface ManifestFile {
  readonly manifest_path: string
  readonly manifest_length: bigint
  readonly partition_spec_id: number
  readonly content: number
  readonly sequence_number: bigint
  readonly min_sequence_number: bigint
  readonly added_snapshot_id: bigint
  readonly added_files_count: number
  readonly existing_files_count: number
  readonly deleted_files_count: number
  readonly added_rows_count: bigint
  readonly existing_rows_count: bigint
  readonly deleted_rows_count: bigint
  readonly partitions: readonly object[] | null
}

/** The results of the transforms, in the form of a manifest. */
export function partitionRecord(
  fields: readonly BoundField[],
  values: readonly (Literal | null)[],
): DataFile['partition'] {
  return Object.fromEntries(
    fields.map(({ name, type }, index) => {
      const value = values[index] ?? null
      if (typeof value !== 'bigint' || !type.startsWith('decimal')) return [avroName(name), value]
      const bytes = twosComplement(value, fixedBytesOf(type))
      if (bytes === undefined) throw new RangeError(`The partition ${name} does not fit ${type}`)
      return [avroName(name), bytes]
    }),
  )
}

export async function readManifestList(
  { storage }: Table,
  snapshot: Snapshot | undefined,
): Promise<ManifestFile[]> {
  if (snapshot === undefined) return []
  const manifests = await readAvroFile<ManifestFile & Record<`${string}_data_files_count`, number>>(
    storage,
    snapshot['manifest-list'],
  )
  // Format version 1 has no content and no sequence numbers, and Iceberg before 1.5 had other names
  // for the counts.
  return manifests.map((manifest) => ({
    ...manifest,
    content: manifest.content ?? 0,
    sequence_number: manifest.sequence_number ?? 0n,
    min_sequence_number: manifest.min_sequence_number ?? 0n,
    added_files_count: manifest.added_files_count ?? manifest['added_data_files_count'],
    existing_files_count: manifest.existing_files_count ?? manifest['existing_data_files_count'],
    deleted_files_count: manifest.deleted_files_count ?? manifest['deleted_data_files_count'],
  }))
}

export async function writeManifestList(
  { storage }: Table,
  snapshot: Snapshot,
  manifests: readonly ManifestFile[],
): Promise<void> {
  const metadata = {
    'snapshot-id': String(snapshot['snapshot-id']),
    'parent-snapshot-id': String(snapshot['parent-snapshot-id'] ?? null),
    'sequence-number': String(snapshot['sequence-number']),
    'format-version': '2',
  }
  await storage.write(snapshot['manifest-list'], avroFile(MANIFEST_FILE, metadata, manifests))
}

export function readManifest({ storage }: Table, manifest: ManifestFile): Promise<ManifestEntry[]> {
  return readAvroFile(storage, manifest.manifest_path)
}

/** The entries that are not deleted, with the values that they inherit from the manifest. */
export async function liveEntries(table: Table, manifest: ManifestFile): Promise<ManifestEntry[]> {
  return (await readManifest(table, manifest))
    .filter(({ status }) => status !== EntryStatus.DELETED)
    .map((entry) => ({
      ...entry,
      snapshot_id: entry.snapshot_id ?? manifest.added_snapshot_id,
      sequence_number: entry.sequence_number ?? manifest.sequence_number,
      file_sequence_number: entry.file_sequence_number ?? manifest.sequence_number,
    }))
}

/** Only these are rewritten, because those of other writers can have fields that would be lost. */
export function isOwnManifest({ manifest_path: path }: ManifestFile): boolean {
  return path.startsWith(OWN_PREFIX, path.lastIndexOf('/') + 1)
}

/**
 * Writes a manifest of `snapshot`. Its entries are all data files or all delete files, with the
 * partitions of `spec`.
 */
export async function writeManifest(
  { metadata, storage }: Table,
  {
    location,
    snapshot,
    spec,
  }: { readonly location: string; readonly snapshot: Snapshot; readonly spec: PartitionSpec },
  entries: readonly ManifestEntry[],
): Promise<ManifestFile> {
  const schema = schemaWithSources(metadata, spec)
  const fields = bindSpec(spec, schema)
  const hasDeletes = entries.some((entry) => (entry.data_file.content ?? 0) !== Content.DATA)
  const header = {
    schema: JSON.stringify(schema),
    'schema-id': String(schema['schema-id']),
    'partition-spec': JSON.stringify(spec.fields),
    'partition-spec-id': String(spec['spec-id']),
    'format-version': '2',
    content: hasDeletes ? 'deletes' : 'data',
  }
  const valuesOf = (file: DataFile) =>
    fields.map(({ name, type }) => partitionValue(type, file.partition[avroName(name)] ?? null))
  const partitions = entries.map((entry) => valuesOf(entry.data_file))
  // A decimal column may have been widened since a file was written.
  const encodable = entries.map((entry, index) => ({
    ...entry,
    data_file: { ...entry.data_file, partition: partitionRecord(fields, partitions[index] ?? []) },
  }))
  const bytes = avroFile(manifestEntrySchema(fields), header, encodable)
  await storage.write(location, bytes)
  const withStatus = (status: number) => entries.filter((entry) => entry.status === status)
  const added = withStatus(EntryStatus.ADDED)
  const existing = withStatus(EntryStatus.EXISTING)
  const deleted = withStatus(EntryStatus.DELETED)
  const rowsOf = (some: readonly ManifestEntry[]): bigint =>
    some.reduce((sum, entry) => sum + entry.data_file.record_count, 0n)
  const sequence = BigInt(snapshot['sequence-number'])
  return {
    manifest_path: location,
    manifest_length: BigInt(bytes.length),
    partition_spec_id: spec['spec-id'],
    content: Number(hasDeletes),
    sequence_number: sequence,
    min_sequence_number: existing.reduce(
      (least, { sequence_number: own }) => (own !== null && own < least ? own : least),
      sequence,
    ),
    added_snapshot_id: snapshot['snapshot-id'],
    added_files_count: added.length,
    existing_files_count: existing.length,
    deleted_files_count: deleted.length,
    added_rows_count: rowsOf(added),
    existing_rows_count: rowsOf(existing),
    deleted_rows_count: rowsOf(deleted),
    partitions: fields.map(({ type }, index) =>
      buildSummary(
        type,
        partitions.map((values) => values[index] ?? null),
      ),
    ),
  }
}

/** The current schema, unless a column of a former spec has been dropped. */
function schemaWithSources(metadata: TableMetadata, spec: PartitionSpec): TableSchema {
  const hasSources = (schema: TableSchema): boolean => {
    const ids = flattenColumns(schema).map(({ id }) => id)
    return spec.fields.every((field) => ids.includes(field['source-id']))
  }
  const current = currentSchema(metadata)
  return [...metadata.schemas, current].findLast(hasSources) ?? current
}

function partitionValue(type: string, stored: Literal | null): Literal | null {
  return stored instanceof Uint8Array && type.startsWith('decimal')
    ? decodeLiteral(type, stored)
    : stored
}

function buildSummary(type: string, values: readonly (Literal | null)[]): object {
  const ordered = values
    .filter((value): value is Literal => value !== null && !Number.isNaN(value))
    .sort(compareLiterals)
  const bytesOf = (value: Literal | undefined): Buffer | null =>
    value === undefined ? null : literalBytes(type, value)
  return {
    contains_null: values.includes(null),
    contains_nan: values.includes(NaN),
    lower_bound: bytesOf(ordered[0]),
    upper_bound: bytesOf(ordered.at(-1)),
  }
}
