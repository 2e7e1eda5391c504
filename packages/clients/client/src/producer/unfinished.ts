import type { Deadline } from '../deadline.ts'

interface Flush {
  /** It waits for the items with a lower number. */
  readonly before: number
  left: number
  readonly resolve: () => void
}

/** Work without an outcome. A flush waits for what exists when it is called, not for later work. */
export class Unfinished<T> {
  /** Numbered in the order of their arrival. */
  readonly #items = new Map<T, number>()
  readonly #flushes = new Set<Flush>()
  #next = 0

  get isEmpty(): boolean {
    return this.#items.size === 0
  }

  toArray(): T[] {
    return [...this.#items.keys()]
  }

  opened(item: T): void {
    this.#items.set(item, this.#next++)
  }

  /** Replaces an item by its parts. */
  split(item: T, parts: readonly T[]): void {
    const number = this.#items.get(item) ?? this.#next++
    for (const part of parts) this.#items.set(part, number)
    for (const flush of this.#flushes) if (number < flush.before) flush.left += parts.length
    this.settled(item)
  }

  settled(item: T): void {
    const number = this.#items.get(item) ?? Infinity
    this.#items.delete(item)
    for (const flush of this.#flushes)
      if (number < flush.before && --flush.left === 0) flush.resolve()
  }

  /** Resolves when all items that exist now have an outcome. */
  async settle(what: string, deadline: Deadline): Promise<void> {
    if (this.isEmpty) return
    const { promise, resolve } = Promise.withResolvers<void>()
    const flush = { before: this.#next, left: this.#items.size, resolve }
    this.#flushes.add(flush)
    try {
      await deadline.race(what, promise)
    } finally {
      this.#flushes.delete(flush)
    }
  }
}
