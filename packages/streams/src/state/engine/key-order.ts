import type { Arena } from './arena.ts'
import { sortedIds } from './radix-sort.ts'
import type { Cursor, KeyRange } from './table.ts'

const MAX_CHUNK_IDS = 128

/** The ids of an arena in the order of their keys: a sorted list in chunks, none of them empty. */
export class KeyOrder {
  readonly #arena: Arena
  readonly #chunks: number[][] = []
  /** The result of `#seek`. */
  #chunk = 0
  #index = 0

  constructor(arena: Arena) {
    this.#arena = arena
    const ids = sortedIds(arena)
    for (let at = 0; at < ids.length; at += MAX_CHUNK_IDS / 2) this.#chunks.push(Array.from(ids.subarray(at, at + MAX_CHUNK_IDS / 2)))
  }

  add(id: number): void {
    if (this.#chunks.length === 0) return void this.#chunks.push([id])
    const chunk = this.#seekId(id)
    for (let index = chunk.push(id) - 1; index > this.#index; index--) chunk[index] = chunk[index - 1] as number
    chunk[this.#index] = id
    if (chunk.length > MAX_CHUNK_IDS) this.#chunks.splice(this.#chunk + 1, 0, chunk.splice(MAX_CHUNK_IDS / 2))
  }

  remove(id: number): void {
    const chunk = this.#seekId(id)
    chunk.splice(this.#index, 1)
    if (chunk.length === 0) this.#chunks.splice(this.#chunk, 1)
  }

  /** Starts at the beginning of the range, and does not stop at its end. */
  cursor({ from, to, reverse }: KeyRange): Cursor {
    const start = reverse ? to : from
    if (start === null || this.#chunks.length === 0) return new OrderCursor(this.#arena, this.#chunks, this.#chunks.length, 0, -1)
    this.#seek(start, 0, start.length)
    return new OrderCursor(this.#arena, this.#chunks, this.#chunk, reverse ? this.#index : this.#index - 1, reverse ? -1 : 1)
  }

  #seekId(id: number): number[] {
    return this.#seek(this.#arena.bytes, this.#arena.keyAt(id), this.#arena.keyEnd(id))
  }

  /** Finds the place where the key is or belongs, and returns its chunk. */
  #seek(key: Buffer, at: number, end: number): number[] {
    const arena = this.#arena
    const chunks = this.#chunks
    let low = 0
    for (let high = chunks.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1
      if (arena.compare((chunks[middle] as number[])[0] as number, key, at, end) <= 0) low = middle
      else high = middle - 1
    }
    const chunk = chunks[low] as number[]
    this.#chunk = low
    low = 0
    for (let high = chunk.length; low < high;) {
      const middle = (low + high) >> 1
      if (arena.compare(chunk[middle] as number, key, at, end) < 0) low = middle + 1
      else high = middle
    }
    this.#index = low
    return chunk
  }
}

class OrderCursor implements Cursor {
  readonly bytes: Buffer
  keyAt = 0
  keyEnd = 0
  valueEnd = 0
  readonly #arena: Arena
  readonly #chunks: readonly (readonly number[])[]
  readonly #step: number
  #chunk: number
  #index: number

  constructor(arena: Arena, chunks: readonly (readonly number[])[], chunk: number, index: number, step: number) {
    this.bytes = arena.bytes
    this.#arena = arena
    this.#chunks = chunks
    this.#chunk = chunk
    this.#index = index
    this.#step = step
  }

  next(): boolean {
    this.#index += this.#step
    if (this.#index < 0 || this.#index >= this.#ids.length) {
      this.#chunk += this.#step
      if (this.#chunk < 0 || this.#chunk >= this.#chunks.length) return false
      this.#index = this.#step > 0 ? 0 : this.#ids.length - 1
    }
    const id = this.#ids[this.#index] as number
    this.keyAt = this.#arena.keyAt(id)
    this.keyEnd = this.#arena.keyEnd(id)
    this.valueEnd = this.#arena.valueEnd(id)
    return true
  }

  get #ids(): readonly number[] {
    return this.#chunks[this.#chunk] as readonly number[]
  }
}
