/** A delay that grows with every failure, from `firstMs` up to `largestMs`. */
export interface Backoff {
  readonly firstMs: number
  readonly largestMs: number
  /** The factor by which it grows; 2 by default. */
  readonly multiplier?: number
  /** The share by which a client varies it in both directions; 0.2 by default. */
  readonly jitter?: number
}

/**
 * How long to wait after the `failures`-th failure in a row, counted from 0. Callers add the jitter
 * that Kafka has in their place.
 */
export function exponentialDelayMs(
  failures: number,
  { firstMs, largestMs, multiplier = 2 }: Backoff,
): number {
  // The factor must be finite: 0 times Infinity is NaN.
  return Math.min(firstMs * Math.min(multiplier ** failures, 2 ** 53), largestMs)
}
