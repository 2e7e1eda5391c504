import { sleep } from '@samsa/ports'
import type { Clock } from '@samsa/ports'

const TURN_MS = 2

/** Cuts long work into turns, between which other clients are served. */
export class Turns {
  readonly #clock: Clock
  readonly #signal: AbortSignal | undefined
  #endMs: number

  constructor(clock: Clock, signal?: AbortSignal) {
    this.#clock = clock
    this.#signal = signal
    this.#endMs = clock.monotonicMs() + TURN_MS
  }

  get isOver(): boolean {
    return this.#clock.monotonicMs() >= this.#endMs
  }

  /** Rejects if the signal is aborted. */
  async next(): Promise<void> {
    await sleep(this.#clock, 0, this.#signal)
    this.#endMs = this.#clock.monotonicMs() + TURN_MS
  }
}
