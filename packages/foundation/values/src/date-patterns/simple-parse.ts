// Parses times with the patterns of Java's SimpleDateFormat.
import {
  DAY_MS,
  daysInMonth,
  JULIAN_UNTIL_1582,
  modulo,
  sundayOf,
  weekdayOf,
} from '../time/calendar.ts'
import { simpleNames } from './letters.ts'

const { toDay } = JULIAN_UNTIL_1582

/** Literal text, or a run of one pattern letter. */
export type SimplePart = string | SimpleField

interface SimpleField {
  readonly letter: string
  readonly width: number
  /** An `S` after the seconds and a decimal separator. Elsewhere it counts milliseconds. */
  readonly isFraction: boolean
}

export interface SimpleReading {
  /** Since 1970. */
  readonly ms: number
  /** Whether a fraction had digits below a millisecond that are not 0. */
  readonly isRounded: boolean
  /** The text after the last field. */
  readonly rest: string
  readonly fields: Fields
  readonly parts: readonly SimplePart[]
}

/** The numbers that were read, by pattern letter, in the order of the text. */
type Fields = Map<string, number>
type Reading = readonly [value: number, length: number] | undefined

/** Letters that set the same field as another letter. */
const synonyms: Readonly<Record<string, string>> = {
  L: 'M',
  u: 'E',
  k: 'H',
  h: 'K',
  z: 'Z',
  X: 'Z',
}
/** The number that stands for 0 in a field that counts from 1. */
const zeros: Readonly<Record<string, number>> = { u: 7, k: 24, h: 12 }

// oxfmt-ignore
const zoneHours: Readonly<Record<string, number>> = {
  UTC: 0, GMT: 0, 'COORDINATED UNIVERSAL TIME': 0, WET: 0, WEST: 1, BST: 1, CET: 1, CEST: 2, EET: 2, EEST: 3, MSK: 3, JST: 9, KST: 9,
  AEST: 10, AEDT: 11, EST: -5, EDT: -4, CST: -6, CDT: -5, MST: -7, MDT: -6, PST: -8, PDT: -7, HST: -10,
}

export function parseSimple(
  parts: readonly SimplePart[],
  text: string,
  nowMs: number,
): SimpleReading | undefined {
  let isRounded = false
  const fields: Fields = new Map()
  let shortYear: string | undefined
  let rest = text
  for (const [index, part] of parts.entries()) {
    if (typeof part === 'string') {
      if (!rest.startsWith(part)) return undefined
      rest = rest.slice(part.length)
      continue
    }
    // Only a number that another number follows directly is limited to its width.
    const limited = isNumeric(part) && isNumeric(parts[index + 1])
    if (limited && rest.length < part.width) return undefined
    const start =
      'GEaML'.includes(part.letter) && !isNumeric(part) ? 0 : Math.max(0, rest.search(/[^ \t]/))
    // After a space the digits are a padded count of milliseconds.
    const field = start > 0 ? { ...part, isFraction: false } : part
    const reading = readField(field, rest.slice(start, limited ? part.width : undefined))
    if (reading === undefined) return undefined
    const [value, length] = reading
    const { letter, width } = part
    if (field.isFraction) isRounded ||= /[1-9]/.test(rest.slice(start + 3, start + length))
    const isTwoDigitYear = 'yY'.includes(letter) && width <= 2 && length === 2 && value >= 0
    if (isTwoDigitYear) shortYear = letter
    fields.set(synonyms[letter] ?? letter, value === zeros[letter] ? 0 : value)
    rest = rest.slice(start + length)
  }
  if (rest === text) return undefined
  const ms = shortYear === undefined ? toInstant(fields) : inCenturyAround(nowMs, fields, shortYear)
  return { ms, isRounded, rest, fields, parts }
}

/** What Java's leniency has changed or left out of a text, and how to prevent that. */
interface Misreading {
  readonly problem: string
  readonly advice: string
}

/** Undefined if `reading` is the time that a person would see in `text`. */
export function findMisreading(text: string, reading: SimpleReading): Misreading | undefined {
  return findCarry(text, reading.fields) ?? findIgnored(text, reading)
}

/** Java carries a field that is too large into the next one. */
function findCarry(text: string, fields: Fields): Misreading | undefined {
  const year = fields.get('y') ?? 2000
  const month = fields.get('M') ?? 1
  // October 1582 lacks ten days, but has a 31st.
  const days = Math.max(toDay(year, month + 1, 1) - toDay(year, month, 1), daysInMonth(year, month))
  const limits = {
    M: [1, 12],
    d: [1, days],
    H: [0, 24],
    m: [0, 59],
    s: [0, 60],
    S: [0, 999],
  } as const
  for (const [letter, [least, most]] of Object.entries(limits)) {
    const value = fields.get(letter) ?? least
    if (value < least || value > most)
      return {
        problem: `In "${text}", ${value} is no value for the letter ${letter} of the format`,
        advice: 'correct the format or the value',
      }
  }
  return undefined
}

/** Finds letters that are missing, or mistaken for those of the other case. */
function findIgnored(text: string, { parts, fields, rest }: SimpleReading): Misreading | undefined {
  const ignores = (what: string, advice: string): Misreading => ({
    problem: `The format ignores the ${what} of "${text}"`,
    advice,
  })
  if (/^(\.\d+)? ?[+-](?!00:?00|00$)\d\d/.test(rest)) return ignores('offset', 'add XXX or Z')
  const hasWeekYearOnly = lastOf(fields, 'yY') === 'Y' && !fields.has('w')
  if (hasWeekYearOnly && lastOf(fields, 'MdD')) return ignores('date', 'write y for Y')
  const isReadAsJanuary = lastOf(fields, 'dD') === 'D' && fields.get('D')! <= 31
  if (isReadAsJanuary && (fields.get('M') ?? 1) > 1) return ignores('month', 'write d for D')
  const isTwelve =
    fields.get('K') === 0 && parts.some((part) => typeof part === 'object' && part.letter === 'h')
  if (isTwelve && !lastOf(fields, 'aH')) return ignores('hour 12', 'write H for h, or add a')
  const word = /^(?:\.\d+)? ?([a-z]+)/i.exec(rest)?.[1]?.toUpperCase() ?? ''
  if (word === 'PM') return ignores('PM', 'use h and a')
  return zoneHours[word] && !fields.has('Z') ? ignores('zone', 'add z') : undefined
}

function isNumeric(part: SimplePart | undefined): boolean {
  return (
    typeof part === 'object' &&
    ('ML'.includes(part.letter) ? part.width < 3 : !'GEazZX'.includes(part.letter))
  )
}

function readField(field: SimpleField, text: string): Reading {
  if (field.isFraction) {
    const digits = /^\d+/.exec(text)?.[0]
    return digits === undefined ? undefined : [Number(`${digits}00`.slice(0, 3)), digits.length]
  }
  if (isNumeric(field)) {
    const digits = /^-?\d{1,15}/.exec(text)?.[0]
    return digits === undefined ? undefined : [Number(digits) | 0, digits.length]
  }
  const { letter, width } = field
  const names = simpleNames(letter, 4)
  if (names !== undefined) return readName(names, text, 'ML'.includes(letter) ? 1 : 0)
  if (letter === 'X')
    return text.startsWith('Z')
      ? [0, 1]
      : readOffset(
          [/^([+-])(\d\d)/, /^([+-])(\d\d)(\d\d)/, /^([+-])(\d\d):(\d\d)/][width - 1]!,
          text,
        )
  if (/^GMT[+-]/i.test(text)) return readOffset(/^GMT([+-])(\d\d?):(\d\d)/i, text)
  const zone = Object.entries(zoneHours).find(([name]) => text.toUpperCase().startsWith(name))
  return zone === undefined
    ? readOffset(/^([+-])(\d\d)(\d\d)/, text)
    : [zone[1] * 60, zone[0].length]
}

function readName(names: readonly string[], text: string, first: number): Reading {
  for (const [index, name] of names.entries()) {
    const found = [name, name.slice(0, 3)].find((form) =>
      text.toLowerCase().startsWith(form.toLowerCase()),
    )
    if (found !== undefined) return [first + index, found.length]
  }
  return undefined
}

/** Reads minutes east of Greenwich. */
function readOffset(form: RegExp, text: string): Reading {
  const [all, sign, hours, minutes = 0] = form.exec(text) ?? []
  if (all === undefined || Number(hours) > 23 || Number(minutes) > 59) return undefined
  return [(sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)), all.length]
}

function inCenturyAround(nowMs: number, fields: Fields, letter: string): number {
  const now = new Date(nowMs)
  const firstYear = now.getUTCFullYear() - 80
  const year = firstYear + modulo(fields.get(letter)! - firstYear, 100)
  const ms = toInstant(fields.set(letter, year))
  return year === firstYear && ms < now.setUTCFullYear(firstYear)
    ? toInstant(fields.set(letter, year + 100))
    : ms
}

/** Where fields contradict each other, the last one in the text decides. */
function lastOf(fields: Fields, letters: string): string | undefined {
  return [...fields.keys()].findLast((letter) => letters.includes(letter))
}

function toInstant(fields: Fields): number {
  const get = (letter: string): number => fields.get(letter) ?? 0
  const twelveHours =
    !fields.has('H') || (fields.has('K') && fields.has('a') && lastOf(fields, 'HKa') !== 'H')
  const hour = twelveHours ? get('K') + 12 * get('a') : get('H')
  return (
    dayFrom(fields) * DAY_MS + ((hour * 60 + get('m') - get('Z')) * 60 + get('s')) * 1000 + get('S')
  )
}

function dayFrom(fields: Fields): number {
  const get = (letter: string): number => fields.get(letter) ?? 1
  const weekday = fields.get('E') ?? 0
  const inWeek = (first: number, week: number): number => sundayOf(first) + 7 * (week - 1) + weekday
  if (lastOf(fields, 'yY') === 'Y') return inWeek(toDay(get('Y'), 1, 1), get('w'))
  const yearOfEra = fields.get('y') ?? 1970
  const year = get('G') === 1 ? yearOfEra : 1 - yearOfEra
  const firstOfMonth = toDay(year, get('M'), 1)
  switch (lastOf(fields, fields.has('E') ? 'dDwWF' : 'dD') ?? lastOf(fields, 'wWFE')) {
    case 'D':
      return toDay(year, 1, get('D'))
    case 'w':
      return inWeek(toDay(year, 1, 1), get('w'))
    case 'W':
      return inWeek(firstOfMonth, get('W'))
    case 'F':
    case 'E':
      return firstOfMonth + modulo(weekday + 1 - weekdayOf(firstOfMonth), 7) + 7 * (get('F') - 1)
    default:
      return toDay(year, get('M'), get('d'))
  }
}
