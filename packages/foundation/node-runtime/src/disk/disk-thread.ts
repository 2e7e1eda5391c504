import { Worker } from 'node:worker_threads'

import { DiskError } from '@samsa/ports'
import type { CallsOutcome, DiskCall } from '@samsa/ports'

import { lacksDescriptors, releaseSpareDescriptor } from '../descriptors.ts'
import { setImmediate } from '../real-timers.ts'
import { messageOf } from './disk-error.ts'

/** A `DiskCall` with a descriptor for its file. */
export interface SentCall {
  readonly path: string
  readonly file?: number | undefined
}

export interface SentOutcome extends Omit<CallsOutcome, 'error'> {
  readonly failure: Pick<DiskError, 'code' | 'path' | 'message'> | undefined
}

/** A worker thread that makes one list of calls at a time. It keeps the process alive meanwhile. */
export class DiskThread {
  #worker: Worker | undefined
  #running: { readonly path: string; readonly done: (outcome: CallsOutcome) => void } | undefined

  get isBusy(): boolean {
    return this.#running !== undefined
  }

  /** Throws if the system has no thread to spare. */
  start(): Worker {
    if (this.#worker !== undefined) return this.#worker
    const worker = new Worker(new URL(import.meta.resolve('./disk-worker.ts')), {
      name: 'disk',
      // It closes descriptors that the event loop has opened.
      trackUnmanagedFds: false,
      resourceLimits: { maxYoungGenerationSizeMb: 2 },
    })
    const died = (cause: unknown): void => {
      if (this.#worker !== worker) return
      this.#worker = undefined
      // Which calls it has made is unknown.
      this.#failed('EIO', cause)
    }
    worker
      .on('message', (outcome: SentOutcome) => this.#responded(outcome))
      .on('error', died)
      .on('exit', (code) => died(`it ended with code ${code}`))
      .unref()
    return (this.#worker = worker)
  }

  run(calls: readonly DiskCall[], done: (outcome: CallsOutcome) => void): void {
    this.#running = { path: calls[0]?.path ?? '', done }
    try {
      const worker = this.start()
      worker.ref()
      worker.postMessage(calls.map(toSend))
    } catch (cause) {
      setImmediate(() => this.#failed('EAGAIN', cause))
    }
  }

  /** The next `run` starts it again. */
  stop(): void {
    void this.#worker?.terminate()
    this.#worker = undefined
  }

  #responded({ failure, ...outcome }: SentOutcome): void {
    if (lacksDescriptors(failure)) releaseSpareDescriptor()
    const error = failure && new DiskError(failure.code, failure.path, failure.message)
    this.#worker?.unref()
    this.#finish({ ...outcome, error })
  }

  #failed(code: string, cause: unknown): void {
    const { path = '' } = this.#running ?? {}
    // A thread that lacks descriptors for its own event loop has made no call.
    const hasNotBegun = Object(cause).code === 'ERR_WORKER_INIT_FAILED'
    const message = `the thread for ${path} failed: ${messageOf(cause)}`
    this.#finish({ count: 0, error: new DiskError(hasNotBegun ? 'EAGAIN' : code, path, message) })
  }

  #finish(outcome: CallsOutcome): void {
    const running = this.#running
    this.#running = undefined
    running?.done(outcome)
  }
}

function toSend(call: DiskCall): SentCall {
  return 'file' in call ? { ...call, file: call.file?.descriptor } : { ...call, file: undefined }
}
