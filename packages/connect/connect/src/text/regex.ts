import { invalidValue } from '@samsa/config/value'
import type { Validator } from '@samsa/config/value'
import { messageOf } from '@samsa/stdx'
import { replacer, unknownGroupMessage, wholeMatch } from '@samsa/values/regex'
import { DataError } from '../data/errors.ts'

/** A validator for settings that hold a regular expression in Java's syntax. */
export const validRegex: Validator = {
  text: 'valid regex',
  check(name, { text }) {
    // Kafka's validation reports this besides the missing key.
    if (text === null)
      throw invalidValue(
        name,
        text,
        'Invalid regex: Cannot invoke "String.isEmpty()" because "this.pattern" is null',
      )
    try {
      wholeMatch(text)
    } catch (error) {
      throw invalidValue(name, text, `Invalid regex: ${messageOf(error)}`)
    }
  },
}

/**
 * Java's `replaceFirst`. The result throws DataError if the replacement names a group that does not
 * exist. Throws SyntaxError for what is invalid or not supported.
 */
export function firstReplacer(pattern: string, replacement: string): (text: string) => string {
  const replace = replacer(pattern, replacement, 1)
  const reject = (token: string): never => {
    throw new DataError(unknownGroupMessage(token, replacement))
  }
  return (text) => replace(text, reject)
}
