import type { Clock } from '@samsa/ports'

const MAX_BYTES = 1 << 18

/**
 * The objects of a small batch are garbage before V8 has to copy them. Under exactly-once each
 * batch is a transaction, so large ones pay.
 */
export const batchBytes = ({ exactlyOnce }: { readonly exactlyOnce: boolean }): number =>
  exactlyOnce ? Infinity : 1 << 15

interface Pausable {
  pause(): unknown
  resume(): unknown
}

/**
 * Holds what a connection has received until it is read. It pauses the connection while it is full.
 */
export class Inbox<T> {
  readonly #connection: Pausable
  readonly #clock: Clock
  readonly #batchSize: number
  readonly #items: T[] = []
  readonly #sizes: number[] = []
  #bytes = 0
  #end: { readonly error: Error | undefined } | undefined
  #wake: (() => void) | undefined

  constructor(connection: Pausable, clock: Clock, batchSize: number) {
    this.#connection = connection
    this.#clock = clock
    this.#batchSize = batchSize
  }

  push(item: T, bytes: number): void {
    if (this.#end) return
    this.#items.push(item)
    this.#sizes.push(bytes)
    this.#bytes += bytes
    if (this.#bytes > MAX_BYTES) this.#connection.pause()
    this.wake()
  }

  /** Later items and errors are ignored. */
  end(error?: Error): void {
    this.#end ??= { error }
    this.wake()
  }

  /**
   * Returns the next items, or none after `waitMs`. Throws the error of `end` after the last item.
   */
  async take(waitMs: number, enoughBytes = Infinity): Promise<T[]> {
    if (this.#items.length === 0 && !this.#end) {
      const timer = this.#clock.after(waitMs, () => this.wake())
      await new Promise<void>((resolve) => (this.#wake = resolve))
      timer.cancel()
    }
    if (this.#items.length === 0 && this.#end?.error) throw this.#end.error
    let [count, bytes] = [0, 0]
    while (count < Math.min(this.#batchSize, this.#items.length) && bytes < enoughBytes)
      bytes += this.#sizes[count++] ?? 0
    this.#sizes.splice(0, count)
    const items = this.#items.splice(0, count)
    if (this.#items.length === 0) {
      this.#bytes = 0
      this.#connection.resume()
    }
    return items
  }

  /** All items up to the end, in batches that are not empty. */
  async *batches(): AsyncGenerator<T[]> {
    while (this.#items.length > 0 || !this.#end || this.#end.error) {
      const items = await this.take(60_000)
      if (items.length > 0) yield items
    }
  }

  /** Makes a `take` that is waiting return. */
  wake(): void {
    this.#wake?.()
    this.#wake = undefined
  }
}
