// Each `as…` function returns its argument with the checked type, or throws an InvalidValueError.
import { isBytes } from '@samsa/stdx'
import { expected, fail } from '@samsa/values/errors'

const MAX_DATE_MS = 8.64e15

export const asBoolean = (value: unknown): boolean =>
  typeof value === 'boolean' ? value : expected('a boolean', value)
export const asNumber = (value: unknown): number =>
  typeof value === 'number' ? value : expected('a number', value)
export const asString = (value: unknown): string =>
  typeof value === 'string' ? value : expected('a string', value)
export const asBytes = (value: unknown): Uint8Array =>
  isBytes(value) && value.BYTES_PER_ELEMENT === 1 ? value : expected('a Uint8Array', value)
export const asArray = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : expected('an array', value)

/** A float rounds a fraction. It must not overflow, become zero, or change an integer. */
export function asFloat(value: unknown): number {
  const number = asNumber(value)
  const rounded = Math.fround(number)
  if (Object.is(rounded, number)) return number
  if (rounded === 0 || !Number.isFinite(rounded))
    return expected('a number in the range of a float', value)
  if (!Number.isSafeInteger(number)) return number
  // 3e10 is the usual spelling of a float, though no float equals it.
  const digits = String(Math.abs(number)).replace(/0+$/, '').length
  if (Number(rounded.toPrecision(digits)) === number) return number
  return fail(`a float would change ${number} to ${rounded}: declare a double, or use Math.fround`)
}

export function isUtf8(bytes: Uint8Array): boolean {
  return Buffer.from(Buffer.from(bytes).toString()).equals(bytes)
}

export function asInt32(value: unknown): number {
  return typeof value === 'number' && (value | 0) === value
    ? value
    : expected('a 32-bit integer', value)
}

export function asUint32(value: unknown): number {
  return typeof value === 'number' && value >>> 0 === value
    ? value
    : expected('an unsigned 32-bit integer', value)
}

/** A number beyond 2^53 is rejected, because it may have been rounded. */
export function asInt64(value: unknown): bigint | number {
  if (typeof value === 'bigint' && BigInt.asIntN(64, value) === value) return value
  return typeof value === 'number' && Number.isSafeInteger(value)
    ? value
    : expected('a 64-bit bigint or a safe integer', value)
}

export function asUint64(value: unknown): bigint | number {
  if (typeof value === 'bigint' && BigInt.asUintN(64, value) === value) return value
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value
  return expected('an unsigned 64-bit bigint or safe integer', value)
}

/**
 * Arrays, Maps, bytes, Dates and Promises are no objects here: their contents are not their
 * properties.
 */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false
  return !(Symbol.iterator in value || value instanceof Date || value instanceof Promise)
}

export function asObject(value: unknown): Readonly<Record<string, unknown>> {
  return isObject(value) ? value : expected('an object', value)
}

export function epochMsOf(value: unknown): number {
  const ms = value instanceof Date ? value.getTime() : NaN
  return Number.isNaN(ms) ? expected('a Date', value) : ms
}

/** A hidden property of a Date: its time as it was read, and the nanoseconds after that. */
const FINE_TIME = Symbol.for('samsa.fineTime')

export function withNanos(date: Date, nanos: number): Date {
  if (nanos === 0) return date
  return Object.defineProperty(date, FINE_TIME, { value: { epochMs: date.getTime(), nanos } })
}

/** The nanoseconds below a millisecond that a Date was read with; 0 if it was changed since. */
export function hiddenNanos(date: unknown): number {
  const fine = (date as { [FINE_TIME]?: { epochMs: number; nanos: number } })[FINE_TIME]
  return fine !== undefined && fine.epochMs === epochMsOf(date) ? fine.nanos : 0
}

export function toDate(epochMs: number): Date {
  return Math.abs(epochMs) <= MAX_DATE_MS
    ? new Date(epochMs)
    : fail('the time is outside the range of a Date; set logicalTypes to false')
}
