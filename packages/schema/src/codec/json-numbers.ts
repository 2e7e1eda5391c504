// Writes the most common numbers as `JSON.stringify` does, without a string.
import { byteOf } from './json-layout.ts'

/** Returns the position after the number. It needs room for 20 bytes, and may change those behind the number. */
type Put = (view: DataView, at: number, value: number) => number

const MINUS = byteOf('-')
const POINT = byteOf('.')
/** Numbers with up to 15 digits have no other spelling that is as short. */
const MAX_INTEGER = 1e15
/** Its hundredths fit into 31 bits. */
const MAX_AMOUNT = 2e7
const BILLION = 1e9
/** The digits of 000 to 999 as little-endian words. */
const TRIPLES = Int32Array.from(
  { length: 1000 },
  (_, number) => 0x30_30_30 + Math.floor(number / 100) + ((Math.floor(number / 10) % 10) << 8) + ((number % 10) << 16),
)

/** Integers and amounts with two decimals. Returns -1 for other numbers. */
export const putNumber: Put = (view, at, value) => {
  if (value < 0) view.setUint8(at++, MINUS)
  const amount = Math.abs(value)
  if (amount < MAX_AMOUNT) {
    const hundredths = (amount * 100 + 0.5) | 0
    if (hundredths / 100 !== amount) return -1
    const whole = (hundredths / 100) | 0
    const fraction = hundredths - 100 * whole
    at = putInteger(view, at, whole)
    view.setInt32(at, (TRIPLES[fraction]! & ~0xff) | POINT, true)
    return fraction === 0 ? at : fraction % 10 === 0 ? at + 2 : at + 3
  }
  if (!(amount < MAX_INTEGER && Number.isInteger(amount))) return -1
  return amount < BILLION ? putInteger(view, at, amount | 0) : putLargeInteger(view, at, amount)
}

const putLargeInteger: Put = (view, at, value) => {
  const billions = (value / BILLION) | 0
  const rest = (value - billions * BILLION) | 0
  return putTriple(view, putTriple(view, putTriple(view, putInteger(view, at, billions), (rest / 1e6) | 0), (rest / 1000) | 0), rest)
}

/** Below a billion. */
const putInteger: Put = (view, at, value) => {
  const leading = value < 1000 ? value : value < 1e6 ? (value / 1000) | 0 : (value / 1e6) | 0
  const zeros = leading < 10 ? 2 : leading < 100 ? 1 : 0
  view.setInt32(at, TRIPLES[leading]! >> (8 * zeros), true)
  at += 3 - zeros
  if (value >= 1e6) at = putTriple(view, at, (value / 1000) | 0)
  return value < 1000 ? at : putTriple(view, at, value)
}

/** The last three digits. */
const putTriple: Put = (view, at, value) => {
  view.setInt32(at, TRIPLES[value % 1000]!, true)
  return at + 3
}
