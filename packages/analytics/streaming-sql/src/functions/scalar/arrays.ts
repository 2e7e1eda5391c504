import { equality, identity } from '../../types/compare.ts'
import { textPrinter } from '../../types/text.ts'
import { toLong } from '../../types/value.ts'
import type { Long, Row, Value } from '../../types/value.ts'
import type { ScalarFunction, Specialized } from '../definition.ts'
import { extreme, orderOf } from './order.ts'
import { byItemType, checkItemCount, scalar } from './scalar.ts'
import { join } from './strings.ts'

/** Keeps the first of equal items. */
function distinct(items: Row, identify: (value: Value) => Value): Row {
  const seen = new Set<Value>()
  return items.filter((item) => seen.size < seen.add(identify(item)).size)
}

/** The distinct items on the left that are also on the right, or those that are not. */
function distinctIf(isOnRight: boolean): Specialized {
  return byItemType((type) => {
    const identify = identity(type)
    return (left: Row, right: Row) => {
      const others = new Set(right.map(identify))
      return distinct(left, identify).filter((item) => others.has(identify(item)) === isOnRight)
    }
  })
}

function concat(left: Row | null, right: Row | null): Row | null {
  if (left === null || right === null) return left ?? right
  checkItemCount(left.length + right.length)
  return [...left, ...right]
}

const sort = byItemType((type) => {
  const compare = orderOf(type)
  return (items: Row, direction = 'ASC') => {
    if (!/^(ASC|DESC)(ENDING)?$/i.test(direction)) return null
    const sign = /^A/i.test(direction) ? 1 : -1
    const present = items.filter((item) => item !== null)
    return [
      ...present.sort((a, b) => sign * compare(a, b)),
      ...items.filter((item) => item === null),
    ]
  }
})

const joinItems = byItemType((type) => {
  const print = textPrinter(type)
  return (items: Row, delimiter: string | null = ',') =>
    join(
      delimiter ?? '',
      items.map((item) => (item === null ? 'null' : print(item))),
    )
})

function slice(items: Row, from: number | null, to: number | null): Row | null {
  const [start, end] = [(from ?? 1) - 1, to ?? items.length]
  const isWithin = start >= 0 && start <= end && end <= items.length
  return isWithin ? items.slice(start, end) : null
}

function series(start: Long, end: Long, step = start < end ? 1 : -1): Long[] {
  const [first, distance] = [BigInt(start), BigInt(end) - BigInt(start)]
  if (step === 0 || Number(distance) * step < 0)
    throw new RangeError('The step must lead from the start to the end.')
  const length = Number(distance / BigInt(step)) + 1
  checkItemCount(length)
  if (typeof start === 'number' && typeof end === 'number')
    return Array.from({ length }, (_item, index) => start + index * step)
  return Array.from({ length }, (_item, index) => toLong(first + BigInt(index * step)))
}

export const ARRAY_FUNCTIONS: readonly ScalarFunction[] = [
  scalar('ARRAY_LENGTH', 'The number of items.', {
    '(items ARRAY<T>) -> INT': (items: Row) => items.length,
  }),
  scalar('ARRAY_CONTAINS', 'Whether an item equals the value. NULL equals NULL here.', {
    '(items ARRAY<T>?, value T?) -> BOOLEAN': byItemType((type) => {
      const equals = equality(type)
      return (items: Row | null, value: Value) =>
        items?.some((item) => equals(item, value)) ?? false
    }),
  }),
  scalar('ARRAY_REMOVE', 'The items that differ from the value. NULL equals NULL here.', {
    '(items ARRAY<T>, value T?) -> ARRAY<T>': byItemType((type) => {
      const equals = equality(type)
      return (items: Row, value: Value) => items.filter((item) => !equals(item, value))
    }),
  }),
  scalar('ARRAY_CONCAT', 'The items of both arrays. It is NULL only if both are.', {
    '(left ARRAY<T>?, right ARRAY<T>?) -> ARRAY<T>': concat,
  }),
  scalar('ARRAY_DISTINCT', 'Each item once, in the order in which they first occur.', {
    '(items ARRAY<T>) -> ARRAY<T>': byItemType((type) => {
      const identify = identity(type)
      return (items: Row) => distinct(items, identify)
    }),
  }),
  scalar('ARRAY_UNION', 'The distinct items that are in either array.', {
    '(left ARRAY<T>, right ARRAY<T>) -> ARRAY<T>': byItemType((type) => {
      const identify = identity(type)
      return (left: Row, right: Row) => distinct([...left, ...right], identify)
    }),
  }),
  scalar('ARRAY_INTERSECT', 'The distinct items that are in both arrays.', {
    '(left ARRAY<T>, right ARRAY<T>) -> ARRAY<T>': distinctIf(true),
  }),
  scalar('ARRAY_EXCEPT', 'The distinct items that are only in the first array.', {
    '(left ARRAY<T>, right ARRAY<T>) -> ARRAY<T>': distinctIf(false),
  }),
  scalar('ARRAY_MAX', 'The largest item that is not NULL.', {
    '(items ARRAY<T>) -> T': byItemType((type) => extreme(type, 1)),
  }),
  scalar('ARRAY_MIN', 'The smallest item that is not NULL.', {
    '(items ARRAY<T>) -> T': byItemType((type) => extreme(type, -1)),
  }),
  scalar('ARRAY_SORT', "Sorts in the direction 'ASC' (the default) or 'DESC'. NULLs come last.", {
    '(items ARRAY<T>) -> ARRAY<T>': sort,
    '(items ARRAY<T>, direction STRING) -> ARRAY<T>': sort,
  }),
  scalar(
    'ARRAY_JOIN',
    'Joins the items with commas, or with a delimiter. NULL is written as null.',
    {
      '(items ARRAY<T>) -> STRING': joinItems,
      '(items ARRAY<T>, delimiter STRING?) -> STRING': joinItems,
    },
  ),
  scalar(
    'SLICE',
    'The items from one position to another, both included and from 1. It is NULL if they are outside the array.',
    { '(items ARRAY<T>, first INT?, last INT?) -> ARRAY<T>': slice },
  ),
  scalar('GENERATE_SERIES', 'The numbers from a start to an end, both included.', {
    '(start INT, end INT) -> ARRAY<INT>': series,
    '(start BIGINT, end BIGINT) -> ARRAY<BIGINT>': series,
    '(start INT, end INT, step INT) -> ARRAY<INT>': series,
    '(start BIGINT, end BIGINT, step INT) -> ARRAY<BIGINT>': series,
  }),
]
