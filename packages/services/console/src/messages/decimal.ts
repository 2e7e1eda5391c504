const TEXT = /^([-+]?\d+)(?:\.(\d+))?(?:e([-+]?\d+))?$/i
/** Within these, an operation takes microseconds. */
const MAX_DIGITS = 1000
const MAX_SCALE = 1000
/** The digits that a quotient gets beyond those of its dividend, as in IEEE 754's decimal128. */
const QUOTIENT_DIGITS = 34

/** `unscaled` × 10^-`scale`. Only a division rounds. */
export class Decimal {
  readonly #unscaled: bigint
  readonly #scale: number

  constructor(unscaled: bigint, scale: number) {
    if (Math.abs(scale) > MAX_SCALE) throw new RangeError('The decimal has too many digits')
    this.#unscaled = unscaled
    this.#scale = scale
  }

  /** Undefined if the text is no number, or a huge one. */
  static parse(text: string): Decimal | undefined {
    const match = text.length <= MAX_DIGITS ? TEXT.exec(text) : null
    if (match === null) return undefined
    const [, whole = '', fraction = '', exponent = '0'] = match
    const scale = fraction.length - Number(exponent)
    return Math.abs(scale) > MAX_SCALE ? undefined : new Decimal(BigInt(whole + fraction), scale)
  }

  /** A double counts as the digits with which it is written: 0.1 is a tenth. Throws a RangeError. */
  static from(value: unknown): Decimal {
    if (value instanceof Decimal) return value
    const decimal = Decimal.parse(String(value))
    if (decimal === undefined) throw new RangeError(`${String(value).slice(0, 40)} is no decimal`)
    return decimal
  }

  /** -1, 0 or 1. */
  compare(other: Decimal): number {
    const [left, right] = this.#aligned(other)
    return Number(left > right) - Number(left < right)
  }

  plus(other: Decimal): Decimal {
    const [left, right, scale] = this.#aligned(other)
    return new Decimal(left + right, scale)
  }

  negated(): Decimal {
    return new Decimal(-this.#unscaled, this.#scale)
  }

  times(other: Decimal): Decimal {
    return new Decimal(this.#unscaled * other.#unscaled, this.#scale + other.#scale)
  }

  dividedBy(other: Decimal): Decimal {
    const extra = QUOTIENT_DIGITS + String(other.#unscaled).length
    const quotient = (this.#unscaled * 10n ** BigInt(extra)) / other.#unscaled
    return new Decimal(quotient, this.#scale - other.#scale + extra)
  }

  remainder(other: Decimal): Decimal {
    const [left, right, scale] = this.#aligned(other)
    return new Decimal(left % right, scale)
  }

  /** Without its fraction. */
  toBigInt(): bigint {
    const [unscaled, one] = this.#aligned(new Decimal(1n, 0))
    return unscaled / one
  }

  toString(): string {
    if (this.#scale <= 0) return String(this.toBigInt())
    const digits = String(this.#unscaled)
      .replace('-', '')
      .padStart(this.#scale + 1, '0')
    const sign = this.#unscaled < 0n ? '-' : ''
    return `${sign}${digits.slice(0, -this.#scale)}.${digits.slice(-this.#scale)}`
  }

  #aligned(other: Decimal): [left: bigint, right: bigint, scale: number] {
    const scale = Math.max(this.#scale, other.#scale)
    const widen = (decimal: Decimal): bigint =>
      decimal.#unscaled * 10n ** BigInt(scale - decimal.#scale)
    return [widen(this), widen(other), scale]
  }
}
