// The patterns of Java's older SimpleDateFormat, with English names. Compared with those of
// DateTimeFormatter, they have another calendar, other meanings for u and S, and no sections.
import { JULIAN_UNTIL_1582, padded, weekdayOf } from '../time/calendar.ts'
import type { Calendar } from '../time/calendar.ts'
import { isoOffset, UTC } from '../time/zone.ts'
import type { TimeZone } from '../time/zone.ts'
import { joinPrinters } from './format.ts'
import type { Printer } from './format.ts'
import { NUMBER_LETTERS, simpleNames } from './letters.ts'
import { parseSimple } from './simple-parse.ts'
import type { SimplePart, SimpleReading } from './simple-parse.ts'

export interface SimpleDateFormat {
  /** Prints milliseconds since 1970, by default in UTC. */
  format(ms: number | bigint, zone?: TimeZone): string
  /**
   * As lenient as Java: fields carry over, and text after the last one is ignored. Undefined if the
   * text does not match. A year of two digits lies within 80 years before and 20 after `nowMs`.
   */
  parse(text: string, nowMs: number): SimpleReading | undefined
}

interface Options {
  /** `ss.S` is a decimal fraction with any number of digits. In Java it counts milliseconds. */
  readonly hasFractions?: boolean
  /** The calendar for printing. Default: Java's, which is Julian until 1582. */
  readonly calendar?: Calendar
}

/** Compiles a pattern such as `yyyy-MM-dd'T'HH:mm`. Throws a SyntaxError with Java's message. */
export function simpleDateFormat(
  pattern: string,
  { hasFractions = false, calendar = JULIAN_UNTIL_1582 }: Options = {},
): SimpleDateFormat {
  const parts = Array.from(
    pattern.matchAll(/([a-zA-Z])\1*|''|'((?:[^']|'')+)'|[^]/g),
    ({ 0: text, 1: letter, 2: quoted, index }): SimplePart => {
      if (text === "'") throw new SyntaxError('Unterminated quote')
      if (letter === undefined) return (quoted ?? text).replaceAll("''", "'")
      if (!'GyYMLwWDdFEuaHkKhmsSzZX'.includes(letter))
        throw new SyntaxError(`Illegal pattern character '${letter}'`)
      if (text.startsWith('XXXX'))
        throw new SyntaxError(`invalid ISO 8601 format: length=${text.length}`)
      const isFraction = hasFractions && /s'?[.,]'?S$/.test(pattern.slice(0, index + 1))
      return { letter, width: text.length, isFraction }
    },
  )
  const print = joinPrinters(parts.map(toPrinter), calendar)
  return {
    format: (ms, zone = UTC) => print(ms, zone),
    parse: (text, nowMs) => parseSimple(parts, text, nowMs),
  }
}

function toPrinter(part: SimplePart): Printer {
  if (typeof part === 'string') return () => part
  const { letter, width } = part
  if (part.isFraction)
    return ({ timeMs }) =>
      padded(timeMs % 1000, 3)
        .replace(/0+$/, '')
        .padEnd(width, '0')
  switch (letter) {
    case 'S':
      return ({ timeMs }) => padded(timeMs % 1000, width)
    case 'u':
      return ({ day }) => padded(weekdayOf(day) - 1 || 7, width)
    case 'z':
      return ({ zone, instantMs }) => zone.nameAt(instantMs, width > 3 ? 'long' : 'short')
    case 'Z':
      return ({ offsetMs }) => isoOffset(offsetMs, 2)
    case 'X':
      return ({ offsetMs }) =>
        offsetMs === 0 ? 'Z' : isoOffset(offsetMs, width).slice(0, 3 * width)
  }
  const { get, range } = NUMBER_LETTERS[{ L: 'M', E: 'e' }[letter] ?? letter]!
  const names = simpleNames(letter, width)
  if (names !== undefined) return (moment) => names[get(moment) - range[0]] ?? ''
  const isShortYear = width === 2 && 'yY'.includes(letter)
  return (moment) => {
    const value = isShortYear ? get(moment) % 100 : get(moment)
    return (value < 0 ? '-' : '') + padded(Math.abs(value), width)
  }
}
