import { errorByCode, errors } from '@samsa/protocol'
import type { ErrorName } from '@samsa/protocol'

/**
 * Kafka's ApiException: a broker returned an error code. `code` and `errorName` are those of
 * Kafka's protocol; `retriable` states whether a retry can succeed.
 */
export class KafkaClientError extends Error {
  readonly code: number
  readonly errorName: string
  readonly retriable: boolean

  constructor(code: number, message?: string | null, options?: { readonly cause?: unknown }) {
    const error = errorByCode(code)
    super(
      message === undefined || message === null || message === '' ? error.message : message,
      options,
    )
    this.name = 'KafkaClientError'
    this.code = code
    this.errorName = error.name
    this.retriable = error.retriable
  }

  /** Whether `error` is a KafkaClientError with this `errorName`. */
  static is(error: unknown, name: ErrorName): error is KafkaClientError {
    return error instanceof KafkaClientError && error.code === errors[name].code
  }
}

/**
 * Kafka's SslAuthenticationException: the TLS handshake failed, and would fail again with the same
 * settings.
 */
export class SslAuthenticationError extends KafkaClientError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super(errors.INVALID_CONFIG.code, message, options)
    this.name = 'SslAuthenticationError'
  }
}

/**
 * Kafka's AuthenticationException: the TLS handshake or the SASL authentication of a connection has
 * failed.
 */
export function isAuthenticationFailure(error: unknown): error is KafkaClientError {
  const names = [
    'SASL_AUTHENTICATION_FAILED',
    'UNSUPPORTED_SASL_MECHANISM',
    'ILLEGAL_SASL_STATE',
  ] as const
  return (
    error instanceof SslAuthenticationError ||
    names.some((name) => KafkaClientError.is(error, name))
  )
}

/**
 * The record is valid, but the broker rejected another record of the same batch. `cause` is the
 * error of that record.
 */
export class BatchRefusedError extends Error {
  constructor(cause: Error | undefined) {
    super(
      `The broker rejected another record of the same batch, so this record was not written either: ${cause?.message ?? 'no reason given'}`,
      {
        cause,
      },
    )
    this.name = 'BatchRefusedError'
  }
}

/** The client could not connect to a broker. */
export class UnreachableError extends Error {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.name = 'UnreachableError'
  }
}

/**
 * Kafka's TimeoutException: an operation did not succeed within its timeout. `cause` is the last
 * failure, if there was one.
 */
export class KafkaTimeoutError extends Error {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.name = 'KafkaTimeoutError'
  }
}

/**
 * Kafka's BufferExhaustedException: the record was not sent, because too many earlier ones wait for
 * metadata, a serializer or `buffer.memory`. The same call can succeed later.
 */
export class BufferExhaustedError extends KafkaTimeoutError {
  constructor(limitBytes: number) {
    super(
      `Too many records wait to be sent (over ${limitBytes} bytes): await earlier sends before you make more, or increase buffer.memory`,
    )
    this.name = 'BufferExhaustedError'
  }
}

/** `commitTransaction` has timed out, and the transaction may still be committed. */
export class CommitTimeoutError extends KafkaTimeoutError {}
