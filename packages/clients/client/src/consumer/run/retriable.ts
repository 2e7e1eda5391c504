import { types } from 'node:util'
import { isThenable } from '@samsa/stdx'
import { RecordDeserializationError } from '../records/deserializer.ts'

/**
 * A handler throws this error if a retry cannot succeed. The record then goes to the dead letter
 * topic at once.
 */
export class NotRetriableError extends Error {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.name = 'NotRetriableError'
  }
}

const MOST_CAUSES = 10

/** The first error of this class in the chain of causes. */
export function findCause<T extends Error>(
  error: unknown,
  kind: abstract new (...args: never[]) => T,
): T | undefined {
  let cause = error
  for (let depth = 0; depth < MOST_CAUSES && cause instanceof Error; depth++, cause = cause.cause)
    if (cause instanceof kind) return cause
  return undefined
}

/** Throws a TypeError if the option `isRetriable` of a run is an async function. */
export function checkIsRetriable(isRetriable: unknown): void {
  if (types.isAsyncFunction(isRetriable))
    throw new TypeError(
      'run(): isRetriable must not be async, since a promise always counts as true',
    )
}

/**
 * The result of the user's predicate `name`. Throws a TypeError if it is a promise, which a function
 * can also return without being async.
 */
export function verdictOf(name: string, result: boolean): boolean {
  if (!isThenable(result)) return result
  // Its rejection would end the process.
  result.then(undefined, () => undefined)
  throw new TypeError(`${name} must not return a promise, since that always counts as true`)
}

/** Whether a retry can succeed. It cannot if the record could not be deserialized. */
export function isWorthRetry(
  error: unknown,
  isRetriable: ((error: unknown) => boolean) | undefined,
): boolean {
  if (
    findCause(error, RecordDeserializationError) !== undefined ||
    findCause(error, NotRetriableError) !== undefined
  )
    return false
  return isRetriable === undefined || verdictOf('isRetriable', isRetriable(error))
}
