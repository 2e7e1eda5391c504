import { invalidValue } from '@samsa/config-value'
import type { Validator } from '@samsa/config-value'
import { javaPattern, messageOf, ownValue } from '@samsa/stdx'
import { DataError } from '../data/errors.ts'

const posixClasses: Readonly<Record<string, string>> = { Digit: '0-9', Alnum: 'a-zA-Z0-9', XDigit: '0-9a-fA-F', Punct: '!-/:-@\\[-`{-~' }
const anchors: Readonly<Record<string, string>> = { '\\A': '^', '\\z': '$', '\\Z': '$' }

const QUOTATION = /\\Q(.*?)(?:\\E|$)|\\./gs
/** An escape, a character class, a quantifier, the start of an atomic group, or any character. */
const TOKEN = /\\[pP]\{\w+\}|\\.|\[(?:\\.|[^\]\\])*\]|(?:[*+?]|\{\d+,?\d*\})[+?]?|\(\?>|./gsu
/** Starts the groups that the translation adds. */
const HIDDEN = '(?<$'

/** Also translates what patterns for names often have: quotations, anchors, POSIX classes, and possessive quantifiers. Throws SyntaxError. */
function compile(pattern: string): RegExp {
  const unquoted = pattern.replace(QUOTATION, (token, text?: string) => text?.replace(/\W/g, '\\$&') ?? token)
  const atoms: string[] = []
  const groupStarts: number[] = []
  let added = 0
  // A lookahead never gives back what it has matched.
  const atomic = (body: string): string => `(?:(?=${HIDDEN}${++added}>${body}))\\k<$${added}>)`
  for (const [token] of unquoted.matchAll(TOKEN)) {
    if (token.startsWith('(')) groupStarts.push(atoms.length)
    if (token === ')') {
      const group = atoms.splice(groupStarts.pop() ?? atoms.length).join('')
      atoms.push(group.startsWith('(?>') ? atomic(group.slice(3)) : `${group})`)
    } else atoms.push(/^[*+?{].*\+$/.test(token) ? atomic((atoms.pop() ?? '') + token.slice(0, -1)) : translated(token))
  }
  if (added > 0 && /\\[1-9]/.test(unquoted)) throw new SyntaxError('beside possessive quantifiers, back references must use names')
  const { source, flags } = javaPattern(atoms.join(''))
  return new RegExp(source, flags.replace('g', ''))
}

function translated(token: string): string {
  if (!/^(\[.|\\p)/.test(token)) return anchors[token] ?? token
  // In Java a hyphen after a class such as \w stands for itself.
  const members = (token.startsWith('[') ? token.slice(1, -1) : token).replace(/(\\[wdsWDS]|\\p\{\w+\})-/g, '$1\\-')
  return `[${members.replace(/\\p\{(\w+)\}/g, (all, name: string) => ownValue(posixClasses, name) ?? all)}]`
}

/** A regular expression of Java that must match a whole text. Throws SyntaxError. */
export function wholeMatch(pattern: string): RegExp {
  const { source, flags } = compile(pattern)
  return new RegExp(`^(?:${source})$`, flags)
}

export const validRegex: Validator = {
  text: 'valid regex',
  check(name, { text }) {
    // Kafka's validation reports this besides the missing key.
    if (text === null) throw invalidValue(name, text, 'Invalid regex: Cannot invoke "String.isEmpty()" because "this.pattern" is null')
    try {
      compile(text)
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
  if (/^[^()]+\)/.test(pattern) && message.endsWith("Unmatched ')'")) return near("Unmatched closing ')'", pattern.indexOf(')') - 1)
  if (message.endsWith('Unterminated character class')) return near('Unclosed character class', pattern.length - 1)
  return message.endsWith('Unterminated group') ? near('Unclosed group', pattern.length) : message
}

/** Java's `replaceFirst`. The result throws DataError if the replacement names a group that does not exist. */
export function firstReplacer(pattern: string, replacement: string): (text: string) => string {
  const regex = compile(pattern)
  const groups = regex.source.match(/\\.|\[(?:\\.|[^\]\\])*\]|\((?!\?)|\(\?<[^=!]/gs)?.filter((token) => token.startsWith('(')) ?? []
  return (text) => {
    const match = regex.exec(text)
    if (match === null) return text
    const numbered = match.filter((_group, index) => groups[index - 1] !== HIDDEN)
    return text.slice(0, match.index) + expand(replacement, numbered, match.groups) + text.slice(match.index + match[0].length)
  }
}

function expand(replacement: string, numbered: readonly string[], named: Readonly<Record<string, string>> = {}): string {
  return replacement.replace(/\\(.)|\$\{(\w+)\}|\$(\d+)|[$\\]/gs, (token, literal?: string, name: string = '', digits: string = '') => {
    if (literal !== undefined) return literal
    if (Object.hasOwn(named, name)) return named[name] ?? ''
    // With fewer than 12 groups, `$12` is the first group and a 2.
    for (let length = digits.length; length > 0; length--) {
      const group = Number(digits.slice(0, length))
      if (group < numbered.length) return (numbered[group] ?? '') + digits.slice(length)
    }
    throw new DataError(`${token} in the replacement ${replacement} is not a group of the regular expression`)
  })
}
