import { cached } from '../cached.ts'
import { DAY_MS, fromDay } from './calendar.ts'
import { isShortYear, splitPattern } from './letters.ts'
import type { Aspect, LocalTime, PatternField, PatternPart } from './letters.ts'
import { offsetParts } from './zone.ts'
import type { TimeZone } from './zone.ts'

interface Moment extends LocalTime {
  readonly instantMs: number
  readonly offsetMs: number
  readonly zone: TimeZone
}

type Printer = (moment: Moment) => string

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
    const printers = toPrinters(parts)
    return (instantMs, zone) => {
      const moment = toMoment(instantMs, zone)
      let text = ''
      for (const print of printers) text += print(moment)
      return text
    }
  })
}

function toMoment(instantMs: number, zone: TimeZone): Moment {
  if (Math.abs(instantMs) > MAX_INSTANT_MS)
    throw new RangeError('The time is more than 270,000 years from 1970.')
  const offsetMs = zone.offsetAt(instantMs)
  const day = Math.floor((instantMs + offsetMs) / DAY_MS)
  const { year, month, date } = fromDay(day)
  const timeMs = instantMs + offsetMs - day * DAY_MS
  return { year, month, date, day, timeMs, instantMs, offsetMs, zone }
}

function fieldPrinter(field: PatternField): Printer {
  const { letter, width, number } = field
  if (number === undefined) return letter === 'S' ? fractionPrinter(width) : zonePrinter(field)
  const { get, range } = number
  const names = number.names?.(width)
  if (names !== undefined) return (moment) => names[get(moment) - range[0]] ?? ''
  if (isShortYear(field)) return (moment) => String(Math.abs(get(moment)) % 100).padStart(2, '0')
  const plusFrom = width >= 4 && 'uyY'.includes(letter) ? 10 ** width : Infinity
  return (moment) => {
    const value = get(moment)
    if (value >= plusFrom) return `+${value}`
    return (value < 0 ? '-' : '') + String(Math.abs(value)).padStart(width, '0')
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
      const offset = printOffset(offsetMs, 5)
      return `GMT${width === 4 ? offset : offset.replace(/(?<=^.)0|:00$/g, '')}`
    }
  const form = letter === 'Z' && width < 4 ? 2 : width
  const hasZ = letter === 'X' || (letter === 'Z' && width === 5)
  return ({ offsetMs }) => (hasZ && offsetMs === 0 ? 'Z' : printOffset(offsetMs, form))
}

/** The forms 1 to 5 are `+01`, `+0100`, `+01:00`, and the last two with seconds if there are any. */
function printOffset(offsetMs: number, form: number): string {
  const [sign, hours, minutes, seconds] = offsetParts(offsetMs)
  const parts = [hours, minutes, seconds]
  if (form < 4 || seconds === '00') parts.pop()
  if (form === 1 && minutes === '00') parts.pop()
  return sign + parts.join(form === 3 || form === 5 ? ':' : '')
}
