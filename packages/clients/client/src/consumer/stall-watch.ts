import type { Clock } from '@samsa/ports'
import { NO_PARTITIONS } from './consumer-status.ts'
import type { Warn } from './consumer-warnings.ts'

const FIRST_MS = 10_000
const AGAIN_MS = 60_000
const LOOK_MS = 1000

/** Warns if a consumer has waited for something other than new records for a long time. */
export class StallWatch {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #waitsFor: () => readonly string[]
  readonly #warn: Warn
  #stalledSinceMs: number | undefined
  #nextAtMs = 0
  #lookAtMs = 0

  constructor(clock: Pick<Clock, 'monotonicMs'>, waitsFor: () => readonly string[], warn: Warn) {
    this.#clock = clock
    this.#waitsFor = waitsFor
    this.#warn = warn
  }

  /**
   * Must be called when a poll returns records. A consumer whose polls have not waited for a while
   * is not stalled, whatever it waited for at the last look.
   */
  gotRecords(nowMs: number): void {
    if (nowMs > this.#lookAtMs + LOOK_MS) this.#stalledSinceMs = undefined
  }

  /** Must be called while a poll waits. */
  check(): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs < this.#lookAtMs) return
    this.#lookAtMs = nowMs + LOOK_MS
    // A group may have more members than partitions.
    const waitsFor = this.#waitsFor().filter((wait) => wait !== NO_PARTITIONS)
    if (waitsFor.length === 0) {
      this.#stalledSinceMs = undefined
      return
    }
    if (this.#stalledSinceMs === undefined) {
      this.#stalledSinceMs = nowMs
      this.#nextAtMs = nowMs + FIRST_MS
    }
    if (nowMs < this.#nextAtMs) return
    this.#nextAtMs = nowMs + AGAIN_MS
    const seconds = Math.round((nowMs - this.#stalledSinceMs) / 1000)
    this.#warn(
      `No records for ${seconds} s: waiting for ${waitsFor.slice(0, 5).join('; ')}${waitsFor.length > 5 ? '; …' : ''}`,
    )
  }
}
