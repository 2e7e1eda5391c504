// Dates and times as databases read and print them. Numbers count from 1970-01-01 00:00.
import { DataError, DAY_MS } from '@samsa/connect'
import {
  clockText,
  fromDay,
  padded,
  readIsoTimestamp,
  toEpochMs,
  toInstant,
  toLocal,
  UTC,
} from '@samsa/values/time'
import type { TimeZone } from '@samsa/values/time'

/** What PostgreSQL's JDBC driver and Debezium give for `infinity` and `-infinity`, in any unit. */
export const INFINITY = 9_223_372_036_825_200_000n
export const MINUS_INFINITY = -9_223_372_036_832_400_000n
/** Debezium's day for `infinity`. It is after PostgreSQL's last date. */
const INFINITE_DAYS = 2_146_033_979

/** Neighbouring rows often have the same day. */
let latest = { day: 0, text: '1970-01-01' }

/** `2024-02-29`, then `time`, then the era of a year before 1. */
export function dateText(day: number, time = ''): string {
  if (day === latest.day) return latest.text + time
  if (Math.abs(day) >= INFINITE_DAYS) return day > 0 ? 'infinity' : '-infinity'
  const { year, month, date } = fromDay(day)
  const text = `${padded(year > 0 ? year : 1 - year, 4)}-${padded(month, 2)}-${padded(date, 2)}`
  if (year < 1) return `${text}${time} BC`
  latest = { day, text }
  return text + time
}

/** `12:34:56.789000`. It also spells durations, which can be negative or longer than a day. */
export function timeText(micros: number): string {
  if (micros < 0) return `-${timeText(-micros)}`
  const text = clockText(Math.floor(micros / 1e6))
  const fraction = micros % 1e6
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
  return toEpochMs(readIsoTimestamp(text) ?? rejectDate(text))
}

/** MariaDB and MySQL can also store days that no calendar has. */
function rejectDate(text: string): never {
  throw new DataError(`"${text}" is not a date or timestamp`)
}

/** The fraction of the second in a timestamp's text. */
export function nanosOf(text: string): number {
  return Number((/\.(\d{1,9})/.exec(text)?.[1] ?? '').padEnd(9, '0'))
}

/** Like `toInstant`, but throws DataError for a time that the zone's clocks have skipped. */
export function existingInstant(zone: TimeZone, localMs: number): number {
  if (zone === UTC) return localMs
  const ms = toInstant(localMs, zone, 'later')
  if (toLocal(ms, zone) === localMs) return ms
  throw new DataError(
    `${timestampText(localMs)} does not exist in the zone of db.timezone: correct the value or the zone`,
  )
}
