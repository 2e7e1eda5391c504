import type { Clock, Timer } from '@samsa/ports'

const LOOK_MS = 250
/** A timer that is this late is reported. So is every block of twice this time. */
const BLOCKED_MS = 250
/**
 * If two readings of the clock are further apart, the process did not run in between. The gap then
 * counts as this time.
 */
const MAX_GAP_MS = 1000

/**
 * A clock that advances only while this process runs. Heartbeats may have arrived unread while the
 * process was stopped, the machine was suspended, or the event loop was busy for seconds. Sessions
 * that use this clock do not expire because of that.
 */
export class AwakeClock implements Clock {
  /** Called several times a second. */
  onLook: (() => void) | undefined
  readonly #clock: Clock
  readonly #onBlocked: (blockedMs: number) => void
  #seenMs = 0
  #sleptMs = 0
  #timer: Timer | undefined

  /** `onBlocked` is called after the event loop has stood still for at least `blockedMs`. */
  constructor(clock: Clock, onBlocked: (blockedMs: number) => void = () => {}) {
    this.#clock = clock
    this.#onBlocked = onBlocked
    this.#seenMs = clock.monotonicMs()
    this.#look()
  }

  nowMs(): number {
    return this.#clock.nowMs()
  }

  monotonicMs(): number {
    const nowMs = this.#clock.monotonicMs()
    const gapMs = nowMs - this.#seenMs
    if (gapMs > MAX_GAP_MS) this.#sleptMs += gapMs - MAX_GAP_MS
    this.#seenMs = nowMs
    return nowMs - this.#sleptMs
  }

  after(delayMs: number, fire: () => void): Timer {
    const dueMs = this.monotonicMs() + delayMs
    const wait = (waitMs: number): Timer =>
      this.#clock.after(waitMs, () => {
        const leftMs = dueMs - this.monotonicMs()
        if (leftMs > 0) timer = wait(leftMs)
        else fire()
      })
    let timer = wait(delayMs)
    return { cancel: () => timer.cancel() }
  }

  stop(): void {
    this.#timer?.cancel()
  }

  #look(): void {
    const dueMs = this.#clock.monotonicMs() + LOOK_MS
    this.#timer = this.#clock.after(LOOK_MS, () => {
      const lateMs = this.#clock.monotonicMs() - dueMs
      if (lateMs >= BLOCKED_MS) this.#onBlocked(lateMs)
      this.monotonicMs()
      this.#look()
      this.onLook?.()
    })
  }
}
