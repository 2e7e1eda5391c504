import { errorCodes } from '@samsa/protocol'
import type { ApiError } from './types.ts'

/** The error codes of the controller's responses. */
export { errorCodes as ErrorCode } from '@samsa/protocol'

/** The standard messages of error codes. */
const texts: ReadonlyMap<number, string> = new Map([
  [errorCodes.UNKNOWN_TOPIC_OR_PARTITION, 'This server does not host this topic-partition.'],
  [errorCodes.TOPIC_AUTHORIZATION_FAILED, 'Topic authorization failed.'],
  [errorCodes.TOPIC_DELETION_DISABLED, 'Topic deletion is disabled.'],
  [errorCodes.PREFERRED_LEADER_NOT_AVAILABLE, 'The preferred leader was not available.'],
  [errorCodes.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'Eligible topic partition leaders are not available.'],
  [errorCodes.ELECTION_NOT_NEEDED, 'Leader election not needed for topic partition.'],
  [errorCodes.UNKNOWN_TOPIC_ID, 'This server does not host this topic ID.'],
])

/** Without `message` the error has the standard message of its code; with null it has none. */
export function apiError(code: number, message?: string | null): ApiError {
  return { code, message: message === undefined ? (texts.get(code) ?? null) : message }
}

export const noError: ApiError = { code: errorCodes.NONE, message: null }

export const quotaExceeded: ApiError = apiError(errorCodes.THROTTLING_QUOTA_EXCEEDED, null)

/** The error of a request that would write more than 10,000 records. */
export const tooLarge: ApiError = apiError(errorCodes.POLICY_VIOLATION, 'Unable to perform excessively large batch operation.')
export const MAX_RECORDS_PER_OPERATION = 10_000

export function errorFields(error: ApiError): { readonly errorCode: number; readonly errorMessage: string | null } {
  return { errorCode: error.code, errorMessage: error.message }
}
