import * as toolkit from '@samsa/client/toolkit'
import type { Clock } from '@samsa/ports'

/** Limits the open transactions, since each has a producer with its own connections. */
export class TransactionLimit {
  readonly #clock: Clock
  readonly #limit: number
  readonly #timeoutMs: number
  /** In the order of their calls. */
  readonly #waiting = new Set<() => void>()
  #open = 0

  constructor(clock: Clock, limit: number, timeoutMs: number) {
    if (!(limit >= 1 && (Number.isInteger(limit) || limit === Infinity)))
      throw new TypeError(`maxOpenTransactions must be a whole number of 1 or more, not ${limit}`)
    this.#clock = clock
    this.#limit = limit
    this.#timeoutMs = timeoutMs
  }

  /** Rejects with a KafkaTimeoutError if it is not the turn of `transaction` in time. */
  async run<T>(transaction: () => Promise<T>): Promise<T> {
    if (this.#open < this.#limit) this.#open++
    else await this.#wait()
    try {
      return await transaction()
    } finally {
      this.#open--
      const [next] = this.#waiting
      next?.()
    }
  }

  /** Lets all waiting transactions begin, so that they fail on their closed producers. */
  close(): void {
    for (const begin of this.#waiting) begin()
  }

  async #wait(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const begin = (): void => {
      this.#waiting.delete(begin)
      this.#open++
      resolve()
    }
    this.#waiting.add(begin)
    const what = `waiting for one of the ${this.#limit} producers that maxOpenTransactions allows`
    await toolkit
      .within(this.#clock, { timeoutMs: this.#timeoutMs }, what, promise)
      .catch((error: unknown) => {
        // Otherwise its turn has come at the last moment.
        if (this.#waiting.delete(begin)) throw error
      })
  }
}
