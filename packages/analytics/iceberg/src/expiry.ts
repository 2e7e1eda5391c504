// Removes old snapshots by the table's `history.expire.*` properties, and deletes the files that
// only they have used.
import type { Catalog, Table } from './catalogs/catalog.ts'
import { EntryStatus, liveEntries, readManifest, readManifestList } from './manifests.ts'
import type { ManifestEntry, ManifestFile } from './manifests.ts'
import { ancestry, isEnabled } from './metadata.ts'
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
  if (!isEnabled(properties['gc.enabled'], true)) return []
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

/**
 * A snapshot inherits manifests and files from its parent. So a remaining snapshot uses one only if
 * a remaining snapshot has added it, or if it is in one that has no remaining parent.
 */
async function findExclusiveFiles(expired: readonly Snapshot[], table: Table): Promise<string[]> {
  const remaining = (table.metadata.snapshots ?? []).filter(
    (snapshot) => !expired.includes(snapshot),
  )
  const ids = new Set<bigint | undefined>(remaining.map((snapshot) => snapshot['snapshot-id']))
  const sequenceNumbers = new Set(remaining.map((each) => BigInt(each['sequence-number'] ?? 0)))
  const roots = remaining.filter((snapshot) => !ids.has(snapshot['parent-snapshot-id']))
  // A removed file can have been added again, for example on a branch.
  const named = new Set(Object.values(table.metadata.refs ?? {}).map((ref) => ref['snapshot-id']))
  const heads = remaining.filter((snapshot) => named.has(snapshot['snapshot-id']))
  const used = new Map<string, ManifestFile>()
  for (const snapshot of new Set([...roots, ...heads, ancestry(table.metadata)[0]]))
    for (const manifest of await readManifestList(table, snapshot))
      used.set(manifest.manifest_path, manifest)

  const unused = new Set<string>()
  const removed = new Set<string>()
  for (const snapshot of expired) {
    const manifests = await readManifestList(table, snapshot)
    for (const { manifest_path: path, added_snapshot_id: addedBy } of manifests)
      if (!used.has(path) && !ids.has(addedBy)) unused.add(path)
    unused.add(snapshot['manifest-list'])
    for (const entry of await removedEntries(table, snapshot, manifests)) {
      // Old writers do not say when a file was added.
      const addedAt = entry.file_sequence_number
      if (typeof addedAt === 'bigint' && !sequenceNumbers.has(addedAt))
        removed.add(entry.data_file.file_path)
    }
  }
  if (removed.size > 0)
    for (const manifest of used.values())
      for (const entry of await liveEntries(table, manifest))
        removed.delete(entry.data_file.file_path)
  return [...unused, ...removed]
}

/** The data files and delete files that a snapshot has removed, for example by merging them. */
async function removedEntries(
  table: Table,
  { 'snapshot-id': id }: Snapshot,
  manifests: readonly ManifestFile[],
): Promise<ManifestEntry[]> {
  const removed: ManifestEntry[] = []
  const own = manifests.filter(
    (manifest) => manifest.added_snapshot_id === id && manifest.deleted_files_count > 0,
  )
  for (const manifest of own)
    for (const entry of await readManifest(table, manifest))
      if (entry.status === EntryStatus.DELETED) removed.push(entry)
  return removed
}
