// Dates and times in ISO 8601, in UTC. Parts at the end may be missing: `2026-01` is 1 January.
import { isDay } from '@samsa/values'

import { DAY_MS } from '../time/calendar.ts'

const DATE = /^(\d{4})(?:-(\d\d)(?:-(\d\d))?)?$/
const TIME = /^(\d\d)(?::(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?)?$/
const TIMESTAMP = /^([\d-]+)(?:T([\d:.]*)(?:Z|([+-])(\d\d?)(?::?(\d\d))?)?)?$/

function readDate(text: string): number {
  const [, year, month = '01', day = '01'] = DATE.exec(text) ?? []
  const whole = `${year}-${month}-${day}`
  return isDay(whole) ? Date.parse(whole) / DAY_MS : NaN
}

function readTime(text: string): number {
  const [, hour, minute = 0, second = 0, fraction = ''] = TIME.exec(text) ?? []
  if (Number(hour) > 23 || Math.max(Number(minute), Number(second)) > 59) return NaN
  const ms = Number(fraction.slice(0, 3).padEnd(3, '0'))
  return ((Number(hour) * 60 + Number(minute)) * 60 + Number(second)) * 1000 + ms
}

function checked(value: number, text: string, example: string): number {
  if (Number.isNaN(value)) throw new RangeError(`'${text}' is not a ${example}.`)
  return value
}

/** Returns the days since 1970. */
export function parseIsoDate(text: string): number {
  return checked(readDate(text), text, "date such as '2026-01-31'")
}

/** Returns the milliseconds since midnight. */
export function parseIsoTime(text: string): number {
  return checked(readTime(text), text, "time such as '23:59:58'")
}

/** Returns the milliseconds since 1970. The time may end in `Z` or an offset such as `+0200`. */
export function parseIsoTimestamp(text: string): number {
  const [, date = '', time, sign, hours = '', minutes = '00'] = TIMESTAMP.exec(text) ?? []
  const offsetMs = readTime(`${hours.padStart(2, '0')}:${minutes}`) * (sign === '-' ? -1 : 1)
  const ms = readDate(date) * DAY_MS + readTime(time || '00') - offsetMs
  return checked(ms, text, "timestamp such as '2026-01-31T23:59:58.000+0200'")
}

/** Such as `2026-01-31`. */
export function printIsoDate(days: number): string {
  return new Date(days * DAY_MS).toISOString().slice(0, -'T00:00:00.000Z'.length)
}

/** Such as `23:59:58`. As in ksqlDB, milliseconds are left out, and so are seconds that are 0. */
export function printIsoTime(ms: number): string {
  const text = new Date(ms).toISOString().slice(11, 19)
  return text.endsWith(':00') ? text.slice(0, 5) : text
}

/** Such as `2026-01-31T23:59:58.000`. */
export function printIsoTimestamp(ms: number): string {
  return new Date(ms).toISOString().slice(0, -1)
}
