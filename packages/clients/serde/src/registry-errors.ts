import { messageOf } from '@samsa/stdx'

/** The registry has rejected a request. */
export class RegistryError extends Error {
  override readonly name = 'RegistryError'
  /** The HTTP status. */
  readonly status: number
  /**
   * Confluent's code, for example 40401 for an unknown subject; the HTTP status if the response has
   * none.
   */
  readonly errorCode: number

  constructor(status: number, errorCode: number, message: string) {
    super(message)
    this.status = status
    this.errorCode = errorCode
  }
}

/** Confluent's code for an unknown subject. */
export const SUBJECT_NOT_FOUND = 40401
/** Confluent's code for an unknown schema. */
export const SCHEMA_NOT_FOUND = 40403

/** A plain 404 comes from a wrong URL or a proxy, and does not say that anything is missing. */
export function isMissing(error: unknown): boolean {
  return error instanceof RegistryError && error.status === 404 && error.errorCode !== 404
}

/**
 * Undefined if the registry reports that the subject or its setting does not exist. A plain 404 is
 * a wrong URL, and stays an error.
 */
export async function unlessMissing<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/**
 * No node of the registry has processed a request, also after retries. `cause` is the last failure.
 */
export class RegistryUnavailableError extends Error {
  override readonly name = 'RegistryUnavailableError'
  /** The same request may succeed later. */
  readonly retriable = true

  constructor(urls: readonly string[], cause: unknown) {
    super(`The schema registry at ${urls.join(', ')} is not available: ${messageOf(cause)}`, {
      cause,
    })
  }
}
