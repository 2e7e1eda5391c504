import { errors, Rejection } from '@samsa/protocol'
import type { ErrorName } from '@samsa/protocol'
import { isInternalTopic } from '@samsa/stdx'
import type { ControllerContext } from './types.ts'

/** The error codes of the controller's responses. */
export { errorCodes as ErrorCode } from '@samsa/protocol'

/** A rejection whose response contains the standard message of its error. */
export function withStandardText(error: ErrorName): Rejection {
  return new Rejection(error, errors[error].message)
}

export const noError = new Rejection('NONE')

export const quotaExceeded = new Rejection('THROTTLING_QUOTA_EXCEEDED', null)

/** The error of a request that would write more than 10,000 records. */
export const tooLarge = new Rejection(
  'POLICY_VIOLATION',
  'Unable to perform excessively large batch operation.',
)
export const MAX_RECORDS_PER_OPERATION = 10_000

export function errorFields(error: Rejection): {
  readonly errorCode: number
  readonly errorMessage: string | null
} {
  return { errorCode: error.errorCode, errorMessage: error.errorMessage }
}

/**
 * Rejects new partitions for which a node has no room in its heap. Groups and transactions need
 * their internal topics, so those are always created.
 */
export function lackOfHeap(
  { reserveHeap }: ControllerContext,
  topic: string,
  placements: readonly (readonly number[])[],
): Rejection | undefined {
  const reason = isInternalTopic(topic) ? undefined : reserveHeap?.(placements)
  return reason === undefined ? undefined : new Rejection('THROTTLING_QUOTA_EXCEEDED', reason)
}
