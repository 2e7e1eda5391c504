import { javaUuid } from '@samsa/stdx'
import type { Catalog, Table } from './catalogs/catalog.ts'
import { IcebergError } from './errors.ts'
import {
  Content,
  EntryStatus,
  isOwnManifest,
  OWN_PREFIX,
  liveEntries,
  readManifestList,
  writeManifest,
  writeManifestList,
} from './manifests.ts'
import type { DataFile, ManifestEntry, ManifestFile } from './manifests.ts'
import { ancestry, specById } from './metadata.ts'
import type { Properties, Snapshot, TableMetadata } from './metadata.ts'
import type { PartitionSpec } from './partitioning.ts'
import type { LiveFile } from './scan.ts'

/** A data file or a delete file, with the spec that its partition was computed with. */
export interface NewFile {
  readonly file: DataFile
  readonly spec: PartitionSpec
}

export interface FileChange {
  readonly files: readonly NewFile[]
  /** Files of the base version that are `isOwn`. */
  readonly removed?: readonly LiveFile[]
  /** The table has the same rows afterwards, so readers of its changes skip the snapshot. */
  readonly keepsRows?: boolean
  /**
   * For the summary of the snapshot. They also become properties of the table, which outlive the
   * snapshot.
   */
  readonly marks: Properties
}

/**
 * A merge reads at most 100 manifests of this size, and its result is left alone once it is larger.
 */
const SMALL_MANIFEST_BYTES = 256 * 1024

/** Throws an IcebergError unless this package can write to the table. */
export function requireWritable({ name, metadata }: Table): void {
  if (metadata['format-version'] !== 2)
    throw new IcebergError(
      `The table ${name} has format version ${metadata['format-version']}, and only version 2 can be written`,
    )
}

export function dataFolder({ properties, location }: TableMetadata): string {
  return (properties?.['write.data.path'] ?? `${location}/data`).replace(/\/+$/, '')
}

/**
 * The result of `reading`, which uses the files of `base`. Undefined if it fails and the table has
 * changed: another writer can have replaced that version, and removed it with its files.
 */
export async function unlessOutdated<T>(
  catalog: Catalog,
  base: Table,
  reading: Promise<T>,
): Promise<T | undefined> {
  try {
    return await reading
  } catch (error) {
    if (!(error instanceof IcebergError)) throw error
    if ((await catalog.load(base.name))?.metadataLocation === base.metadataLocation) throw error
    return undefined
  }
}

/**
 * One attempt to commit a snapshot that adds and removes files. Returns undefined if the table has
 * changed since `base`.
 */
export async function commitFiles(
  catalog: Catalog,
  base: Table,
  change: FileChange,
): Promise<Table | undefined> {
  requireWritable(base)
  const draft = await unlessOutdated(catalog, base, writeSnapshot(catalog, base, change))
  if (draft === undefined) return undefined
  const { snapshot, locations } = draft
  const id = snapshot['snapshot-id']
  const committed = await catalog.commit(base, [
    { action: 'add-snapshot', snapshot },
    {
      action: 'set-snapshot-ref',
      'ref-name': 'main',
      ...base.metadata.refs?.['main'],
      type: 'branch',
      'snapshot-id': id,
    },
    { action: 'set-properties', updates: change.marks },
  ])
  if (committed !== undefined) return committed
  // If a proxy or a network file system repeats a request, the commit conflicts with itself.
  const now = await catalog.load(base.name)
  if (now?.metadata.snapshots?.some((candidate) => candidate['snapshot-id'] === id) === true)
    return now
  for (const location of locations) await base.storage.delete(location)
  return undefined
}

/** Writes the manifests and their list, and returns their locations. */
async function writeSnapshot(
  catalog: Catalog,
  base: Table,
  change: FileChange,
): Promise<{ snapshot: Snapshot; locations: string[] }> {
  const { metadata } = base
  const [parent] = ancestry(metadata)
  const prefix = `${(metadata.properties?.['write.metadata.path'] ?? `${metadata.location}/metadata`).replace(/\/+$/, '')}/`
  const uuid = javaUuid(catalog.world.random)
  const id = Buffer.from(catalog.world.random.bytes(8)).readBigUInt64BE() >> 1n
  const snapshot: Snapshot = {
    'snapshot-id': id,
    'parent-snapshot-id': parent?.['snapshot-id'],
    'sequence-number': metadata['last-sequence-number'] + 1,
    // The clock of another writer may be ahead, and readers reject a log that goes back in time.
    'timestamp-ms': Math.max(catalog.world.clock.nowMs(), metadata['last-updated-ms']),
    'manifest-list': `${prefix}snap-${id}-1-${uuid}.avro`,
    summary: { ...summarize(change, parent), ...change.marks },
    'schema-id': metadata['current-schema-id'],
  }
  const manifests = await readManifestList(base, parent)
  const { kept, groups } = await regroup(base, manifests, change, id)
  const written: ManifestFile[] = []
  for (const { spec, entries } of groups) {
    const location = `${prefix}${OWN_PREFIX}${uuid}-m${written.length}.avro`
    written.push(await writeManifest(base, { location, snapshot, spec }, entries))
  }
  await writeManifestList(base, snapshot, [...written, ...kept])
  return {
    snapshot,
    locations: [snapshot['manifest-list'], ...written.map((manifest) => manifest.manifest_path)],
  }
}

/** The entries of the new manifests, and the manifests that stay as they are. */
async function regroup(
  base: Table,
  manifests: readonly ManifestFile[],
  { files, removed = [] }: FileChange,
  id: bigint,
): Promise<{ kept: ManifestFile[]; groups: { spec: PartitionSpec; entries: ManifestEntry[] }[] }> {
  // A manifest lists either data files or delete files, of one spec.
  const kindOf = (specId: number, content = 0): string => `${specId} ${content}`
  const inherited = { snapshot_id: id, sequence_number: null, file_sequence_number: null }
  const groups = new Map<string, { spec: PartitionSpec; entries: ManifestEntry[] }>()
  const add = (spec: PartitionSpec, entry: ManifestEntry): void => {
    const kind = kindOf(spec['spec-id'], entry.data_file.content)
    const group = groups.get(kind) ?? { spec, entries: [] }
    groups.set(kind, group)
    group.entries.push(entry)
  }
  for (const { file, spec } of files)
    add(spec, { ...inherited, status: EntryStatus.ADDED, data_file: file })

  const live = manifests.filter(
    (each) => each.added_files_count !== 0 || each.existing_files_count !== 0,
  )
  const byKind = Map.groupBy(live, (each) => kindOf(each.partition_spec_id, each.content))
  const merged = [...groups.keys()].flatMap((kind) => mergeable(byKind.get(kind) ?? [], base))
  const rewritten = new Set([
    ...merged.map((manifest) => manifest.manifest_path),
    ...removed.map(({ manifestPath }) => manifestPath),
  ])
  const removedPaths = new Set(removed.map(({ file }) => file.file_path))
  for (const manifest of live.filter((each) => rewritten.has(each.manifest_path))) {
    const spec = specById(base.metadata, manifest.partition_spec_id)
    for (const entry of await liveEntries(base, manifest))
      add(
        spec,
        removedPaths.has(entry.data_file.file_path)
          ? { ...entry, status: EntryStatus.DELETED, snapshot_id: id }
          : { ...entry, status: EntryStatus.EXISTING },
      )
  }
  const kept = live.filter((manifest) => !rewritten.has(manifest.manifest_path))
  return { kept, groups: [...groups.values()] }
}

/** The newest value of a mark in the history of the table, so a rollback takes it back too. */
export function findMark(metadata: TableMetadata, key: string): string | undefined {
  const line = ancestry(metadata)
  const found = line.find(({ summary }) => summary?.[key] !== undefined)?.summary?.[key]
  // If the history is complete and has no mark, the table was rolled back to a state without one.
  const hasExpired = line.at(-1)?.['parent-snapshot-id'] !== undefined
  return found ?? (hasExpired ? metadata.properties?.[key] : undefined)
}

function mergeable(manifests: readonly ManifestFile[], { metadata }: Table): ManifestFile[] {
  const { properties } = metadata
  const small = manifests.filter(
    (manifest) => manifest.manifest_length < SMALL_MANIFEST_BYTES && isOwnManifest(manifest),
  )
  const isDue =
    small.length + 1 >= Number(properties?.['commit.manifest.min-count-to-merge'] ?? 100)
  return isDue && properties?.['commit.manifest-merge.enabled'] !== 'false'
    ? small.slice(0, 100)
    : []
}

function summarize(change: FileChange, parent: Snapshot | undefined): Properties {
  const [added, removed] = [countFiles(change.files), countFiles(change.removed ?? [])]
  const summary: Record<string, string> = { operation: operationOf(change) }
  for (const name of Object.keys(added) as (keyof typeof added)[]) {
    const verb = name === 'data-files' || name === 'records' ? 'deleted' : 'removed'
    if (added[name] > 0n) summary[`added-${name}`] = String(added[name])
    if (removed[name] > 0n) summary[`${verb}-${name}`] = String(removed[name])
    const before = parent === undefined ? '0' : parent.summary?.[`total-${name}`]
    if (before !== undefined)
      summary[`total-${name}`] = String(BigInt(before) + added[name] - removed[name])
  }
  return summary
}

function operationOf({ files, removed = [], keepsRows = false }: FileChange): string {
  if (keepsRows) return 'replace'
  const dataFileCount = files.filter(({ file }) => file.content === Content.DATA).length
  if (dataFileCount === files.length && removed.length === 0) return 'append'
  return dataFileCount === 0 ? 'delete' : 'overwrite'
}

function countFiles(listed: readonly { readonly file: DataFile }[]) {
  const files = listed.map(({ file }) => file)
  const { data = [], deletes = [] } = Object.groupBy(files, ({ content }) =>
    content === Content.DATA ? 'data' : 'deletes',
  )
  const rowsOf = (some: readonly DataFile[]): bigint =>
    some.reduce((sum, file) => sum + file.record_count, 0n)
  return {
    'data-files': BigInt(data.length),
    records: rowsOf(data),
    'files-size': files.reduce((sum, file) => sum + file.file_size_in_bytes, 0n),
    'delete-files': BigInt(deletes.length),
    'position-deletes': rowsOf(deletes),
    'equality-deletes': 0n,
  }
}
