/** What happens to digits that are cut off. `exact` throws unless they are zeros. */
export type Rounding = 'exact' | 'half-up' | 'half-down' | 'down' | 'floor' | 'ceiling'

const NUMBER = /^([+-]?)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i
/** Bounds the work for a string such as `1e999999999`. The exact form of any double is shorter. */
const MAX_DIGITS = 2000
const POWERS = Array.from({ length: 80 }, (_, exponent) => 10n ** BigInt(exponent))

/** An exact number: `unscaled` divided by 10 to the power of `scale`, which is not negative. */
export class Decimal {
  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Reads a string such as `-1.50` or `3e2`, and keeps its scale. Throws if it is no number. */
  static parse(text: string): Decimal {
    const [, sign, whole = '', fraction = '', exponent = '0'] = NUMBER.exec(text) ?? []
    const digits = whole + fraction
    if (digits === '') throw new RangeError(`'${text}' is not a number.`)
    const scale = fraction.length - Number(exponent)
    if (Math.max(digits.length, Math.abs(scale)) > MAX_DIGITS)
      throw new RangeError(`A decimal can have at most ${MAX_DIGITS} digits.`)
    const unscaled = BigInt(sign === '-' ? `-${digits}` : digits)
    return scale < 0 ? new Decimal(unscaled * power(-scale), 0) : new Decimal(unscaled, scale)
  }

  /** Converts an integer exactly, and any other number by its shortest spelling: 0.1 is 0.1. */
  static of(value: number | bigint): Decimal {
    const isInteger = typeof value === 'bigint' || Number.isSafeInteger(value)
    return isInteger ? new Decimal(BigInt(value), 0) : Decimal.parse(String(value))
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
    const dividend = this.unscaled * power(scale + other.scale)
    return new Decimal(quotient(dividend, other.unscaled * power(this.scale), rounding), scale)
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
    const scale = Math.max(this.scale, other.scale)
    return Math.sign(Number(unscaledAt(this, scale) - unscaledAt(other, scale)))
  }

  /** Rounds or pads to `scale` digits after the point. -2 rounds to hundreds, with the scale 0. */
  rescale(scale: number, rounding: Rounding = 'half-up'): Decimal {
    if (scale === this.scale) return this
    if (scale > this.scale) return new Decimal(unscaledAt(this, scale), scale)
    const rounded = quotient(this.unscaled, power(this.scale - scale), rounding)
    return scale < 0 ? new Decimal(rounded * power(-scale), 0) : new Decimal(rounded, scale)
  }

  /** Returns it as a value of DECIMAL(precision, scale). Throws if it does not fit. */
  fit(type: { precision: number; scale: number }, rounding: Rounding = 'exact'): Decimal {
    const { precision, scale } = type
    const fitted = this.rescale(scale, rounding === 'exact' ? 'down' : rounding)
    const losesDigits = rounding === 'exact' && scale < this.scale && fitted.compare(this) !== 0
    if (losesDigits || magnitude(fitted.unscaled) >= power(precision))
      throw new RangeError(`${this.toString()} does not fit into DECIMAL(${precision}, ${scale}).`)
    return fitted
  }

  /** The digits before the point. */
  toBigInt(): bigint {
    return this.unscaled / power(this.scale)
  }

  /** The nearest double. */
  toNumber(): number {
    return Number(`${this.unscaled}e-${this.scale}`)
  }

  /** All digits, without an exponent, such as `-0.50`. */
  toString(): string {
    if (this.scale === 0) return this.unscaled.toString()
    const digits = String(magnitude(this.unscaled)).padStart(this.scale + 1, '0')
    const sign = this.unscaled < 0n ? '-' : ''
    return `${sign}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`
  }

  /** `JSON.stringify` writes a string, so that no reader loses digits. */
  toJSON(): string {
    return this.toString()
  }
}

function power(exponent: number): bigint {
  if (exponent > 4 * MAX_DIGITS) throw new RangeError(`10^${exponent} is too large for a decimal.`)
  return POWERS[exponent] ?? 10n ** BigInt(exponent)
}

function magnitude(value: bigint): bigint {
  return value < 0n ? -value : value
}

function unscaledAt(value: Decimal, scale: number): bigint {
  return scale === value.scale ? value.unscaled : value.unscaled * power(scale - value.scale)
}

function quotient(dividend: bigint, divisor: bigint, rounding: Rounding): bigint {
  const truncated = dividend / divisor
  const rest = dividend % divisor
  if (rest === 0n) return truncated
  const isNegative = dividend < 0n !== divisor < 0n
  const away = truncated + (isNegative ? -1n : 1n)
  switch (rounding) {
    case 'exact':
      throw new RangeError('The result needs more digits after the point than its type has.')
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
