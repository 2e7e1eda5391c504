import { Worker } from 'node:worker_threads'

import type { Compute, PoolJob, ThreadPool, ThreadPoolOptions } from '@samsa/ports'
import { asError, messageOf } from '@samsa/stdx'

import type { ComputeReply, ComputeRequest } from './compute-message.ts'
import { couldNotStart } from './descriptors.ts'
import { NodeThreadPool } from './pool/thread-pool.ts'
import { clearTimeout, setTimeout } from './real-timers.ts'

interface Task {
  readonly request: ComputeRequest
  readonly isSerial: boolean
  readonly timeoutMs: number | undefined
  readonly done: (error: Error | undefined, output: unknown) => void
  readonly progress: ((fraction: number) => void) | undefined
}

interface WorkerSlot {
  readonly worker: Worker
  task: Task | undefined
  /** Ends a worker that is idle, or whose job takes too long. */
  timer: NodeJS.Timeout | undefined
}

/** An idle worker ends after this time, because it uses about ten megabytes. */
const IDLE_MS = 10_000
/** The pause after a worker could not start. */
const RESTART_MS = 200

/**
 * Runs jobs in worker threads, which are started when they are needed. Each runs one job at a time,
 * and further jobs wait in order. They also wait while no worker can start, since their callers
 * would take an error for a fault of the job's input.
 */
export class NodeCompute implements Compute {
  readonly #size: number
  readonly #slots: WorkerSlot[] = []
  readonly #waiting: Task[] = []
  readonly #waitingSerial: Task[] = []
  #nextId = 0
  /** No worker is started before it fires. */
  #pause: NodeJS.Timeout | undefined
  #hasWarned = false
  #closed = false

  /** `size`: the maximum number of worker threads. */
  constructor(size = 1) {
    this.#size = size
  }

  submit: Compute['submit'] = (job, input, done, progress) => {
    this.#nextId += 1
    const request = { id: this.#nextId, module: job.module, input }
    // The job determines the type of the output, and structured cloning keeps it.
    const typed = done as (error: Error | undefined, output: unknown) => void
    const { isSerial = false, timeoutMs } = job
    this.#queueOf(isSerial).push({ request, isSerial, timeoutMs, done: typed, progress })
    this.#next()
  }

  openPool(job: PoolJob, options: ThreadPoolOptions): ThreadPool {
    return new NodeThreadPool(job, options)
  }

  /** Ends the workers. `done` of unfinished jobs is not called. */
  async close(): Promise<void> {
    this.#closed = true
    clearTimeout(this.#pause)
    this.#waiting.length = 0
    this.#waitingSerial.length = 0
    await Promise.all(
      this.#slots.splice(0).map((slot) => {
        clearTimeout(slot.timer)
        return slot.worker.terminate()
      }),
    )
  }

  #queueOf(isSerial: boolean): Task[] {
    return isSerial ? this.#waitingSerial : this.#waiting
  }

  #next(): void {
    this.#runNext(this.#waiting)
    if (!this.#slots.some(({ task }) => task?.isSerial)) this.#runNext(this.#waitingSerial)
  }

  #runNext(queue: Task[]): void {
    if (this.#closed || queue.length === 0) return
    let slot = this.#slots.find((candidate) => candidate.task === undefined)
    if (slot === undefined) {
      if (this.#slots.length >= this.#size || this.#pause !== undefined) return
      try {
        slot = this.#start()
      } catch (error) {
        if (!couldNotStart(error)) throw error
        return this.#startLater(error)
      }
    }
    const task = queue.shift()
    if (task === undefined) return
    slot.task = task
    clearTimeout(slot.timer)
    slot.timer =
      task.timeoutMs === undefined
        ? undefined
        : setTimeout(() => this.#timedOut(slot), task.timeoutMs)
    // A pending job keeps the process alive; an idle worker does not.
    slot.worker.ref()
    slot.worker.postMessage(task.request)
  }

  #start(): WorkerSlot {
    const worker = new Worker(new URL(import.meta.resolve('./compute-worker.ts')))
    worker.unref()
    const slot: WorkerSlot = { worker, task: undefined, timer: undefined }
    worker.on('message', (reply: ComputeReply) => this.#replied(slot, reply))
    worker.on('error', (error) => this.#died(slot, error))
    worker.on('exit', (code) =>
      this.#died(slot, new Error(`a compute worker ended with code ${code}`)),
    )
    this.#slots.push(slot)
    return slot
  }

  #startLater(cause: unknown): void {
    if (!this.#hasWarned)
      process.emitWarning(
        `Background work waits, because no thread can start: ${messageOf(cause)}. Raise the limits of the process if this continues`,
      )
    this.#hasWarned = true
    this.#pause ??= setTimeout(() => {
      this.#pause = undefined
      for (let count = 0; count < this.#size; count++) this.#next()
    }, RESTART_MS)
  }

  #replied(slot: WorkerSlot, reply: ComputeReply): void {
    const task = slot.task
    if (this.#closed || task === undefined || task.request.id !== reply.id) return
    if (reply.kind === 'progress') return task.progress?.(reply.fraction)
    this.#hasWarned = false
    slot.task = undefined
    slot.worker.unref()
    clearTimeout(slot.timer)
    slot.timer = setTimeout(() => this.#end(slot), IDLE_MS).unref()
    this.#next()
    if (reply.kind === 'done') task.done(undefined, reply.output)
    else task.done(asError(reply.error), undefined)
  }

  #timedOut(slot: WorkerSlot): void {
    void slot.worker.terminate()
    this.#died(slot, new Error(`the job took more than ${slot.task?.timeoutMs} ms`))
  }

  #end(slot: WorkerSlot): void {
    const index = this.#slots.indexOf(slot)
    if (index < 0 || slot.task !== undefined) return
    this.#slots.splice(index, 1)
    void slot.worker.terminate()
  }

  /**
   * Handles a worker that ended during a job, for example because it ran out of memory. The job
   * fails, and the next one gets a new worker.
   */
  #died(slot: WorkerSlot, error: unknown): void {
    const index = this.#slots.indexOf(slot)
    if (index < 0) return
    this.#slots.splice(index, 1)
    const task = slot.task
    slot.task = undefined
    clearTimeout(slot.timer)
    if (task !== undefined && couldNotStart(error)) {
      this.#queueOf(task.isSerial).unshift(task)
      this.#startLater(error)
      return this.#next()
    }
    this.#next()
    task?.done(asError(error), undefined)
  }
}
