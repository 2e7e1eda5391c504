import type { Random } from '@samsa/ports'

/** Kafka's ExponentialBackoff: a delay that doubles with every failure up to `largestMs`, with 20 % jitter (KIP-580). */
export interface Backoff {
  readonly firstMs: number
  readonly largestMs: number
}

/** The defaults of `retry.backoff.ms` and `retry.backoff.max.ms`. */
export const RETRY_BACKOFF: Backoff = { firstMs: 100, largestMs: 1000 }
const JITTER = 0.2

/** How long to wait after the `failures`-th failure, counted from 0. */
export function backoffMs(failures: number, random: Random, backoff: Backoff = RETRY_BACKOFF): number {
  const exact = Math.min(Math.max(backoff.largestMs, backoff.firstMs), backoff.firstMs * 2 ** Math.min(failures, 16))
  return Math.round(exact * (1 - JITTER + (2 * JITTER * random.below(1001)) / 1000))
}
