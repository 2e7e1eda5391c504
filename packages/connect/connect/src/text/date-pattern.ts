import { ConfigException } from '@samsa/config/value'
import { dayAndTime } from '../data/dates.ts'
import {
  fromEpochDay,
  toEpochDay,
  monthNames,
  sundayOf,
  weekdayNames,
  weekdayOf,
} from './calendar.ts'
import { parseDate } from './date-parser.ts'
import type { ParseOptions, PatternPart } from './date-parser.ts'

/**
 * A pattern of Java's SimpleDateFormat, in UTC and with English names. Times are milliseconds since
 * 1970. Unlike in Java, `ss.S` is a decimal fraction with any number of digits.
 */
export interface DatePattern {
  /** Formats milliseconds since 1970, in UTC. */
  format(ms: number | bigint): string
  /**
   * As lenient as Java: fields carry over, and text after the last one is ignored. Returns
   * undefined if the text does not match. A year of two digits lies within 80 years before and 20
   * after `nowMs`.
   */
  parse(text: string, nowMs?: number, options?: ParseOptions): number | undefined
}

type Moment = ReturnType<typeof fromEpochDay> & { readonly day: number; readonly timeMs: number }

const hourOf = ({ timeMs }: Moment): number => Math.floor(timeMs / 3_600_000)
const weekYearOf = ({ day }: Moment): number => fromEpochDay(sundayOf(day) + 6).year
const weekSince = (first: number, day: number): number => (sundayOf(day) - sundayOf(first)) / 7 + 1
const named = (name = '', width: number): string => (width > 3 ? name : name.slice(0, 3))
const yearField = (year: number, width: number): number => (width === 2 ? year % 100 : year)
const monthField = ({ month }: Moment, width: number): string | number =>
  width > 2 ? named(monthNames[month], width) : month + 1

const letters: Readonly<Record<string, (moment: Moment, width: number) => string | number>> = {
  G: ({ year }) => (year > 0 ? 'AD' : 'BC'),
  y: ({ year }, width) => yearField(year > 0 ? year : 1 - year, width),
  Y: (moment, width) => yearField(weekYearOf(moment), width),
  M: monthField,
  L: monthField,
  w: (moment) => weekSince(toEpochDay(weekYearOf(moment), 0, 1), moment.day),
  W: ({ year, month, day }) => weekSince(toEpochDay(year, month, 1), day),
  D: ({ year, day }) => day - toEpochDay(year, 0, 1) + 1,
  d: ({ date }) => date,
  F: ({ date }) => Math.ceil(date / 7),
  E: ({ day }, width) => named(weekdayNames[weekdayOf(day)], width),
  u: ({ day }) => weekdayOf(day) || 7,
  a: (moment) => (hourOf(moment) < 12 ? 'AM' : 'PM'),
  H: hourOf,
  k: (moment) => hourOf(moment) || 24,
  K: (moment) => hourOf(moment) % 12,
  h: (moment) => hourOf(moment) % 12 || 12,
  m: ({ timeMs }) => Math.floor(timeMs / 60_000) % 60,
  s: ({ timeMs }) => Math.floor(timeMs / 1000) % 60,
  S: ({ timeMs }) => timeMs % 1000,
  z: (_moment, width) => (width > 3 ? 'Coordinated Universal Time' : 'UTC'),
  Z: () => '+0000',
  X: () => 'Z',
}

/** Compiles a pattern such as `yyyy-MM-dd'T'HH:mm`. Throws ConfigException. */
export function datePattern(pattern: string): DatePattern {
  const parts = Array.from(
    pattern.matchAll(/([a-zA-Z])\1*|''|'((?:[^']|'')+)'|[^]/g),
    ({ 0: text, 1: letter, 2: quoted, index }): PatternPart => {
      if (text === "'")
        throw new ConfigException(`The date pattern ${pattern} has an unterminated quote`)
      if (letter === undefined) return (quoted ?? text).replaceAll("''", "'")
      if (!(letter in letters) || text.startsWith('XXXX'))
        throw new ConfigException(`The date pattern ${pattern} has the unknown field ${text}`)
      const isFraction = letter === 'S' && /s'?[.,]'?$/.test(pattern.slice(0, index))
      return { letter, width: text.length, isFraction }
    },
  )
  return {
    format(ms) {
      const [day, timeMs] = dayAndTime(ms)
      const moment = { day, timeMs, ...fromEpochDay(day) }
      return parts.map((part) => formatPart(part, moment)).join('')
    },
    parse: (text, nowMs = 0, options = {}) => parseDate(parts, text, nowMs, options),
  }
}

function formatPart(part: PatternPart, moment: Moment): string {
  if (typeof part === 'string') return part
  const field = letters[part.letter]!(moment, part.width)
  if (part.isFraction)
    return String(field).padStart(3, '0').replace(/0+$/, '').padEnd(part.width, '0')
  return typeof field === 'string'
    ? field
    : `${field < 0 ? '-' : ''}${String(Math.abs(field)).padStart(part.width, '0')}`
}
