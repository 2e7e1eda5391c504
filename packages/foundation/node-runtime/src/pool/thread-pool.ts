import { Worker } from 'node:worker_threads'

import type { PoolJob, PoolOutput, ThreadPool, ThreadPoolOptions } from '@samsa/ports'
import { asError } from '@samsa/stdx'

import { nodeClock } from '../clock.ts'
import { clearTimeout, nextTick, setTimeout } from '../real-timers.ts'
import {
  backlog,
  copyBytes,
  createSharedQueue,
  IS_ANNOUNCED,
  IS_STOPPED,
  PENDING,
  QUEUE_BYTES,
  READY,
  SLOTS,
  SUBMITTED,
} from './shared-queue.ts'
import type { SharedQueue } from './shared-queue.ts'

export interface PoolTimes {
  /** The threads end after one to two such times without a call. */
  readonly idleMs: number
  /** No thread starts for this long after one has died. */
  readonly restartMs: number
}

interface Call {
  readonly slot: number
  /** Its part of the queue's memory. */
  readonly start: number
  readonly end: number
  readonly done: (output: PoolOutput | undefined) => void
}

const MAX_INPUT_BYTES = QUEUE_BYTES / 4

/** Threads that take their calls from one queue in shared memory (ADR 0065). */
export class NodeThreadPool implements ThreadPool {
  readonly #job: PoolJob
  readonly #options: ThreadPoolOptions
  readonly #times: PoolTimes
  /** Exists while there are threads. */
  #queue: SharedQueue | undefined
  #threads = 0
  /** The calls whose outputs were not collected yet, in the order of their memory. */
  #calls: Call[] = []
  #idleTimer: NodeJS.Timeout | undefined
  #mayStartAtMs = 0

  constructor(
    job: PoolJob,
    options: ThreadPoolOptions,
    times: PoolTimes = { idleMs: 10_000, restartMs: 10_000 },
  ) {
    this.#job = job
    this.#options = options
    this.#times = times
  }

  get threads(): number {
    return this.#threads
  }

  submit: ThreadPool['submit'] = (input, done) => {
    if (input.length === 0 || input.length > MAX_INPUT_BYTES) return false
    const queue = this.#queue ?? this.#open()
    if (queue === undefined) return false
    const { counters } = queue
    const ready = Atomics.load(counters, READY)
    if (ready === 0) return false
    const mayGrow = ready === this.#threads && ready < this.#options.size
    if (mayGrow && backlog(queue) >= ready) this.#startThread(queue)
    const slot = Atomics.load(counters, SUBMITTED) & (SLOTS - 1)
    // Outputs are doubles, which must be aligned.
    const start = this.#place(slot, (input.length | 7) + 1, done)
    if (start === undefined) return false
    copyBytes(input, queue.bytes, start)
    queue.starts[slot] = start
    queue.inputLengths[slot] = input.length
    queue.outputLengths[slot] = PENDING
    Atomics.add(counters, SUBMITTED, 1)
    Atomics.notify(counters, SUBMITTED, 1)
    return true
  }

  close(): void {
    this.#mayStartAtMs = Infinity
    this.#endThreads()
  }

  /**
   * Adds a call in the first gap that holds it, and returns its start. That keeps the used memory
   * small and in the processor's cache, and a slow call blocks only its own part.
   */
  #place(slot: number, bytes: number, done: Call['done']): number | undefined {
    if (this.#calls.some((call) => call.slot === slot)) return undefined
    let start = 0
    let index = 0
    for (const call of this.#calls) {
      if (start + bytes <= call.start) break
      start = call.end
      index++
    }
    if (start + bytes > QUEUE_BYTES) return undefined
    this.#calls.splice(index, 0, { slot, start, end: start + bytes, done })
    return start
  }

  #open(): SharedQueue | undefined {
    if (nodeClock.monotonicMs() < this.#mayStartAtMs) return undefined
    const queue = (this.#queue = createSharedQueue())
    this.#endWhenIdle(queue)
    this.#startThread(queue)
    return queue
  }

  #startThread(queue: SharedQueue): void {
    this.#threads++
    const died = (error: unknown): void => {
      if (this.#queue !== queue) return
      this.#mayStartAtMs = nodeClock.monotonicMs() + this.#times.restartMs
      this.#endThreads()
      this.#options.failed(asError(error))
    }
    try {
      new Worker(new URL(import.meta.resolve('./pool-worker.ts')), {
        name: this.#job.name,
        workerData: { queue, module: this.#job.module },
      })
        .on('message', () => this.#queue === queue && this.#collect(queue))
        .on('error', died)
        .on('exit', (code) => died(new Error(`the thread ended with code ${code}`)))
        .unref()
    } catch (error) {
      nextTick(died, error)
    }
  }

  #collect(queue: SharedQueue): void {
    Atomics.store(queue.counters, IS_ANNOUNCED, 0)
    const finished: (() => void)[] = []
    const pending: Call[] = []
    for (const call of this.#calls) {
      const { done, slot, start } = call
      const length = Atomics.load(queue.outputLengths, slot)
      if (length === PENDING) {
        pending.push(call)
        continue
      }
      const numbers: number[] = []
      for (let at = 0; at < length; at++) numbers.push(queue.numbers[start / 8 + at]!)
      const workMs = queue.workMicroseconds[slot]! / 1000
      finished.push(() => done(length === 0 ? undefined : { numbers, workMs }))
    }
    this.#calls = pending
    this.#options.together(() => finished.forEach((callback) => callback()))
  }

  #endWhenIdle(queue: SharedQueue): void {
    const submitted = Atomics.load(queue.counters, SUBMITTED)
    this.#idleTimer = setTimeout(() => {
      if (Atomics.load(queue.counters, SUBMITTED) === submitted) this.#endThreads()
      else this.#endWhenIdle(queue)
    }, this.#times.idleMs).unref()
  }

  /** The threads end after their current calls, whose outputs are dropped. */
  #endThreads(): void {
    if (this.#queue === undefined) return
    const { counters } = this.#queue
    const calls = this.#calls
    this.#queue = undefined
    this.#calls = []
    this.#threads = 0
    clearTimeout(this.#idleTimer)
    Atomics.store(counters, IS_STOPPED, 1)
    // A thread that is about to wait must find that the counter has changed.
    Atomics.add(counters, SUBMITTED, 1)
    Atomics.notify(counters, SUBMITTED)
    nextTick(() => this.#options.together(() => calls.forEach(({ done }) => done(undefined))))
  }
}
