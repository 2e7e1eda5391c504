// The writes of a worker cross to the main thread in batches. A buffer that goes to many
// connections, such as a record for all streams of the gateway, is copied once for each batch.

/** It has a whole buffer of its own. */
type Part = Uint8Array<ArrayBuffer>

/** The id of a connection, and what it sends. Several writes can have the same part. */
export type CrossingWrite = readonly [id: number, parts: readonly Part[]]

/** Smaller chunks are joined, because each part costs an allocation in both threads. */
const SHARED_BYTES = 4096
/** The main thread sends one batch while the worker fills the next. */
const MAX_WRITES = 100

/** Collects the writes of one turn. */
export class WriteBatches {
  readonly #send: (writes: readonly CrossingWrite[]) => void
  readonly #copies = new Map<Uint8Array, Part>()
  #writes: CrossingWrite[] = []

  constructor(send: (writes: readonly CrossingWrite[]) => void) {
    this.#send = send
  }

  add(id: number, chunks: readonly Uint8Array[]): void {
    const parts: Part[] = []
    let small: Uint8Array[] = []
    for (const chunk of chunks) {
      if (chunk.length < SHARED_BYTES) {
        small.push(chunk)
        continue
      }
      if (small.length > 0) parts.push(join(small))
      small = []
      const copy = this.#copies.get(chunk) ?? join([chunk])
      this.#copies.set(chunk, copy)
      parts.push(copy)
    }
    if (small.length > 0) parts.push(join(small))
    const count = this.#writes.push([id, parts])
    if (count === 1) process.nextTick(() => this.flush())
    if (count === MAX_WRITES) this.flush()
  }

  flush(): void {
    if (this.#writes.length === 0) return
    this.#send(this.#writes)
    // Frees the copies at once. They would otherwise wait for a garbage collection.
    for (const { buffer } of this.#copies.values()) buffer.transfer(0)
    this.#copies.clear()
    this.#writes = []
  }
}

/** Frees the parts of a batch in the main thread, each as soon as its last write is released. */
export class PartsInUse {
  readonly #writeCounts = new Map<Part, number>()

  constructor(writes: readonly CrossingWrite[]) {
    for (const part of writes.flatMap(([, parts]) => parts))
      this.#writeCounts.set(part, (this.#writeCounts.get(part) ?? 0) + 1)
  }

  /** The parts of a write that was not sent are left to the garbage collector. */
  release(parts: readonly Part[], isSent: boolean): void {
    for (const part of parts) {
      const count = this.#writeCounts.get(part) ?? 0
      if (isSent && count > 1) this.#writeCounts.set(part, count - 1)
      else this.#writeCounts.delete(part)
      if (isSent && count === 1) part.buffer.transfer(0)
    }
  }
}

/** The result has its own memory, because a view would be cloned with its whole buffer. */
function join(chunks: readonly Uint8Array[]): Part {
  const bytes = new Uint8Array(chunks.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const chunk of chunks) {
    bytes.set(chunk, at)
    at += chunk.length
  }
  return bytes
}
