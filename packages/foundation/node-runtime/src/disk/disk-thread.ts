import { Worker } from 'node:worker_threads'

import { DiskError } from '@samsa/ports'
import type { CallsOutcome, DiskCall, File } from '@samsa/ports'

import { couldNotStart, lacksDescriptors, releaseSpareDescriptor } from '../descriptors.ts'
import { performance, setImmediate } from '../real-timers.ts'
import { messageOf } from './disk-error.ts'
import type { DiskWatch, WatchedThread } from './disk-watch.ts'
import { NodeFile } from './file.ts'
import {
  BY_MESSAGE,
  createSharedWrites,
  GIVEN,
  NO_PATH,
  OUTCOME,
  putWrites,
  SUCCEEDED,
  WATCHED,
} from './shared-writes.ts'
import type { SharedWrites } from './shared-writes.ts'

/** A `DiskCall` with a descriptor for its file. */
export interface SentCall {
  readonly path: string
  readonly file?: number | undefined
}

export interface SentOutcome extends Omit<CallsOutcome, 'error' | 'opened'> {
  /** A message has only the public fields of a file. */
  readonly opened?: { readonly file: Pick<File, 'path' | 'descriptor'>; readonly sizeBytes: number }
  readonly failure: Pick<DiskError, 'code' | 'path' | 'message'> | undefined
}

interface Running {
  readonly startedMs: number
  readonly calls: readonly DiskCall[]
  readonly done: (outcome: CallsOutcome) => void
}

/** The event loop has better things to do than to wait for more bytes, or for a slower thread. */
const WATCHED_UP_TO = { bytes: 64 * 1024, lastMs: 2 }

/** A worker thread that makes one list of calls at a time. It keeps the process alive meanwhile. */
export class DiskThread implements WatchedThread {
  #worker: Worker | undefined
  #shared: SharedWrites
  #running: Running | undefined
  /** The time that the last list took. */
  #lastMs = Infinity

  /** `ring` has the bytes of most writes. */
  constructor(ring?: SharedArrayBuffer) {
    this.#shared = createSharedWrites(ring)
  }

  get isBusy(): boolean {
    return this.#running !== undefined
  }

  /** Throws if the system has no thread to spare. */
  start(): Worker {
    if (this.#worker !== undefined) return this.#worker
    this.#shared = createSharedWrites(this.#shared.ring)
    const worker = new Worker(new URL(import.meta.resolve('./disk-worker.ts')), {
      name: 'disk',
      workerData: this.#shared,
      // It closes descriptors that the event loop has opened.
      trackUnmanagedFds: false,
      resourceLimits: { maxYoungGenerationSizeMb: 2 },
    })
    const died = (cause: unknown): void => {
      if (this.#worker !== worker) return
      this.#worker = undefined
      // If it has started, it is unknown which calls it has made.
      this.#failed(couldNotStart(cause) ? 'EAGAIN' : 'EIO', cause)
    }
    worker
      .on('message', (outcome: SentOutcome) => this.#responded(outcome))
      .on('error', died)
      .on('exit', (code) => died(`it ended with code ${code}`))
      .unref()
    return (this.#worker = worker)
  }

  run(calls: readonly DiskCall[], done: (outcome: CallsOutcome) => void, watch?: DiskWatch): void {
    this.#running = { startedMs: performance.now(), calls, done }
    try {
      const worker = this.start()
      const { cells } = this.#shared
      const bytes = putWrites(this.#shared, calls)
      if (bytes === undefined) worker.postMessage(calls.map(toSend))
      const isSmall = bytes !== undefined && bytes <= WATCHED_UP_TO.bytes
      const isWatched = watch !== undefined && isSmall && this.#lastMs <= WATCHED_UP_TO.lastMs
      Atomics.store(cells, OUTCOME, isWatched ? WATCHED : BY_MESSAGE)
      Atomics.add(cells, GIVEN, 1)
      Atomics.notify(cells, GIVEN)
      if (isWatched) watch.add(this)
      else worker.ref()
    } catch (cause) {
      setImmediate(() => this.#failed('EAGAIN', cause))
    }
  }

  /** The next `run` starts it again. */
  stop(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
  }

  wait(limitMs: number): void {
    Atomics.wait(this.#shared.cells, OUTCOME, WATCHED, limitMs)
  }

  collect(): void {
    // It has failed, and its message was faster.
    if (this.#running === undefined) return
    if (Atomics.compareExchange(this.#shared.cells, OUTCOME, WATCHED, BY_MESSAGE) === SUCCEEDED)
      this.#finish({ count: this.#running.calls.length })
    else this.#worker?.ref()
  }

  #responded({ failure, opened, ...outcome }: SentOutcome): void {
    if (lacksDescriptors(failure)) releaseSpareDescriptor()
    const named = (text: string): string =>
      text.replace(NO_PATH, () => this.#running?.calls[outcome.count]?.path ?? '')
    const error =
      failure && new DiskError(failure.code, named(failure.path), named(failure.message))
    this.#worker?.unref()
    if (opened?.file.descriptor === undefined) return this.#finish({ ...outcome, error })
    const file = new NodeFile(opened.file.path, opened.file.descriptor)
    this.#finish({ ...outcome, error, opened: { ...opened, file } })
  }

  #failed(code: string, cause: unknown): void {
    const { path = '' } = this.#running?.calls[0] ?? {}
    const message = `the thread for ${path} failed: ${messageOf(cause)}`
    this.#finish({ count: 0, error: new DiskError(code, path, message) })
  }

  #finish(outcome: CallsOutcome): void {
    const running = this.#running
    if (running === undefined) return
    this.#running = undefined
    this.#lastMs = performance.now() - running.startedMs
    running.done(outcome)
  }
}

function toSend(call: DiskCall): SentCall {
  return 'file' in call ? { ...call, file: call.file?.descriptor } : { ...call, file: undefined }
}
