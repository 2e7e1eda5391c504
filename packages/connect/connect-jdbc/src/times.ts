// Dates and times as databases read and print them. Numbers count from 1970-01-01 00:00.
import { DataError, DAY_MS, zoneOffset } from '@samsa/connect'

/** What PostgreSQL's JDBC driver and Debezium give for `infinity` and `-infinity`, in any unit. */
export const INFINITY = 9_223_372_036_825_200_000n
export const MINUS_INFINITY = -9_223_372_036_832_400_000n
/** Debezium's day for `infinity`. It is after PostgreSQL's last date. */
const INFINITE_DAYS = 2_146_033_979
const CYCLE_DAYS = 146_097

const TIMESTAMP =
  /^([+-]?\d{4,6})-(\d\d)-(\d\d)(?:[ T](\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?)?(?:Z|([+-])(\d\d):?(\d\d)?)?( BC)?$/
/** Its parts have fixed positions, so they can be read without creating strings. */
const USUAL_TIMESTAMP = /^[1-9]\d{3}-\d\d-\d\d(?:[ T]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|\+00)?)?$/
const ZERO = 0x30
const twoDigits = Array.from({ length: 60 }, (_, number) => String(number).padStart(2, '0'))

/** Neighbouring rows often have the same day. */
let latest = { day: 0, text: '1970-01-01' }
let latestMonth = { month: 1970 * 12, startMs: 0 }

/** `2024-02-29`, then `time`, then the era of a year before 1. */
export function dateText(day: number, time = ''): string {
  if (day === latest.day) return latest.text + time
  if (Math.abs(day) >= INFINITE_DAYS) return day > 0 ? 'infinity' : '-infinity'
  // PostgreSQL has later dates than Date. The calendar repeats every 400 years.
  const cycles = Math.trunc(day / CYCLE_DAYS)
  const date = new Date((day - cycles * CYCLE_DAYS) * DAY_MS)
  const year = date.getUTCFullYear() + 400 * cycles
  const text = `${String(year > 0 ? year : 1 - year).padStart(4, '0')}-${twoDigits[date.getUTCMonth() + 1]}-${twoDigits[date.getUTCDate()]}`
  if (year < 1) return `${text}${time} BC`
  latest = { day, text }
  return text + time
}

/** `12:34:56.789000`. It also spells durations, which can be negative or longer than a day. */
export function timeText(micros: number): string {
  if (micros < 0) return `-${timeText(-micros)}`
  const [seconds, fraction] = [Math.floor(micros / 1e6), micros % 1e6]
  const hours = Math.floor(seconds / 3600)
  const text = `${twoDigits[hours] ?? hours}:${twoDigits[Math.floor(seconds / 60) % 60]}:${twoDigits[seconds % 60]}`
  return fraction === 0 ? text : `${text}.${String(fraction).padStart(6, '0')}`
}

/** `micros` are added to `ms`, and are below 1000. */
export function timestampText(ms: number, micros = 0): string {
  const day = Math.floor(ms / DAY_MS)
  return dateText(day, ` ${timeText((ms - day * DAY_MS) * 1000 + micros)}`)
}

/**
 * Reads a date or a timestamp as milliseconds. Without an offset it counts as UTC. Throws
 * DataError.
 */
export function parseTimestamp(text: string): number {
  const usualMs = usualTimestamp(text)
  if (usualMs !== undefined) return usualMs
  const match = TIMESTAMP.exec(text)
  if (match === null) throw new DataError(`"${text}" is not a date or timestamp`)
  const part = (index: number): number => Number(match[index] ?? 0)
  const midnight = new Date(0).setUTCFullYear(
    match[11] === undefined ? part(1) : 1 - part(1),
    part(2) - 1,
    part(3),
  )
  const offsetMinutes = (match[8] === '-' ? -1 : 1) * (part(9) * 60 + part(10))
  return (
    midnight +
    ((part(4) * 60 + part(5) - offsetMinutes) * 60 + part(6)) * 1000 +
    Number(`${match[7] ?? ''}000`.slice(0, 3))
  )
}

/** Like `parseTimestamp`, but also beyond the year 275760, where milliseconds are not exact. */
export function parseDayAndTime(text: string): [day: number, timeMs: number] {
  const [digits = '', year = 0] = /^\+?(\d{6,})/.exec(text) ?? []
  const cycles = digits === '' ? 0 : Math.floor(Number(year) / 400) - 5
  const near = digits === '' ? text : `${Number(year) - 400 * cycles}${text.slice(digits.length)}`
  const ms = parseTimestamp(near)
  const day = Math.floor(ms / DAY_MS)
  return [day + cycles * CYCLE_DAYS, ms - day * DAY_MS]
}

/** As `parseTimestamp` for the years 1000 to 9999 in UTC. Returns undefined for any other text. */
export function usualTimestamp(text: string): number | undefined {
  if (!USUAL_TIMESTAMP.test(text)) return undefined
  const month = (pairAt(text, 0) * 100 + pairAt(text, 2)) * 12 + pairAt(text, 5) - 1
  if (month !== latestMonth.month)
    latestMonth = { month, startMs: Date.UTC(Math.floor(month / 12), month % 12) }
  const midnight = latestMonth.startMs + (pairAt(text, 8) - 1) * DAY_MS
  if (text.length === 10) return midnight
  let ms = ((pairAt(text, 11) * 60 + pairAt(text, 14)) * 60 + pairAt(text, 17)) * 1000
  if (text.length > 19 && text[19] === '.')
    for (let at = 20, unit = 100; at < text.length && unit >= 1; at++, unit /= 10) {
      const digit = text.charCodeAt(at) - ZERO
      if (digit < 0 || digit > 9) break
      ms += digit * unit
    }
  return midnight + ms
}

const pairAt = (text: string, at: number): number =>
  (text.charCodeAt(at) - ZERO) * 10 + text.charCodeAt(at + 1) - ZERO

/** Throws DataError for a day that no calendar has. MariaDB and MySQL can store such dates. */
export function checkDate(text: string): void {
  if (text[4] !== '-') return
  const [month, day] = [pairAt(text, 5), pairAt(text, 8)]
  const isValid =
    day <= 28 ||
    new Date(Date.UTC(2000 + (Number(text.slice(0, 4)) % 400), month - 1, day)).getUTCDate() === day
  // The leap years before Christ have other numbers.
  const isInMonth = isValid || text.endsWith('BC')
  if (month === 0 || day === 0 || !isInMonth)
    throw new DataError(`${text.slice(0, 10)} is not a date`)
}

/** The fraction of the second in a timestamp's text. */
export function nanosOf(text: string): number {
  return Number((/\.(\d{1,9})/.exec(text)?.[1] ?? '').padEnd(9, '0'))
}

/** Converts between instants and the readings of a clock in a time zone, both in milliseconds. */
export interface TimeZone {
  readonly toLocal: (ms: number) => number
  readonly fromLocal: (ms: number) => number
}

export const UTC: TimeZone = { toLocal: (ms) => ms, fromLocal: (ms) => ms }

/** Like `fromLocal`, but throws DataError for a time that the zone's clocks have skipped. */
export function toInstant(zone: TimeZone, localMs: number): number {
  const ms = zone.fromLocal(localMs)
  if (zone === UTC || zone.toLocal(ms) === localMs) return ms
  throw new DataError(
    `${timestampText(localMs)} does not exist in the zone of db.timezone: correct the value or the zone`,
  )
}

/** Throws RangeError for an unknown name. */
export function parseTimeZone(timeZone: string): TimeZone {
  if (timeZone === 'UTC') return UTC
  const offsetAt = zoneOffset(timeZone)
  return { toLocal: (ms) => ms + offsetAt(ms), fromLocal: (ms) => ms - offsetAt(ms - offsetAt(ms)) }
}
