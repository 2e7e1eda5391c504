// Times as formats store them: a count, ISO 8601, one of Google's messages, or a Date. Errors never
// show the value, since those who read them may not be allowed to see it.
import { isPlainObject } from '@samsa/stdx'
import { isDay } from '../time/day.ts'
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
  if (stored instanceof Date) return readNanos({ ...time, unit: 'millis' }, stored.getTime())
  const isMessage = isPlainObject(stored) && ('nanos' in stored || 'year' in stored)
  if (!isMessage) fail(`expected a ${time.kind}`)
  const { year, month, day, hours = 0, minutes = 0, seconds, nanos } = stored as unknown as Message
  // In google.type.Date, 0 means that a part is not given.
  if (time.kind === 'date') return BigInt(epochDay(year, month || 1, day || 1)) * DAY
  return (BigInt(hours * 3600 + minutes * 60) + BigInt(seconds)) * SECOND + BigInt(nanos)
}

/** The fields of Date, TimeOfDay, Timestamp and Duration. */
type Message = Record<'year' | 'month' | 'day' | 'seconds' | 'nanos', number> &
  Partial<Record<'hours' | 'minutes', number>>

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
  if (type === 'string') return printNanos(time, nanos)
  if (type !== 'struct') return type === 'int64' ? nanos / unit : Number(nanos / unit)
  if (time.kind === 'date') return civilDate(Number(nanos / DAY))
  const seconds = time.kind === 'duration' ? nanos / SECOND : floorDivide(nanos, SECOND)
  const rest = Number(nanos - seconds * SECOND)
  return time.kind === 'time' ? { ...clock(seconds), nanos: rest } : { seconds, nanos: rest }
}

/** ISO 8601 with the digits of the unit. As in Debezium, a local timestamp also ends in `Z`. */
export function printNanos(time: TimeType, nanos: bigint): string {
  const { kind, unit } = time
  if (kind === 'date' || kind === 'timestamp') {
    const days = floorDivide(nanos, DAY)
    const date = printDay(Number(days))
    return kind === 'date'
      ? date
      : `${date}T${printNanos({ kind: 'time', unit }, nanos - days * DAY)}Z`
  }
  // MySQL's TIME can be negative, and longer than a day.
  if (nanos < 0n) return `-${printNanos(time, -nanos)}`
  const parts = Object.values(clock(nanos / SECOND)).map((part) => pad(part, 2))
  const fraction = pad(nanos % SECOND, 9).slice(0, DIGITS[unit])
  return `${parts.join(':')}.${fraction}${time.isZoned === true ? 'Z' : ''}`
}

const pad = (number: number | bigint, digits: number): string =>
  String(number).padStart(digits, '0')

function clock(total: bigint): Record<'hours' | 'minutes' | 'seconds', number> {
  const rest = Number(total % 3600n)
  return { hours: Number(total / 3600n), minutes: Math.floor(rest / 60), seconds: rest % 60 }
}

function floorDivide(dividend: bigint, divisor: bigint): bigint {
  return (dividend < 0n ? dividend - divisor + 1n : dividend) / divisor
}

const ISO_DATE = /^([+-]?\d{4,9})-(\d\d)-(\d\d)(?:Z|[T ](\d.*))?$/i
const ISO_TIME =
  /^(-?)(\d{2,10}):([0-5]\d)(?::([0-5]\d|60)(?:\.(\d{1,9})0*)?)?(?:Z|([+-])(\d\d):?(\d\d)?)?$/i

function parseIso({ kind }: TimeType, text: string): bigint | undefined {
  const hasDate = kind === 'date' || kind === 'timestamp'
  const date = hasDate ? ISO_DATE.exec(text) : undefined
  const time = ISO_TIME.exec(hasDate ? (date?.[4] ?? '00:00') : text)
  if (date === null || time === null) return undefined
  const part = (index: number): number => Number(time[index] ?? 0)
  const offsetMinutes = (time[6] === '-' ? -1 : 1) * (part(7) * 60 + part(8))
  const seconds = part(2) * 3600 + (part(3) - offsetMinutes) * 60 + part(4)
  const nanos = BigInt(seconds) * SECOND + BigInt((time[5] ?? '').padEnd(9, '0'))
  if (date === undefined) {
    if (offsetMinutes !== 0) return nanos - floorDivide(nanos, DAY) * DAY
    return time[1] === '-' ? -nanos : nanos
  }
  const year = Number(date[1])
  if (part(2) > 23 || !isDay(`${2000 + (year % 400)}-${date[2]}-${date[3]}`)) return undefined
  return BigInt(epochDay(year, Number(date[2]), Number(date[3]))) * DAY + nanos
}

/** The calendar repeats every 400 years. */
const CYCLE_DAYS = 146_097

function epochDay(year: number, month: number, day: number): number {
  const cycles = Math.trunc(year / 400) - 5
  const days = Date.UTC(year - 400 * cycles, month - 1, day) / 86_400_000 + cycles * CYCLE_DAYS
  return Number.isInteger(days) ? days : fail('expected a date')
}

function civilDate(days: number): Record<'year' | 'month' | 'day', number> {
  const date = new Date((days % CYCLE_DAYS) * 86_400_000)
  const year = date.getUTCFullYear() + 400 * Math.trunc(days / CYCLE_DAYS)
  return { year, month: date.getUTCMonth() + 1, day: date.getUTCDate() }
}

function printDay(days: number): string {
  const { year, month, day } = civilDate(days)
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  return `${sign}${pad(Math.abs(year), sign === '' ? 4 : 6)}-${pad(month, 2)}-${pad(day, 2)}`
}
