// Numbers and bytes from text, for the formats that are text. A value that would change is an
// error. Errors never show the value, since those who read them may not be allowed to see it.
import { fail } from '@samsa/schema/values'
import { asBuffer } from '@samsa/stdx'
import { Decimal } from '../types/decimal.ts'
import { printType } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import { printDouble } from '../types/text.ts'
import { DAY_MS } from '../time/calendar.ts'
import { toLong } from '../types/value.ts'
import type { Long, Value } from '../types/value.ts'

const MAX_INTEGER = 2 ** 31 - 1
/** This and the same bound in the pattern keep the work for one number small. */
const MAX_DIGITS = 1000
const DECIMAL_TEXT = /^([-+]?)(?=\.?\d)(\d{0,1000})(?:\.(\d{0,1000}))?(?:e([-+]?\d{1,3}))?$/i
const DOUBLE_TEXT = /^[-+]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][-+]?\d+)?|NaN|Infinity)$/
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/

/** The least and the greatest number of each type that is a whole number, except for BIGINT. */
const RANGES: Partial<Record<SqlType['kind'], readonly [number, number]>> = {
  INTEGER: [-MAX_INTEGER - 1, MAX_INTEGER],
  DATE: [-MAX_INTEGER - 1, MAX_INTEGER],
  TIME: [0, DAY_MS],
  TIMESTAMP: [Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
}

/** Returns a function that returns a whole number if it is a value of the type, or else throws. */
export function wholeNumberCheck(type: SqlType): (value: Long) => Long {
  const [least, greatest] = RANGES[type.kind] ?? [-Infinity, Infinity]
  return (value) =>
    value >= least && value <= greatest ? value : fail(`the number does not fit ${type.kind}`)
}

export function toExactLong(value: bigint): Long {
  return BigInt.asIntN(64, value) === value ? toLong(value) : fail('the number exceeds 64 bits')
}

function parseLong(text: string): Long {
  if (/^[-+]?\d{1,15}$/.test(text)) return Number(text) + 0
  return toExactLong(withScale(parseDecimal(text), 0, 'a whole number'))
}

function parseDecimal(text: string): Decimal {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] =
    DECIMAL_TEXT.exec(text) ?? fail('expected a number')
  return new Decimal(BigInt(sign + whole + fraction), fraction.length - Number(exponent))
}

function withScale({ unscaled, scale }: Decimal, wanted: number, target: string): bigint {
  if (scale === wanted) return unscaled
  const factor = 10n ** BigInt(Math.abs(scale - wanted))
  if (scale < wanted) return unscaled * factor
  if (unscaled % factor === 0n) return unscaled / factor
  return fail(`the number has more digits after the point than ${target}`)
}

/** Returns a function that gives a decimal the scale of the type. It never rounds. */
export function decimalCheck(type: SqlType & { kind: 'DECIMAL' }): (value: Decimal) => Decimal {
  const limit = 10n ** BigInt(type.precision)
  const name = printType(type)
  return (value) => {
    const unscaled = withScale(value, type.scale, name)
    if (unscaled >= limit || unscaled <= -limit) fail(`the number does not fit ${name}`)
    return value.scale === type.scale ? value : new Decimal(unscaled, type.scale)
  }
}

export function parseDouble(text: string): number {
  const trimmed = text.trim()
  const value = DOUBLE_TEXT.test(trimmed) ? Number(trimmed) : fail('expected a number')
  const isTooLarge = Math.abs(value) === Infinity && !trimmed.endsWith('Infinity')
  return isTooLarge ? fail('the number does not fit DOUBLE') : value
}

function parseBase64(text: string): Buffer {
  const isValid = BASE64.test(text) && text.length % 4 !== 1
  return isValid ? Buffer.from(text, 'base64') : fail('expected bytes in base64')
}

function parseBoolean(text: string): boolean {
  const word = text.toLowerCase()
  return word === 'true' || (word === 'false' ? false : fail('expected true or false'))
}

/** Returns the parser of a type that is no container. Dates and times are whole numbers. */
export function scalarParser(type: SqlType): (text: string) => Value {
  switch (type.kind) {
    case 'STRING':
      return (text) => text
    case 'BOOLEAN':
      return parseBoolean
    case 'DOUBLE':
      return parseDouble
    case 'BYTES':
      return parseBase64
    case 'DECIMAL': {
      const check = decimalCheck(type)
      return (text) => check(parseDecimal(text))
    }
    default: {
      const check = wholeNumberCheck(type)
      return (text) => check(parseLong(text))
    }
  }
}

/** Reads an integer in two's complement, as Avro and Protobuf have it. */
export function decimalFromBytes(bytes: Uint8Array, scale: number): Decimal {
  if (Math.max(bytes.length, Math.abs(scale)) > MAX_DIGITS) fail('the decimal is too long')
  const unsigned = BigInt(`0x0${asBuffer(bytes).toString('hex')}`)
  const unscaled = BigInt.asIntN(8 * bytes.length, unsigned)
  return scale < 0 ? new Decimal(unscaled * 10n ** BigInt(-scale), 0) : new Decimal(unscaled, scale)
}

/** The reverse of `scalarParser`, for values that are not NULL. */
export function scalarPrinter({ kind }: SqlType): (value: Value) => string {
  if (kind === 'DOUBLE') return (value) => printDouble(value as number)
  return kind === 'BYTES' ? (value) => (value as Buffer).toString('base64') : String
}
