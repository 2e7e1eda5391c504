// Dates and times as the databases print them. Their range and precision exceed those of Date.
import { DataError } from '@samsa/connect'
import { isoDate, isoTime, modulo, toDay } from '@samsa/values/time'

export const MICROS_PER_DAY = 86_400_000_000

/**
 * The days since 1970 of the date at the start of `text`: `2024-02-29`, or
 * `0044-03-15 12:00:00 BC`.
 */
export function parseDays(text: string): number {
  const dash = text.indexOf('-')
  const written = Number(text.slice(0, dash))
  const year = text.endsWith('BC') ? 1 - written : written
  const day = toDay(year, twoDigits(text, dash + 1), twoDigits(text, dash + 4))
  if (dash < 0 || Number.isNaN(day)) throw new DataError(`"${text}" is not a date`)
  return day
}

const twoDigits = (text: string, at: number): number =>
  (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48

/**
 * The microseconds of the first time in `text`, such as `-838:59:58.5`. A string without one gives
 * 0.
 */
export function parseMicros(text: string): number {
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

function withFraction(clock: string, micros: string, digits: number | undefined): string {
  const fraction = digits === undefined ? micros.replace(/0+$/, '') : micros.slice(0, digits)
  return fraction === '' ? clock : `${clock}.${fraction}`
}

const USUAL_TIMESTAMP =
  /^(\d{4}-\d\d-\d\d) ([01]\d:\d\d:\d\d|2[0-3]:\d\d:\d\d)(?:\.(\d{1,6}))?(?:\+00)?$/

/** `text` is a date and time in UTC. */
export function isoTimestamp(text: string, digits?: number): string {
  // Most timestamps need no arithmetic, which would take a tenth of the time of their event.
  const [, date, clock, fraction = ''] = USUAL_TIMESTAMP.exec(text) ?? []
  if (date === undefined) return `${toIsoDate(text)}T${toIsoTime(text, digits)}Z`
  return `${date}T${withFraction(clock!, fraction.padEnd(6, '0'), digits)}Z`
}
