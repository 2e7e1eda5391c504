/** Something that a task waits for. */
export interface Wait {
  /** That of its warning. */
  readonly subject: string
  readonly sinceMs: number
  /** Who waits, such as "The snapshot of public.orders". */
  readonly waiter: string
  /** Continues the words "waits for". */
  what: string
}

/** The waits that are going on. `Watch` reports the long ones. */
export class Waits {
  readonly current = new Set<Wait>()
  readonly #clock: { monotonicMs(): number }

  constructor(clock: { monotonicMs(): number }) {
    this.#clock = clock
  }

  /** `work` can change `what` as it goes on. */
  async during<T>(
    description: Omit<Wait, 'sinceMs'>,
    work: (wait: Wait) => Promise<T>,
  ): Promise<T> {
    const wait = { ...description, sinceMs: this.#clock.monotonicMs() }
    this.current.add(wait)
    try {
      return await work(wait)
    } finally {
      this.current.delete(wait)
    }
  }
}
