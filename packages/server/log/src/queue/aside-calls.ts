import { DiskError, isPassing, startInPool } from '@samsa/ports'
import type { Completion, DiskCall } from '@samsa/ports'
import type { CallQueueOptions } from './call-queue.ts'
import type { TimedCall } from './disk-latency.ts'

export interface AsideCall {
  readonly call: DiskCall
  /** Called if it has gone to the thread pool of the process, which keeps its file open itself. */
  readonly inPool?: () => void
  /** It moves so many bytes that a healthy disk may take long. */
  readonly isLarge?: boolean
  readonly done: Completion<number>
}

/** A call that a thread or the pool has been given. */
interface Running {
  readonly isLarge: boolean
  timed?: TimedCall
}

/** Of each kind. The pool gets more than its threads take, so that they need not wait for the loop. */
const AT_ONCE = { inThreads: 4, inPool: 16 }
/** The calls behind these wait for a thread, and not for the disk. */
const TIMED_AT_ONCE = 4
/** After a lack of descriptors or threads. */
const RETRY_MS = 50

/** The flushes and cold reads of one directory. Neither kind waits for the other. */
export class AsideCalls {
  readonly #options: CallQueueOptions
  readonly #waiting = { flush: new Set<AsideCall>(), read: new Set<AsideCall>() }
  readonly #running = { flush: new Set<Running>(), read: new Set<Running>() }
  #whenIdle: (() => void)[] = []

  constructor(options: CallQueueOptions) {
    this.#options = options
  }

  /** `done` comes in a later turn. */
  add(kind: 'flush' | 'read', aside: AsideCall): void {
    this.#waiting[kind].add(aside)
    this.#next(kind)
  }

  whenIdle(done: () => void): void {
    if (this.#running.flush.size + this.#running.read.size === 0) done()
    else this.#whenIdle.push(done)
  }

  #next(kind: 'flush' | 'read'): void {
    const { latency, threadsTake } = this.#options
    const inPool = threadsTake() === 'nothing'
    for (const aside of this.#waiting[kind]) {
      if (this.#running[kind].size >= AT_ONCE[inPool ? 'inPool' : 'inThreads']) return
      this.#waiting[kind].delete(aside)
      const running: Running = { isLarge: aside.isLarge === true }
      this.#running[kind].add(running)
      this.#timeOldest(kind)
      this.#start(aside, inPool, (error, bytesRead) => {
        if (running.timed !== undefined) latency.end(running.timed)
        this.#running[kind].delete(running)
        this.#timeOldest(kind)
        this.#next(kind)
        aside.done(error, bytesRead)
        for (const done of this.#whenIdle.splice(0)) this.whenIdle(done)
      })
    }
  }

  #timeOldest(kind: 'flush' | 'read'): void {
    for (const running of this.#running[kind].values().take(TIMED_AT_ONCE))
      running.timed ??= this.#options.latency.begin(kind, running.isLarge)
  }

  #start(aside: AsideCall, inPool: boolean, done: Completion<number>): void {
    const { disk, clock } = this.#options
    try {
      if (!inPool) return this.#startInThread(aside.call, done)
      startInPool(disk, aside.call, done)
      aside.inPool?.()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      clock.after(0, () => done(error, 0))
    }
  }

  #startInThread(call: DiskCall, done: Completion<number>): void {
    const { clock, threads } = this.#options
    threads?.aside(call, ({ error, bytesRead = 0 }) => {
      if (error === undefined || !isPassing(error)) done(error, bytesRead)
      else clock.after(RETRY_MS, () => this.#startInThread(call, done))
    })
  }
}
