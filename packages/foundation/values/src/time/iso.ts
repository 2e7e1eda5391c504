// Dates and times in the extended format of ISO 8601. Unlike `Date.parse`, this rejects 30 February,
// keeps nanoseconds, and never uses the zone of the machine.
import { DAY_MS, daysInMonth, fromDay, padded, toDay } from './calendar.ts'
import { parseOffset } from './zone.ts'

/** The parts of a text, as they are written. */
export interface IsoTimestamp {
  /** Since 1970. */
  readonly day: number
  /** Since midnight. Undefined for a date alone. */
  readonly nanos: number | undefined
  readonly offsetMs: number | undefined
}

const DAY_NANOS = DAY_MS * 1e6
const TIME = /^\d\d:[0-5]\d(?::[0-5]\d(?:\.\d{1,9}0*)?)?$/
const TIMESTAMP =
  /^[+-]?\d{4,9}-\d\d-\d\d(?:[Tt ]\d\d:[0-5]\d(?::[0-5]\d(?:\.\d{1,9}0*)?)?)?(?:[Zz]|[+-][\d:]+)?(?: BC)?$/
const ZERO = 0x30
const COLON = 0x3a
const POINT = 0x2e

/**
 * Reads `2026-01-31`, then optionally a time such as `T23:59` or `T23:59:58.123456789`, and `Z` or
 * an offset. As databases print them, a space can stand for `T`, and ` BC` can follow. Returns
 * undefined for other text.
 */
export function readIsoTimestamp(text: string): IsoTimestamp | undefined {
  // After this test the parts have known positions, and are read without creating strings.
  if (!TIMESTAMP.test(text)) return undefined
  const isBeforeChrist = text[text.length - 1] === 'C'
  const end = text.length - (isBeforeChrist ? 3 : 0)
  const dash = text[4] === '-' ? 4 : text.indexOf('-', 1)
  const written = dash === 4 ? pairAt(text, 0) * 100 + pairAt(text, 2) : Number(text.slice(0, dash))
  const year = isBeforeChrist ? 1 - written : written
  const month = pairAt(text, dash + 1)
  const date = pairAt(text, dash + 4)
  const isInMonth = date >= 1 && (date <= 28 || date <= daysInMonth(year, month))
  if (month < 1 || month > 12 || !isInMonth) return undefined

  let at = dash + 6
  let nanos: number | undefined
  if (at < end && startsTime(text[at])) {
    const start = ++at
    while (at < end && isInTime(text.charCodeAt(at))) at++
    nanos = nanosAt(text, start, at)
    if (nanos === undefined) return undefined
  }
  const day = toDay(year, month, date)
  if (at === end) return { day, nanos, offsetMs: undefined }
  const isUtc = end - at === 1 || (end - at === 3 && pairAt(text, at + 1) === 0)
  const offsetMs = isUtc ? 0 : parseOffset(text.slice(at, end))
  return offsetMs === undefined ? undefined : { day, nanos, offsetMs }
}

/** The nanoseconds since midnight of `23:59` or `23:59:58.5`, up to `24:00`. Else undefined. */
export function readIsoTime(text: string): number | undefined {
  return TIME.test(text) ? nanosAt(text, 0, text.length) : undefined
}

/** Milliseconds since 1970, rounded down. A time without an offset counts as UTC. */
export function toEpochMs({ day, nanos = 0, offsetMs = 0 }: IsoTimestamp): number {
  return day * DAY_MS + (Math.floor(nanos / 1e6) - offsetMs)
}

/** Like `toEpochMs`, in microseconds. */
export function toEpochMicros({ day, nanos = 0, offsetMs = 0 }: IsoTimestamp): bigint {
  return BigInt(day) * 86_400_000_000n + BigInt(Math.floor(nanos / 1000) - offsetMs * 1000)
}

/** Such as `2026-01-31`. As in Java, a year outside 0 to 9999 has a sign. */
export function isoDate(day: number): string {
  const { year, month, date } = fromDay(day)
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  return `${sign}${padded(Math.abs(year), 4)}-${padded(month, 2)}-${padded(date, 2)}`
}

/** Such as `23:59:58.5`. Without `digits`, the fraction has as many as it needs. */
export function isoTime(nanos: number, digits?: number): string {
  const seconds = Math.floor(nanos / 1e9)
  const clock = clockText(seconds)
  const rest = nanos - seconds * 1e9
  if ((digits ?? rest) === 0) return clock
  const fraction = padded(rest, 9)
  return `${clock}.${digits === undefined ? fraction.replace(/0+$/, '') : fraction.slice(0, digits)}`
}

/** Such as `23:59:58`, also beyond 24 hours. */
export function clockText(seconds: number): string {
  const minutes = Math.floor(seconds / 60)
  return `${padded(Math.floor(minutes / 60), 2)}:${padded(minutes % 60, 2)}:${padded(seconds % 60, 2)}`
}

function startsTime(character: string | undefined): boolean {
  return character === 'T' || character === ' ' || character === 't'
}

function isInTime(code: number): boolean {
  return code >= POINT && code <= COLON
}

function pairAt(text: string, at: number): number {
  return (text.charCodeAt(at) - ZERO) * 10 + text.charCodeAt(at + 1) - ZERO
}

function nanosAt(text: string, start: number, end: number): number | undefined {
  const minutes = pairAt(text, start) * 60 + pairAt(text, start + 3)
  let nanos = (minutes * 60 + (end > start + 5 ? pairAt(text, start + 6) : 0)) * 1e9
  for (let at = start + 9, unit = 1e8; at < end; at++, unit = (unit / 10) | 0)
    nanos += (text.charCodeAt(at) - ZERO) * unit
  return nanos <= DAY_NANOS ? nanos : undefined
}
