import { retry } from '@samsa/ports'
import type { RetryPolicy, World } from '@samsa/ports'
import type { Backoff } from '@samsa/stdx'
import { RpcError } from '@samsa/wire'
import { Deadline, timedOut } from './deadline.ts'
import { KafkaClientError, KafkaTimeoutError, UnreachableError } from './kafka-client-error.ts'

/** Options that every operation of a client has. */
export interface OperationOptions {
  /** The timeout of this call; by default `default.api.timeout.ms`. */
  readonly timeoutMs?: number
  /**
   * Aborts the operation, which then rejects with the reason of the signal. The broker may still
   * process a request that was already sent.
   */
  readonly signal?: AbortSignal
}

export interface AttemptOptions extends OperationOptions {
  /** Called with each error that is retried. */
  readonly failed?: (error: unknown) => void
}

export interface RetryOptions extends AttemptOptions {
  readonly timeoutMs: number
  readonly backoff?: Backoff
  /** The number of attempts after the first one; unlimited by default. */
  readonly retries?: number
}

/** Ends the retries of `retrying` even if the error code is retriable. */
export class PermanentError extends Error {
  readonly reason: Error
  constructor(reason: Error) {
    super(reason.message)
    this.reason = reason
  }
}

/**
 * Whether a retry can succeed: after a retriable error code, a lost connection, or if a node could
 * not be reached.
 */
export function isRetriable(error: unknown): boolean {
  if (error instanceof KafkaClientError) return error.retriable
  return error instanceof RpcError || error instanceof UnreachableError
}

/**
 * Whether work without a timeout of its own must try again: after a retriable error, also if the
 * retries of one step have timed out.
 */
export function mayPass(error: unknown): boolean {
  return isRetriable(error) || error instanceof KafkaTimeoutError
}

/** Whether there was no response, in contrast to a response with an error code. */
export function isTransportError(error: unknown): boolean {
  return error instanceof RpcError || error instanceof UnreachableError
}

/**
 * Retries until an attempt succeeds or fails with an error that is not retriable, or until the
 * timeout has passed. Waits longer after every failure.
 */
export async function retrying<T>(
  world: World,
  what: string,
  options: RetryOptions,
  attempt: () => Promise<T>,
): Promise<T> {
  const deadline = new Deadline(world.clock, options)
  const { retries = Infinity, timeoutMs } = options
  let last: unknown
  const policy: RetryPolicy = {
    ...options,
    isRetriable,
    onRetry(error) {
      last = error
      options.failed?.(error)
    },
    exhausted: (error, failures) => (failures < retries ? timedOut(what, timeoutMs, error) : error),
  }
  try {
    // The timeout of a request may be longer than that of the operation.
    return await retry(world, policy, () => deadline.race(what, attempt(), () => last))
  } catch (error) {
    throw error instanceof PermanentError ? error.reason : error
  }
}
