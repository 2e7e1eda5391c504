import { SqlError } from '../../sql-error.ts'
import { comparator, isOrdered } from '../../types/compare.ts'
import type { Comparator } from '../../types/compare.ts'
import { printType } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { Row, Value } from '../../types/value.ts'

/** Throws a SqlError if the type has no order. */
export function orderOf(type: SqlType): Comparator {
  if (!isOrdered(type)) throw new SqlError(`Values of ${printType(type)} have no order.`)
  return comparator(type)
}

/** Finds the value that comes last (1) or first (-1), without NULLs. */
export function extreme(type: SqlType, sign: 1 | -1): (values: Row) => Value {
  const compare = orderOf(type)
  return (values) => {
    let best: Value = null
    for (const value of values) {
      if (value === null) continue
      if (best === null || compare(value, best) * sign > 0) best = value
    }
    return best
  }
}
