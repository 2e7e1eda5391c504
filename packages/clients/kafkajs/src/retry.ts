import { backoffMs } from '@samsa/ports'
import { exponentialDelayMs } from '@samsa/stdx'
import type { Backoff } from '@samsa/stdx'
import { KafkaJSNonRetriableError } from './errors/errors.ts'
import { givenNumber, shown } from './given-values.ts'
import { random } from './world.ts'

/** The retry options of kafkajs. Times are in milliseconds. */
export interface RetryOptions {
  maxRetryTime?: number
  initialRetryTime?: number
  factor?: number
  multiplier?: number
  retries?: number
  /**
   * Decides whether a consumer restarts after it has crashed with a retriable error. It restarts
   * without this function, and if the function rejects.
   */
  restartOnFailure?: (error: Error) => Promise<boolean>
}

const numbers = ['maxRetryTime', 'initialRetryTime', 'factor', 'multiplier', 'retries'] as const

/** Merges retry options. Those of a client override those of its `Kafka`. */
export function retryOptions(...given: readonly (RetryOptions | null | undefined)[]): RetryOptions {
  const merged: Record<string, unknown> = Object.assign({}, ...given)
  const { restartOnFailure } = merged
  const isInvalidHook =
    restartOnFailure !== undefined &&
    restartOnFailure !== null &&
    typeof restartOnFailure !== 'function'
  if (isInvalidHook)
    throw new KafkaJSNonRetriableError(
      `Invalid retry.restartOnFailure ${shown(restartOnFailure)}: it must be a function`,
    )
  const entries = numbers.map((name) => [name, givenNumber(`retry.${name}`, merged[name])])
  return Object.fromEntries(
    [...entries, ['restartOnFailure', restartOnFailure]].filter(
      ([, value]) => value !== undefined && value !== null,
    ),
  )
}

/** The largest timeout that a request or a native setting can hold. It stands for no limit. */
export const NO_TIMEOUT_MS = 0x7fffffff
const RETRIES = 5
/** Half a minute of short waits. kafkajs's nine seconds do not outlast the election of a leader. */
const OUTAGE_RETRY: RetryOptions = { retries: 32, maxRetryTime: 1000 }

/** The options for brokers that cannot be reached: those of the program, if it has set any. */
export function outageRetry(retry: RetryOptions): RetryOptions {
  return Object.keys(retry).length > 0 ? retry : OUTAGE_RETRY
}

/**
 * The options for the lookups and transactions of a client. kafkajs takes those of the `Kafka`, so
 * a client with fewer `retries` of its own still waits for a new topic or coordinator.
 */
export function lookupRetry(ofKafka: RetryOptions, ofClient: RetryOptions): RetryOptions {
  return retriesOf(ofClient) > retriesOf(ofKafka) ? ofClient : ofKafka
}

export function retriesOf(retry: RetryOptions): number {
  return retry.retries ?? RETRIES
}

/** The waits grow by `multiplier` up to `maxRetryTime`, and vary randomly by `factor`. */
export function backoffOf(retry: RetryOptions): Required<Backoff> {
  const { initialRetryTime = 300, maxRetryTime = 30_000, multiplier = 2, factor = 0.2 } = retry
  const firstMs = Math.min(initialRetryTime, maxRetryTime)
  return { firstMs, largestMs: maxRetryTime, multiplier, jitter: factor }
}

/** Counts the attempts of one operation. */
export class RetryTimes {
  readonly #retries: number
  readonly #backoff: Backoff
  /** The number of failed attempts. */
  count = 0

  constructor(options: RetryOptions = {}) {
    this.#retries = retriesOf(options)
    this.#backoff = backoffOf(options)
  }

  /** How long to wait before the next attempt; undefined if there are no more attempts. */
  next(): number | undefined {
    return this.count < this.#retries ? backoffMs(this.count++, random, this.#backoff) : undefined
  }

  /** The next wait, without its random part. */
  get currentMs(): number {
    return exponentialDelayMs(this.count, this.#backoff)
  }
}

const MOST_RETRIES = 100_000

/**
 * The time that all attempts and waits can take. The native client needs a timeout, which must not
 * pass before the last retry.
 */
export function retryDurationMs(retry: RetryOptions, attemptMs: number): number {
  const outage = outageRetry(retry)
  if (retriesOf(outage) > MOST_RETRIES) return NO_TIMEOUT_MS
  const backoff = backoffOf(outage)
  let totalMs = (retriesOf(retry) + 1) * attemptMs
  for (let failures = 0; failures < retriesOf(outage); failures++)
    totalMs += exponentialDelayMs(failures, backoff) * (1 + backoff.jitter)
  return Math.min(Math.ceil(totalMs), NO_TIMEOUT_MS)
}
