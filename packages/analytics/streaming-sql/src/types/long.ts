// Arithmetic on BIGINT. It stays with numbers while they are exact, and wraps at 64 bits.
// `+ 0` turns -0 into 0.
import { toLong } from './value.ts'
import type { Long } from './value.ts'

export function addLongs(left: Long, right: Long): Long {
  if (typeof left === 'number' && typeof right === 'number') {
    const sum = left + right
    if (Number.isSafeInteger(sum)) return sum
  }
  return toLong(BigInt(left) + BigInt(right))
}

export function subtractLongs(left: Long, right: Long): Long {
  return addLongs(left, -right)
}

export function multiplyLongs(left: Long, right: Long): Long {
  if (typeof left === 'number' && typeof right === 'number') {
    const product = left * right
    if (Number.isSafeInteger(product)) return product + 0
  }
  return toLong(BigInt(left) * BigInt(right))
}

/** Rounds towards zero. */
export function divideLongs(left: Long, right: Long): Long {
  if (right === 0) throw new RangeError('Division by zero')
  if (typeof left === 'number' && typeof right === 'number') return Math.trunc(left / right) + 0
  return toLong(BigInt(left) / BigInt(right))
}

/** The result has the sign of `left`. */
export function remainderOfLongs(left: Long, right: Long): Long {
  if (right === 0) throw new RangeError('Division by zero')
  if (typeof left === 'number' && typeof right === 'number') return (left % right) + 0
  return toLong(BigInt(left) % BigInt(right))
}
