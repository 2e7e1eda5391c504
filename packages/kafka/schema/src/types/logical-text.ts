// Logical values as people read and type them, for the codecs with `logicalTypes`.
import { isPlainObject, unlessThrown } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { fail } from '@samsa/values/errors'
import {
  decimalWriter,
  infinitySign,
  logicalTypeOf,
  printNanos,
  readNanos,
  readTime,
  storeNanos,
  textReader,
  UNIT_NANOS,
} from '@samsa/values/types'
import type { Convert, DataType, LogicalType, TimeType } from '@samsa/values/types'
import { hiddenNanos, toDate, withNanos } from '../codec/value-checks.ts'

/** These digits are also base64, so they are shown with a fraction. */
const AMBIGUOUS = /^([\w+]{4})+$/

/** Undefined if the codec's value is readable as it is. */
function findUnreadable(type: DataType): LogicalType | undefined {
  const logical = logicalTypeOf(type)
  if (logical === undefined || type.type === 'string') return undefined
  if ('unit' in logical) return logical.kind === 'duration' ? undefined : logical
  const isNumber = type.type !== 'struct' && (type.type !== 'bytes' || type.isNumeric === true)
  return type.logical === undefined && !isNumber ? logical : undefined
}

/**
 * Returns the conversion of a type's decoded values to ISO 8601 or digits, if they need one. A value
 * that `fromLogicalText` could not restore stays as it is.
 */
export function toLogicalText(type: DataType): Convert | undefined {
  const logical = findUnreadable(type)
  const read = textReader(type)
  if (logical === undefined || read === undefined) return undefined
  if (!('unit' in logical)) {
    const print =
      type.type === 'bytes' ? (value: unknown) => read(value).replace(AMBIGUOUS, '$&.0') : read
    return (value) => unlessThrown(() => print(value)) ?? value
  }
  if (isDate(type, logical) && type.type !== 'struct') return undefined
  return (value) => {
    if (value instanceof Date) {
      const fine = BigInt(hiddenNanos(value))
      return fine === 0n ? value : printNanos(logical, readNanos(logical, value) + fine)
    }
    if (infinitySign(logical, value) !== 0) return value
    const text = unlessThrown(() => read(value))
    if (text === undefined || !isPlainObject(value)) return text ?? value
    // A message can have parts that are 0 for "not given", or out of range.
    const restored = storeNanos(type, logical, readNanos(logical, value)) as object
    return Object.entries(restored).every(([name, part]) => value[name] === part) ? text : value
  }
}

/** The reverse of `toLogicalText`. Stored values pass too. It throws InvalidValueError. */
export function fromLogicalText(type: DataType): Convert | undefined {
  const logical = findUnreadable(type)
  if (logical === undefined) return undefined
  if ('unit' in logical)
    return (value) => (typeof value === 'string' ? parseTime(type, logical, value) : value)
  const write = decimalWriter(type)
  return (value, digits) => {
    const number = typeof value === 'object' ? undefined : Decimal.tryParse(digits ?? String(value))
    if (number === undefined) return value
    if (type.type === 'bytes' && typeof value === 'string' && AMBIGUOUS.test(value))
      fail('the decimal could also be base64: give it as a number, or with a fraction')
    const stored = write(number) as Buffer | { value: Buffer }
    return 'value' in stored
      ? { ...stored, value: stored.value.toString('base64') }
      : stored.toString('base64')
  }
}

function parseTime(type: DataType, time: TimeType, text: string): unknown {
  const nanos = readNanos(time, text)
  const stored = storeNanos(type, time, nanos)
  if (!isDate(type, time)) return stored
  const ms = BigInt(readTime(time, text, 'millis'))
  return withNanos(toDate(Number(ms)), Number(nanos - ms * UNIT_NANOS.millis))
}

/** Whether the codec has a Date for it. */
function isDate({ type, logical }: DataType, { kind, unit }: TimeType): boolean {
  if (type === 'struct') return kind === 'timestamp'
  return logical !== undefined && kind !== 'time' && (unit === 'days' || unit === 'millis')
}
