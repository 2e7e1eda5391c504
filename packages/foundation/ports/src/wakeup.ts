import type { Clock } from './clock.ts'

/**
 * Lets callers wait until `ring` is called or the timeout has passed. If the signal is aborted,
 * `wait` rejects with its reason.
 */
export class Wakeup {
  readonly #clock: Clock
  readonly #waiting = new Set<() => void>()
  /** Whether `ring` was called since this was last set to false. */
  hasRung = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  ring(): void {
    this.hasRung = true
    if (this.#waiting.size === 0) return
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const wake of waiting) wake()
  }

  wait(delayMs: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) {
        reject(signal.reason)
        return
      }
      const end = (): void => {
        timer.cancel()
        signal?.removeEventListener('abort', abort)
        this.#waiting.delete(wake)
      }
      const wake = (): void => {
        end()
        resolve()
      }
      const abort = (): void => {
        end()
        reject(signal?.reason)
      }
      const timer = this.#clock.after(delayMs, wake)
      this.#waiting.add(wake)
      signal?.addEventListener('abort', abort, { once: true })
    })
  }
}
