import type { Clock, Timer } from '@samsa/ports'
import { Heap } from '@samsa/stdx'

/** The queue is rebuilt when it has this many more cancelled timers than pending ones. */
const SPARE_TIMERS = 64

interface Pending {
  readonly key: string
  readonly sequence: number
  dueMs: number
  /** The time by which the heap orders the timer. It is never after `dueMs`. */
  firesMs: number
}

/**
 * Timers with keys, which share one timer of the clock (Kafka's CoordinatorTimer). Postponing a
 * timer, as each heartbeat does, only stores the new time. When the old time comes, the timer is
 * put back into the heap.
 */
export class ShardTimers {
  readonly #clock: Clock
  readonly #fire: (key: string) => void
  readonly #pending = new Map<string, Pending>()
  /**
   * Also contains timers that were cancelled or set to an earlier time, until their old time comes.
   */
  readonly #queue = new Heap<Pending>((a, b) => a.firesMs - b.firesMs || a.sequence - b.sequence)
  #sequence = 0
  #wake: { readonly timer: Timer; readonly atMs: number } | undefined

  constructor(clock: Clock, fire: (key: string) => void) {
    this.#clock = clock
    this.#fire = fire
  }

  set(key: string, afterMs: number): void {
    const dueMs = this.#clock.monotonicMs() + afterMs
    const known = this.#pending.get(key)
    if (known !== undefined && known.firesMs <= dueMs) {
      known.dueMs = dueMs
      return
    }
    const pending = { key, sequence: this.#sequence++, dueMs, firesMs: dueMs }
    this.#pending.set(key, pending)
    this.#queue.push(pending)
    this.#arm()
  }

  cancel(key: string): void {
    if (!this.#pending.delete(key)) return
    if (this.#queue.size > 2 * this.#pending.size + SPARE_TIMERS) {
      this.#queue.clear()
      for (const pending of this.#pending.values()) this.#queue.push(pending)
    }
    this.#arm()
  }

  cancelAll(): void {
    this.#pending.clear()
    this.#queue.clear()
    this.#arm()
  }

  /**
   * Fires all due timers. The clock's timer may fire a few milliseconds late. So this is called
   * before each request: a request after the end of a session must find the session expired.
   */
  fireDue(): void {
    if (this.#wake !== undefined && this.#wake.atMs > this.#clock.monotonicMs()) return
    for (;;) {
      const next = this.#next()
      if (next === undefined || next.firesMs > this.#clock.monotonicMs()) break
      this.#queue.pop()
      if (next.dueMs > next.firesMs) {
        next.firesMs = next.dueMs
        this.#queue.push(next)
        continue
      }
      this.#pending.delete(next.key)
      this.#fire(next.key)
    }
    this.#arm()
  }

  /** The next timer that was not cancelled. */
  #next(): Pending | undefined {
    for (;;) {
      const next = this.#queue.peek()
      if (next === undefined || this.#pending.get(next.key) === next) return next
      this.#queue.pop()
    }
  }

  #arm(): void {
    const next = this.#next()
    if (next?.firesMs === this.#wake?.atMs) return
    this.#wake?.timer.cancel()
    this.#wake = undefined
    if (next === undefined) return
    const atMs = next.firesMs
    const timer = this.#clock.after(Math.max(0, atMs - this.#clock.monotonicMs()), () => {
      this.#wake = undefined
      this.fireDue()
    })
    this.#wake = { timer, atMs }
  }
}
