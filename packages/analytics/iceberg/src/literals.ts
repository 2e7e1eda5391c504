// The binary form of single values, in which manifests hold bounds (Iceberg specification, appendix
// D).
import { fromTwosComplement, twosComplement } from '@samsa/values/decimal'
import type { Literal } from './types.ts'

/** Iceberg's default, `truncate(16)`. */
const BOUND_LENGTH = 16

export function literalBytes(type: string, value: Literal): Buffer {
  if (typeof value === 'string' || value instanceof Uint8Array) return Buffer.from(value)
  if (typeof value === 'boolean') return Buffer.of(Number(value))
  if (type.startsWith('decimal')) return twosComplement(BigInt(value))
  const bytes = Buffer.alloc(['int', 'date', 'float'].includes(type) ? 4 : 8)
  if (type === 'float') bytes.writeFloatLE(Number(value))
  else if (type === 'double') bytes.writeDoubleLE(Number(value))
  else if (bytes.length === 4) bytes.writeInt32LE(Number(value))
  else bytes.writeBigInt64LE(BigInt(value))
  return bytes
}

/**
 * The length decides between 32 and 64 bits, because a column may have been widened since the value
 * was written.
 */
export function decodeLiteral(type: string, value: Uint8Array): Literal {
  const bytes = Buffer.from(value)
  if (type === 'string') return bytes.toString()
  if (type === 'boolean') return bytes[0] !== 0
  if (type === 'float' || type === 'double')
    return bytes.length === 4 ? bytes.readFloatLE() : bytes.readDoubleLE()
  if (type.startsWith('decimal')) return fromTwosComplement(bytes)
  if (type === 'int' || type === 'date') return bytes.readInt32LE()
  if (type === 'long' || type.startsWith('time'))
    return bytes.length === 4 ? BigInt(bytes.readInt32LE()) : bytes.readBigInt64LE()
  return bytes
}

/** Strings are ordered by their UTF-8 bytes. */
export function compareLiterals(left: Literal, right: Literal): number {
  if (typeof left === 'string' && typeof right === 'string') return compareCodePoints(left, right)
  if (left instanceof Uint8Array && right instanceof Uint8Array) return Buffer.compare(left, right)
  // Both are numbers, bigints or booleans.
  const [a, b] = [left as number, right as number]
  return a < b ? -1 : a > b ? 1 : 0
}

/** Code points have the order of their UTF-8 bytes. The code units that `<` compares do not. */
function compareCodePoints(left: string, right: string): number {
  let at = 0
  while (at < left.length && left.charCodeAt(at) === right.charCodeAt(at)) at++
  return Math.sign((left.codePointAt(at) ?? -1) - (right.codePointAt(at) ?? -1))
}

/** A short value that is not above `value`. */
export function lowerBound(type: string, value: Literal): Buffer {
  if (typeof value === 'string') return Buffer.from(prefixOf(value, BOUND_LENGTH))
  return literalBytes(type, value).subarray(0, type === 'binary' ? BOUND_LENGTH : undefined)
}

/**
 * A short value that is not below `value`: its beginning, with the last element raised. Undefined
 * if there is none.
 */
export function upperBound(type: string, value: Literal): Buffer | undefined {
  const lower = lowerBound(type, value)
  if (lower.length === literalBytes(type, value).length) return lower
  const isText = typeof value === 'string'
  const elements = isText
    ? Array.from(lower.toString(), (character) => character.codePointAt(0) ?? 0)
    : [...lower]
  const at = elements.findLastIndex((element) => element < (isText ? 0x10_ffff : 0xff))
  const last = elements[at]
  if (last === undefined) return undefined
  const raised = [...elements.slice(0, at), last === 0xd7ff ? 0xe000 : last + 1]
  return isText ? Buffer.from(String.fromCodePoint(...raised)) : Buffer.from(raised)
}

export function prefixOf(text: string, codePoints: number): string {
  if (text.length <= codePoints) return text
  return Array.from(text.slice(0, 2 * codePoints))
    .slice(0, codePoints)
    .join('')
}
