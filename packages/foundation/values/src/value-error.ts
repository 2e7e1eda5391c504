import type { DecodeLimitError } from './decode-limits.ts'

const MAX_SHOWN_LENGTH = 40
const MAX_PATH_LENGTH = 300

/** The way out of errors about content for which a schema has no place. */
export const DROP_HINT = "set unknownFields to 'drop'"

/** A value or a payload does not match its schema. */
export class InvalidValueError extends Error {
  override readonly name = 'InvalidValueError'
  readonly reason: string
  /** The place in the value as a JSONPath, for example `$.items[2].price`. */
  path = '$'

  constructor(reason: string, steps: readonly (string | number)[] = []) {
    super(`$: ${reason}`)
    this.reason = reason
    for (const step of steps.toReversed()) within(this, step)
  }
}

/**
 * Adds a field, key or index to the front of an error's path. Paths are built while the error
 * unwinds, so valid values do not pay for them.
 */
export function within(error: unknown, step: string | number | undefined): unknown {
  if (!(error instanceof InvalidValueError) || step === undefined) return error
  const text =
    typeof step === 'string' && /^[a-z_]\w*$/i.test(step) ? `.${step}` : `[${shown(step)}]`
  error.path = shortened(`$${text}${error.path.slice(1)}`, MAX_PATH_LENGTH)
  error.message = `${error.path}: ${error.reason}`
  return error
}

export function fail(reason: string): never {
  throw new InvalidValueError(reason)
}

export function failOverLimit(cause: DecodeLimitError): never {
  throw Object.assign(new InvalidValueError(cause.message), { cause })
}

export function expected(what: string, value: unknown): never {
  return fail(
    value === undefined ? `is missing, expected ${what}` : `expected ${what}, not ${shown(value)}`,
  )
}

function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(shortened(value, MAX_SHOWN_LENGTH))
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (value instanceof Date) return value.toJSON() ?? 'an invalid Date'
  if (ArrayBuffer.isView(value)) return `${value.byteLength} bytes`
  if (value instanceof Map || value instanceof Set || value instanceof Promise)
    return `a ${value[Symbol.toStringTag]}`
  return Array.isArray(value) ? 'an array' : 'an object'
}

function shortened(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}…` : text
}
