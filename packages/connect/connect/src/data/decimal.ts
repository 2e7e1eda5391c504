import { DataError } from './errors.ts'

/**
 * Bounds the powers of ten that a record can ask for. PostgreSQL's numbers have at most 131,072
 * digits.
 */
const MAX_SHIFT = 150_000
const MAX_EXACT_DIGITS = 15
const [MINUS, POINT, ZERO] = [0x2d, 0x2e, 0x30]

function powerOfTen(exponent: number): bigint {
  if (exponent > MAX_SHIFT) throw new DataError(`A decimal with ${exponent} digits is too long`)
  return 10n ** BigInt(exponent)
}

/** An exact decimal number: `unscaled / 10 ** scale`. */
export class Decimal {
  readonly unscaled: bigint
  readonly scale: number

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Reads `-1.50` or `15e-1`, and keeps the scale as written. Returns undefined for other text. */
  static tryParse(text: string): Decimal | undefined {
    const short = text.length <= MAX_EXACT_DIGITS ? shortDecimal(text) : undefined
    if (short !== undefined) return short
    const [, sign, whole = '', fraction = '', exponent = 0] =
      /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? []
    const scale = fraction.length - Number(exponent)
    const isMalformed = (whole === '' && fraction === '') || scale !== (scale | 0)
    if (isMalformed) return undefined
    return new Decimal(BigInt(sign + whole + fraction), scale)
  }

  /** Like `tryParse`, but throws DataError. */
  static parse(text: string): Decimal {
    const parsed = Decimal.tryParse(text)
    if (parsed === undefined) throw new DataError(`"${text}" is not a decimal number`)
    return parsed
  }

  /** Reads the unscaled number from big-endian two's complement. */
  static fromBytes(bytes: Uint8Array, scale: number): Decimal {
    if (bytes.length === 0) throw new DataError('A decimal needs at least one byte')
    const buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes)
    if (bytes.length <= 6) return new Decimal(BigInt(buffer.readIntBE(0, bytes.length)), scale)
    return new Decimal(
      BigInt.asIntN(bytes.length * 8, BigInt(`0x${buffer.toString('hex')}`)),
      scale,
    )
  }

  /** The unscaled number in big-endian two's complement, in as few bytes as possible. */
  toBytes(): Buffer {
    const { unscaled } = this
    const near = Number(unscaled)
    for (let length = 1, limit = 128; length <= 6; length++, limit *= 256) {
      if (near < -limit || near >= limit) continue
      const bytes = Buffer.allocUnsafe(length)
      bytes.writeIntBE(near, 0, length)
      return bytes
    }
    const length = ((unscaled < 0n ? ~unscaled : unscaled).toString(2).length >> 3) + 1
    const hex = BigInt.asUintN(length * 8, unscaled).toString(16)
    return Buffer.from(hex.padStart(length * 2, '0'), 'hex')
  }

  /** The same amount with another scale. Dropped digits round half away from zero. */
  withScale(scale: number): Decimal {
    if (scale === this.scale) return this
    if (scale > this.scale)
      return new Decimal(this.unscaled * powerOfTen(scale - this.scale), scale)
    const unit = powerOfTen(this.scale - scale)
    return new Decimal((this.unscaled + (this.unscaled < 0n ? -unit : unit) / 2n) / unit, scale)
  }

  /** Whether both are the same number, whatever their scales: 1.5 equals 1.50. */
  equals(other: Decimal): boolean {
    const scale = Math.max(this.scale, other.scale)
    return this.withScale(scale).unscaled === other.withScale(scale).unscaled
  }

  /** The part before the point: the fraction is cut off, not rounded. */
  toBigInt(): bigint {
    return this.scale <= 0 ? this.withScale(0).unscaled : this.unscaled / powerOfTen(this.scale)
  }

  /** The nearest double. Digits beyond the 15th may be lost. */
  toNumber(): number {
    return Number(`${this.unscaled}e${-this.scale}`)
  }

  /** All digits, without an exponent. */
  toPlainString(): string {
    if (this.scale <= 0) return String(this.toBigInt())
    if (this.scale > MAX_SHIFT)
      throw new DataError(`A decimal with ${this.scale} digits is too long`)
    const digits = this.#digits().padStart(this.scale + 1, '0')
    return `${this.unscaled < 0n ? '-' : ''}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`
  }

  /**
   * Text from which `parse` restores the scale. Like Java's BigDecimal, it has an exponent for a
   * negative scale or an amount below 1e-6.
   */
  toString(): string {
    if (this.scale >= 0 && this.scale <= 6) return this.toPlainString()
    const digits = this.#digits()
    const exponent = digits.length - 1 - this.scale
    if (this.scale >= 0 && exponent >= -6) return this.toPlainString()
    const mantissa = digits.length > 1 ? `${digits[0]}.${digits.slice(1)}` : digits
    return `${this.unscaled < 0n ? '-' : ''}${mantissa}E${exponent > 0 ? '+' : ''}${exponent}`
  }

  #digits(): string {
    return String(this.unscaled < 0n ? -this.unscaled : this.unscaled)
  }
}

/**
 * Reads digits with at most a minus before them and a point between them. Returns undefined for
 * other text.
 */
function shortDecimal(text: string): Decimal | undefined {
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
