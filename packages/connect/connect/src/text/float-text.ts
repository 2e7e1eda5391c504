import { javaDouble } from '@samsa/values/decimal'

/** Spells a floating-point number as Java 17 does: `3.0`, `0.1`, `1.0E10`. */
export function floatText(type: 'float32' | 'float64', given: number): string {
  const value = type === 'float32' ? Math.fround(given) : given
  const precision = type === 'float32' ? 24 : 53
  const size = Math.abs(value)
  if (size >= 2 ** precision && size < 2 ** 63)
    return `${value < 0 ? '-' : ''}${largeText(BigInt(size), precision)}`
  return javaDouble(type === 'float32' ? shortestFloat(value) : value)
}

/** The number with the fewest digits that rounds to this float32. */
function shortestFloat(value: number): number {
  if (value === 0) return value
  for (let digits = 2; digits <= 9; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}

/**
 * Of a large whole number Java 17 drops only the digits below a quarter of the distance to the next
 * float.
 */
function largeText(whole: bigint, precision: number): string {
  const spareBits = Math.max(0, whole.toString(2).length - precision - 2)
  const unit = 10n ** BigInt(String(2 ** spareBits).length - 1)
  const digits = String(((whole + unit / 2n) / unit) * unit)
  return `${digits[0]}.${digits.slice(1).replace(/0+$/, '') || '0'}E${digits.length - 1}`
}
