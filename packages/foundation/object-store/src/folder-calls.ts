import { makeCall, startInPool } from '@samsa/ports'
import type { CallsOutcome, Disk, DiskCall, DiskThreads } from '@samsa/ports'

type Outcome = Partial<CallsOutcome>

const WAITS_FOR_DEVICE: ReadonlySet<DiskCall['do']> = new Set(['read', 'sync', 'syncDirectory'])

/**
 * Makes the calls of a folder store in threads of its own. Without them, reads and flushes go to
 * the thread pool of the process, and the others are made directly.
 */
export class FolderCalls {
  readonly #disk: Disk
  readonly #threads: DiskThreads | undefined
  #running = 0
  #isClosed = false

  constructor(disk: Disk, threads: DiskThreads | undefined) {
    this.#disk = disk
    this.#threads = threads
  }

  /** Rejects with a DiskError. */
  make(call: DiskCall): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const done = (outcome: Outcome): void =>
        outcome.error === undefined ? resolve(outcome) : reject(outcome.error)
      if (this.#threads !== undefined) this.#makeInThread(this.#threads, call, done)
      else if (!WAITS_FOR_DEVICE.has(call.do)) resolve(makeCall(this.#disk, call) ?? {})
      else startInPool(this.#disk, call, (error, bytesRead) => done({ error, bytesRead }))
    })
  }

  /** The threads end after their calls. A later call starts one again, for example to clean up. */
  close(): void {
    this.#isClosed = true
    if (this.#running === 0) this.#threads?.close()
  }

  #makeInThread(threads: DiskThreads, call: DiskCall, done: (outcome: Outcome) => void): void {
    this.#running++
    threads.aside(call, (outcome) => {
      this.#running--
      if (this.#isClosed) this.close()
      done(outcome)
    })
  }
}
