import type { DirectoryQueue } from '../src/queue/queue-api.ts'

/** The queue of a directory whose changes are direct. The test says in which state it is. */
class HeldQueue implements DirectoryQueue {
  readonly added = 0
  readonly lastFlush = 0
  readonly isFull = false
  isBusy = false
  isStalled = false
  isSlow = false
  #waiting: ((error: undefined) => void)[] | undefined

  /** No change counts as made until `release`. */
  hold(): void {
    this.#waiting ??= []
  }

  release(): void {
    const waiting = this.#waiting ?? []
    this.#waiting = undefined
    for (const done of waiting) done(undefined)
  }

  isDone(): boolean {
    return this.#waiting === undefined
  }

  whenDone(done: (error: undefined) => void): void {
    if (this.#waiting === undefined) done(undefined)
    else this.#waiting.push(done)
  }
}

/** For the option `queues` of a store. */
export class HeldQueues {
  readonly #queues = new Map<string, HeldQueue>()

  of(directory: string): HeldQueue {
    const queue = this.#queues.get(directory) ?? new HeldQueue()
    this.#queues.set(directory, queue)
    return queue
  }

  whenDone(directory: string, done: () => void): void {
    this.of(directory).whenDone(done)
  }
}
