// Removes old snapshots by the table's `history.expire.*` properties, and deletes the files that
// only they have used.
import type { Catalog, Table } from './catalogs/catalog.ts'
import { EntryStatus, liveEntries, readManifest, readManifestList } from './manifests.ts'
import type { ManifestFile } from './manifests.ts'
import { ancestry } from './metadata.ts'
import type { Snapshot, TableMetadata } from './metadata.ts'

const DEFAULT_MAX_AGE_MS = 5 * 86_400_000
/** Limits the time of one call. The next continues. */
const MAX_EXPIRED = 100

/**
 * One attempt. Returns the table afterwards, or `base` if nothing is due or another writer was
 * faster.
 */
export async function expireSnapshots(catalog: Catalog, base: Table): Promise<Table> {
  const expired = dueSnapshots(base.metadata, catalog.world.clock.nowMs())
  if (expired.length === 0) return base
  const unused = await findExclusiveFiles(expired, base)
  const table = await catalog.commit(base, [
    {
      action: 'remove-snapshots',
      'snapshot-ids': expired.map((snapshot) => snapshot['snapshot-id']),
    },
  ])
  if (table === undefined) return base
  // A REST catalog also accepts the commit if a branch was added meanwhile, and that may need the
  // files.
  if (
    Object.keys(table.metadata.refs ?? {}).join() !== Object.keys(base.metadata.refs ?? {}).join()
  )
    return table
  for (const location of unused) await table.storage.delete(location)
  return table
}

function dueSnapshots(metadata: TableMetadata, nowMs: number): Snapshot[] {
  const { properties = {}, refs = {}, snapshots = [] } = metadata
  if (properties['gc.enabled'] === 'false') return []
  const main = refs['main'] as Readonly<Record<string, unknown>> | undefined
  const limit = (name: string, usual: number): number =>
    Number(main?.[name] ?? properties[`history.expire.${name}`] ?? usual)
  const cutoffMs = nowMs - limit('max-snapshot-age-ms', DEFAULT_MAX_AGE_MS)
  const minCount = limit('min-snapshots-to-keep', 1)
  if (Number.isNaN(minCount)) return []
  const kept = new Set(ancestry(metadata).slice(0, Math.max(minCount, 1)))
  for (const [name, ref] of Object.entries(refs)) {
    if (name === 'main') continue
    for (const snapshot of ancestry(metadata, ref['snapshot-id']).slice(
      0,
      ref.type === 'tag' ? 1 : undefined,
    ))
      kept.add(snapshot)
  }
  return snapshots
    .filter((snapshot) => snapshot['timestamp-ms'] < cutoffMs && !kept.has(snapshot))
    .sort((a, b) => a['sequence-number'] - b['sequence-number'])
    .slice(0, MAX_EXPIRED)
}

async function findExclusiveFiles(expired: readonly Snapshot[], table: Table): Promise<string[]> {
  const remaining = (table.metadata.snapshots ?? []).filter(
    (snapshot) => !expired.includes(snapshot),
  )
  const remainingIds = new Set<bigint | undefined>(
    remaining.map((snapshot) => snapshot['snapshot-id']),
  )
  const parentsOfExpired = new Set(expired.map((snapshot) => snapshot['parent-snapshot-id']))
  // A snapshot inherits manifests from its parent, so one that is shared appears where a line of
  // remaining snapshots begins or ends.
  const borders = remaining.filter(
    (snapshot) =>
      !remainingIds.has(snapshot['parent-snapshot-id']) ||
      parentsOfExpired.has(snapshot['snapshot-id']),
  )
  const used = new Set<string>()
  for (const snapshot of borders)
    for (const manifest of await readManifestList(table, snapshot)) used.add(manifest.manifest_path)

  const main = new Set(ancestry(table.metadata))
  const oldestRemaining = remaining.reduce(
    (least, snapshot) => Math.min(least, snapshot['sequence-number']),
    Infinity,
  )
  const isOneLine = remaining.every((snapshot) => main.has(snapshot))
  const unused = new Set<string>()
  const removed = new Set<string>()
  for (const snapshot of expired) {
    const manifests = await readManifestList(table, snapshot)
    for (const { manifest_path: path } of manifests) if (!used.has(path)) unused.add(path)
    unused.add(snapshot['manifest-list'])
    if (isOneLine && main.has(snapshot) && snapshot['sequence-number'] < oldestRemaining)
      for (const path of await removedFiles(table, snapshot, manifests)) removed.add(path)
  }
  // A file can be added again.
  if (removed.size > 0)
    for (const manifest of await readManifestList(table, ancestry(table.metadata)[0]))
      for (const entry of await liveEntries(table, manifest))
        removed.delete(entry.data_file.file_path)
  return [...unused, ...removed]
}

/** The data files and delete files that a snapshot has removed, for example by merging them. */
async function removedFiles(
  table: Table,
  { 'snapshot-id': id }: Snapshot,
  manifests: readonly ManifestFile[],
): Promise<Set<string>> {
  const removed = new Set<string>()
  const own = manifests.filter(
    (manifest) => manifest.added_snapshot_id === id && manifest.deleted_files_count > 0,
  )
  for (const manifest of own)
    for (const entry of await readManifest(table, manifest))
      if (entry.status === EntryStatus.DELETED) removed.add(entry.data_file.file_path)
  return removed
}
