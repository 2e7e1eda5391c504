// Dates and times as the databases print them. Their range and precision exceed those of Date.
import { DataError } from '@samsa/connect'

export const MICROS_PER_DAY = 86_400_000_000
const DAYS_PER_400_YEARS = 146_097

/**
 * The days since 1970 of the date at the start of `text`: `2024-02-29`, or
 * `0044-03-15 12:00:00 BC`.
 */
export function parseDays(text: string): number {
  const dash = text.indexOf('-')
  const written = Number(text.slice(0, dash))
  const year = text.endsWith('BC') ? 1 - written : written
  // The calendar repeats after 400 years, so a year near 2000 represents any other.
  const cycles = Math.floor(year / 400) - 5
  const ms = Date.UTC(year - cycles * 400, twoDigits(text, dash + 1) - 1, twoDigits(text, dash + 4))
  if (dash < 0 || Number.isNaN(ms)) throw new DataError(`"${text}" is not a date`)
  return ms / 86_400_000 + cycles * DAYS_PER_400_YEARS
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

const TWO_DIGITS = Array.from({ length: 100 }, (_, value) => String(value).padStart(2, '0'))

export const padded = (value: number, digits: number): string =>
  (digits === 2 ? TWO_DIGITS[value] : undefined) ?? String(value).padStart(digits, '0')

/** The date at the start of `text` in ISO 8601, where a year outside 0 to 9999 has a sign. */
export function isoDate(text: string): string {
  const dash = text.indexOf('-')
  if (!text.endsWith('BC')) return (dash > 4 ? '+' : '') + text.slice(0, dash + 6)
  const yearsBeforeZero = Number(text.slice(0, dash)) - 1
  return (yearsBeforeZero > 0 ? '-' : '') + padded(yearsBeforeZero, 4) + text.slice(dash, dash + 6)
}

/** A time of day in ISO 8601. Without `digits`, the fraction has as many as it needs. */
export function isoTime(micros: number, digits?: number): string {
  const ofDay = ((micros % MICROS_PER_DAY) + MICROS_PER_DAY) % MICROS_PER_DAY
  const seconds = Math.floor(ofDay / 1e6)
  const clock = `${padded(Math.floor(seconds / 3600), 2)}:${padded(Math.floor(seconds / 60) % 60, 2)}:${padded(seconds % 60, 2)}`
  return withFraction(clock, padded(ofDay % 1e6, 6), digits)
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
  if (date === undefined) return `${isoDate(text)}T${isoTime(parseMicros(text), digits)}Z`
  return `${date}T${withFraction(clock!, fraction.padEnd(6, '0'), digits)}Z`
}
