// Counts, sums, averages and extremes.
import { Decimal } from '@samsa/values/decimal'
import { SqlError } from '../../sql-error.ts'
import { comparator, isOrdered } from '../../types/compare.ts'
import type { Comparator } from '../../types/compare.ts'
import { asDecimalType } from '../../types/convert.ts'
import { addLongs, subtractLongs } from '../../types/long.ts'
import { BIGINT, DOUBLE, printType } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Long, Row, Value } from '../../types/value.ts'
import type { AggregateFunction, Aggregation, CallSite, DoubleSum } from '../definition.ts'

interface Adder {
  readonly zero: Value
  add(this: void, left: Value, right: Value): Value
  subtract(this: void, left: Value, right: Value): Value
}

const NUMBER_TYPES = ['INTEGER', 'BIGINT', 'DECIMAL', 'DOUBLE']

/** A count has at most 19 digits, so a sum with as many more cannot overflow. */
function exactSumType(type: SqlType): SqlType {
  const { precision, scale } = asDecimalType(type)
  return { kind: 'DECIMAL', precision: precision + 19, scale }
}

function adder(type: SqlType): Adder {
  switch (type.kind) {
    case 'INTEGER':
      return {
        zero: 0,
        add: (left: number, right: number) => (left + right) | 0,
        subtract: (left: number, right: number) => (left - right) | 0,
      }
    case 'BIGINT':
      return { zero: 0, add: addLongs, subtract: subtractLongs }
    case 'DECIMAL':
      return {
        zero: new Decimal(0n, type.scale),
        add: (left: Decimal, right: Decimal) => left.add(right),
        subtract: (left: Decimal, right: Decimal) => left.subtract(right),
      }
    default:
      return {
        zero: 0,
        add: (left: number, right: number) => left + right,
        subtract: (left: number, right: number) => left - right,
      }
  }
}

const same = (state: Value) => state

const count = (): Aggregation => ({
  stateType: BIGINT,
  initial: 0,
  add: (total: number) => total + 1,
  subtract: (total: number) => total - 1,
  merge: addLongs,
  result: same,
})

const SUM_ALONE: DoubleSum = { get: (total: number) => total, set: (_state, total) => total }

const SUM_WITH_COUNT: DoubleSum = {
  get: ([total, rows]: [number, number]) => (rows === 0 ? undefined : total),
  set: ([, rows]: [number, number], total) => [total, rows],
}

function sum(type: SqlType): Aggregation {
  const { zero, add, subtract } = adder(type)
  const steps = { type, initial: zero, add, subtract, merge: add }
  if (type.kind === 'DOUBLE')
    return { ...steps, stateType: type, result: same, doubleSum: SUM_ALONE }
  if (type.kind !== 'DECIMAL') return { ...steps, stateType: type, result: same }
  // The state stays right while the sum is too large for its type, since it may shrink again.
  return { ...steps, stateType: exactSumType(type), result: (total: Decimal) => total.fit(type) }
}

function sumOfLists({ types: [list] }: CallSite): Aggregation {
  const { item } = list as SqlType & { kind: 'ARRAY' }
  const { add, subtract } = adder(item)
  const withAll = (step: Adder['add']) => (total: Value, items: Row) =>
    items.reduce<Value>((state, value) => (value === null ? state : step(state, value)), total)
  return { ...sum(item), add: withAll(add), subtract: withAll(subtract) }
}

/** The sum is exact for BIGINT and DECIMAL, so that taking a large value out leaves no error. */
function average({ types: [type = DOUBLE] }: CallSite): Aggregation {
  type State = [sum: Value, count: number]
  const isExact = type.kind === 'BIGINT' || type.kind === 'DECIMAL'
  const sumType = isExact ? exactSumType(type) : DOUBLE
  const { zero, add, subtract } = adder(sumType)
  const term = type.kind === 'BIGINT' ? (value: Value) => Decimal.of(value as Long) : same
  const fields = [
    { name: 'SUM', type: sumType },
    { name: 'COUNT', type: BIGINT },
  ]
  return {
    stateType: { kind: 'STRUCT', fields },
    initial: [zero, 0],
    ...(type.kind === 'DOUBLE' && { doubleSum: SUM_WITH_COUNT }),
    add: ([total, rows]: State, value: Value) => [add(total, term(value)), rows + 1],
    subtract: ([total, rows]: State, value: Value) =>
      rows === 1 ? [zero, 0] : [subtract(total, term(value)), rows - 1],
    merge: (left: State, right: State) => [add(left[0], right[0]), left[1] + right[1]],
    result: ([total, rows]: State) =>
      rows === 0 ? 0 : (isExact ? (total as Decimal).toNumber() : (total as number)) / rows,
  }
}

/** Throws a SqlError for a type without an order. */
export function orderOf(type: SqlType): Comparator {
  if (isOrdered(type)) return comparator(type)
  throw new SqlError(`${printType(type)} has no order, because maps have none.`)
}

function extreme(type: SqlType, direction: 1 | -1): Aggregation {
  const compare = orderOf(type)
  const add = (best: Value, value: Value) =>
    best === null || direction * compare(value, best) > 0 ? value : best
  const merge = (left: Value, right: Value) => (right === null ? left : add(left, right))
  const kept = direction < 0 ? 'least' : 'greatest'
  return { stateType: type, initial: null, add, merge, result: same, extreme: kept }
}

function forNumbers(signature: (type: string) => string, create: (site: CallSite) => Aggregation) {
  return Object.fromEntries(NUMBER_TYPES.map((type) => [signature(type), create]))
}

export const TOTALS: readonly AggregateFunction[] = [
  {
    kind: 'AGGREGATE',
    name: 'COUNT',
    description: 'The number of values that are not NULL. COUNT(*) is the number of rows.',
    signatures: { '() -> BIGINT': count, '(value ANY) -> BIGINT': count },
  },
  {
    kind: 'AGGREGATE',
    name: 'SUM',
    description: 'The sum of the values, in their own type. It is 0 if all are NULL.',
    signatures: forNumbers(
      (type) => `(value ${type}) -> ${type}`,
      ({ types }) => sum(types[0]!),
    ),
  },
  {
    kind: 'AGGREGATE',
    name: 'SUM_LIST',
    description: 'The sum of the items of all arrays, in the type of the items.',
    signatures: forNumbers((type) => `(values ARRAY<${type}>) -> ${type}`, sumOfLists),
  },
  {
    kind: 'AGGREGATE',
    name: 'AVG',
    description: 'The mean of the values that are not NULL. It is 0 if there are none.',
    signatures: forNumbers((type) => `(value ${type}) -> DOUBLE`, average),
  },
  {
    kind: 'AGGREGATE',
    name: 'MIN',
    description: 'The least value that is not NULL.',
    signatures: { '(value T) -> T': ({ types }) => extreme(types[0]!, -1) },
  },
  {
    kind: 'AGGREGATE',
    name: 'MAX',
    description: 'The greatest value that is not NULL.',
    signatures: { '(value T) -> T': ({ types }) => extreme(types[0]!, 1) },
  },
]
