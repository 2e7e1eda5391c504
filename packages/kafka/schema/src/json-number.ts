import type { JsonNumber } from '@samsa/values/json'

/** Decides in decimal arithmetic, where 0.3 is a multiple of 0.1. */
export function isMultipleOf(number: JsonNumber, divisor: JsonNumber): boolean {
  const own = toDecimal(number)
  const other = toDecimal(divisor)
  const shift = other.scale - own.scale
  const power = 10n ** BigInt(Math.abs(shift))
  const [left, right] = [BigInt(own.digits), BigInt(other.digits)]
  return right !== 0n && (shift >= 0 ? (left * power) % right : left % (right * power)) === 0n
}

/** The absolute value is `digits` × 10^-`scale`. */
function toDecimal({ text }: JsonNumber): { digits: string; scale: number } {
  const [mantissa = '', exponent = '0'] = text.replace(/^-/, '').split(/e/i)
  const [whole = '', fraction = ''] = mantissa.split('.')
  return {
    digits: (whole + fraction).replace(/^0+(?=\d)/, ''),
    scale: fraction.length - Number(exponent),
  }
}

/** Spells a number as Java's `Double.toString` does. Canonical Avro texts use this spelling. */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`
  if (Object.is(value, -0)) return '-0.0'
  const size = Math.abs(value)
  const hasNoExponent = size === 0 || (size >= 1e-3 && size < 1e7)
  const text = hasNoExponent ? String(value) : value.toExponential().replace(/e\+?/, 'E')
  return text.includes('.') ? text : text.replace(/E|$/, '.0$&')
}

/**
 * Spells a number as Java's `BigDecimal.toString` does. Canonical JSON Schema texts use this
 * spelling.
 */
export function javaDecimal(number: JsonNumber): string {
  const { digits, scale } = toDecimal(number)
  const sign = number.text.startsWith('-') && digits !== '0' ? '-' : ''
  const exponent = digits.length - 1 - scale
  if (scale === 0) return sign + digits
  if (scale < 0 || exponent < -6)
    return `${sign}${digits.replace(/^\d(?=\d)/, '$&.')}E${exponent > 0 ? '+' : ''}${exponent}`
  const padded = digits.padStart(scale + 1, '0')
  return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`
}
