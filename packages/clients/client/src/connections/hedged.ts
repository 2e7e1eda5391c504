import { staggeredRace } from '@samsa/ports'
import type { Clock } from '@samsa/ports'

/**
 * Settles like `main`, unless `backup` resolves first. That starts when `main` has taken `delayMs`,
 * and its failure is ignored. Its signal is aborted when it is no longer needed.
 */
export async function hedged<T>(
  clock: Clock,
  delayMs: number,
  main: Promise<T>,
  backup: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const attempts = [
    async (): Promise<T> => await main,
    async (signal: AbortSignal): Promise<T> => await backup(signal).catch(async () => await main),
  ]
  return await staggeredRace(clock, attempts, { delayMs, isFatal: () => true })
}
