import type { Compute, Disk } from '@samsa/ports'
import { asError } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'

import type { SimProcess } from './process.ts'

/**
 * Runs jobs one after another, each with a duration in virtual time. Input and output are cloned,
 * as between threads.
 */
export class SimCompute implements Compute {
  /** A job is running, which the event loop does not wait for. */
  isInJob = false
  readonly #process: SimProcess
  readonly #disk: Disk
  readonly #prng: Prng
  readonly #waiting: (() => void)[] = []
  #busy = false

  constructor(process: SimProcess, disk: Disk, prng: Prng) {
    this.#process = process
    this.#disk = disk
    this.#prng = prng
  }

  submit: Compute['submit'] = (job, input, done, progress) => {
    const cloned = structuredClone(input)
    this.#waiting.push(() => {
      const report = (fraction: number): void => {
        if (progress !== undefined) this.#process.later(0, 'progress', () => progress(fraction))
      }
      try {
        if (job.run === undefined) throw new Error(`the simulator cannot run the job '${job.name}'`)
        const output = structuredClone(job.run(cloned, { disk: this.#disk, progress: report }))
        this.#process.later(0, 'job', () => done(undefined, output))
      } catch (cause) {
        const error = asError(cause)
        this.#process.later(0, 'job', () => done(error, undefined))
      }
    })
    this.#next()
  }

  #next(): void {
    if (this.#busy || this.#waiting.length === 0) return
    this.#busy = true
    this.#process.later(this.#prng.between(1, 30), 'compute', () => {
      this.#busy = false
      this.isInJob = true
      this.#waiting.shift()?.()
      this.isInJob = false
      this.#next()
    })
  }
}
