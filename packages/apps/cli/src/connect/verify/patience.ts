import { sleep } from '@samsa/ports'
import { CommandError } from '@samsa/terminal'
import type { Terminal } from '@samsa/terminal'
import { POLL_MS } from '../connect-client.ts'

/** Far above `offset.flush.interval.ms`, which is when a capture shows its progress. */
const MAX_STANDSTILL_MS = 600_000

export const firstLine = (trace: string): string => trace.split('\n', 1)[0]!

/** Waits for a connector as long as it makes progress. */
export class Patience {
  readonly #terminal: Terminal
  readonly #progress: (message: string) => void
  #done: unknown
  #sinceMs: number

  constructor(terminal: Terminal, progress: (message: string) => void) {
    this.#terminal = terminal
    this.#progress = progress
    this.#sinceMs = this.nowMs()
  }

  nowMs(): number {
    return this.#terminal.clock.monotonicMs()
  }

  /** One pause. `done` changes with the progress, and `trace` has the warnings of the task. */
  async wait(what: string, done: unknown, trace = ''): Promise<void> {
    const message = [`waiting for ${what}`, ...trace.split('\n').filter(Boolean)].join('. ')
    if (done !== this.#done) [this.#done, this.#sinceMs] = [done, this.nowMs()]
    if (this.nowMs() - this.#sinceMs > MAX_STANDSTILL_MS)
      throw new CommandError(`The repair is unfinished. Run it again. It gave up ${message}`)
    this.#progress(message)
    await sleep(this.#terminal.clock, POLL_MS)
  }
}
