import type { Deadline } from '../../deadline.ts'

/** Runs commits one after another. One whose deadline passes leaves the queue, and is not sent. */
export class CommitQueue {
  /** The first is running. */
  readonly #turns = new Set<() => void>()

  get length(): number {
    return this.#turns.size
  }

  /** `commit` must obey the deadline itself. */
  async run(deadline: Deadline, commit: () => Promise<void>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#turns.add(resolve)
    try {
      if (this.#turns.size > 1) await deadline.race('a commit behind earlier ones', promise)
      await commit()
    } finally {
      this.#turns.delete(resolve)
      const [first] = this.#turns
      first?.()
    }
  }
}
