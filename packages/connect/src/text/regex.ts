import { javaPattern, ownValue } from '@samsa/stdx'
import { valid } from '../api/valid.ts'
import { DataError } from '../data/errors.ts'

const posixClasses: Readonly<Record<string, string>> = { Digit: '0-9', Alnum: 'a-zA-Z0-9', XDigit: '0-9a-fA-F', Punct: '!-/:-@\\[-`{-~' }
const anchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' }

/** Also rewrites quotations, anchors and POSIX classes, which patterns for names often have. Throws SyntaxError. */
function compile(pattern: string): RegExp {
  let inClass = false
  const rewritten = pattern.replace(/\\Q(.*?)(?:\\E|$)|\\p\{(\w+)\}|\\.|[[\]]/gs, (token, quotation?: string, className: string = '') => {
    if (token === '[' || token === ']') inClass = token === '['
    const members = ownValue(posixClasses, className)
    if (members !== undefined) return inClass ? members : `[${members}]`
    return quotation?.replace(/\W/g, '\\$&') ?? anchors[token] ?? token
  })
  const { source, flags } = javaPattern(rewritten)
  return new RegExp(source, flags.replace('g', ''))
}

/** A regular expression of Java that must match a whole text. Throws SyntaxError. */
export function wholeMatch(pattern: string): RegExp {
  const { source, flags } = compile(pattern)
  return new RegExp(`^(?:${source})$`, flags)
}

export const validRegex = valid.that('valid regex', (pattern) => {
  try {
    return void compile(pattern)
  } catch (error) {
    return `Invalid regex: ${error instanceof Error ? error.message : String(error)}`
  }
})

/** Java's `replaceFirst`. The result throws DataError if the replacement names a group that does not exist. */
export function firstReplacer(pattern: string, replacement: string): (text: string) => string {
  const regex = compile(pattern)
  return (text) => {
    const match = regex.exec(text)
    return match === null ? text : text.slice(0, match.index) + expand(replacement, match) + text.slice(match.index + match[0].length)
  }
}

function expand(replacement: string, match: RegExpExecArray): string {
  return replacement.replace(/\\(.)|\$\{(\w+)\}|\$(\d+)|[$\\]/gs, (token, literal?: string, name: string = '', digits: string = '') => {
    if (literal !== undefined) return literal
    if (match.groups !== undefined && name in match.groups) return match.groups[name] ?? ''
    // With fewer than 12 groups, `$12` is the first group and a 2.
    for (let length = digits.length; length > 0; length--) {
      const group = Number(digits.slice(0, length))
      if (group < match.length) return (match[group] ?? '') + digits.slice(length)
    }
    throw new DataError(`${token} in the replacement ${replacement} is not a group of the regular expression`)
  })
}
