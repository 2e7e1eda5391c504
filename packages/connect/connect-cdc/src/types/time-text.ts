// Dates and times as the databases print them. Their range and precision exceed those of Date.
import { DataError } from '@samsa/connect'
import { isoDate, isoTime, modulo, toDay } from '@samsa/values/time'
import { parseInteger } from './scalars.ts'

export const MICROS_PER_DAY = 86_400_000_000

/**
 * The days since 1970 of the date at the start of `text`: `2024-02-29`, or
 * `0044-03-15 12:00:00 BC`.
 */
export function parseDays(text: string): number {
  const dash = text.indexOf('-')
  const written = parseInteger(text.slice(0, dash))
  const year = text.endsWith('BC') ? 1 - written : written
  const day = toDay(year, twoDigits(text, dash + 1), twoDigits(text, dash + 4))
  if (dash < 0 || Number.isNaN(day)) throw new DataError(`"${text}" is not a date`)
  return day
}

const twoDigits = (text: string, at: number): number =>
  (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48

/** The parts of most timestamps have fixed places, which saves a tenth of the time of an event. */
const USUAL_TIMESTAMP = /^\d{4}-\d\d-\d\d (?:[01]\d|2[0-3]):\d\d:\d\d(?:\.\d{1,6})?(?:\+00)?$/
const CLOCK_AT = 11
const FRACTION_AT = 20

const fractionEnd = (text: string): number => text.length - (text.endsWith('+00') ? 3 : 0)

function usualMicros(text: string): number {
  const minutes = twoDigits(text, CLOCK_AT) * 60 + twoDigits(text, CLOCK_AT + 3)
  const end = fractionEnd(text)
  let micros = minutes * 60 + twoDigits(text, CLOCK_AT + 6)
  for (let at = FRACTION_AT; at < FRACTION_AT + 6; at++)
    micros = micros * 10 + (at < end ? text.charCodeAt(at) - 48 : 0)
  return micros
}

/**
 * The microseconds of the first time in `text`, such as `-838:59:58.5`. A string without one gives
 * 0.
 */
export function parseMicros(text: string): number {
  if (USUAL_TIMESTAMP.test(text)) return usualMicros(text)
  const found = /(?:^| )([+-]?)(\d+):(\d\d)(?::(\d\d(?:\.\d+)?))?/.exec(text)
  if (!found) return 0
  const micros =
    (Number(found[2]) * 60 + Number(found[3])) * 60_000_000 +
    Math.round(Number(found[4] ?? 0) * 1e6)
  return found[1] === '-' ? -micros : micros
}

/** The date at the start of `text` in ISO 8601, where a year outside 0 to 9999 has a sign. */
export function toIsoDate(text: string): string {
  return text[4] === '-' && !text.endsWith('BC') ? text.slice(0, 10) : isoDate(parseDays(text))
}

/** The time of day in `text` in ISO 8601. Without `digits`, the fraction has as many as it needs. */
export function toIsoTime(text: string, digits?: number): string {
  return isoTime(modulo(parseMicros(text), MICROS_PER_DAY) * 1000, digits)
}

/** `text` is a date and time in UTC. */
export function isoTimestamp(text: string, digits?: number): string {
  if (!USUAL_TIMESTAMP.test(text)) return `${toIsoDate(text)}T${toIsoTime(text, digits)}Z`
  const micros = text.slice(FRACTION_AT, fractionEnd(text))
  const fraction =
    digits === undefined ? micros.replace(/0+$/, '') : micros.padEnd(digits, '0').slice(0, digits)
  const clock = text.slice(CLOCK_AT, FRACTION_AT - 1)
  return `${text.slice(0, CLOCK_AT - 1)}T${clock}${fraction === '' ? '' : '.'}${fraction}Z`
}
