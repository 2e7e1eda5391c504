// Rewrites small data files, and those with many deleted rows, as fewer files without those rows.
import { currentSchema, listFiles } from '@samsa/iceberg'
import type { Catalog, FileChange, LiveDataFile, LiveFile, NewFile, Table } from '@samsa/iceberg'
import { sumOf } from '@samsa/stdx'
import { cellsKey, newLocation, OpenFile } from './open-file.ts'
import { readDeleted, writeDeleted } from './position-deletes.ts'
import { memoryOfRow } from './rows.ts'
import { readRows } from './stored-file.ts'

/** Limits the time of a merge of files that are compressed very well. */
const MAX_CELLS = 20_000_000
/** A file is rewritten by itself if this share of its rows is deleted. */
const DELETED_SHARE = 0.3

export interface MergeLimits {
  readonly minFiles: number
  /** Of all files that one merge writes. */
  readonly maxBytes: number
}

const rowsOf = ({ file }: LiveFile): number => Number(file.record_count)
const deletedShareOf = (live: LiveDataFile): number =>
  sumOf(
    live.deletes.filter(({ isOwn }) => isOwn),
    rowsOf,
  ) / rowsOf(live)

/** The files of each partition that are due. `loadOf` is 1 for all that one merge may write. */
function chooseGroups(
  files: readonly LiveDataFile[],
  minFiles: number,
  loadOf: (live: LiveDataFile) => number,
): LiveDataFile[][] {
  const groups: LiveDataFile[][] = []
  let room = 1
  const partitions = Map.groupBy(files, ({ file }) => cellsKey(Object.values(file.partition)))
  for (const candidates of partitions.values()) {
    candidates.sort((a, b) => loadOf(a) - loadOf(b))
    // Small files join only files that they outweigh together. So a row's file at least doubles
    // each time, and the row is rewritten a few times only.
    let [count, total] = [0, 0]
    for (const [at, live] of candidates.entries()) {
      if (total + loadOf(live) > room) break
      if (loadOf(live) <= total && at + 1 >= minFiles) count = at + 1
      total += loadOf(live)
    }
    const group = candidates.slice(0, count)
    room -= sumOf(group, loadOf)
    for (const live of candidates.slice(count)) {
      const fits = loadOf(live) <= room || room === 1
      if (!fits || deletedShareOf(live) < DELETED_SHARE) continue
      group.push(live)
      room -= loadOf(live)
    }
    if (group.length > 0) groups.push(group.sort((a, b) => files.indexOf(a) - files.indexOf(b)))
  }
  return groups
}

interface Rewritten {
  /** By location, in the order of the new file: the rows that were left out. */
  readonly sources: ReadonlyMap<string, ReadonlySet<number>>
  /** Undefined if no row is left. */
  readonly result: NewFile | undefined
}

/** Files that are rewritten and uploaded, but not yet committed. */
export class FileMerge {
  readonly #world: Catalog['world']
  readonly #rewritten: Rewritten[] = []

  constructor(world: Catalog['world']) {
    this.#world = world
  }

  get uploaded(): NewFile[] {
    return this.#rewritten.flatMap(({ result }) => result ?? [])
  }

  /** Returns false if nothing is due. */
  async rewrite(table: Table, { minFiles, maxBytes }: MergeLimits): Promise<boolean> {
    const { data, equalityDeletes } = await listFiles(table)
    // They apply to older files only, so a rewritten file would bring their rows back.
    if (equalityDeletes.length > 0) return false
    const width = currentSchema(table.metadata).fields.length
    const loadOf = (live: LiveDataFile): number =>
      Math.max(
        Number(live.file.file_size_in_bytes) / maxBytes,
        (rowsOf(live) * width) / MAX_CELLS,
      ) *
      (1 - deletedShareOf(live))
    const own = data.filter(
      ({ isOwn, spec }) => isOwn && spec['spec-id'] === table.metadata['default-spec-id'],
    )
    for (const group of chooseGroups(own, minFiles, loadOf))
      this.#rewritten.push(await this.#rewriteGroup(table, group))
    return this.#rewritten.length > 0
  }

  /**
   * Uploads delete files for the rows that other writers have deleted since the rewrite. Returns
   * them and the files to remove from `base`; null if the rewritten files no longer fit it.
   */
  async catchUp(base: Table): Promise<Required<Pick<FileChange, 'files' | 'removed'>> | null> {
    const { data, equalityDeletes } = await listFiles(base)
    if (equalityDeletes.length > 0) return null
    const byLocation = new Map(data.map((live) => [live.file.file_path, live]))
    const removed: LiveFile[] = []
    const late = new Map<NewFile, number[]>()
    for (const { sources, result } of this.#rewritten) {
      const positions: number[] = []
      let next = 0
      for (const [location, leftOut] of sources) {
        const live = byLocation.get(location)
        if (live?.isOwn !== true) return null
        const deleted = await readDeleted(base, live)
        // The table was rolled back.
        if (!leftOut.isSubsetOf(deleted)) return null
        for (let position = 0; position < rowsOf(live); position++) {
          if (leftOut.has(position)) continue
          if (deleted.has(position)) positions.push(next)
          next++
        }
        removed.push(live, ...live.deletes.filter(({ isOwn }) => isOwn))
      }
      if (result !== undefined && positions.length > 0) late.set(result, positions)
    }
    const files: NewFile[] = []
    for (const [target, positions] of late)
      files.push(await writeDeleted(base, target, positions, this.#world))
    return { files, removed }
  }

  async #rewriteGroup(table: Table, group: readonly LiveDataFile[]): Promise<Rewritten> {
    const schema = currentSchema(table.metadata)
    const { file: first, spec } = group[0]!
    const open = new OpenFile(newLocation(table, this.#world), schema, first.partition)
    const sources = new Map<string, Set<number>>()
    for (const live of group) {
      const deleted = await readDeleted(table, live)
      sources.set(live.file.file_path, deleted)
      let position = 0
      for await (const rows of readRows(table, live.file, schema.fields))
        for (const row of rows) if (!deleted.has(position++)) open.add(row, memoryOfRow(row))
    }
    if (open.rowCount === 0) return { sources, result: undefined }
    const { bytes, file } = open.finish()
    await table.storage.write(file.file_path, bytes)
    return { sources, result: { file, spec } }
  }
}
