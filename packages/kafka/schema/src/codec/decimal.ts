// A decimal is a string such as '-12.30', since a number would round it. On the wire it is an
// integer in two's complement, and a scale.
import { DecodeLimitError } from '@samsa/values'
import { expected, fail, failOverLimit } from './value-error.ts'

/** Scales beyond this are shown as an exponent. */
const MAX_PLAIN_SCALE = 1000
/** The time to print an integer grows faster than its length. PostgreSQL's largest numeric fits. */
const MAX_DECIMAL_BYTES = 64 * 1024

/** `unscaled` × 10^-`scale`. */
export interface Decimal {
  readonly unscaled: bigint
  readonly scale: number
}

export function parseDecimal(value: unknown): Decimal {
  const match =
    typeof value === 'string' ? /^([-+]?\d+)(?:\.(\d+))?(?:e([-+]?\d{1,4}))?$/i.exec(value) : null
  const [, whole = '', fraction = '', exponent = '0'] =
    match ?? expected("a decimal as a string such as '12.30'", value)
  return { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) }
}

export function formatDecimal(bytes: Buffer, scale: number): string {
  if (bytes.length > MAX_DECIMAL_BYTES)
    failOverLimit(new DecodeLimitError(MAX_DECIMAL_BYTES, 'bytes for a decimal'))
  const unscaled =
    bytes.length === 0 ? 0n : BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`))
  if (scale === 0) return String(unscaled)
  if (scale < 0 || scale > MAX_PLAIN_SCALE) return `${unscaled}e${-scale}`
  const digits = digitsOf(unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

export function digitsOf(unscaled: bigint): string {
  return String(unscaled < 0n ? -unscaled : unscaled)
}

/** The unscaled integer of a decimal with this precision and scale. It never rounds. */
export function toUnscaled(value: unknown, precision: number, scale: number): bigint {
  const given = parseDecimal(value)
  const factor = 10n ** BigInt(Math.abs(scale - given.scale))
  if (given.scale > scale && given.unscaled % factor !== 0n)
    expected(`at most ${scale} digits after the point`, value)
  const unscaled = given.scale > scale ? given.unscaled / factor : given.unscaled * factor
  return digitsOf(unscaled).length <= precision
    ? unscaled
    : expected(`at most ${precision - scale} digits before the point`, value)
}

/** Big-endian, in `size` bytes or as few as possible. */
export function twosComplement(value: bigint, size?: number): Buffer {
  const needed = ((value < 0n ? ~value : value).toString(2).length >> 3) + 1
  size ??= needed
  if (needed > size) fail(`the decimal does not fit ${size} bytes`)
  const hex = BigInt.asUintN(8 * size, value).toString(16)
  return Buffer.from(hex.padStart(2 * size, '0'), 'hex')
}
