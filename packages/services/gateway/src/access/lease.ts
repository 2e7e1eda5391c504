import { HttpError } from '@samsa/http'
import type { Clock } from '@samsa/ports'

/** The lifetime of a session or a ticket. Its holders are notified when it ends. */
export class Lease {
  readonly #clock: Clock
  readonly #expiresAtMs: number
  readonly #expiry: string
  readonly #holders = new Set<{ readonly ended: (reason: HttpError) => void }>()
  #releasedAtMs: number
  #reason: HttpError | undefined
  #dispose: (() => void) | undefined

  /** `expiry` is the message for its holders at `expiresAtMs`. */
  constructor(clock: Clock, expiresAtMs: number, expiry: string) {
    this.#clock = clock
    this.#expiresAtMs = expiresAtMs
    this.#expiry = expiry
    this.#releasedAtMs = clock.monotonicMs()
  }

  /** For how long it has had no holder. */
  get idleMs(): number {
    return this.#holders.size > 0 ? 0 : this.#clock.monotonicMs() - this.#releasedAtMs
  }

  /** Returns why it has ended, if it has. */
  endIfExpired(): HttpError | undefined {
    if (this.#reason === undefined && this.#clock.nowMs() >= this.#expiresAtMs)
      this.end(new HttpError(401, this.#expiry))
    return this.#reason
  }

  /** Throws if it has ended. */
  check(): void {
    const reason = this.endIfExpired()
    if (reason !== undefined) throw reason
  }

  /** Returns the function that releases it. The caller has called `check` in this turn. */
  hold(ended: (reason: HttpError) => void = () => {}): () => void {
    const holder = { ended }
    this.#holders.add(holder)
    return () => {
      this.#holders.delete(holder)
      this.#releasedAtMs = this.#clock.monotonicMs()
    }
  }

  /** Sets the function that frees its resources, after the holders were notified. */
  whenEnded(dispose: () => void): void {
    this.#dispose = dispose
  }

  end(reason: HttpError): void {
    if (this.#reason !== undefined) return
    this.#reason = reason
    for (const { ended } of this.#holders) ended(reason)
    this.#holders.clear()
    this.#dispose?.()
  }
}
