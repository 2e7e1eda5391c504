import { isRetriable, KafkaClientError } from '@samsa/client'
import type { BackgroundStep } from '@samsa/client/toolkit'
import { errorCodes } from '@samsa/protocol'
import { RpcError } from '@samsa/wire'
import { retriesExceeded, translateAttempt } from '../errors/translation.ts'
import { lookupRetry, outageRetry, retriesOf } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'

const STALE_METADATA = [
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'FENCED_LEADER_EPOCH',
  'UNKNOWN_LEADER_EPOCH',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'UNKNOWN_TOPIC_ID',
]

/** The native consumer retries for ever. This decides when a run has used up its retries. */
export class RetryLimit {
  readonly #ofKafka: RetryOptions
  readonly #retry: RetryOptions
  hasJoined = false

  constructor(ofKafka: RetryOptions, retry: RetryOptions) {
    this.#ofKafka = ofKafka
    this.#retry = retry
  }

  /** Returns the error with which the consumer crashes, or undefined if it keeps trying. */
  check(step: BackgroundStep, failures: number, thrown: unknown): Error | undefined {
    // A restart would cost a rebalance, and the program has not asked for one.
    const hasNoLimit =
      this.#retry.retries === undefined && this.#retry.restartOnFailure === undefined
    if (hasNoLimit && this.hasJoined) return undefined
    const { COORDINATOR_NOT_AVAILABLE, LEADER_NOT_AVAILABLE } = errorCodes
    const error =
      thrown ??
      new KafkaClientError(step === 'join' ? COORDINATOR_NOT_AVAILABLE : LEADER_NOT_AVAILABLE)
    // The next poll throws the others.
    if (!isRetriable(error)) return undefined
    if (step === 'fetch' && isRoutine(error)) return undefined
    const isLookup = step !== 'fetch' && error instanceof KafkaClientError
    const retry =
      isLookup && !hasNoLimit ? lookupRetry(this.#ofKafka, this.#retry) : outageRetry(this.#retry)
    return failures < retriesOf(retry) ? undefined : retriesExceeded(translateAttempt(error), retry)
  }
}

/** kafkajs fetches again after these errors, without counting a retry. */
function isRoutine(error: unknown): boolean {
  if (error instanceof RpcError) return error.reason === 'closed'
  return error instanceof KafkaClientError && STALE_METADATA.includes(error.errorName)
}
