import type { Read } from './byte-reader.ts'
import type { Write } from './byte-writer.ts'
import type { JsonValidator } from './json-validator.ts'
import { expected, fail } from './value-error.ts'

/** ES2026, in Node since 21. */
declare const JSON: typeof globalThis.JSON & { rawJSON(text: string): unknown }

const writeBigint = (_key: string, value: unknown): unknown => (typeof value === 'bigint' ? JSON.rawJSON(String(value)) : value)

function readBigint(_key: string, value: unknown, { source = '' }: { source?: string } = {}): unknown {
  return typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? BigInt(source) : value
}

export function jsonEncoder(validate: JsonValidator | undefined, bigints: boolean): Write {
  return (writer, value) => {
    const text = JSON.stringify(value, bigints ? writeBigint : undefined) ?? expected('a JSON value', value)
    // A Date or a bigint is only valid in its JSON form, so a value that fails gets a second check in that form.
    const error = validate?.(value) && validate(JSON.parse(text))
    if (error !== undefined) throw error
    writer.text(text)
  }
}

export function jsonDecoder(validate: JsonValidator | undefined, bigints: boolean): Read {
  return (reader) => {
    const text = reader.string(reader.end - reader.at)
    const value = parse(text)
    const error = validate?.(value)
    if (error !== undefined) throw error
    return bigints && /\d{16}/.test(text) ? withBigints(value, JSON.parse(text, readBigint)) : value
  }
}

/** Copies the bigints of `exact` into `value`. Ajv only knows numbers, and may have added defaults to `value`. */
function withBigints(value: unknown, exact: unknown): unknown {
  if (typeof exact !== 'object' || exact === null) return exact
  const target = value as Record<string, unknown>
  for (const [key, member] of Object.entries(exact)) target[key] = withBigints(target[key], member)
  return target
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    return fail(`the payload is not JSON: ${error instanceof Error ? error.message : String(error)}`)
  }
}
