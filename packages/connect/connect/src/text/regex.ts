import { invalidValue } from '@samsa/config/value'
import type { Validator } from '@samsa/config/value'
import { messageOf } from '@samsa/stdx'
import { expandReplacement, javaGroups, translatedPattern } from '@samsa/values'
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
      translatedPattern(text)
    } catch (error) {
      throw invalidValue(name, text, `Invalid regex: ${syntaxProblem(text, messageOf(error))}`)
    }
  },
}

/** Java's words for the most common mistakes. */
function syntaxProblem(pattern: string, message: string): string {
  const near = (what: string, at: number): string =>
    `${what} near index ${at}\n${pattern}${at < pattern.length ? `\n${' '.repeat(at)}^` : ''}`
  if (/^[*+?]/.test(pattern)) return near(`Dangling meta character '${pattern[0]}'`, 0)
  if (/^[^()]+\)/.test(pattern) && message.endsWith("Unmatched ')'"))
    return near("Unmatched closing ')'", pattern.indexOf(')') - 1)
  if (message.endsWith('Unterminated character class'))
    return near('Unclosed character class', pattern.length - 1)
  return message.endsWith('Unterminated group') ? near('Unclosed group', pattern.length) : message
}

/**
 * Java's `replaceFirst`. The result throws DataError if the replacement names a group that does not
 * exist.
 */
export function firstReplacer(pattern: string, replacement: string): (text: string) => string {
  const regex = translatedPattern(pattern)
  const groups = javaGroups(regex)
  return (text) => {
    const match = regex.exec(text)
    if (match === null) return text
    const numbered = groups.map((group) => match[group])
    return (
      text.slice(0, match.index) +
      expandReplacement(replacement, numbered, match.groups, DataError) +
      text.slice(match.index + match[0].length)
    )
  }
}
