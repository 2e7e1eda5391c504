import type { Clock } from '@samsa/ports'
import { reasonOfFailure } from '@samsa/wire'
import type { BrokerAddress } from './bootstrap.ts'

const FAILURES_BEFORE_WARNING = 3
const MS_BEFORE_WARNING = 3000

/** The address, with the reason why the client cannot connect to it. */
export function whyUnreachable({ host, port }: BrokerAddress, error: unknown): string {
  return `${host}:${port}: ${reasonOfFailure(error)}`
}

interface Failing {
  readonly sinceMs: number
  count: number
  isReported: boolean
}

/**
 * Warns once when a node cannot be reached for a while, and again only after it was reached in
 * between.
 */
export class Reachability {
  readonly #clock: Clock
  readonly #warn: ((message: string) => void) | undefined
  readonly #failing = new Map<string, Failing>()

  constructor(clock: Clock, warn: ((message: string) => void) | undefined) {
    this.#clock = clock
    this.#warn = warn
  }

  /** An attempt that started at `startedMs` of the monotonic clock has failed. */
  failed(what: string, startedMs: number, message: string): void {
    const failing = this.#failing.get(what) ?? { sinceMs: startedMs, count: 0, isReported: false }
    this.#failing.set(what, failing)
    failing.count++
    if (failing.isReported || this.#warn === undefined) return
    if (
      failing.count < FAILURES_BEFORE_WARNING &&
      this.#clock.monotonicMs() - failing.sinceMs < MS_BEFORE_WARNING
    )
      return
    failing.isReported = true
    this.#warn(`${message}. Trying again.`)
  }

  reached(what: string): void {
    if (this.#failing.size > 0) this.#failing.delete(what)
  }
}
