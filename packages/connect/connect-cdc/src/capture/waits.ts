// A capture never stands still unseen: each long wait is a warning in the status of its task.
import type { CaptureContext } from './database.ts'

const LONG_MS = 5000
const INTERVAL_MS = 1000

/** Something that a task waits for. */
export interface Wait {
  /** That of its warning. */
  readonly subject: string
  /** Who waits, such as "The snapshot of public.orders". */
  readonly waiter: string
  /** Continues the words "waits for". */
  what: string
  /** Whether it may be for a lock, so that the warning names who holds it. */
  readonly mayBeBlocked?: boolean
}

type Context = Pick<CaptureContext, 'world' | 'signal' | 'sleep' | 'warning'>

export class Waits {
  readonly #context: Context
  /** With the times at which they began. */
  readonly #current = new Map<Wait, number>()
  #warned: readonly Wait[] = []

  constructor(context: Context) {
    this.#context = context
  }

  /** The wait lasts until the result is disposed. Its owner can change `what` meanwhile. */
  begin(wait: Wait): Disposable {
    this.#current.set(wait, this.#context.world.clock.monotonicMs())
    return { [Symbol.dispose]: () => void this.#current.delete(wait) }
  }

  /** A generator that is dropped does not end its waits. */
  clear(): void {
    this.#current.clear()
  }

  /** Reports until the task stops. `findBlockers` returns sentences, and may fail or hang. */
  async watch(findBlockers: () => Promise<readonly string[]>): Promise<void> {
    let blockers: readonly string[] = []
    let isAsking = false
    const ask = async (): Promise<void> => {
      isAsking = true
      blockers = await findBlockers().catch(() => [])
      isAsking = false
    }
    while (!this.#context.signal.aborted) {
      if (!this.#longerThan(LONG_MS / 2).some(({ mayBeBlocked }) => mayBeBlocked)) blockers = []
      else if (!isAsking) void ask()
      this.report(blockers)
      await this.#context.sleep(INTERVAL_MS)
    }
  }

  report(blockers: readonly string[]): void {
    const { warning } = this.#context
    const long = this.#longerThan(LONG_MS)
    for (const { subject } of this.#warned)
      if (!long.some((wait) => wait.subject === subject)) warning(`wait of ${subject}`, undefined)
    for (const { subject, waiter, what, mayBeBlocked } of long) {
      const sentence = `${waiter} has waited over ${LONG_MS / 1000} s for ${what}.`
      warning(`wait of ${subject}`, [sentence, ...(mayBeBlocked ? blockers : [])].join(' '))
    }
    this.#warned = long
  }

  #longerThan(ms: number): Wait[] {
    const nowMs = this.#context.world.clock.monotonicMs()
    return [...this.#current].flatMap(([wait, sinceMs]) => (nowMs - sinceMs >= ms ? [wait] : []))
  }
}
