import { offsetName, offsetOfName, UNFLUSHED_SUFFIX } from '../files/file-name.ts'
import type { SegmentHome } from './segment.ts'

/**
 * The end offsets of a compacted log's segments from their roll until their flush, each as an empty
 * file `<offset>.unflushed`. Recovery needs them to distinguish a gap that a loss of power made
 * from one that compaction made. The file is created before the next segment, and a journal keeps
 * the changes of a folder in order, so it survives whenever that segment does.
 */
export class UnflushedEnds {
  readonly #home: SegmentHome
  #offsets: readonly number[] = []

  constructor(home: SegmentHome) {
    this.#home = home
  }

  /** `names`: the files of the folder. */
  load(names: readonly string[]): void {
    this.#offsets = names
      .filter((name) => name.endsWith(UNFLUSHED_SUFFIX))
      .flatMap((name) => offsetOfName(name) ?? [])
  }

  add(offset: number): void {
    if (this.#offsets.includes(offset)) return
    this.#home.disk.open(this.#path(offset), { create: true }).close()
    this.#offsets = [...this.#offsets, offset]
  }

  /** Whether a segment ended in `(from, to]`. */
  hasAnyIn(from: number, to: number): boolean {
    return this.#offsets.some((offset) => offset > from && offset <= to)
  }

  /** Removes those outside of `(from, to]`: their segments were flushed or truncated. */
  keepOnly(from: number, to: number): void {
    for (const offset of this.#offsets) {
      if (offset > from && offset <= to) continue
      this.#home.disk.remove(this.#path(offset))
      this.#offsets = this.#offsets.filter((other) => other !== offset)
    }
  }

  #path(offset: number): string {
    return `${this.#home.folder.path}/${offsetName(offset)}${UNFLUSHED_SUFFIX}`
  }
}
