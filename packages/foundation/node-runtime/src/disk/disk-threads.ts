import type { CallsOutcome, DiskCall, DiskThreads, Together } from '@samsa/ports'
import { unlessThrown } from '@samsa/stdx'

import { copyBytes } from '../pool/shared-queue.ts'
import { clearTimeout, setTimeout } from '../real-timers.ts'
import { DiskThread } from './disk-thread.ts'
import { DiskWatch } from './disk-watch.ts'
import { SharedRing } from './shared-ring.ts'

/** The most threads for the calls aside of one directory. */
const MAX_ASIDE = 8
/** Each takes some megabytes, so another one starts only if calls still wait after this time. */
const PATIENCE_MS = 10
/** All but the first end after this time without a call. */
const IDLE_MS = 30_000
const MIN_READ_BYTES = 1024 * 1024

type Done = (outcome: CallsOutcome) => void

interface Helper {
  readonly thread: DiskThread
  /** It reads into this memory, and writes from it. */
  shared?: Uint8Array
  idle?: NodeJS.Timeout
}

/** One worker thread for the calls in order, and a few for those aside. */
export class NodeDiskThreads implements DiskThreads {
  readonly #ring = new SharedRing()
  readonly #writer = new DiskThread(this.#ring.buffer)
  readonly #first: Helper = { thread: new DiskThread() }
  #helpers = [this.#first]
  readonly #waiting: (readonly [DiskCall, Done])[] = []
  /** Set until the next helper is ready, or no longer needed. */
  #patience: NodeJS.Timeout | undefined
  readonly #together: Together
  readonly #watch: DiskWatch

  constructor(together: Together) {
    this.#together = together
    this.#watch = DiskWatch.of(together)
  }

  prepare(): void {
    // The first call reports a failure.
    for (const thread of [this.#writer, this.#first.thread]) unlessThrown(() => thread.start())
  }

  copy(chunks: readonly Uint8Array[]): Uint8Array {
    return this.#ring.copy(chunks)
  }

  inOrder: DiskThreads['inOrder'] = (calls, done) => {
    const ended = (outcome: CallsOutcome): void => {
      // The last copy in the ring releases those before it.
      for (let at = outcome.count - 1; at >= 0; at--) {
        const call = calls[at]!
        if ('bytes' in call && this.#ring.release(call.bytes)) break
      }
      this.#together(() => done(outcome))
    }
    this.#writer.run(calls, ended, this.#watch)
  }

  aside(call: DiskCall, done: Done): void {
    this.#waiting.push([call, done])
    this.#next()
  }

  close(): void {
    clearTimeout(this.#patience)
    this.#writer.stop()
    for (const { thread, idle } of this.#helpers) {
      clearTimeout(idle)
      thread.stop()
    }
  }

  #next(): void {
    for (const helper of this.#helpers) {
      const next = helper.thread.isBusy ? undefined : this.#waiting.shift()
      if (next !== undefined) this.#run(helper, ...next)
    }
    if (this.#waiting.length === 0 || this.#helpers.length === MAX_ASIDE) return
    this.#patience ??= setTimeout(() => {
      if (this.#waiting.length > 0) this.#addHelper()
      else this.#patience = undefined
    }, PATIENCE_MS)
  }

  /**
   * A start takes much CPU, and calls may wait only because that is scarce. So one thread starts at
   * a time, and it gets a call only when it is ready: another may be free sooner.
   */
  #addHelper(): void {
    const helper: Helper = { thread: new DiskThread() }
    this.#helpers.push(helper)
    helper.thread.run([], () => {
      this.#patience = undefined
      this.#becameFree(helper)
    })
  }

  #run(helper: Helper, call: DiskCall, done: Done): void {
    clearTimeout(helper.idle)
    const sent = 'bytes' in call ? { ...call, bytes: sharedOf(helper, call.bytes.length) } : call
    if (call.do !== 'read' && 'bytes' in call && 'bytes' in sent)
      copyBytes(call.bytes, sent.bytes, 0)
    helper.thread.run([sent], (outcome) => {
      const { bytesRead = 0 } = outcome
      if (call.do === 'read' && 'bytes' in sent && bytesRead > 0)
        copyBytes(sent.bytes.subarray(0, bytesRead), call.bytes, 0)
      this.#becameFree(helper)
      done(outcome)
    })
  }

  #becameFree(helper: Helper): void {
    if (helper !== this.#first) helper.idle = setTimeout(() => this.#end(helper), IDLE_MS).unref()
    this.#next()
  }

  #end(helper: Helper): void {
    helper.thread.stop()
    this.#helpers = this.#helpers.filter((other) => other !== helper)
  }
}

function sharedOf(helper: Helper, length: number): Uint8Array {
  if (helper.shared === undefined || helper.shared.length < length)
    helper.shared = new Uint8Array(new SharedArrayBuffer(Math.max(MIN_READ_BYTES, 2 * length)))
  return helper.shared.subarray(0, length)
}
