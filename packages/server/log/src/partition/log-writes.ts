import type { DirectoryQueue } from '../queue/queue-api.ts'

/** Which changes of one log are still in the queue of its directory. */
export class LogWrites {
  readonly #queue: DirectoryQueue
  #count = 0
  /** The callbacks that wait for the end of `hold`. */
  #held: ((isWritten: boolean) => void)[] | undefined

  constructor(queue: DirectoryQueue) {
    this.#queue = queue
  }

  get isWritten(): boolean {
    return this.#held === undefined && this.#queue.isDone(this.#count)
  }

  /** The log was changed just now. */
  changed(): void {
    this.#count = this.#queue.added
  }

  whenWritten(done: (isWritten: boolean) => void): void {
    if (this.#held !== undefined) this.#held.push(done)
    else this.#queue.whenDone((error) => done(error === undefined), this.#count)
  }

  /**
   * Nothing counts as written until the returned function is called, because a start after a crash
   * would not use this log yet.
   */
  hold(): (isWritten: boolean) => void {
    const held = (this.#held ??= [])
    return (isWritten) => {
      this.#held = undefined
      this.changed()
      for (const done of held) this.whenWritten((isDone) => done(isWritten && isDone))
    }
  }
}
