import type { Decimal } from '@samsa/values/decimal'

/**
 * A value while a query runs. It is never changed, and only has a meaning with its type:
 *
 * | type | value |
 * |---|---|
 * | BOOLEAN, STRING, BYTES | boolean, string, Buffer |
 * | INTEGER, DOUBLE | number |
 * | BIGINT | `Long` |
 * | DECIMAL | `Decimal`, with the scale of the type |
 * | DATE; TIME; TIMESTAMP | days since 1970; milliseconds since midnight; since 1970, in UTC |
 * | ARRAY, MAP | array, Map |
 * | STRUCT | an array with the fields in the order of the type |
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Buffer
  | Decimal
  | readonly Value[]
  | ReadonlyMap<Value, Value>

/** The values of some columns, in their order. */
export type Row = readonly Value[]

/** A BIGINT is a number if that is a safe integer, and only otherwise a bigint. So `===` works. */
export type Long = number | bigint

/** Returns the lowest 64 bits as a signed `Long`. */
export function toLong(value: bigint): Long {
  const wrapped = BigInt.asIntN(64, value)
  const number = Number(wrapped)
  return Number.isSafeInteger(number) ? number : wrapped
}
