import type { KafkaClientError } from '@samsa/client'
import type { ErrorName } from '@samsa/protocol'
import { errorByCode, errorCodes, errors } from '@samsa/protocol/errors'
import { messageOf } from '@samsa/stdx'
import { executionException, JavaError, runtimeError } from '../java/java-error.ts'

/** An error of the protocol as its Java exception. */
export class KafkaError extends JavaError {
  readonly code: number

  constructor(code: number, exception: string, message: string) {
    super(`org.apache.kafka.common.errors.${exception}`, message)
    this.code = code
  }

  get retriable(): boolean {
    return errorByCode(this.code).retriable
  }
}

/** The exception for an error code, with the broker's message if there is one. */
export function kafkaError(code: number | ErrorName, message?: string | null): KafkaError {
  const error = typeof code === 'number' ? errorByCode(code) : errors[code]
  return new KafkaError(
    error.code,
    error.exception ?? 'UnknownServerException',
    message === null || message === undefined ? error.message : message,
  )
}

/** Awaits as Java's `future.get()`: a KafkaError is wrapped in an ExecutionException. */
export async function awaited<T>(promise: Promise<T>): Promise<T> {
  try {
    return await promise
  } catch (error) {
    throw error instanceof KafkaError ? executionException(error) : error
  }
}

/**
 * Whether this is the client's error for an error code of the protocol, and has this name if one is
 * given.
 */
export function isClientError(error: unknown, name?: ErrorName): error is KafkaClientError {
  return (
    error instanceof Error &&
    error.name === 'KafkaClientError' &&
    'errorName' in error &&
    (name === undefined || error.errorName === name)
  )
}

/** Java's message for an API that a node does not support; undefined for other errors. */
function unsupportedApi(error: KafkaClientError): string | undefined {
  const request =
    error.errorName === 'UNSUPPORTED_VERSION'
      ? /does not support (\w+)Request\.$/.exec(error.message)?.[1]
      : undefined
  return request === undefined ? undefined : `The node does not support ${apiName(request)}`
}

/** `ListGroups` → `LIST_GROUPS`. */
const apiName = (name: string): string => name.replaceAll(/([a-z])([A-Z])/g, '$1_$2').toUpperCase()

/**
 * The Java exception for an error of a client. `call` is the name of the request in Java's admin,
 * which the message of a timeout contains.
 */
export function asJavaError(error: unknown, call?: string): JavaError {
  if (error instanceof JavaError) return error
  if (error instanceof Error && error.name === 'SslAuthenticationError')
    return new KafkaError(errorCodes.INVALID_CONFIG, 'SslAuthenticationException', error.message)
  if (isClientError(error)) return kafkaError(error.code, unsupportedApi(error) ?? error.message)
  const isTimeout =
    error instanceof Error &&
    (error.name === 'KafkaTimeoutError' || error.name === 'UnreachableError')
  if (isTimeout)
    return kafkaError(
      'REQUEST_TIMED_OUT',
      call === undefined ? error.message : `Timed out waiting for a node assignment. Call: ${call}`,
    )
  return new JavaError('org.apache.kafka.common.KafkaException', messageOf(error))
}

/**
 * Awaits an operation of a client. Throws its error as the Java exception; `call` as in
 * `asJavaError`.
 */
export async function java<T>(promise: Promise<T>, call?: string): Promise<T> {
  try {
    return await promise
  } catch (error) {
    throw asJavaError(error, call)
  }
}

/** The same as Java's `future.get()`: wrapped in an ExecutionException. */
export async function javaFuture<T>(promise: Promise<T>, call?: string): Promise<T> {
  try {
    return await promise
  } catch (error) {
    throw executionException(asJavaError(error, call))
  }
}

/** The RuntimeException in which Java code wraps a checked exception. */
export function runtimeException(cause: JavaError): JavaError {
  return runtimeError(cause.toString(), { cause })
}
