// Some jobs mostly wait, and others need all cores and fail without them. So a fixed number at a
// time either wastes the machine or starves them.
import { cpus } from 'node:os'
import { setTimeout } from 'node:timers/promises'

const SAMPLE_MS = 5000
const MIN_SPARE_CORES = 0.5

interface Limits {
  readonly maxRunning: number
  /** After it no more jobs start. */
  readonly signal: AbortSignal
  /** Observes the machine for a while. */
  readonly hasRoom: () => Promise<boolean>
}

/** Starts the jobs in order: one if none runs, and more while the machine has room. */
export async function schedule<Job>(
  jobs: readonly Job[],
  run: (job: Job) => Promise<void>,
  { maxRunning, signal, hasRoom }: Limits,
): Promise<void> {
  const running = new Set<Promise<void>>()
  for (const job of jobs) {
    while (running.size > 0) {
      if (running.size >= maxRunning) await Promise.race(running)
      else if (await hasRoom()) break
    }
    if (signal.aborted) break
    const started: Promise<void> = run(job).finally(() => running.delete(started))
    running.add(started)
  }
  await Promise.all(running)
}

/** Work under `nice` counts as idle time, because it gives way. */
export async function hasSpareCpu(): Promise<boolean> {
  const spareMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0)
  const before = spareMs()
  await setTimeout(SAMPLE_MS)
  return (spareMs() - before) / SAMPLE_MS >= MIN_SPARE_CORES
}
