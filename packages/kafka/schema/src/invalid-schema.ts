/** A schema is malformed or uses a name that is not defined. */
export class InvalidSchemaError extends Error {
  override readonly name = 'InvalidSchemaError'
}

export function invalid(reason: string): never {
  throw new InvalidSchemaError(reason)
}

export function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('call stack')
}

/**
 * Runs a walk over a schema. A flat schema can chain types by name until the stack ends; such a
 * schema is invalid.
 */
export function withinStack<T>(walk: () => T): T {
  try {
    return walk()
  } catch (error) {
    if (isStackOverflow(error)) invalid('The types of the schema are nested too deeply')
    throw error
  }
}

/**
 * Runs an action, and puts the name of the file or subject before the message of an
 * InvalidSchemaError.
 */
export function naming<T>(name: string, action: () => T): T {
  try {
    return withinStack(action)
  } catch (error) {
    throw error instanceof InvalidSchemaError
      ? new InvalidSchemaError(`${name}: ${error.message}`)
      : error
  }
}

/** Returns `LINE:COLUMN`, both counted from 1. */
export function positionIn(text: string, offset: number): string {
  const before = text.slice(0, offset)
  return `${before.split('\n').length}:${offset - before.lastIndexOf('\n')}`
}
