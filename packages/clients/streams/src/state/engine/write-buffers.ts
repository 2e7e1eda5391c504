export interface BufferedTable {
  /** Writes its buffer to a file, frees it, and reports that with `remove`. */
  spill(): void
}

/** Limits the write buffers of the tables of many engines together. */
export class WriteBuffers {
  readonly maxBytes: number
  sizeBytes = 0
  openTables = 0
  readonly #sizes = new Map<BufferedTable, number>()

  constructor(maxBytes: number) {
    this.maxBytes = maxBytes
  }

  /**
   * Notes the size of a table's buffer. Those that have not grown for the longest time make room:
   * queries take turns, so the largest is often the one that is in use.
   */
  grow(table: BufferedTable, bytes: number): void {
    this.remove(table)
    this.#sizes.set(table, bytes)
    this.sizeBytes += bytes
    for (const oldest of this.#sizes.keys()) {
      if (this.sizeBytes <= this.maxBytes) return
      oldest.spill()
    }
  }

  remove(table: BufferedTable): void {
    this.sizeBytes -= this.#sizes.get(table) ?? 0
    this.#sizes.delete(table)
  }
}
