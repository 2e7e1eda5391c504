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
import { cellsKey } from './open-file.ts'
import { readDeleted, writeDeleted } from './position-deletes.ts'
import { readRows } from './stored-file.ts'

/** The ids that have changed since the last commit, and the rows that this makes obsolete. */
export class ChangedKeys {
  /** By id: its newest row, or null after a delete. */
  readonly #newest = new Map<string, RowPlace | null>()
  /** The values of the first id column, to compare with the bounds of files. */
  #leading: Literal[] = []
  /** By the location of a waiting file: its rows that later records have replaced. */
  readonly #replaced = new Map<string, number[]>()
  /** By the location of a stored file: its rows with these ids. Kept for further attempts. */
  readonly #found = new Map<string, number[]>()

  get size(): number {
    return this.#newest.size
  }

  /** Notes the new row of an id, or with null that it has none. */
  set(id: readonly unknown[], place: RowPlace | null): void {
    const key = cellsKey(id)
    const before = this.#newest.get(key)
    this.#newest.set(key, place)
    if (before === undefined) {
      this.#leading.push(id[0] as Literal)
      if (this.#found.size > 0) this.#found.clear()
    } else if (before !== null) {
      const positions = this.#replaced.get(before.location) ?? []
      this.#replaced.set(before.location, positions)
      positions.push(before.position)
    }
  }

  clear(): void {
    for (const map of [this.#newest, this.#replaced, this.#found]) map.clear()
    this.#leading = []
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
    this.#leading.sort(compareLiterals)
    for (const live of (await listFiles(base)).data) {
      const found = await this.#find(base, live.file, idFields)
      if (found.length === 0) continue
      const deleted = await readDeleted(base, live)
      if (found.every((position) => deleted.has(position))) continue
      for (const position of found) deleted.add(position)
      removed.push(...live.deletes.filter(({ isOwn }) => isOwn))
      if (live.isOwn && deleted.size === Number(live.file.record_count)) removed.push(live)
      else files.push(await writeDeleted(base, live, deleted, world))
    }
    for (const target of added) {
      const positions = this.#replaced.get(target.file.file_path)
      if (positions !== undefined) files.push(await writeDeleted(base, target, positions, world))
    }
    return { files, removed }
  }

  async #find(table: Table, file: DataFile, idFields: readonly Field[]): Promise<number[]> {
    const known = this.#found.get(file.file_path)
    if (known !== undefined) return known
    const positions: number[] = []
    let position = 0
    if (this.#boundsAllow(file, idFields[0]!))
      for await (const ids of readRows(table, file, idFields))
        for (const id of ids) {
          if (this.#newest.has(cellsKey(id))) positions.push(position)
          position++
        }
    this.#found.set(file.file_path, positions)
    return positions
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
