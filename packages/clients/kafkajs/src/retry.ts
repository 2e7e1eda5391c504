import type { KafkaConfig as NativeConfig } from '@samsa/client'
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

const INT_MAX = 0x7fffffff
const MAX_RETRY_MS = 30_000

/**
 * The retry settings for the requests of the native client. Its backoff doubles and varies randomly
 * by 20 %, which is the default of kafkajs.
 */
export function nativeRetries({ retries, initialRetryTime, maxRetryTime }: RetryOptions): Pick<
  NativeConfig,
  'retryBackoffMs' | 'retryBackoffMaxMs'
> & {
  readonly retries?: number
} {
  return {
    ...(retries === undefined ? {} : { retries: Math.min(retries, INT_MAX) }),
    ...(initialRetryTime === undefined
      ? {}
      : { retryBackoffMs: Math.min(initialRetryTime, INT_MAX) }),
    ...(initialRetryTime === undefined && maxRetryTime === undefined
      ? {}
      : { retryBackoffMaxMs: Math.min(maxRetryTime ?? MAX_RETRY_MS, INT_MAX) }),
  }
}

/**
 * The waits between attempts. They grow by `multiplier` up to `maxRetryTime` and vary randomly by
 * `factor`.
 */
export class RetryTimes {
  readonly retries: number
  readonly #maxMs: number
  readonly #factor: number
  readonly #multiplier: number
  #nextMs: number
  /** The number of failed attempts. */
  count = 0

  constructor(options: RetryOptions = {}, retries = 5) {
    this.retries = options.retries ?? retries
    this.#maxMs = options.maxRetryTime ?? MAX_RETRY_MS
    this.#factor = options.factor ?? 0.2
    this.#multiplier = options.multiplier ?? 2
    this.#nextMs = options.initialRetryTime ?? 300
  }

  /** How long to wait before the next attempt; undefined if there are no more attempts. */
  next(): number | undefined {
    if (this.count >= this.retries) return undefined
    this.count++
    const ms = Math.min(this.#nextMs, this.#maxMs)
    this.#nextMs = Math.min(ms * this.#multiplier, this.#maxMs)
    return ms * (1 - this.#factor + 2 * this.#factor * (random.below(1_000_000) / 1_000_000))
  }

  /** The last wait, or before the first attempt the initial one. */
  get currentMs(): number {
    return Math.min(this.#nextMs, this.#maxMs)
  }
}

/**
 * The time for the attempts themselves, in addition to the waits, because a busy broker may respond
 * slowly.
 */
const ATTEMPTS_MS = 5000
const MOST_RETRIES = 1000

/**
 * The approximate time for which kafkajs retries. Its options limit the number of attempts, while
 * the native client has a timeout.
 */
export function retryDurationMs(retry: RetryOptions): number {
  const times = new RetryTimes({ ...retry, factor: 0 })
  let waitsMs = 0
  for (
    let waitMs = times.next();
    waitMs !== undefined && times.count <= MOST_RETRIES;
    waitMs = times.next()
  )
    waitsMs += waitMs
  return waitsMs + ATTEMPTS_MS
}
