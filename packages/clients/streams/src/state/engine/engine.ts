import type { Disk } from '@samsa/ports'

import { IndexCache } from './index-cache.ts'
import type { WriteBuffers } from './write-buffers.ts'

const MIB = 1024 * 1024

export interface EngineOptions {
  /**
   * The memory for writes that are not in files yet. The tables share it equally, but each gets
   * between 1/64 and 1/2 of it.
   */
  readonly writeBufferBytes?: number
  /** The memory for the indexes and filters of files. */
  readonly indexCacheBytes?: number
  readonly blockBytes?: number
  /** The memory of several engines. Its index cache replaces the engine's own. */
  readonly shared?:
    | { readonly writeBuffers: WriteBuffers; readonly indexCache: IndexCache }
    | undefined
}

/** What the tables on disk of one thread share. */
export class Engine {
  readonly disk: Disk
  readonly indexCache: IndexCache
  readonly blockBytes: number
  readonly sharedBuffers: WriteBuffers | undefined
  #openTables = 0
  readonly #writeBufferBytes: number

  constructor(
    disk: Disk,
    {
      writeBufferBytes = 32 * MIB,
      indexCacheBytes = 32 * MIB,
      blockBytes = 2048,
      shared,
    }: EngineOptions = {},
  ) {
    this.disk = disk
    this.indexCache = shared?.indexCache ?? new IndexCache(indexCacheBytes)
    this.sharedBuffers = shared?.writeBuffers
    this.blockBytes = blockBytes
    this.#writeBufferBytes = Math.min(writeBufferBytes, shared?.writeBuffers.maxBytes ?? Infinity)
  }

  get bufferBytesPerTable(): number {
    return Math.floor(this.#writeBufferBytes / Math.min(64, Math.max(2, this.#openTables)))
  }

  /** What each table can count on, even if those of all other engines are busy too. */
  get assuredBytesPerTable(): number {
    const { maxBytes = Infinity, openTables = 1 } = this.sharedBuffers ?? {}
    return Math.min(this.bufferBytesPerTable, Math.floor(maxBytes / openTables))
  }

  /** The size of the reads and writes of a merge, whose buffers stay while its table is idle. */
  get transferBytes(): number {
    return Math.min(
      MIB / 8,
      Math.max(4 * this.blockBytes, Math.floor(this.assuredBytesPerTable / 8)),
    )
  }

  countTable(change: 1 | -1): void {
    this.#openTables += change
    if (this.sharedBuffers !== undefined) this.sharedBuffers.openTables += change
  }
}
