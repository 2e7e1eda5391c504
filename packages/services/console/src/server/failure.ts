import { KafkaClientError } from '@samsa/client'
import { HttpError } from '@samsa/http'

export function toHttpStatus(error: unknown): number {
  if (error instanceof HttpError) return error.status
  if (!(error instanceof Error)) return 500
  if (/Timeout|Unreachable|Unavailable|Rpc|Network|Ssl/.test(error.name)) return 503
  if (error instanceof KafkaClientError) {
    if (error.errorName.includes('AUTHORIZATION')) return 403
    if (/UNKNOWN_TOPIC|NOT_FOUND/.test(error.errorName)) return 404
    return error.retriable ? 503 : 400
  }
  if ('status' in error && typeof error.status === 'number') return passedOn(error.status)
  return /^(InvalidValue|InvalidSchema|Role|Range)Error$/.test(error.name) ? 400 : 500
}

/** The status for an error of the registry or of Connect. Their 401 does not end the session. */
export function passedOn(status: number): number {
  if (status === 401) return 403
  // There was no response.
  if (status === 0) return 503
  return status >= 400 && status < 500 ? status : 502
}

/** For a part of a view: null if the user may not see it, or if this cluster does not have it. */
export function ifAvailable<T>(part: Promise<T>): Promise<T | null> {
  return part.catch((error: unknown) => (toHttpStatus(error) < 500 ? null : Promise.reject(error)))
}

export function resultOf<T>(outcome: T | Error | undefined): T | undefined {
  return outcome instanceof Error ? undefined : outcome
}
