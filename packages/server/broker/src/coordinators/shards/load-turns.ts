import type { Clock } from '@samsa/ports'

/**
 * Lets the shards that are loading take turns. A broker often loads dozens at once, and a slice of
 * each in one turn of the event loop would delay all requests by their sum.
 */
export class LoadTurns {
  readonly #waiting: (() => void)[] = []

  /** Calls `step` in a later turn of its own, after those that are already waiting. */
  enqueue(clock: Clock, step: () => void): void {
    if (this.#waiting.push(step) === 1) clock.after(0, () => this.#next(clock))
  }

  #next(clock: Clock): void {
    const step = this.#waiting.shift()
    if (this.#waiting.length > 0) clock.after(0, () => this.#next(clock))
    step?.()
  }
}
