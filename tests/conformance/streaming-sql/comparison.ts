// Compares as ksqlDB's runner does: a DOUBLE within a millionth, and any other number with all its
// digits and its scale. An object must have as many members, whose names may be in upper case.
import { Digits } from './cases.ts'
import type { Spec } from './cases.ts'
import type { Actual } from './records.ts'

const TOLERANCE = 1e-6

/** `isExact` is false for cases that ask to compare the fractions of JSON as doubles. */
export function matches(actual: Actual | undefined, expected: Spec, isExact: boolean): boolean {
  if (expected instanceof Digits) return matchesNumber(actual, expected, isExact)
  if (typeof expected === 'string' && actual instanceof Digits)
    return /^-?\d+\.\d+$/.test(expected) && matchesNumber(actual, new Digits(expected), true)
  if (Buffer.isBuffer(actual)) return actual.toString('base64') === expected
  if (typeof expected !== 'object' || expected === null) return (actual ?? null) === expected
  if (Array.isArray(expected))
    return (
      Array.isArray(actual) &&
      actual.length === expected.length &&
      expected.every((item, index) => matches(actual[index], item, isExact))
    )
  const members = Object.entries(expected)
  return (
    actual instanceof Map &&
    actual.size === members.length &&
    members.every(([name, member]) =>
      matches(actual.get(name) ?? actual.get(name.toUpperCase()), member, isExact),
    )
  )
}

function matchesNumber(actual: Actual | undefined, expected: Digits, isExact: boolean): boolean {
  if (typeof actual === 'number') return Math.abs(actual - Number(expected.text)) < TOLERANCE
  if (!(actual instanceof Digits)) return false
  const [own, other] = [toDecimal(actual), toDecimal(expected)]
  if (!isExact && !isWhole(actual)) return matchesNumber(Number(actual.text), expected, isExact)
  const ignoresScale = isWhole(actual) || (isWhole(expected) && own.scale <= 0)
  const scale = Math.max(own.scale, other.scale)
  const scaled = (one: typeof own) => one.unscaled * 10n ** BigInt(scale - one.scale)
  return scaled(own) === scaled(other) && (ignoresScale || own.scale === other.scale)
}

const isWhole = ({ text }: Digits): boolean => /^-?\d+$/.test(text)

function toDecimal({ text }: Digits): { unscaled: bigint; scale: number } {
  const [mantissa = '', exponent = '0'] = text.split(/e/i)
  const [whole = '', fraction = ''] = mantissa.split('.')
  return { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) }
}

export function printActual(actual: Actual): string {
  if (actual instanceof Digits) return actual.text
  if (Buffer.isBuffer(actual)) return `"${actual.toString('base64')}"`
  if (Array.isArray(actual)) return `[${actual.map(printActual).join()}]`
  if (!(actual instanceof Map))
    return typeof actual === 'string' ? JSON.stringify(actual) : String(actual)
  const members = Array.from(
    actual,
    ([name, item]) => `${JSON.stringify(name)}:${printActual(item)}`,
  )
  return `{${members.join()}}`
}
