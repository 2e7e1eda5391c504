/**
 * A broken invariant: a fault of this program, never of its input. It stops the node, or in a
 * request handler closes the connection.
 */
export class AssertionFailure extends Error {
  override readonly name = 'AssertionFailure'
}

/**
 * Checks an invariant, also in production. The message describes the violation; a message function
 * is called only on failure.
 */
export function assert(condition: boolean, message: string | (() => string)): asserts condition {
  if (!condition) throw new AssertionFailure(typeof message === 'string' ? message : message())
}

/** Returns the value, asserting that it is not null or undefined. */
export function present<T>(value: T | null | undefined, message: string | (() => string)): T {
  if (value === null || value === undefined)
    throw new AssertionFailure(typeof message === 'string' ? message : message())
  return value
}
