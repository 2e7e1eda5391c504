// Regular expressions in Java's syntax. docs/reference/regular-expressions.md lists the limits.
import { translate } from './translate.ts'
import type { Translation } from './translate.ts'

export interface Match {
  readonly start: number
  readonly end: number
  /** The whole match, and then its groups. */
  readonly groups: readonly (string | undefined)[]
  readonly named: Readonly<Record<string, string | undefined>>
}

/** Returns the first matches in a text, or all. */
export type Finder = (text: string, limit?: number) => Match[]

/** Gives the text for a part of a replacement that names no group, such as `$9`, or throws. */
type OnUnknown = (token: string) => string

const REFERENCE = /\\(.)|\$\{(\w+)\}|\$(\d+)|[$\\]/gs

/** A regular expression of Java that must match a whole text. Throws SyntaxError. */
export function wholeMatch(pattern: string): RegExp {
  return new RegExp(`^(?:${translate(pattern).source})$`, 'u')
}

/** Like `wholeMatch`, for a match anywhere. Its groups need not have Java's numbers. */
export function partialMatch(pattern: string): RegExp {
  return new RegExp(translate(pattern).source, 'u')
}

/** Java's `Matcher.find`. Throws a SyntaxError. */
export function finder(pattern: string): Finder {
  const { source, groups } = translate(pattern)
  const regex = new RegExp(source, 'gu')
  return (text, limit = Infinity) => {
    const matches: Match[] = []
    regex.lastIndex = 0
    while (matches.length < limit) {
      const found = regex.exec(text)
      if (found === null) break
      const end = regex.lastIndex
      const texts = groups.map((group) => found[group])
      matches.push({ start: found.index, end, groups: texts, named: found.groups ?? {} })
      if (found[0] === '') regex.lastIndex += (text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1
    }
    return matches
  }
}

/**
 * Java's `replaceAll`, or with the limit 1 its `replaceFirst`. Throws a SyntaxError, also if the
 * replacement needs a group that could hold another text than in Java.
 */
export function replacer(
  pattern: string,
  replacement: string,
  limit = Infinity,
): (text: string, onUnknown?: OnUnknown) => string {
  checkReplacement(translate(pattern), replacement)
  const find = finder(pattern)
  return (text, onUnknown) => {
    let result = ''
    let from = 0
    for (const match of find(text, limit)) {
      result += text.slice(from, match.start) + expandReplacement(replacement, match, onUnknown)
      from = match.end
    }
    return result + text.slice(from)
  }
}

function checkReplacement({ groups, names, unreliable }: Translation, replacement: string): void {
  for (const [token, , name = '', digits = ''] of replacement.matchAll(REFERENCE))
    if (unreliable.has(names.get(name) ?? Number(groupDigits(digits, groups.length))))
      throw new SyntaxError(
        `${token} is not supported: a round of the loop around that group can skip it, or be empty`,
      )
}

/** With fewer than 12 groups, `$12` is the first group and a 2. */
function groupDigits(digits: string, end: number): string {
  let length = 0
  while (length < digits.length && Number(digits.slice(0, length + 1)) < end) length++
  return digits.slice(0, length)
}

/** Fills the groups of a match into a replacement. By default, another group is a RangeError. */
export function expandReplacement(
  replacement: string,
  { groups, named }: Match,
  onUnknown?: OnUnknown,
): string {
  return replacement.replace(
    REFERENCE,
    (token, literal?: string, name: string = '', digits: string = '') => {
      if (literal !== undefined) return literal
      if (Object.hasOwn(named, name)) return named[name] ?? ''
      const group = groupDigits(digits, groups.length)
      if (group !== '') return (groups[Number(group)] ?? '') + digits.slice(group.length)
      if (onUnknown !== undefined) return onUnknown(token)
      throw new RangeError(unknownGroupMessage(token, replacement))
    },
  )
}

export function unknownGroupMessage(token: string, replacement: string): string {
  return `${token} in the replacement ${replacement} is not a group of the regular expression`
}

/** The parts between the matches. As in Java, an empty match at either end does not split. */
export function splitAt(text: string, matches: readonly Match[]): string[] {
  const parts: string[] = []
  let from = 0
  for (const { start, end } of matches) {
    if (end === 0 || start === text.length) continue
    parts.push(text.slice(from, start))
    from = end
  }
  parts.push(text.slice(from))
  return parts
}

/**
 * The pattern in the syntax of RE2, which rejects it if it needs lookaround or back references.
 * Throws a SyntaxError.
 */
export function toRe2(pattern: string): {
  readonly source: string
  readonly groupCount: number
  /** RE2's anchors know fewer line ends, so it cannot search every text. */
  readonly suits: (text: string) => boolean
} {
  const { source, groups } = translate(pattern, true)
  const hasAnchors = source !== translate(pattern).source
  const unusual = source.includes('(?m:')
    ? /^$|\n$|[\r\x85\u2028\u2029]/
    : /[\n\r\x85\u2028\u2029]$/
  return {
    // RE2 would take the back reference \12 for an octal number. It rejects \k.
    source: source.replaceAll('\\u{', '\\x{').replaceAll('{Script=', '{').replace(/\\\d/, '\\k'),
    groupCount: groups.length - 1,
    suits: (text) => !hasAnchors || !unusual.test(text),
  }
}
