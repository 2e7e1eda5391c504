import {
  KafkaClientError,
  KafkaTimeoutError,
  SslAuthenticationError,
  UnreachableError,
} from '@samsa/client'
import { exponentialDelayMs } from '@samsa/stdx'
import { RpcError } from '@samsa/wire'
import {
  KafkaJSConnectionError,
  KafkaJSError,
  KafkaJSNonRetriableError,
  KafkaJSNumberOfRetriesExceeded,
  KafkaJSRequestTimeoutError,
} from './errors.ts'
import { protocolError } from './protocol-messages.ts'
import { backoffOf, retriesOf } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { translateAuthenticationFailure } from '../sasl.ts'

/**
 * Converts errors of the native client. Other errors that a handler has thrown are unchanged and
 * retried.
 */
export function translateKnown(thrown: unknown): Error {
  const isNative = thrown instanceof KafkaClientError || wasRetried(thrown)
  return isNative || !(thrown instanceof Error) ? translateAttempt(thrown) : thrown
}

/** Converts the error of an operation that the native client has retried as `retry` allows. */
export function translate(thrown: unknown, retry?: RetryOptions): Error {
  const error = translateAttempt(thrown)
  return wasRetried(thrown) ? retriesExceeded(error, retry) : error
}

function wasRetried(thrown: unknown): boolean {
  const kinds = [RpcError, UnreachableError, KafkaTimeoutError]
  return (
    kinds.some((kind) => thrown instanceof kind) || KafkaClientError.is(thrown, 'NOT_CONTROLLER')
  )
}

/** Converts the error of one attempt. It is retriable if the next one can succeed. */
export function translateAttempt(thrown: unknown): Error {
  if (!(thrown instanceof Error)) return new KafkaJSError(String(thrown))
  if (thrown instanceof KafkaJSError) return thrown
  if (thrown instanceof KafkaTimeoutError)
    return thrown.cause instanceof Error
      ? translateAttempt(thrown.cause)
      : new KafkaJSRequestTimeoutError(thrown)
  const rpcError = [thrown, thrown.cause].find((error) => error instanceof RpcError)
  if (rpcError?.reason === 'timeout')
    return new KafkaJSRequestTimeoutError(`Request timed out: ${thrown.message}`)
  if ([RpcError, UnreachableError, SslAuthenticationError].some((kind) => thrown instanceof kind))
    return new KafkaJSConnectionError(`Connection error: ${thrown.message}`)
  if (thrown instanceof KafkaClientError)
    return translateAuthenticationFailure(thrown) ?? protocolError(thrown)
  if ('retriable' in thrown && thrown.retriable === true)
    return new KafkaJSError(thrown, { cause: thrown })
  return new KafkaJSNonRetriableError(thrown, { cause: thrown })
}

/**
 * The error that kafkajs throws after its last retry. When the native client fails, it has already
 * retried.
 */
export function afterRetries(error: Error, retry?: RetryOptions): Error {
  if (!(error instanceof KafkaJSError) || error instanceof KafkaJSNumberOfRetriesExceeded)
    return error
  if (!error.retriable)
    return error instanceof KafkaJSNonRetriableError
      ? error
      : new KafkaJSNonRetriableError(error, { cause: error })
  return retriesExceeded(error, retry)
}

/** The error that kafkajs throws if a retriable error remains after its last retry. */
export function retriesExceeded(
  error: Error,
  retry: RetryOptions = {},
): KafkaJSNumberOfRetriesExceeded {
  const retryCount = retriesOf(retry)
  const retryTime = exponentialDelayMs(retryCount, backoffOf(retry))
  return new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime })
}

/** Calls the native client and converts its errors. */
export async function translating<T>(call: () => Promise<T>, retry?: RetryOptions): Promise<T> {
  try {
    return await call()
  } catch (thrown) {
    throw translate(thrown, retry)
  }
}
