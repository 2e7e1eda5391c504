import { endsWithin } from '@samsa/ports'
import type { Clock } from '@samsa/ports'

const INTERVAL_MS = 500

/**
 * Yields twice a second while the work runs, and returns its result. If the caller leaves earlier,
 * it aborts the signal and waits for the end of the work.
 */
export async function* withProgress<Event, Result>(
  clock: Clock,
  work: (signal: AbortSignal) => Promise<Result>,
  progress: () => Event,
): AsyncGenerator<Event, Result> {
  const stopping = new AbortController()
  const running = work(stopping.signal)
  try {
    while (!(await endsWithin(clock, INTERVAL_MS, running))) yield progress()
    return await running
  } finally {
    stopping.abort()
    await running.catch(() => {})
  }
}
