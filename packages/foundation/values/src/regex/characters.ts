// Java's sets of characters in JavaScript's syntax. "Members" are what stands between brackets.
import { cached, ownValue, unlessThrown } from '@samsa/stdx'

const { raw } = String
const CASED = raw`\p{Lowercase}\p{Uppercase}\p{Lt}`
const GRAPHIC = raw`\p{L}\p{M}\p{N}\p{P}\p{S}\p{Cf}\p{Co}`

/** Each class in ASCII, and with the flag U. */
const POSIX: Readonly<Record<string, readonly [ascii: string, unicode: string]>> = {
  Lower: ['a-z', raw`\p{Lowercase}`],
  Upper: ['A-Z', raw`\p{Uppercase}`],
  Alpha: ['a-zA-Z', raw`\p{Alphabetic}`],
  Digit: ['0-9', raw`\p{Nd}`],
  Alnum: ['a-zA-Z0-9', raw`\p{Alphabetic}\p{Nd}`],
  Punct: [raw`!-/:-@\x5b-\x60{-~`, raw`\p{P}`],
  Graph: ['!-~', GRAPHIC],
  Print: [' -~', raw`${GRAPHIC}\p{Zs}`],
  Blank: [raw` \t`, raw`\p{Zs}\t`],
  Cntrl: [raw`\x00-\x1f\x7f`, raw`\p{Cc}`],
  XDigit: ['0-9a-fA-F', raw`\p{Nd}\p{Hex_Digit}`],
  Space: [raw` \t-\r`, raw`\p{White_Space}`],
}

const SHORTHANDS: Readonly<Record<string, readonly [ascii: string, unicode?: string]>> = {
  d: POSIX['Digit']!,
  s: POSIX['Space']!,
  w: [raw`\w`, raw`\p{Alphabetic}\p{M}\p{Nd}\p{Pc}\p{Join_Control}`],
  h: [raw`\t\p{Zs}\u{180e}`],
  v: [raw`\n-\r\x85\u{2028}\u{2029}`],
}

const OTHER_NAMES: Readonly<Record<string, string>> = {
  ASCII: raw`\x00-\x7f`,
  L1: raw`\x00-\xff`,
  LD: raw`\p{L}\p{Nd}`,
  all: raw`\s\S`,
  javaLowerCase: raw`\p{Lowercase}`,
  javaUpperCase: raw`\p{Uppercase}`,
  javaAlphabetic: raw`\p{Alphabetic}`,
  javaLetter: raw`\p{L}`,
  javaDigit: raw`\p{Nd}`,
  javaLetterOrDigit: raw`\p{L}\p{Nd}`,
  javaSpaceChar: raw`\p{Z}`,
  javaWhitespace: raw`\t-\r\x1c-\x20\u{1680}\u{2000}-\u{2006}\u{2008}-\u{200a}\u{2028}\u{2029}\u{205f}\u{3000}`,
}

/** Only letters and digits stay as they are, so no literal can be mistaken for syntax. */
export function literal(code: number): string {
  const character = String.fromCodePoint(code)
  if (/\w/.test(character)) return character
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`
}

/** The members of `\d`, `\s`, `\w`, `\h` or `\v`. */
export function shorthand(letter: string, flags: string): string {
  const [ascii, unicode = ascii] = SHORTHANDS[letter]!
  return flags.includes('U') ? unicode : ascii
}

/** The members of `\p{name}`. Undefined for an unknown name, and for Unicode's blocks. */
export function property(name: string, flags: string): string | undefined {
  const members = findProperty(name, flags.includes('U'))
  if (members === undefined || !flags.includes('i')) return members
  if (/^a-z$/i.test(members)) return 'a-zA-Z'
  return members.replace(/\\p\{L[ult]\}/, raw`\p{LC}`).replace(/\\p\{(Low|Upp)ercase\}/, CASED)
}

function findProperty(given: string, isUnicode: boolean): string | undefined {
  const [, prefix, name = ''] = /^(Is|\w+=)?(\w+)$/.exec(given) ?? []
  const title = name.toLowerCase().replace(/(?<![a-z])[a-z]/g, (first) => first.toUpperCase())
  if (/^sc(ript)?=/i.test(given)) return ifKnown(`Script=${title}`)
  if (!/^(Is|gc=|general_category=|)$/i.test(prefix ?? '')) return undefined
  const found =
    ownValue(POSIX, name)?.[isUnicode || prefix === 'Is' ? 1 : 0] ??
    ownValue(OTHER_NAMES, name) ??
    (/^[CLMNPSZ][a-zC]?$/.test(name) ? ifKnown(name) : undefined)
  if (found !== undefined || prefix !== 'Is') return found
  if (/^Hex_?digit$/i.test(title)) return POSIX['XDigit']?.[1]
  return ifKnown(title.replace('Whitespace', 'White_Space')) ?? ifKnown(`Script=${title}`)
}

function ifKnown(name: string): string | undefined {
  return unlessThrown(() => new RegExp(`\\p{${name}}`, 'u').source)
}

/** A letter, its upper case, and the lower case of that. Java compares all three. */
type Cases = readonly [code: number, upper: number, folded: number]

function casesOf(letter: string): Cases {
  const upper = letter.toUpperCase().length === letter.length ? letter.toUpperCase() : letter
  return [letter.codePointAt(0)!, upper.codePointAt(0)!, upper.toLowerCase().codePointAt(0)!]
}

const lettersOf = cached((scope) => {
  const length = scope === 'ASCII' ? 0x80 : 0x1_f000
  const all = Array.from({ length }, (_, code) => String.fromCodePoint(code)).join('')
  return all.match(/\p{Changes_When_Casemapped}/gu)!.map(casesOf)
})

/**
 * The members for a range, with the other cases of its letters under the flag i. JavaScript's own
 * flag would apply to the whole pattern, and would take the Kelvin sign for a K.
 */
export function range(first: number, last: number, flags: string): string {
  const members = first === last ? literal(first) : `${literal(first)}-${literal(last)}`
  if (!flags.includes('i')) return members
  const isUnicode = flags.includes('u')
  const own = isUnicode && first === last ? casesOf(String.fromCodePoint(first))[2] : undefined
  const has = (code: number): boolean => code >= first && code <= last
  const others = lettersOf(isUnicode ? 'Unicode' : 'ASCII').filter(
    ([code, upper, folded]) => !has(code) && (has(upper) || has(folded) || folded === own),
  )
  return members + others.map(([code]) => literal(code)).join('')
}
