import { readdirSync } from 'node:fs'
import { countDescriptors, readHeapsMib } from '../../harness/process-usage.ts'
import { privateMib } from '../../harness/private-memory.ts'
import type { Transcript } from '../../harness/suite.ts'
import type { Platform } from './platform.ts'

const GAUGES = ['heapMib', 'residentMib', 'sockets', 'otherDescriptors', 'threads'] as const
type Gauge = (typeof GAUGES)[number]
type Sample = Record<Exclude<Gauge, 'threads'>, number> & { threadIds: ReadonlySet<string> }

/**
 * The median of the samples. Threads count only if they are in all of them, since those for
 * compaction and for a slow disk come and go.
 */
function levelOf(gauge: Gauge, samples: readonly Sample[]): number {
  if (gauge !== 'threads')
    return samples.map((sample) => sample[gauge]).sort((a, b) => a - b)[samples.length >> 1] ?? NaN
  const isLasting = (id: string): boolean => samples.every(({ threadIds }) => threadIds.has(id))
  return [...(samples[0]?.threadIds ?? [])].filter(isLasting).length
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
  check(mayGrow: Record<Gauge, number>): void {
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
      threadIds: new Set(readdirSync(`/proc/${pid}/task`)),
    }
    this.#samples.push(sample)
    if (!this.#log.verbose) return
    const shown = GAUGES.map((gauge) => `${gauge}=${Math.round(levelOf(gauge, [sample]))}`).join(
      ' ',
    )
    console.error(
      `${new Date().toISOString()} ${shown} heaps=${heapsMib.map((heapMib) => heapMib.toFixed(1)).join()}`,
    )
  }
}
