import type { Flushable, ReplyTurn } from '@samsa/wire'

interface Waiter {
  /** Waits until all records below this offset are committed. */
  readonly endOffset: number
  readonly owner: object | undefined
  readonly respond: (errorCode: number) => void
  /** The result; 0 until it is known. */
  errorCode: number
}

/**
 * The callbacks that wait until offsets of one partition are committed. They run at the end of the
 * turn, because the high watermark may advance in the middle of a write.
 */
export class CommitWaiters implements Flushable {
  readonly #turn: ReplyTurn
  /** Ordered by offset, equal ones by arrival. */
  #waiting: Waiter[] = []
  #due: Waiter[] = []

  constructor(turn: ReplyTurn) {
    this.#turn = turn
  }

  get size(): number {
    return this.#waiting.length
  }

  add(endOffset: number, respond: (errorCode: number) => void, owner: object | undefined): void {
    let at = this.#waiting.length
    while (at > 0 && (this.#waiting[at - 1] as Waiter).endOffset > endOffset) at--
    const waiter = { endOffset, owner, respond, errorCode: 0 }
    if (at === this.#waiting.length) this.#waiting.push(waiter)
    else this.#waiting.splice(at, 0, waiter)
  }

  /** Completes all that wait for offsets up to the high watermark. */
  committed(highWatermark: number): void {
    const first = this.#waiting.findIndex(({ endOffset }) => endOffset > highWatermark)
    this.#settle(this.#waiting.splice(0, first < 0 ? this.#waiting.length : first), 0)
  }

  /**
   * Fails all that wait for `endOffset` or a later offset, because those records will not be
   * committed here.
   */
  lost(endOffset: number, errorCode: number): void {
    const first = this.#waiting.findIndex((waiter) => waiter.endOffset >= endOffset)
    if (first >= 0) this.#settle(this.#waiting.splice(first), errorCode)
  }

  /** Fails all callbacks of an owner before it returns. */
  dismiss(owner: object, errorCode: number): void {
    this.flush()
    const own = this.#waiting.filter((waiter) => waiter.owner === owner)
    this.#waiting = this.#waiting.filter((waiter) => waiter.owner !== owner)
    for (const { respond } of own) respond(errorCode)
  }

  flush(): void {
    for (let waiter = this.#due.shift(); waiter !== undefined; waiter = this.#due.shift())
      waiter.respond(waiter.errorCode)
  }

  #settle(waiters: readonly Waiter[], errorCode: number): void {
    if (waiters.length === 0) return
    const isNoted = this.#due.length > 0
    for (const waiter of waiters) {
      waiter.errorCode = errorCode
      this.#due.push(waiter)
    }
    if (!this.#turn.active) this.#turn.run(() => this.flush())
    else if (!isNoted) this.#turn.add(this)
  }
}
