/** The share of its time that the event loop can spare for compressed batches. */
const SPARE_SHARE = 0.15
/** The excess for which threads are started. No more than this is remembered. */
const START_MS = 50
/** Threads that are still running cost nothing to start, so a smaller excess is enough for them. */
const RESUME_MS = 2

/** A leaky bucket. The load is high from when the excess is large enough until it is gone. */
export class CompressionLoad {
  isHigh = false
  #excessMs = 0
  #countedAtMs = 0

  /** Counts the time that the compressed batches of a request have taken. */
  count(costMs: number, nowMs: number, hasThreads: boolean): void {
    const leftMs = Math.max(0, this.#excessMs - (nowMs - this.#countedAtMs) * SPARE_SHARE)
    this.#countedAtMs = nowMs
    this.#excessMs = Math.min(START_MS, leftMs + costMs)
    const staysHigh = this.isHigh && leftMs > 0
    this.isHigh = staysHigh || this.#excessMs >= (hasThreads ? RESUME_MS : START_MS)
  }
}
