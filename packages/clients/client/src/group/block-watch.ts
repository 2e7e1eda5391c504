import type { Clock, Timer } from '@samsa/ports'

const LOOK_MS = 250
/** The event loop counts as blocked if two looks are this far apart. */
const BLOCKED_MS = 1000

/** A clock stands for its event loop, so a new consumer knows what earlier ones have seen. */
const blockedLoops = new WeakSet<Clock>()

/** Notices that the event loop was blocked, by whatever code. */
export class BlockWatch {
  /** The longest block that the membership is not known to have survived; 0 if there is none. */
  blockedMs = 0
  readonly #clock: Clock
  readonly #looked: (wasBlocked: boolean) => void
  #lookedAtMs = 0
  #endedAtMs = 0
  #timer: Timer | undefined

  constructor(clock: Clock, looked: (wasBlocked: boolean) => void) {
    this.#clock = clock
    this.#looked = looked
  }

  get hasEverBlocked(): boolean {
    return blockedLoops.has(this.#clock)
  }

  start(): void {
    if (this.#timer !== undefined) return
    this.#lookedAtMs = this.#clock.monotonicMs()
    this.#wait()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** For code that may run after a block, and before the timer. */
  look(): void {
    if (this.#timer === undefined) return
    const nowMs = this.#clock.monotonicMs()
    const gapMs = nowMs - this.#lookedAtMs
    this.#lookedAtMs = nowMs
    if (gapMs >= BLOCKED_MS) {
      blockedLoops.add(this.#clock)
      this.blockedMs = Math.max(this.blockedMs, gapMs)
      this.#endedAtMs = nowMs
    }
    this.#looked(gapMs >= BLOCKED_MS)
  }

  /** The coordinator has accepted a request of the member that was sent at this time. */
  survived(sentAtMs: number): void {
    if (sentAtMs >= this.#endedAtMs) this.blockedMs = 0
  }

  #wait(): void {
    this.#timer = this.#clock.after(LOOK_MS, () => {
      this.#wait()
      this.look()
    })
  }
}
