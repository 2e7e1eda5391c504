import { offsetName, offsetOfName, START_SUFFIX } from '../files/file-name.ts'
import type { SegmentHome } from './segment.ts'

/**
 * The log start offset that DeleteRecords has set, as an empty file `<offset>.start`. The
 * checkpoint of the directory lists all its partitions, so it is written only once a minute. This
 * file costs one rename and no flush, and survives a kill as an append does.
 */
export class StartMark {
  readonly #home: SegmentHome
  #offset: number | undefined

  constructor(home: SegmentHome) {
    this.#home = home
  }

  /** `names`: the files of the folder. Returns the offset, or 0 without a mark. */
  load(names: readonly string[]): number {
    const [highest, ...stale] = names
      .filter((name) => name.endsWith(START_SUFFIX))
      .flatMap((name) => offsetOfName(name) ?? [])
      .sort((a, b) => b - a)
    for (const offset of stale) this.#home.disk.remove(this.#path(offset))
    this.#offset = highest
    return highest ?? 0
  }

  moveTo(offset: number): void {
    const { disk } = this.#home
    if (this.#offset === undefined) disk.open(this.#path(offset), { create: true }).close()
    else if (this.#offset !== offset) disk.rename(this.#path(this.#offset), this.#path(offset))
    this.#offset = offset
  }

  /** Durable before the next append, because a higher mark would delete its records. */
  lowerTo(offset: number): void {
    if (this.#offset === undefined || this.#offset <= offset) return
    this.moveTo(offset)
    this.#home.disk.syncDirectory(this.#home.folder.path)
  }

  #path(offset: number): string {
    return `${this.#home.folder.path}/${offsetName(offset)}${START_SUFFIX}`
  }
}
