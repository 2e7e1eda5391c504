import type { Clock } from '@samsa/ports'

/** Smaller reads and writes do not count: handing them to a thread costs more than it saves. */
const BULK_BYTES = 8 * 1024
const PERIOD_MS = 1000
/** A low limit, because a connection that has begun on the event loop stays there. */
const HIGH_BYTES = 16 * 1024 * 1024
/** These take about a quarter of the event loop's time. */
const HIGH_HANDSHAKES = 250
/** The time for which a high load counts. */
const HOLD_MS = 10_000

/** Observes the TLS connections of a process, to find out whether threads would pay. */
export class TlsLoad {
  readonly #clock: Clock
  readonly #highBytes: number
  #periodEndMs = -Infinity
  /** The work in this period. 1 is a high load. */
  #work = 0
  #highUntilMs = -Infinity

  /** `highBytes` in a second are a high load. */
  constructor(clock: Clock, highBytes = HIGH_BYTES) {
    this.#clock = clock
    this.#highBytes = highBytes
  }

  get isHigh(): boolean {
    return this.#clock.monotonicMs() < this.#highUntilMs
  }

  /** Counts one read or one write. Returns true if it is a part of a high load. */
  countBytes(bytes: number): boolean {
    if (bytes < BULK_BYTES) return false
    this.#count(bytes / this.#highBytes)
    return this.#work >= 1
  }

  countHandshake(): void {
    this.#count(1 / HIGH_HANDSHAKES)
  }

  #count(work: number): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + PERIOD_MS
      this.#work = 0
    }
    this.#work += work
    if (this.#work >= 1) this.#highUntilMs = nowMs + HOLD_MS
  }
}
