import { Worker } from 'node:worker_threads'

import type { Compute } from '@samsa/ports'
import { asError } from '@samsa/stdx'

import type { ComputeReply, ComputeRequest } from './compute-message.ts'

interface Task {
  readonly request: ComputeRequest
  readonly isSerial: boolean
  readonly timeoutMs: number | undefined
  readonly done: (error: Error | undefined, output: unknown) => void
  readonly progress: ((fraction: number) => void) | undefined
}

interface Seat {
  readonly worker: Worker
  task: Task | undefined
  /** Ends a worker that is idle, or whose job takes too long. */
  timer: NodeJS.Timeout | undefined
}

/** An idle worker ends after this time, because it uses about ten megabytes. */
const IDLE_MS = 10_000

/** Runs jobs in worker threads, which are started when they are needed. Each runs one job at a time, and further jobs wait in order. */
export class NodeCompute implements Compute {
  readonly #size: number
  readonly #seats: Seat[] = []
  readonly #waiting: Task[] = []
  readonly #waitingSerial: Task[] = []
  #nextId = 0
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
    const queue = isSerial ? this.#waitingSerial : this.#waiting
    queue.push({ request, isSerial, timeoutMs, done: typed, progress })
    this.#next()
  }

  /** Ends the workers. `done` of unfinished jobs is not called. */
  async close(): Promise<void> {
    this.#closed = true
    this.#waiting.length = 0
    this.#waitingSerial.length = 0
    await Promise.all(
      this.#seats.splice(0).map((seat) => {
        clearTimeout(seat.timer)
        return seat.worker.terminate()
      }),
    )
  }

  #next(): void {
    this.#runFirstOf(this.#waiting)
    if (!this.#seats.some(({ task }) => task?.isSerial)) this.#runFirstOf(this.#waitingSerial)
  }

  #runFirstOf(queue: Task[]): void {
    if (this.#closed || queue.length === 0) return
    let seat = this.#seats.find((each) => each.task === undefined)
    if (seat === undefined) {
      if (this.#seats.length >= this.#size) return
      seat = this.#start()
    }
    const task = queue.shift()
    if (task === undefined) return
    seat.task = task
    clearTimeout(seat.timer)
    seat.timer = task.timeoutMs === undefined ? undefined : setTimeout(() => this.#timedOut(seat), task.timeoutMs)
    // A pending job keeps the process alive; an idle worker does not.
    seat.worker.ref()
    seat.worker.postMessage(task.request)
  }

  #start(): Seat {
    const worker = new Worker(new URL(import.meta.resolve('./compute-worker.ts')))
    worker.unref()
    const seat: Seat = { worker, task: undefined, timer: undefined }
    worker.on('message', (reply: ComputeReply) => this.#replied(seat, reply))
    worker.on('error', (error) => this.#died(seat, error))
    worker.on('exit', (code) => this.#died(seat, new Error(`a compute worker ended with code ${code}`)))
    this.#seats.push(seat)
    return seat
  }

  #replied(seat: Seat, reply: ComputeReply): void {
    const task = seat.task
    if (this.#closed || task === undefined || task.request.id !== reply.id) return
    if (reply.kind === 'progress') return task.progress?.(reply.fraction)
    seat.task = undefined
    seat.worker.unref()
    clearTimeout(seat.timer)
    seat.timer = setTimeout(() => this.#end(seat), IDLE_MS).unref()
    this.#next()
    if (reply.kind === 'done') task.done(undefined, reply.output)
    else task.done(asError(reply.error), undefined)
  }

  #timedOut(seat: Seat): void {
    void seat.worker.terminate()
    this.#died(seat, new Error(`the job took more than ${seat.task?.timeoutMs} ms`))
  }

  #end(seat: Seat): void {
    const index = this.#seats.indexOf(seat)
    if (index < 0 || seat.task !== undefined) return
    this.#seats.splice(index, 1)
    void seat.worker.terminate()
  }

  /**
   * Handles a worker that ended during a job, for example because it ran out of memory. The job fails, and the next one gets a new worker.
   */
  #died(seat: Seat, error: unknown): void {
    const index = this.#seats.indexOf(seat)
    if (index < 0) return
    this.#seats.splice(index, 1)
    const task = seat.task
    seat.task = undefined
    clearTimeout(seat.timer)
    this.#next()
    task?.done(asError(error), undefined)
  }
}
