import type { Clock, Timer } from '@samsa/ports'

/** Long enough for the election of a controller and the fencing of a reported broker. */
const DECISION_MS = 600

/**
 * Brokers that are probably dead, and about to be fenced. Their clients request metadata meanwhile.
 * A response with the dead leader would cost librdkafka up to a second until it asks again, so these
 * requests wait for the controller's decision.
 */
export class PendingFailovers {
  readonly #clock: Clock
  readonly #brokerIds = new Set<number>()
  #timer: Timer | undefined
  readonly #waiting: (() => void)[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The broker will be reported in `delayMs`. Requests wait for it only once until `remove`. */
  add(brokerId: number, delayMs: number): void {
    if (this.#brokerIds.has(brokerId)) return
    this.#brokerIds.add(brokerId)
    this.#timer ??= this.#clock.after(delayMs + DECISION_MS, () => this.#release())
  }

  /** The broker was fenced, or is alive. */
  remove(brokerId: number): void {
    if (this.#brokerIds.delete(brokerId) && this.#brokerIds.size === 0) this.#release()
  }

  /** Calls `proceed` at once if no failover is pending, otherwise when it is decided or overdue. */
  whenDecided(proceed: () => void): void {
    if (this.#timer === undefined) proceed()
    else this.#waiting.push(proceed)
  }

  #release(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    for (const proceed of this.#waiting.splice(0)) proceed()
  }
}
