import { Decimal } from '@samsa/values/decimal'
import { floatText } from '../text/float-text.ts'
import { LossError } from './errors.ts'
import type { NumberType } from './schema.ts'

export const integerBits = { int8: 8, int16: 16, int32: 32, int64: 64 } as const

/** ES2025, in Node since 24. */
declare const Math: typeof globalThis.Math & { f16round(number: number): number }

/** From `SMALLEST_NORMAL` on, a type holds each number that has at most `sureDigits`. */
const floats = {
  float16: { round: (number: number) => Math.f16round(number), sureDigits: 0 },
  float32: { round: Math.fround, sureDigits: 6 },
  float64: { round: Number, sureDigits: 15 },
}
const SMALLEST_NORMAL = 2 ** -126
/** The limit of `toPrecision`. */
const MAX_PRINTED_DIGITS = 100

/** The nearest value that a signed integer of this size can hold. */
function clamped(bits: number, value: bigint): bigint {
  const limit = 1n << BigInt(bits - 1)
  return value < -limit ? -limit : value >= limit ? limit - 1n : value
}

/**
 * Converts like a cast in Java: a fraction is cut off, a floating-point `number` saturates, and
 * other values keep their low bits.
 */
export function narrow(type: NumberType, value: number | bigint | Decimal): number | bigint {
  if (type === 'float32' || type === 'float64') {
    const near = value instanceof Decimal ? value.toNumber() : Number(value)
    return type === 'float32' ? Math.fround(near) : near
  }
  const bits = integerBits[type]
  const whole =
    typeof value === 'number'
      ? saturated(Math.max(bits, 32), value)
      : value instanceof Decimal
        ? value.toBigInt()
        : value
  return bits === 64 ? BigInt.asIntN(bits, whole) : Number(BigInt.asIntN(bits, whole))
}

/**
 * Like `narrow`, which cuts a fraction and rounds to a float. Throws LossError for a value outside
 * the range of the type.
 */
export function narrowInRange(type: NumberType, value: number | bigint | Decimal): number | bigint {
  const result = narrow(type, value)
  const isFinite = typeof value !== 'number' || Number.isFinite(value)
  const whole = (): bigint =>
    value instanceof Decimal
      ? value.toBigInt()
      : BigInt(typeof value === 'number' ? Math.trunc(value) : value)
  const fits = type.startsWith('float')
    ? Number.isFinite(result) === isFinite
    : isFinite && BigInt(result) === whole()
  if (fits) return result
  throw new LossError(`The number ${String(value)} does not fit the type ${type}: use a wider type`)
}

/** Like `narrowInRange`, but also throws LossError if the type would cut or round the value. */
export function narrowExactly(type: NumberType, value: number | bigint | Decimal): number | bigint {
  const result = narrowInRange(type, value)
  const isExact =
    type === 'float32' || type === 'float64' ? floatHolds(type, value) : isWhole(value)
  if (isExact) return result
  throw new LossError(
    `The type ${type} would round the number ${String(value)}: use another type, or set rounding.enabled=true`,
  )
}

function isWhole(value: number | bigint | Decimal): boolean {
  if (value instanceof Decimal) return value.fitsScale(0)
  return typeof value === 'bigint' || Number.isInteger(value)
}

/**
 * Whether a floating-point type keeps a number: the nearest float is that number, or is printed as
 * it. So `float32` holds 0.1, but neither 0.123456789 nor 16777217.
 */
export function floatHolds(type: keyof typeof floats, value: number | bigint | Decimal): boolean {
  const { round, sureDigits } = floats[type]
  const near = round(value instanceof Decimal ? value.toNumber() : Number(value))
  if (Object.is(near, value)) return true
  if (!Number.isFinite(near)) return false
  const exact = value instanceof Decimal ? value : Decimal.parse(String(value))
  const digits = String(exact.unscaled).replace(/^-|0+$/g, '').length
  if (near === 0 || digits > MAX_PRINTED_DIGITS) return digits === 0
  if (digits <= sureDigits && Math.abs(near) > SMALLEST_NORMAL) return true
  const isExact = (text: string): boolean => Decimal.parse(text).equals(exact)
  // Programs print a float16 as a float32, and round a last digit of 5 in different directions.
  if (type !== 'float16' && isExact(near.toPrecision(digits))) return true
  if (type === 'float32' && isExact((near * (1 - 1e-15)).toPrecision(digits))) return true
  return isExact(String(near)) || isExact(floatText(type === 'float64' ? type : 'float32', near))
}

/** The double of a JSON number, unless that would change its digits. */
export function toDoubleOrDecimal(text: string): number | Decimal {
  const double = Number(text)
  if (isShortOrCanonical(text, double)) return double
  const exact = Decimal.parse(text)
  return floatHolds('float64', exact) ? double : exact
}

/** A cheap test that finds most of the JSON numbers that a double holds. */
export function isShortOrCanonical(text: string, double: number): boolean {
  return (text.length <= 15 && !/e/i.test(text)) || String(double) === text
}

function saturated(bits: number, value: number): bigint {
  return Number.isNaN(value)
    ? 0n
    : clamped(bits, BigInt(Math.trunc(Math.max(-1e19, Math.min(value, 1e19)))))
}

/** NaN or an infinity by its name. Undefined for other text. */
export function parseSpecialFloat(text: string): number | undefined {
  return /^(NaN|-?Infinity)$/.test(text) ? Number(text) : undefined
}
