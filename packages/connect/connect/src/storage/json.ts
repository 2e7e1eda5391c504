import { isPlainObject } from '@samsa/stdx'
import { reviveNumbers } from '@samsa/values'

export type JsonObject = Readonly<Record<string, unknown>>

/**
 * Numbers and booleans become the text that they were written with, so that `1.50` stays `1.50`.
 */
export function parseJsonAsTexts(text: string): unknown {
  const withoutNumbers = JSON.stringify(reviveNumbers(text, (source) => source))
  return JSON.parse(withoutNumbers, (_key, value) =>
    typeof value === 'boolean' ? String(value) : value,
  )
}

/** Whether it is an object whose values are all strings or null. */
export function isTextMap(value: unknown): value is Readonly<Record<string, string | null>> {
  return (
    isPlainObject(value) &&
    Object.values(value).every((member) => member === null || typeof member === 'string')
  )
}
