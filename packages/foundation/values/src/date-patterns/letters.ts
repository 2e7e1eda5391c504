// The letters of Java's DateTimeFormatter, with English names. SimpleDateFormat shares most of them.
import { sundayOf, weekdayOf } from '../time/calendar.ts'
import type { Calendar, CalendarDate } from '../time/calendar.ts'

/** What the clocks and calendars of a zone show. */
export interface LocalTime extends CalendarDate {
  readonly calendar: Calendar
  readonly day: number
  /** Since midnight. */
  readonly timeMs: number
}

/** What a value must have for a letter to apply to it. */
export type Aspect = 'date' | 'time' | 'zone'

/** A letter that stands for a number, which may be written as a name. */
export interface NumberLetter {
  readonly aspect: Aspect
  readonly range: readonly [least: number, most: number]
  readonly maxWidth: number
  readonly get: (time: LocalTime) => number
  /** The names of the numbers from the least on, if that many letters ask for names. */
  readonly names?: (width: number) => readonly string[] | undefined
}

/** A run of one letter. Those of zones and `S` have no `number`. */
export interface PatternField {
  readonly letter: string
  readonly width: number
  readonly aspect: Aspect
  readonly number: NumberLetter | undefined
}

/** Literal text, a field, or an optional section. */
export type PatternPart = string | PatternField | PatternPart[]

const MONTHS =
  'January February March April May June July August September October November December'.split(' ')
const WEEKDAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ')
const QUARTERS = ['1st', '2nd', '3rd', '4th'].map((nth) => `${nth} quarter`)
const YEARS = [-999_999, 999_999] as const

/** Four letters give the whole name, five its initial, and fewer its first three letters. */
function shortened(names: readonly string[], width: number): readonly string[] {
  return width === 4 ? names : names.map((name) => name.slice(0, width === 5 ? 1 : 3))
}

function eraNames(width: number): readonly string[] {
  return width < 4 ? ['BC', 'AD'] : shortened(['Before Christ', 'Anno Domini'], width)
}

function quarterNames(width: number): readonly string[] | undefined {
  if (width === 3) return ['Q1', 'Q2', 'Q3', 'Q4']
  return width < 3 ? undefined : shortened(QUARTERS, width)
}

const fromThree = (names: readonly string[]) => (width: number) =>
  width < 3 ? undefined : shortened(names, width)
const hourOf = ({ timeMs }: LocalTime): number => Math.floor(timeMs / 3_600_000)
const weekYearOf = ({ calendar, day }: LocalTime): number =>
  calendar.fromDay(sundayOf(day) + 6).year
const weekSince = (first: number, day: number): number => (sundayOf(day) - sundayOf(first)) / 7 + 1

const having =
  (aspect: Aspect) =>
  (
    range: NumberLetter['range'],
    maxWidth: number,
    get: NumberLetter['get'],
    names?: NumberLetter['names'],
  ): NumberLetter => ({ aspect, range, maxWidth, get, ...(names && { names }) })
const ofDate = having('date')
const ofTime = having('time')

export const NUMBER_LETTERS: Readonly<Record<string, NumberLetter>> = {
  G: ofDate([0, 1], 5, ({ year }) => Number(year > 0), eraNames),
  u: ofDate(YEARS, 19, ({ year }) => year),
  y: ofDate([1, YEARS[1]], 19, ({ year }) => (year > 0 ? year : 1 - year)),
  Y: ofDate(YEARS, 19, weekYearOf),
  Q: ofDate([1, 4], 5, ({ month }) => Math.ceil(month / 3), quarterNames),
  M: ofDate([1, 12], 5, ({ month }) => month, fromThree(MONTHS)),
  w: ofDate([1, 53], 2, (time) => weekSince(time.calendar.toDay(weekYearOf(time), 1, 1), time.day)),
  W: ofDate([1, 6], 1, ({ calendar, year, month, day }) =>
    weekSince(calendar.toDay(year, month, 1), day),
  ),
  D: ofDate([1, 366], 3, ({ calendar, year, day }) => day - calendar.toDay(year, 1, 0)),
  d: ofDate([1, 31], 2, ({ date }) => date),
  F: ofDate([1, 5], 1, ({ date }) => Math.ceil(date / 7)),
  e: ofDate([1, 7], 5, ({ day }) => weekdayOf(day), fromThree(WEEKDAYS)),
  a: ofTime(
    [0, 1],
    1,
    (time) => Number(hourOf(time) >= 12),
    () => ['AM', 'PM'],
  ),
  H: ofTime([0, 24], 2, hourOf),
  k: ofTime([0, 24], 2, (time) => hourOf(time) || 24),
  K: ofTime([0, 11], 2, (time) => hourOf(time) % 12),
  h: ofTime([0, 12], 2, (time) => hourOf(time) % 12 || 12),
  m: ofTime([0, 59], 2, ({ timeMs }) => Math.floor(timeMs / 60_000) % 60),
  s: ofTime([0, 59], 2, ({ timeMs }) => Math.floor(timeMs / 1000) % 60),
  A: ofTime([0, 86_399_999], 19, ({ timeMs }) => timeMs),
  n: ofTime([0, 999_999_999], 19, ({ timeMs }) => (timeMs % 1000) * 1e6),
  N: ofTime([0, 86_400e9 - 1], 19, ({ timeMs }) => timeMs * 1e6),
}
const SYNONYMS: Readonly<Record<string, string>> = { L: 'M', q: 'Q', c: 'e', E: 'e' }
const OTHER_FIELDS = /^(S{1,9}|VV|z{1,4}|O|OOOO|X{1,5}|x{1,5}|Z{1,5})$/
const MAX_PATTERN_LENGTH = 1000

/** Splits a pattern into its parts. Throws a SyntaxError. */
export function splitPattern(pattern: string): PatternPart[] {
  if (pattern.length > MAX_PATTERN_LENGTH)
    throw new SyntaxError(`A date pattern can have at most ${MAX_PATTERN_LENGTH} characters.`)
  const reject = (problem: string): never => {
    throw new SyntaxError(`The date pattern '${pattern}' has ${problem}.`)
  }
  const all: PatternPart[] = []
  const outer: PatternPart[][] = []
  let section = all
  for (const [text, letter, quoted] of pattern.matchAll(/([a-zA-Z])\1*|'((?:[^']|'')*)'|[^]/g)) {
    if (letter !== undefined)
      section.push(toField(text) ?? reject(`the unknown field ${text}. Put text in single quotes`))
    else if (quoted !== undefined) section.push(quoted.replaceAll("''", "'") || "'")
    else if (text === "'") reject('a quote that is not closed')
    else if (text === ']') section = outer.pop() ?? reject('a ] without a [')
    else if (text === '[') {
      outer.push(section)
      section.push((section = []))
    } else section.push(text)
  }
  return all
}

function toField(text: string): PatternField | undefined {
  const given = text.charAt(0)
  const letter = SYNONYMS[given] ?? given
  const width = given === 'E' ? Math.max(text.length, 3) : text.length
  const number = NUMBER_LETTERS[letter]
  if (number === undefined ? !OTHER_FIELDS.test(text) : width > number.maxWidth) return undefined
  return { letter, width, number, aspect: number?.aspect ?? (letter === 'S' ? 'time' : 'zone') }
}

/** The names for which a field of SimpleDateFormat stands. Undefined for numbers and zones. */
export function simpleNames(letter: string, width: number): readonly string[] | undefined {
  if (letter === 'G' || letter === 'a') return NUMBER_LETTERS[letter]?.names?.(1)
  if (letter === 'E') return shortened(WEEKDAYS, Math.min(width, 4))
  return 'ML'.includes(letter) && width >= 3 ? shortened(MONTHS, Math.min(width, 4)) : undefined
}

/** Whether a field is a year with two digits, which stands for 2000 to 2099. */
export function isShortYear({ letter, width }: PatternField): boolean {
  return width === 2 && 'uyY'.includes(letter)
}
