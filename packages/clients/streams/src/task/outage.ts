import { KafkaClientError } from '@samsa/client'
import { retry, sleep } from '@samsa/ports'
import type { Logger, RetryPolicy, World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'

/** Loads schemas. It can be called again after an error. */
export type Load = () => Promise<unknown> | undefined

/** Repeats `load` until it succeeds, and calls `stalled` when it has to. */
export type WaitOutOutage = (load: Load, stalled?: () => void) => Promise<void>

const RETRY_MS = 1000
const WARNING_INTERVAL_MS = 30_000

/** Whether a serde has failed only because its registry is unavailable. */
export function isOutage(error: unknown): error is Error {
  if (!(error instanceof Error) || error instanceof KafkaClientError) return false
  return 'retriable' in error && error.retriable === true
}

/**
 * An outage has no time limit: a restart would not help, and the task would lose its stores in
 * memory. The result rejects with any other error, and when `signal` is aborted.
 */
export function outageWaiter(
  { world, logger }: { readonly world: World; readonly logger: Logger },
  task: string,
  signal: AbortSignal,
): WaitOutOutage {
  return async (load, stalled) => {
    let nextWarningMs = -Infinity
    const policy: RetryPolicy = {
      isRetriable: isOutage,
      backoff: () => RETRY_MS,
      // The first attempt must also run after an abort, since it handles a load that has begun.
      sleep: (delayMs) => sleep(world.clock, delayMs, signal),
      onRetry(error) {
        if (signal.aborted) throw error
        stalled?.()
        if (world.clock.monotonicMs() < nextWarningMs) return
        nextWarningMs = world.clock.monotonicMs() + WARNING_INTERVAL_MS
        logger.warn(`Task ${task} waits for its schemas`, { task, error: messageOf(error) })
      },
    }
    await retry(world, policy, load)
    signal.throwIfAborted()
  }
}
