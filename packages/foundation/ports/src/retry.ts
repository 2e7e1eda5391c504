import { exponentialDelayMs } from '@samsa/stdx'
import type { Backoff } from '@samsa/stdx'
import type { Random } from './random.ts'
import { sleep } from './waiting.ts'
import type { World } from './world.ts'

/** The defaults of `retry.backoff.ms` and `retry.backoff.max.ms`. */
export const RETRY_BACKOFF: Backoff = { firstMs: 100, largestMs: 1000 }
const JITTER = 0.2

/** `failures` counts the attempts that have failed before the current one. */
export interface RetryPolicy {
  /** By default every error is. */
  readonly isRetriable?: (error: unknown) => boolean
  /** A growing delay with jitter, by default Kafka's; or a function for exact milliseconds. */
  readonly backoff?: Backoff | ((failures: number, error: unknown) => number)
  /** The number of attempts after the first one; unlimited by default. */
  readonly retries?: number
  /** No wait begins that would end after this time. It does not interrupt an attempt. */
  readonly timeoutMs?: number
  /** Ends a wait and prevents the next attempt. The call then rejects with its reason. */
  readonly signal?: AbortSignal | undefined
  /** Runs before each wait, to log and to clean up. If it throws, so does the call. */
  readonly onRetry?: (error: unknown, failures: number, delayMs: number) => unknown
  /** The error when the retries or the time are used up; by default that of the last attempt. */
  readonly exhausted?: (error: unknown, failures: number) => unknown
  /** Replaces the wait on the clock and the signal, for an owner with timers of its own. */
  readonly sleep?: (delayMs: number, error: unknown, failures: number) => Promise<unknown>
}

/** Repeats `attempt` until it succeeds, or fails in a way that the policy does not retry. */
export async function retry<T>(
  { clock, random }: Pick<World, 'clock' | 'random'>,
  policy: RetryPolicy,
  attempt: (failures: number) => T | PromiseLike<T>,
): Promise<T> {
  const { backoff, retries = Infinity, timeoutMs = Infinity, signal } = policy
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (let failures = 0; ; failures++) {
    signal?.throwIfAborted()
    try {
      return await attempt(failures)
    } catch (error) {
      if (policy.isRetriable?.(error) === false) throw error
      signal?.throwIfAborted()
      const delayMs =
        typeof backoff === 'function'
          ? backoff(failures, error)
          : backoffMs(failures, random, backoff)
      if (failures >= retries || clock.monotonicMs() + delayMs > deadlineMs)
        throw policy.exhausted?.(error, failures) ?? error
      await policy.onRetry?.(error, failures, delayMs)
      await (policy.sleep?.(delayMs, error, failures) ?? sleep(clock, delayMs, signal))
    }
  }
}

/**
 * How long to wait after the `failures`-th failure, counted from 0. Kafka's ExponentialBackoff,
 * with 20 % jitter (KIP-580).
 */
export function backoffMs(
  failures: number,
  random: Random,
  backoff: Backoff = RETRY_BACKOFF,
): number {
  const { firstMs, largestMs, jitter = JITTER } = backoff
  const exact = exponentialDelayMs(failures, {
    ...backoff,
    largestMs: Math.max(largestMs, firstMs),
  })
  return Math.round(exact * (1 - jitter + (2 * jitter * random.below(1001)) / 1000))
}
