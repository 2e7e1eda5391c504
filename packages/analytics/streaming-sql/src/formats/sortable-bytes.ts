// Bytes that have the order of their values, for the keys of a store. No value's bytes begin with
// those of another. They are stored, so they must never change, also when a type is widened.
import type { Decimal } from '@samsa/values/decimal'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'

const END = 0
const NULL = 1
const PRESENT = 2
const double = Buffer.alloc(8)

/** The order is that of `comparator`, and the type must have one. The first byte is below 0xff. */
export function sortableBytes(type: SqlType, value: Value): Buffer {
  const bytes: number[] = []
  write(bytes, type, value)
  return Buffer.from(bytes)
}

function write(bytes: number[], type: SqlType, value: Value): void {
  bytes.push(value === null ? NULL : PRESENT)
  if (value === null) return
  switch (type.kind) {
    case 'DECIMAL':
      return writeInteger(bytes, (value as Decimal).fit(type).unscaled)
    case 'STRING':
      for (const unit of (value as string).split('')) writeUnit(bytes, unit.charCodeAt(0))
      break
    case 'BYTES':
      for (const byte of value as Buffer) writeUnit(bytes, byte ^ 0x80)
      break
    case 'ARRAY':
      for (const item of value as Row) write(bytes, type.item, item)
      break
    case 'STRUCT': {
      const length = 1 + (value as Row).findLastIndex((item) => item !== null)
      for (const [at, field] of type.fields.slice(0, length).entries())
        write(bytes, field.type, (value as Row)[at] ?? null)
      break
    }
    default:
      // The nearest double, and what that lacks.
      writeDouble(bytes, Number(value))
      return writeInteger(bytes, typeof value === 'bigint' ? value - BigInt(Number(value)) : 0n)
  }
  bytes.push(END)
}

/** A number of up to 16 bits, which sorts after END. */
function writeUnit(bytes: number[], unit: number): void {
  if (unit < 0xfe) bytes.push(unit + 1)
  else bytes.push(0xff, unit >> 8, unit & 0xff)
}

/** The signed number of bytes, and then the two's complement. */
function writeInteger(bytes: number[], value: bigint): void {
  const digits: number[] = []
  for (let rest = value; rest !== 0n && rest !== -1n; rest >>= 8n) digits.push(Number(rest & 0xffn))
  const size = value < 0n ? 0x7fff - digits.length : 0x8000 + digits.length
  bytes.push(size >> 8, size & 0xff, ...digits.reverse())
}

/** Adding 0 turns -0 into 0. */
function writeDouble(bytes: number[], value: number): void {
  if (Number.isNaN(value)) double.fill(0xff)
  else double.writeDoubleBE(value + 0)
  for (const [at, byte] of double.entries())
    bytes.push(value < 0 ? byte ^ 0xff : byte | (at === 0 ? 0x80 : 0))
}
