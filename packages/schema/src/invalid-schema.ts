/** A schema is malformed or uses a name that is not defined. */
export class InvalidSchemaError extends Error {
  override readonly name = 'InvalidSchemaError'
}

/** The parsers refuse deeper nesting. */
export const MAX_NESTING = 500

export function invalid(reason: string): never {
  throw new InvalidSchemaError(reason)
}

/** Runs a walk over a schema. A flat text can chain types by name until the stack ends; such a schema is invalid. */
export function withinStack<T>(walk: () => T): T {
  try {
    return walk()
  } catch (error) {
    if (error instanceof RangeError && error.message.includes('call stack')) invalid('The types of the schema are nested too deeply')
    throw error
  }
}

/** Returns `LINE:COLUMN`, both counted from 1. */
export function positionIn(text: string, offset: number): string {
  const before = text.slice(0, offset)
  return `${before.split('\n').length}:${offset - before.lastIndexOf('\n')}`
}
