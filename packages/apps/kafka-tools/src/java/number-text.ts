import { javaDouble } from '@samsa/values/decimal'
import { JavaError } from './java-error.ts'

/** `Long.parseLong`, without its limits. */
export function parseInteger(text: string): number {
  if (!/^[+-]?\d+$/.test(text))
    throw new JavaError('java.lang.NumberFormatException', `For input string: "${text}"`)
  return Number(text)
}

/**
 * `String.format("%.<digits>f")`: halves are rounded up, as Java rounds the decimal text of a
 * double.
 */
export function fixed(value: number, digits: number): string {
  if (!Number.isFinite(value)) return javaDouble(value)
  const [whole = '0', fraction = ''] = plain(value).replace('-', '').split('.')
  if (fraction.length <= digits)
    return `${value < 0 ? '-' : ''}${whole}${digits > 0 ? `.${fraction.padEnd(digits, '0')}` : ''}`
  let scaled = BigInt(whole + fraction.slice(0, digits))
  if (fraction.charCodeAt(digits) >= 53) scaled += 1n
  const text = scaled.toString().padStart(digits + 1, '0')
  const sign = value < 0 ? '-' : ''
  return digits === 0 ? sign + text : `${sign}${text.slice(0, -digits)}.${text.slice(-digits)}`
}

/** Without an exponent. */
function plain(value: number): string {
  const text = String(value)
  if (!text.includes('e')) return text
  const [digits = '', exponent = '0'] = text.replace('-', '').split('e')
  const [whole = '', fraction = ''] = digits.split('.')
  const at = whole.length + Number(exponent)
  const all = whole + fraction
  const moved =
    at <= 0
      ? `0.${'0'.repeat(-at)}${all}`
      : at >= all.length
        ? all.padEnd(at, '0')
        : `${all.slice(0, at)}.${all.slice(at)}`
  return value < 0 ? `-${moved}` : moved
}
