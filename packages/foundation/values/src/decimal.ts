import { asBuffer } from '@samsa/stdx'

/** What happens to digits that are cut off. `exact` throws unless they are zeros. */
export type Rounding = 'exact' | 'half-up' | 'half-down' | 'down' | 'floor' | 'ceiling'

/** SQL's DECIMAL: at most `precision` digits, of which `scale` are after the point. */
export interface DecimalSize {
  readonly precision: number
  readonly scale: number
}

/** A text is no decimal, a decimal does not fit, or a result would have too many digits. */
export class DecimalError extends RangeError {
  override readonly name = 'DecimalError'
}

/** Bounds the work that `1e999999999` can cause. PostgreSQL's numbers have up to 147,455 digits. */
const MAX_SHIFT = 150_000
/** `toString` writes an exponent rather than more zeros than this. */
const MAX_PLAIN_SCALE = 2000
/** As in Java. */
const MAX_SCALE = 2 ** 31 - 1
const MAX_DOUBLE_DIGITS = 15
/** The most that `readIntBE` and `writeIntBE` take. */
const MAX_INT_BYTES = 6
const NUMBER = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i
const POWERS = Array.from({ length: 80 }, (_, exponent) => 10n ** BigInt(exponent))
const MINUS = 0x2d
const POINT = 0x2e
const ZERO = 0x30

/**
 * An exact number, `unscaled / 10 ** scale`, like Java's BigDecimal. The scale is part of the value:
 * 1.50 stays 1.50. A method throws a RangeError rather than add more than 150,000 zeros.
 */
export class Decimal {
  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /**
   * Reads `-1.50` or `15e-1`, and keeps the scale as written. Returns undefined for other text, and
   * if the number of digits or the scale exceeds `maxDigits`.
   */
  static tryParse(text: string, limit?: { readonly maxDigits: number }): Decimal | undefined {
    const maxDigits = limit?.maxDigits ?? MAX_SCALE
    const isShort = text.length <= Math.min(MAX_DOUBLE_DIGITS, maxDigits)
    return (isShort ? parseShort(text) : undefined) ?? parseAny(text, maxDigits)
  }

  /** Like `tryParse`, but throws a RangeError, which Connect treats as a DataError. */
  static parse(text: string, limit?: { readonly maxDigits: number }): Decimal {
    const parsed = Decimal.tryParse(text, limit)
    if (parsed !== undefined) return parsed
    const problem = NUMBER.test(text)
      ? `is too long: a decimal has at most ${limit?.maxDigits ?? MAX_SCALE} digits`
      : 'is not a decimal number'
    throw new DecimalError(`"${text.length > 60 ? `${text.slice(0, 60)}…` : text}" ${problem}`)
  }

  /** Converts an integer exactly, and any other number by its shortest spelling: 0.1 is 0.1. */
  static of(value: number | bigint): Decimal {
    if (typeof value === 'bigint' || Number.isSafeInteger(value))
      return new Decimal(BigInt(value), 0)
    const parsed = Decimal.parse(String(value))
    return parsed.rescale(parsed.scale)
  }

  /** Reads the unscaled number from big-endian two's complement. Throws if there are no bytes. */
  static fromBytes(bytes: Uint8Array, scale: number): Decimal {
    if (bytes.length === 0) throw new DecimalError('A decimal needs at least one byte')
    return new Decimal(fromTwosComplement(bytes), scale)
  }

  /** -1, 0 or 1. */
  get sign(): number {
    return Math.sign(Number(this.unscaled))
  }

  /** The number of digits of `unscaled`. */
  get precision(): number {
    return magnitude(this.unscaled).toString().length
  }

  /** The exact sum, with the larger scale. */
  add(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale)
    return new Decimal(unscaledAt(this, scale) + unscaledAt(other, scale), scale)
  }

  /** The exact difference, with the larger scale. */
  subtract(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale)
    return new Decimal(unscaledAt(this, scale) - unscaledAt(other, scale), scale)
  }

  /** The exact product, with the sum of the scales. */
  multiply(other: Decimal): Decimal {
    return new Decimal(this.unscaled * other.unscaled, this.scale + other.scale)
  }

  /** The quotient, rounded to `scale`. Throws if `other` is zero. */
  divide(other: Decimal, scale: number, rounding: Rounding = 'half-up'): Decimal {
    const shift = scale + other.scale - this.scale
    const dividend = this.unscaled * power(Math.max(shift, 0))
    const divisor = other.unscaled * power(Math.max(-shift, 0))
    return new Decimal(quotient(dividend, divisor, rounding), scale)
  }

  /** The remainder, with the sign of this number. Throws if `other` is zero. */
  remainder(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale)
    return new Decimal(unscaledAt(this, scale) % unscaledAt(other, scale), scale)
  }

  /** The number with the opposite sign. */
  negate(): Decimal {
    return new Decimal(-this.unscaled, this.scale)
  }

  /** The number without its sign. */
  abs(): Decimal {
    return this.unscaled < 0n ? this.negate() : this
  }

  /** -1 if this number is less than `other`, 0 if they are equal at any scale, otherwise 1. */
  compare(other: Decimal): number {
    if (Math.abs(this.scale - other.scale) >= POWERS.length) {
      const { sign } = this
      if (sign !== other.sign || sign === 0) return Math.sign(sign - other.sign)
      const longer = Math.sign(wholeDigits(this) - wholeDigits(other))
      if (longer !== 0) return sign * longer
    }
    const scale = Math.max(this.scale, other.scale)
    return Math.sign(Number(unscaledAt(this, scale) - unscaledAt(other, scale)))
  }

  /** Whether both are the same number, whatever their scales: 1.5 equals 1.50. */
  equals(other: Decimal): boolean {
    return this.compare(other) === 0
  }

  /** Rounds or pads to `scale` digits after the point. By default, halves round away from zero. */
  withScale(scale: number, rounding: Rounding = 'half-up'): Decimal {
    if (scale === this.scale) return this
    if (scale > this.scale) return new Decimal(unscaledAt(this, scale), scale)
    const shift = this.scale - scale
    // Zeros before the first digit all round alike.
    const dropped = shift < POWERS.length ? shift : Math.min(shift, this.precision + 1)
    return new Decimal(quotient(this.unscaled, power(dropped), rounding), scale)
  }

  /** Like `withScale`, but as in SQL no result has a negative scale: -2 gives 100 for 149.9. */
  rescale(scale: number, rounding: Rounding = 'half-up'): Decimal {
    return this.withScale(scale, rounding).withScale(Math.max(scale, 0))
  }

  /** Returns it as a value of DECIMAL(precision, scale), or undefined if it does not fit. */
  tryFit({ precision, scale }: DecimalSize, rounding: Rounding = 'exact'): Decimal | undefined {
    if (scale - this.scale >= precision && this.unscaled !== 0n) return undefined
    const fitted = this.withScale(scale, rounding === 'exact' ? 'down' : rounding)
    const losesDigits = rounding === 'exact' && scale < this.scale && !fitted.equals(this)
    const limit = POWERS[precision]
    const fits = limit ? magnitude(fitted.unscaled) < limit : fitted.precision <= precision
    return fits && !losesDigits ? fitted : undefined
  }

  /** Like `tryFit`, but throws a RangeError. */
  fit(type: DecimalSize, rounding: Rounding = 'exact'): Decimal {
    const fitted = this.tryFit(type, rounding)
    if (fitted !== undefined) return fitted
    const name = `DECIMAL(${type.precision}, ${type.scale})`
    throw new DecimalError(`${this.toString()} does not fit into ${name}.`)
  }

  /** Whether all digits after the first `scale` behind the point are zeros. */
  fitsScale(scale: number): boolean {
    return this.scale <= scale || this.withScale(scale, 'down').equals(this)
  }

  /** The part before the point: the fraction is cut off, not rounded. */
  toBigInt(): bigint {
    return this.withScale(0, 'down').unscaled
  }

  /** The nearest double. Digits beyond the 15th may be lost. */
  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`)
  }

  /** The unscaled number in big-endian two's complement, in as few bytes as possible. */
  toBytes(): Buffer {
    return twosComplement(this.unscaled)
  }

  /** All digits, without an exponent. */
  toPlainString(): string {
    const { unscaled, scale } = this
    if (scale <= 0) return String(unscaledAt(this, 0))
    checkShift(scale)
    const digits = String(magnitude(unscaled)).padStart(scale + 1, '0')
    return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  }

  /**
   * As Java's `BigDecimal.toString`: with an exponent for a negative scale or an amount below 1e-6.
   * `parse` restores the scale from it.
   */
  toJavaString(): string {
    if (this.scale >= 0 && this.scale <= 6) return this.toPlainString()
    const exponent = wholeDigits(this) - 1
    if (this.scale >= 0 && exponent >= -6) return this.toPlainString()
    const mantissa = String(this.unscaled).replace(/\d(?=\d)/, '$&.')
    return `${mantissa}E${exponent > 0 ? '+' : ''}${exponent}`
  }

  /** All digits, such as `-0.50`. Only a scale beyond ±2,000 gives an exponent. */
  toString(): string {
    return Math.abs(this.scale) > MAX_PLAIN_SCALE ? this.toJavaString() : this.toPlainString()
  }

  /** `JSON.stringify` writes a string, so that no reader loses digits. */
  toJSON(): string {
    return this.toString()
  }
}

/** Big-endian, in `size` bytes or as few as possible. Undefined if it needs more than `size`. */
export function twosComplement(value: bigint): Buffer
export function twosComplement(value: bigint, size: number | undefined): Buffer | undefined
export function twosComplement(value: bigint, size?: number): Buffer | undefined {
  const needed = byteLength(value)
  size ??= needed
  if (needed > size) return undefined
  if (size > MAX_INT_BYTES) {
    const hex = BigInt.asUintN(8 * size, value).toString(16)
    return Buffer.from(hex.padStart(2 * size, '0'), 'hex')
  }
  const bytes = Buffer.allocUnsafe(size)
  bytes.writeIntBE(Number(value), 0, size)
  return bytes
}

/** The reverse of `twosComplement`. No bytes are 0, as in a message of Protobuf with defaults. */
export function fromTwosComplement(bytes: Uint8Array): bigint {
  const { length } = bytes
  if (length === 0) return 0n
  if (length <= MAX_INT_BYTES) return BigInt(asBuffer(bytes).readIntBE(0, length))
  return BigInt.asIntN(8 * length, BigInt(`0x${asBuffer(bytes).toString('hex')}`))
}

/** Spells a number as Java's `Double.toString` does: `1.0`, `1.5E10`, `NaN`. */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return String(value)
  if (Object.is(value, -0)) return '-0.0'
  const size = Math.abs(value)
  // Unlike String, JSON.stringify leaves nothing in V8's old generation.
  if (size === 0 || (size >= 1e-3 && size < 1e7))
    return JSON.stringify(value) + (Number.isInteger(value) ? '.0' : '')
  const shortest = value.toExponential()
  return (shortest.includes('.') ? shortest : value.toExponential(1)).replace(/e\+?/, 'E')
}

function byteLength(value: bigint): number {
  const near = Number(value)
  for (let length = 1, limit = 128; length <= MAX_INT_BYTES; length++, limit *= 256)
    if (near >= -limit && near < limit) return length
  return ((value < 0n ? ~value : value).toString(2).length >> 3) + 1
}

/**
 * Reads digits with at most a minus before them and a point between them. Returns undefined for
 * other text.
 */
function parseShort(text: string): Decimal | undefined {
  const first = text.charCodeAt(0) === MINUS ? 1 : 0
  const last = text.length - 1
  let unscaled = 0
  let scale = 0
  for (let at = first; at <= last; at++) {
    const code = text.charCodeAt(at)
    if (code >= ZERO && code <= ZERO + 9) unscaled = unscaled * 10 + (code - ZERO)
    else if (code === POINT && scale === 0 && at < last) scale = last - at
    else return undefined
  }
  return first > last ? undefined : new Decimal(BigInt(first === 0 ? unscaled : -unscaled), scale)
}

function parseAny(text: string, maxDigits: number): Decimal | undefined {
  const match = NUMBER.exec(text)
  if (match === null) return undefined
  const [, sign, whole = '', fraction = '', exponent = '0'] = match
  const scale = fraction.length - Number(exponent)
  if (Math.max(whole.length + fraction.length, Math.abs(scale)) > maxDigits) return undefined
  return new Decimal(BigInt(sign + whole + fraction), scale)
}

function checkShift(digits: number): void {
  if (digits > MAX_SHIFT) throw new DecimalError(`A decimal with ${digits} digits is too long`)
}

function power(exponent: number): bigint {
  checkShift(exponent)
  return POWERS[exponent] ?? 10n ** BigInt(exponent)
}

/** The digits before the point. It is -1 for 0.05. */
function wholeDigits(value: Decimal): number {
  return value.precision - value.scale
}

function magnitude(value: bigint): bigint {
  return value < 0n ? -value : value
}

function unscaledAt({ unscaled, scale }: Decimal, wanted: number): bigint {
  return scale === wanted || unscaled === 0n ? unscaled : unscaled * power(wanted - scale)
}

function quotient(dividend: bigint, divisor: bigint, rounding: Rounding): bigint {
  const truncated = dividend / divisor
  const rest = dividend % divisor
  if (rest === 0n) return truncated
  const isNegative = dividend < 0n !== divisor < 0n
  const away = truncated + (isNegative ? -1n : 1n)
  switch (rounding) {
    case 'exact':
      throw new DecimalError('The result needs more digits after the point than its type has.')
    case 'half-up':
      return 2n * magnitude(rest) >= magnitude(divisor) ? away : truncated
    case 'half-down':
      return 2n * magnitude(rest) > magnitude(divisor) ? away : truncated
    case 'down':
      return truncated
    case 'floor':
      return isNegative ? away : truncated
    case 'ceiling':
      return isNegative ? truncated : away
  }
}
