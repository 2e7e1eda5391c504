import { cached } from '@samsa/stdx'
import { dayAndTime, GREGORIAN, padded } from '../time/calendar.ts'
import type { Calendar } from '../time/calendar.ts'
import { isShortYear, splitPattern } from './letters.ts'
import type { Aspect, LocalTime, PatternField, PatternPart } from './letters.ts'
import { isoOffset } from '../time/zone.ts'
import type { TimeZone } from '../time/zone.ts'

interface Moment extends LocalTime {
  readonly instantMs: number
  readonly offsetMs: number
  readonly zone: TimeZone
}

export type Printer = (moment: Moment) => string

/** Prints milliseconds since 1970 as the clocks of a zone show them. */
export type Formatter = (instantMs: number, zone: TimeZone) => string

/** The range of JavaScript's dates, which is about 270,000 years each way. */
const MAX_INSTANT_MS = 8.64e15

/** Each compiles a pattern of Java's DateTimeFormatter, and throws a SyntaxError. */
export const timestampFormatter = formatterOf('TIMESTAMP', ['date', 'time', 'zone'])
export const dateFormatter = formatterOf('DATE', ['date'])
export const timeFormatter = formatterOf('TIME', ['time'])

function formatterOf(type: string, aspects: readonly Aspect[]): (pattern: string) => Formatter {
  const isMissing = (part: PatternPart): part is PatternField =>
    typeof part === 'object' && 'aspect' in part && !aspects.includes(part.aspect)
  const toPrinters = (part: PatternPart): Printer[] => {
    if (typeof part === 'string') return [() => part]
    if (!Array.isArray(part)) return [fieldPrinter(part)]
    return part.some(isMissing) ? [] : part.flatMap(toPrinters)
  }
  return cached((pattern): Formatter => {
    const parts = splitPattern(pattern)
    const missing = parts.find(isMissing)
    if (missing !== undefined)
      throw new SyntaxError(
        `A ${type} has no ${missing.aspect}, but the pattern '${pattern}' does.`,
      )
    const print = joinPrinters(toPrinters(parts), GREGORIAN)
    return (instantMs, zone) => {
      if (Math.abs(instantMs) <= MAX_INSTANT_MS) return print(instantMs, zone)
      throw new RangeError('The time is more than 270,000 years from 1970.')
    }
  })
}

export function joinPrinters(
  printers: readonly Printer[],
  calendar: Calendar,
): (ms: number | bigint, zone: TimeZone) => string {
  return (ms, zone) => {
    const instantMs = Number(ms)
    const offsetMs = zone.offsetAt(instantMs)
    const [day, timeMs] = dayAndTime(offsetMs === 0 ? ms : instantMs + offsetMs)
    const { year, month, date } = calendar.fromDay(day)
    const moment = { calendar, year, month, date, day, timeMs, instantMs, offsetMs, zone }
    let text = ''
    for (const print of printers) text += print(moment)
    return text
  }
}

function fieldPrinter(field: PatternField): Printer {
  const { letter, width, number } = field
  if (number === undefined) return letter === 'S' ? fractionPrinter(width) : zonePrinter(field)
  const { get, range } = number
  const names = number.names?.(width)
  if (names !== undefined) return (moment) => names[get(moment) - range[0]] ?? ''
  if (isShortYear(field)) return (moment) => padded(Math.abs(get(moment)) % 100, 2)
  const plusFrom = width >= 4 && 'uyY'.includes(letter) ? 10 ** width : Infinity
  return (moment) => {
    const value = get(moment)
    if (value >= plusFrom) return `+${value}`
    return (value < 0 ? '-' : '') + padded(Math.abs(value), width)
  }
}

function fractionPrinter(width: number): Printer {
  return ({ timeMs }) => `${1000 + (timeMs % 1000)}000000`.slice(1, width + 1)
}

function zonePrinter({ letter, width }: PatternField): Printer {
  if (letter === 'V') return ({ zone }) => zone.id
  if (letter === 'z')
    return ({ zone, instantMs }) => zone.nameAt(instantMs, width === 4 ? 'long' : 'short')
  if (letter === 'O' || (letter === 'Z' && width === 4))
    return ({ offsetMs }) => {
      if (offsetMs === 0) return 'GMT'
      const offset = isoOffset(offsetMs, 5)
      return `GMT${width === 4 ? offset : offset.replace(/(?<=^.)0|:00$/g, '')}`
    }
  const form = letter === 'Z' && width < 4 ? 2 : width
  const hasZ = letter === 'X' || (letter === 'Z' && width === 5)
  return ({ offsetMs }) => (hasZ && offsetMs === 0 ? 'Z' : isoOffset(offsetMs, form))
}
