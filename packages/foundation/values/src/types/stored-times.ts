// Times as formats store them: a count, ISO 8601, one of Google's messages, or a Date. Errors never
// show the value, since those who read them may not be allowed to see it.
import { isPlainObject } from '@samsa/stdx'
import { fromDay, padded, toDay } from '../time/calendar.ts'
import { clockText, isoDate, readIsoTimestamp } from '../time/iso.ts'
import { fail } from '../value-error.ts'
import type { DataType, TimeType, TimeUnit } from './data-type.ts'

const SECOND = 1_000_000_000n
const DAY = 86_400n * SECOND

/** The length of each unit in nanoseconds. */
export const UNIT_NANOS: Readonly<Record<TimeUnit, bigint>> = {
  days: DAY,
  millis: 1_000_000n,
  micros: 1000n,
  nanos: 1n,
}
const DIGITS = { days: 0, millis: 3, micros: 6, nanos: 9 }
const MILLIS: TimeType = { kind: 'timestamp', unit: 'millis' }

/** Debezium's `infinity` is at least this, and its `-infinity` at most the negative. */
const INFINITE_DAYS = 2_146_033_979
const INFINITE_COUNT = 9_223_372_036_825_200_000n

/** 1 for `infinity`, -1 for `-infinity`, otherwise 0. */
export function infinitySign({ hasInfinity, unit }: TimeType, stored: unknown): number {
  if (hasInfinity !== true) return 0
  if (typeof stored === 'string') return stored === 'infinity' ? 1 : stored === '-infinity' ? -1 : 0
  if (typeof stored !== 'number' && typeof stored !== 'bigint') return 0
  const limit = unit === 'days' ? INFINITE_DAYS : INFINITE_COUNT
  return stored >= limit ? 1 : stored <= -limit ? -1 : 0
}

/** A stored time in nanoseconds, in UTC if it has an offset. Throws InvalidValueError. */
export function readNanos(time: TimeType, stored: unknown): bigint {
  if (infinitySign(time, stored) !== 0) fail(`the ${time.kind} is infinite: read it as a string`)
  if (typeof stored === 'bigint' || Number.isSafeInteger(stored))
    return BigInt(stored as bigint | number) * UNIT_NANOS[time.unit]
  if (typeof stored === 'string')
    return parseIso(time, stored) ?? fail(`expected a ${time.kind} in ISO 8601`)
  if (stored instanceof Date) return readNanos(MILLIS, stored.getTime())
  const isMessage =
    isPlainObject(stored) && Number.isInteger(stored[time.kind === 'date' ? 'year' : 'nanos'])
  if (!isMessage) fail(`expected a ${time.kind}`)
  const {
    year,
    month,
    day,
    hours = 0,
    minutes = 0,
    seconds = 0,
    nanos,
  } = stored as unknown as Message
  // In google.type.Date, 0 means that a part is not given.
  if (time.kind === 'date') return BigInt(toDay(year, month || 1, day || 1)) * DAY
  return (BigInt(hours * 3600 + minutes * 60) + BigInt(seconds)) * SECOND + BigInt(nanos)
}

/** The fields of Date, TimeOfDay, Timestamp and Duration. */
type Message = Record<'year' | 'month' | 'day' | 'nanos', number> &
  Partial<Record<'hours' | 'minutes' | 'seconds', number>>

/** Like `readNanos`, but in a unit. Finer digits are cut off, towards the past. */
export function readTime(time: TimeType, stored: unknown, unit: TimeUnit): number | bigint {
  const isCount = typeof stored === 'bigint' || Number.isSafeInteger(stored)
  if (isCount && unit === time.unit && infinitySign(time, stored) === 0)
    return stored as number | bigint
  return floorDivide(readNanos(time, stored), UNIT_NANOS[unit])
}

/** The reverse of `readNanos`. Throws InvalidValueError rather than drop digits. */
export function storeNanos({ type }: DataType, time: TimeType, nanos: bigint): unknown {
  const unit = UNIT_NANOS[time.unit]
  if (nanos % unit !== 0n) fail(`the ${time.kind} is finer than its field, which has ${time.unit}`)
  // Whole milliseconds are spelled as by a Date, so that equal keys have equal bytes.
  const digits = nanos % UNIT_NANOS.millis === 0n ? 'millis' : time.unit
  if (type === 'string') return printNanos({ ...time, unit: digits }, nanos)
  if (type !== 'struct') return type === 'int64' ? nanos / unit : Number(nanos / unit)
  return timeMessage(time, nanos / unit)
}

/** A count as Google's Date, TimeOfDay, Timestamp or Duration. */
export function timeMessage({ kind, unit }: TimeType, count: number | bigint): object {
  if (kind === 'date') {
    const { year, month, date } = fromDay(Number(count))
    return { year, month, day: date }
  }
  const total = BigInt(count) * UNIT_NANOS[unit]
  const seconds = kind === 'duration' ? total / SECOND : floorDivide(total, SECOND)
  const nanos = Number(total - seconds * SECOND)
  return kind === 'time' ? { ...clock(seconds), nanos } : { seconds, nanos }
}

/** ISO 8601 with the digits of the unit. As in Debezium, a local timestamp also ends in `Z`. */
export function printNanos(time: TimeType, nanos: bigint): string {
  const { kind, unit } = time
  if (kind === 'date' || kind === 'timestamp') {
    const days = floorDivide(nanos, DAY)
    const date = isoDate(Number(days))
    return kind === 'date'
      ? date
      : `${date}T${printNanos({ kind: 'time', unit }, nanos - days * DAY)}Z`
  }
  // MySQL's TIME can be negative, and longer than a day.
  if (nanos < 0n) return `-${printNanos(time, -nanos)}`
  const fraction = padded(Number(nanos % SECOND), 9).slice(0, DIGITS[unit])
  return `${clockText(Number(nanos / SECOND))}.${fraction}${time.isZoned === true ? 'Z' : ''}`
}

function clock(total: bigint): Record<'hours' | 'minutes' | 'seconds', number> {
  const rest = Number(total % 3600n)
  return { hours: Number(total / 3600n), minutes: Math.floor(rest / 60), seconds: rest % 60 }
}

function floorDivide(dividend: bigint, divisor: bigint): bigint {
  return (dividend < 0n ? dividend - divisor + 1n : dividend) / divisor
}

function parseIso({ kind }: TimeType, text: string): bigint | undefined {
  if (kind === 'time' || kind === 'duration') return parseClock(text)
  const parts = readIsoTimestamp(text)
  if (parts === undefined) return undefined
  // XML Schema and Java's ISO_DATE allow an offset, which says where it is that day.
  if (kind === 'date' && parts.nanos === undefined) return BigInt(parts.day) * DAY
  const { day, nanos = 0, offsetMs = 0 } = parts
  return BigInt(day) * DAY + BigInt(nanos - offsetMs * 1e6)
}

/** The hours can be negative or more than 24. With an offset, it is that time of day in UTC. */
function parseClock(text: string): bigint | undefined {
  const [, sign, hours, rest] = /^(-?)(\d{2,10})(:.*)$/.exec(text) ?? []
  const { nanos, offsetMs = 0 } = readIsoTimestamp(`1970-01-01T00${rest}`) ?? {}
  if (nanos === undefined) return undefined
  const total = BigInt(hours!) * 3600n * SECOND + BigInt(nanos - offsetMs * 1e6)
  if (offsetMs !== 0) return total - floorDivide(total, DAY) * DAY
  return sign === '-' ? -total : total
}
