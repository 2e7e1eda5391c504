import { makeCalls, startInPool } from '@samsa/ports'
import type { CallsOutcome, Disk, DiskCall, DiskThreads, Together } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'

import type { Background } from './memory-disk.ts'

export interface SimDiskThreadsOptions {
  readonly disk: Disk
  readonly prng: Prng
  readonly together?: Together
  /** Calls `finish` in a later turn, when the device has had its time for the operation. */
  readonly defer: (operation: Background, finish: () => void) => void
}

/**
 * The threads of a directory. Calls take effect before the event loop learns of them, and a kill can
 * come between any two of them.
 */
export class SimDiskThreads implements DiskThreads {
  readonly #options: SimDiskThreadsOptions
  #isBusy = false

  constructor(options: SimDiskThreadsOptions) {
    this.#options = options
  }

  prepare(): void {}

  copy(chunks: readonly Uint8Array[]): Uint8Array {
    return Buffer.concat(chunks)
  }

  inOrder(calls: readonly DiskCall[], done: (outcome: CallsOutcome) => void): void {
    const { disk, prng, defer, together = (callbacks) => callbacks() } = this.#options
    assert(!this.#isBusy, 'the thread is given one list of calls at a time')
    this.#isBusy = true
    const respond = (outcome: CallsOutcome): void => {
      this.#isBusy = false
      // The real thread uses this memory again.
      for (const call of calls.slice(0, outcome.count)) if ('bytes' in call) call.bytes.fill(0xee)
      together(() => done(outcome))
    }
    const makeSome = (before: CallsOutcome): void => {
      const some = calls.slice(before.count, prng.between(before.count + 1, calls.length))
      const path = some[0]?.path ?? ''
      const flushes = some.some((call) => call.do === 'sync' || call.do === 'syncDirectory')
      defer({ action: flushes ? 'sync' : 'change', path, bytes: 0 }, () => {
        const made = makeCalls(disk, some)
        const outcome = { ...before, ...made, count: before.count + made.count }
        if (outcome.error === undefined && outcome.count < calls.length) makeSome(outcome)
        else defer({ action: 'change', path, bytes: 0 }, () => respond(outcome))
      })
    }
    makeSome({ count: 0 })
  }

  aside(call: DiskCall, done: (outcome: CallsOutcome) => void): void {
    const { disk, defer } = this.#options
    // A flush covers only the writes before it.
    if (call.do === 'sync' || (call.do === 'read' && call.file !== undefined))
      return startInPool(disk, call, (error, bytesRead) =>
        done({ count: error === undefined ? 1 : 0, error, bytesRead }),
      )
    const action = call.do === 'read' ? 'readCold' : 'sync'
    defer({ action, path: call.path, bytes: 0 }, () => done(makeCalls(disk, [call])))
  }

  close(): void {
    assert(!this.#isBusy, 'the threads are closed when no call is under way')
  }
}
