// Decimals and bytes as formats store them, and the text of all logical values.
import { asBuffer, isPlainObject, uuidText } from '@samsa/stdx'
import { Decimal, fromTwosComplement, twosComplement } from '../decimal.ts'
import { fail } from '../value-error.ts'
import type { DataType, DecimalType } from './data-type.ts'
import { logicalTypeOf } from './logical-names.ts'
import { infinitySign, printNanos, readNanos } from './stored-times.ts'

/** The time to print an integer grows faster than its length. PostgreSQL's largest numeric fits. */
const MAX_DECIMAL_BYTES = 64 * 1024
const TEXT_LIMIT = { maxDigits: 150_000 }
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/

/** Bytes, or their base64 in JSON. Throws InvalidValueError. */
export function readBytes(stored: unknown): Buffer {
  if (stored instanceof Uint8Array) return asBuffer(stored)
  const isValid = typeof stored === 'string' && BASE64.test(stored) && stored.length % 4 !== 1
  return isValid ? Buffer.from(stored, 'base64') : fail('expected bytes in base64')
}

/**
 * Returns the reader of a decimal type's values: bytes, their base64, a number, or a struct with a
 * `scale` and a `value`. It throws InvalidValueError.
 */
export function decimalReader(type: DataType): (stored: unknown) => Decimal {
  const logical = logicalTypeOf(type)
  const scale = logical?.kind === 'decimal' ? logical.scale : 0
  // The codecs give digits for the decimals that their format knows.
  const hasBase64 = type.type === 'bytes' && type.logical === undefined
  return (stored) => {
    if (stored instanceof Uint8Array || (hasBase64 && typeof stored === 'string'))
      return scale === undefined
        ? fromBigDecimal(readBytes(stored))
        : fromBytes(readBytes(stored), scale)
    if (isPlainObject(stored) && 'value' in stored)
      return fromBytes(readBytes(stored['value']), Number(stored['scale']))
    const text = isPlainObject(stored) && 'rawJSON' in stored ? stored['rawJSON'] : stored
    const number = Decimal.tryParse(String(text), TEXT_LIMIT) ?? fail('expected a decimal')
    return scale !== undefined && scale > number.scale ? number.withScale(scale) : number
  }
}

/** The reverse of `decimalReader`. For a number in JSON it returns a Decimal. It never rounds. */
export function decimalWriter(type: DataType): (value: Decimal) => unknown {
  const { precision = Infinity, scale } = logicalTypeOf(type) as DecimalType
  const misfit = (): never => fail('the number has more digits than its field in the schema')
  return (given) => {
    const value = scale === undefined ? given : (given.tryFit({ precision, scale }) ?? misfit())
    if (type.type === 'struct') {
      const struct = { scale: value.scale, value: value.toBytes() }
      return type.logical === undefined ? struct : { ...struct, precision: value.precision }
    }
    if (type.type !== 'bytes' || type.isNumeric === true) return value
    if (scale === undefined) fail("Avro's big-decimal can only be written as bytes")
    const bytes = value.toBytes()
    if (type.size === undefined) return bytes
    return bytes.length > type.size ? misfit() : twosComplement(value.unscaled, type.size)
  }
}

/** Avro's `big-decimal`: a length, the bytes and the scale. The numbers are zigzag varints. */
function fromBigDecimal(bytes: Buffer): Decimal {
  const varint = (digits: Buffer): number =>
    digits.reduceRight((sum, byte) => (sum << 7) | (byte & 0x7f), 0)
  const start = bytes.findIndex((byte) => byte < 0x80) + 1
  const end = start + (varint(bytes.subarray(0, start)) >>> 1)
  const scale = end < bytes.length ? varint(bytes.subarray(end)) : fail('the decimal has no scale')
  return fromBytes(bytes.subarray(start, end), (scale >>> 1) ^ -(scale & 1))
}

function fromBytes(bytes: Buffer, scale: number): Decimal {
  if (bytes.length > MAX_DECIMAL_BYTES) fail('the decimal is too long')
  if (!Number.isInteger(scale)) fail('the decimal has no scale')
  return new Decimal(fromTwosComplement(bytes), scale)
}

/**
 * Returns the text of a logical type's stored values: a decimal's digits, a UUID, ISO 8601 or
 * `infinity`. Undefined for other types, and for those that are stored as their text.
 */
export function textReader(type: DataType): ((stored: unknown) => string) | undefined {
  const logical = logicalTypeOf(type)
  if (logical === undefined || type.type === 'string') return undefined
  if (logical.kind === 'decimal') {
    const read = decimalReader(type)
    return (stored) => read(stored).toString()
  }
  if (logical.kind === 'uuid')
    return (stored) =>
      typeof stored === 'string' ? stored : uuidText(readBytes(stored).toString('hex'))
  if (!('unit' in logical)) return undefined
  return (stored) => {
    const sign = infinitySign(logical, stored)
    if (sign !== 0) return sign > 0 ? 'infinity' : '-infinity'
    return printNanos(logical, readNanos(logical, stored))
  }
}
