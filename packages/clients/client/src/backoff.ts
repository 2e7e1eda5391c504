import type { Random } from '@samsa/ports'
import { exponentialDelayMs } from '@samsa/stdx'
import type { Backoff } from '@samsa/stdx'

/** The defaults of `retry.backoff.ms` and `retry.backoff.max.ms`. */
export const RETRY_BACKOFF: Backoff = { firstMs: 100, largestMs: 1000 }
const JITTER = 0.2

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
