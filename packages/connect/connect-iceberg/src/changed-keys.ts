import { compareLiterals, decodeLiteral, listFiles } from '@samsa/iceberg'
import type {
  Catalog,
  DataFile,
  Field,
  FileChange,
  Literal,
  LiveFile,
  NewFile,
  Table,
} from '@samsa/iceberg'
import type { RowPlace } from './file-set.ts'
import type { IncompleteRow } from './incomplete-rows.ts'
import { cellsKey } from './open-file.ts'
import { readDeleted, writeDeleted } from './position-deletes.ts'
import { readRows } from './stored-file.ts'

/** The ids that have changed since the last commit, and the rows that this makes obsolete. */
export class ChangedKeys {
  /** The newest rows that still lack values. */
  readonly incomplete = new Set<IncompleteRow>()
  incompleteBytes = 0
  /** By id: its newest row, or null after a delete. */
  readonly #newest = new Map<string, RowPlace | IncompleteRow | null>()
  /** The values of the first id column, to compare with the bounds of files. */
  #leading: Literal[] = []
  #isSorted = true
  /** By the location of a waiting file: its rows that later records have replaced. */
  readonly #replaced = new Map<string, number[]>()
  /** By the location of a stored file: the result of `find`. Kept for further attempts. */
  readonly #found = new Map<string, Map<number, string>>()
  /** All stored rows are obsolete. */
  #isTruncated = false

  get size(): number {
    return this.#newest.size
  }

  get isEmpty(): boolean {
    return this.#newest.size === 0 && !this.#isTruncated
  }

  /** The row of an id: a waiting one, the key by which to find a stored one, or null for none. */
  newest(id: readonly unknown[]): RowPlace | IncompleteRow | string | null {
    const key = cellsKey(id)
    const row = this.#newest.get(key)
    return row === undefined && !this.#isTruncated ? key : (row ?? null)
  }

  /** Notes the new row of an id, or with null that it has none. */
  set(id: readonly unknown[], row: RowPlace | IncompleteRow | null): void {
    const key = cellsKey(id)
    const before = this.#newest.get(key)
    this.#newest.set(key, row)
    if (before === undefined) {
      this.#leading.push(id[0] as Literal)
      this.#isSorted = false
      if (this.#found.size > 0) this.#found.clear()
    } else this.#retire(before)
    if (row === null || !('cells' in row)) return
    this.incomplete.add(row)
    this.incompleteBytes += row.bytes
  }

  /** Notes where an incomplete row was written with all its values, or that it is left out. */
  settle(row: IncompleteRow, place: RowPlace | null): void {
    this.#retire(row)
    this.#newest.set(row.key, place)
  }

  /** Makes all rows obsolete, the stored and the waiting ones. */
  truncate(): void {
    for (const row of this.#newest.values()) this.#retire(row)
    this.#newest.clear()
    this.#leading = []
    this.#isTruncated = true
  }

  clear(): void {
    for (const map of [this.#newest, this.#replaced, this.#found]) map.clear()
    this.#leading = []
    this.#isTruncated = false
  }

  /**
   * Uploads the delete files that a snapshot after `base` needs beside the files `added`. Returns
   * them, and the files that they replace.
   */
  async writeDeletes(
    base: Table,
    idFields: readonly Field[],
    added: readonly NewFile[],
    world: Catalog['world'],
  ): Promise<Required<Pick<FileChange, 'files' | 'removed'>>> {
    const files: NewFile[] = []
    const removed: LiveFile[] = []
    for (const live of (await listFiles(base)).data) {
      const ownDeletes = live.deletes.filter(({ isOwn }) => isOwn)
      if (this.#isTruncated && live.isOwn) {
        removed.push(live, ...ownDeletes)
        continue
      }
      const found = this.#isTruncated
        ? Array.from({ length: Number(live.file.record_count) }, (_, position) => position)
        : [...(await this.find(base, live.file, idFields)).keys()]
      if (found.length === 0) continue
      const deleted = await readDeleted(base, live)
      if (found.every((position) => deleted.has(position))) continue
      for (const position of found) deleted.add(position)
      removed.push(...ownDeletes)
      if (live.isOwn && deleted.size === Number(live.file.record_count)) removed.push(live)
      else files.push(await writeDeleted(base, live, deleted, world))
    }
    for (const target of added) {
      const positions = this.#replaced.get(target.file.file_path)
      if (positions !== undefined) files.push(await writeDeleted(base, target, positions, world))
    }
    return { files, removed }
  }

  /** The rows of a stored file that have a changed id, deleted ones too: their keys by position. */
  async find(
    table: Table,
    file: DataFile,
    idFields: readonly Field[],
  ): Promise<ReadonlyMap<number, string>> {
    const known = this.#found.get(file.file_path)
    if (known !== undefined) return known
    if (!this.#isSorted) this.#leading.sort(compareLiterals)
    this.#isSorted = true
    const positions = new Map<number, string>()
    let position = 0
    if (this.#boundsAllow(file, idFields[0]!))
      for await (const ids of readRows(table, file, idFields))
        for (const id of ids) {
          const key = cellsKey(id)
          if (this.#newest.has(key)) positions.set(position, key)
          position++
        }
    this.#found.set(file.file_path, positions)
    return positions
  }

  #retire(before: RowPlace | IncompleteRow | null): void {
    if (before === null) return
    if ('cells' in before) {
      this.incomplete.delete(before)
      this.incompleteBytes -= before.bytes
      return
    }
    const positions = this.#replaced.get(before.location) ?? []
    this.#replaced.set(before.location, positions)
    positions.push(before.position)
  }

  #boundsAllow(file: DataFile, { id, type }: Field): boolean {
    const [lower, upper] = [file.lower_bounds, file.upper_bounds].map((bounds) => {
      const bytes = bounds?.find(({ key }) => key === id)?.value
      return bytes && decodeLiteral(type as string, bytes)
    })
    // Some writers order UUIDs as signed numbers.
    if (lower === undefined || upper === undefined || type === 'uuid') return true
    let [from, to] = [0, this.#leading.length]
    while (from < to) {
      const middle = (from + to) >>> 1
      if (compareLiterals(this.#leading[middle]!, lower) < 0) from = middle + 1
      else to = middle
    }
    const next = this.#leading[from]
    return next !== undefined && compareLiterals(next, upper) <= 0
  }
}
