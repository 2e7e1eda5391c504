import { readdirSync } from 'node:fs'
import { countDescriptors, readHeapsMib } from '../../harness/process-usage.ts'
import { privateMib } from '../../harness/private-memory.ts'
import type { Transcript } from '../../harness/suite.ts'
import type { Platform } from './platform.ts'

const GAUGES = ['heapMib', 'residentMib', 'sockets', 'otherDescriptors', 'threads'] as const
export type Sample = Record<(typeof GAUGES)[number], number>

/**
 * The median, but the lower quartile for threads. Those for compaction and for a slow disk exist
 * about half of the time, whereas a leaked one is in every sample.
 */
function levelOf(gauge: keyof Sample, samples: readonly Sample[]): number {
  const values = samples.map((sample) => sample[gauge]).sort((a, b) => a - b)
  return values[Math.floor(values.length / (gauge === 'threads' ? 4 : 2))] ?? NaN
}

/** Samples what the process holds, until it is disposed. The process must not end meanwhile. */
export class Gauges implements Disposable {
  readonly #samples: Sample[] = []
  readonly #log: Transcript
  readonly #timer: NodeJS.Timeout

  constructor(platform: Platform, log: Transcript) {
    this.#log = log
    this.#timer = setInterval(() => this.#sample(platform), platform.sampleEveryMs)
  }

  /** Compares the last quarter with the second. In the first, code is compiled and caches fill. */
  check(mayGrow: Sample): void {
    const length = Math.floor(this.#samples.length / 4)
    for (const gauge of GAUGES) {
      const levels = [0, 1, 2, 3].map((at) =>
        levelOf(gauge, this.#samples.slice(at * length, (at + 1) * length)),
      )
      const [, second = NaN, , last = NaN] = levels
      const shown = `${gauge} in the quarters: ${levels.map((level) => Number(level.toFixed(1))).join(', ')}`
      this.#log.check(
        `${gauge} grows by at most ${mayGrow[gauge]}`,
        second > 0 && last - second <= mayGrow[gauge],
        shown,
      )
      this.#log.note(shown)
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
  }

  #sample({ process: { pid, isRunning }, heapDir, sampleEveryMs }: Platform): void {
    if (!isRunning) return
    const heapsMib = Object.values(readHeapsMib(heapDir, sampleEveryMs))
    const { sockets, files, others } = countDescriptors(pid)
    const sample = {
      heapMib: heapsMib.reduce((sum, heapMib) => sum + heapMib, 0),
      residentMib: privateMib(pid),
      sockets,
      otherDescriptors: files + others,
      threads: readdirSync(`/proc/${pid}/task`).length,
    }
    this.#samples.push(sample)
    if (!this.#log.verbose) return
    const shown = GAUGES.map((gauge) => `${gauge}=${Math.round(sample[gauge])}`).join(' ')
    console.error(
      `${new Date().toISOString()} ${shown} heaps=${heapsMib.map((heapMib) => heapMib.toFixed(1)).join()}`,
    )
  }
}
