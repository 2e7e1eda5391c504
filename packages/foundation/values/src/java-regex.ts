import { ownValue } from '@samsa/stdx'

/**
 * Compiles a regular expression of Java with the flag `g`; throws a SyntaxError. In its strict mode
 * JavaScript rejects syntax that only Java has, instead of giving it another meaning. That mode
 * allows fewer escapes.
 */
export function javaPattern(pattern: string): RegExp {
  const [, flags = '', body = ''] = /^(?:\(\?([is]+)\))?(.*)$/s.exec(pattern) ?? []
  const source = body.replace(
    /\\(\W|_)/g,
    (_all, literal: string) => `\\u{${literal.charCodeAt(0).toString(16)}}`,
  )
  if (/\[[^\]]*&&/.test(source))
    throw new SyntaxError('intersections of character classes are not supported')
  return new RegExp(source, `gu${flags}`)
}

/** Java writes `\$`, `$0` and `${name}` where JavaScript writes `$$`, `$&` and `$<name>`. */
export function javaReplacement(replacement: string): string {
  return replacement.replace(
    /\\(.)|\$\{(\w+)\}|\$0(?!\d)/g,
    (_all, literal?: string, group?: string) => {
      if (literal !== undefined) return literal === '$' ? '$$' : literal
      return group === undefined ? '$&' : `$<${group}>`
    },
  )
}

const posixClasses: Readonly<Record<string, string>> = {
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  XDigit: '0-9a-fA-F',
  Punct: '!-/:-@\\[-`{-~',
}
const anchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' }

const QUOTATION = /\\Q(.*?)(?:\\E|$)|\\./gs
/** An escape, a character class, a quantifier, the start of an atomic group, or any character. */
const TOKEN = /\\[pP]\{\w+\}|\\.|\[(?:\\.|[^\]\\])*\]|(?:[*+?]|\{\d+,?\d*\})[+?]?|\(\?>|./gsu
/**
 * A class that Java does not end at its first closing bracket: that one ends a nested class, or is
 * the first member.
 */
const UNFINISHED_CLASS = /^\[(?:\^?\]|(?:\\.|[^\\])*\[)/s
/** Starts the groups that `translatedPattern` adds. */
const HIDDEN_GROUP = '(?<$'

/**
 * `javaPattern` without the flag `g`. It also translates what patterns for names often have:
 * quotations, anchors, POSIX classes, and possessive quantifiers. Those add groups. Throws
 * SyntaxError.
 */
export function translatedPattern(pattern: string): RegExp {
  const unquoted = pattern.replace(
    QUOTATION,
    (token, text?: string) => text?.replace(/\W/g, '\\$&') ?? token,
  )
  const atoms: string[] = []
  const groupStarts: number[] = []
  let added = 0
  // A lookahead never gives back what it has matched.
  const atomic = (body: string): string =>
    `(?:(?=${HIDDEN_GROUP}${++added}>${body}))\\k<$${added}>)`
  let isInClass = false
  for (const [token] of unquoted.matchAll(TOKEN)) {
    if (token === ']' && isInClass)
      throw new SyntaxError('within a character class, brackets must be escaped')
    isInClass ||= UNFINISHED_CLASS.test(token)
    if (token.startsWith('(')) groupStarts.push(atoms.length)
    if (token === ')') {
      const group = atoms.splice(groupStarts.pop() ?? atoms.length).join('')
      atoms.push(group.startsWith('(?>') ? atomic(group.slice(3)) : `${group})`)
    } else
      atoms.push(
        /^[*+?{].*\+$/.test(token)
          ? atomic((atoms.pop() ?? '') + token.slice(0, -1))
          : translated(token),
      )
  }
  if (added > 0 && /\\[1-9]/.test(unquoted))
    throw new SyntaxError('beside possessive quantifiers, back references must use names')
  const { source, flags } = javaPattern(atoms.join(''))
  return new RegExp(source, flags.replace('g', ''))
}

function translated(token: string): string {
  if (token === ']' || token === '}') return `\\${token}`
  if (!/^(\[.|\\p)/.test(token)) return anchors[token] ?? token
  // In Java a hyphen after a class such as \w stands for itself.
  const members = (token.startsWith('[') ? token.slice(1, -1) : token).replace(
    /(\\[wdsWDS]|\\p\{\w+\})-/g,
    '$1\\-',
  )
  return `[${members.replace(/\\p\{(\w+)\}/g, (all, name: string) => ownValue(posixClasses, name) ?? all)}]`
}

/** A regular expression of Java that must match a whole text. Throws SyntaxError. */
export function wholeMatch(pattern: string): RegExp {
  const { source, flags } = translatedPattern(pattern)
  return new RegExp(`^(?:${source})$`, flags)
}

/** For each group that Java counts, from 0, its number in a result of `translatedPattern`. */
export function javaGroups({ source }: RegExp): number[] {
  const tokens = source.match(/\\.|\[(?:\\.|[^\]\\])*\]|\((?!\?)|\(\?<[^=!]/gs) ?? []
  const starts = ['(', ...tokens.filter((token) => token.startsWith('('))]
  return starts.flatMap((start, group) => (start === HIDDEN_GROUP ? [] : [group]))
}

/** Fills the groups of a match into a replacement of Java. Throws if it names another group. */
export function expandReplacement(
  replacement: string,
  numbered: readonly (string | undefined)[],
  named: Readonly<Record<string, string | undefined>> = {},
  Failure: new (message: string) => Error = RangeError,
): string {
  return replacement.replace(
    /\\(.)|\$\{(\w+)\}|\$(\d+)|[$\\]/gs,
    (token, literal?: string, name: string = '', digits: string = '') => {
      if (literal !== undefined) return literal
      if (Object.hasOwn(named, name)) return named[name] ?? ''
      // With fewer than 12 groups, `$12` is the first group and a 2.
      for (let length = digits.length; length > 0; length--) {
        const group = Number(digits.slice(0, length))
        if (group < numbered.length) return (numbered[group] ?? '') + digits.slice(length)
      }
      throw new Failure(
        `${token} in the replacement ${replacement} is not a group of the regular expression`,
      )
    },
  )
}
