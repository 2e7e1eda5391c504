// A table subtracts the rows that leave a group. From a rounded sum of doubles, that would leave
// their rounding errors behind, and NaN for an infinite value. So the exact sum is stored too.
import type { DoubleSum } from '../functions/definition.ts'
import { DOUBLE } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'

/**
 * The counts of infinite values, of which NaN is both; the multiples of `HUGE`; and doubles that add
 * up to the rest without rounding, the smallest first (Shewchuk, "Adaptive Precision Floating-Point
 * Arithmetic", section 2.4).
 */
type ExactSum = readonly [positive: number, negative: number, huge: number, ...number[]]

export const EXACT_SUM: SqlType = { kind: 'ARRAY', item: DOUBLE }

/** Millions of smaller values can be added without an overflow. */
const HUGE = 2 ** 1000
const ZERO: ExactSum = [0, 0, 0]

/** With a `sign` of -1 it takes the value out. */
function include(sum: ExactSum, value: number, sign: 1 | -1): ExactSum {
  const [positive, negative, huge, ...parts] = sum
  if (!Number.isFinite(value))
    return [positive + (value < 0 ? 0 : sign), negative + (value > 0 ? 0 : sign), huge, ...parts]
  const errors: number[] = []
  let total = sign * (value % HUGE)
  for (const part of parts) {
    const next = total + part
    const error = Math.abs(total) > Math.abs(part) ? part - (next - total) : total - (next - part)
    if (error !== 0) errors.push(error)
    total = next
  }
  return [positive, negative, huge + sign * Math.trunc(value / HUGE), ...errors, total]
}

function rounded([positive, negative, huge, ...parts]: ExactSum): number {
  const infinite = (positive > 0 ? Infinity : 0) - (negative > 0 ? Infinity : 0)
  return infinite === 0 ? parts.reduce((sum, part) => sum + part, 0) + huge * HUGE : infinite
}

/** Adds a row to a state, or subtracts it. */
type Update = (key: unknown, row: Row, state: Row) => Row

/**
 * `sums` has an entry for each aggregate. The exact sums follow the states of all, where earlier
 * releases neither read nor write them. A state without them starts from its rounded sums.
 */
export function withExactSums(
  update: Update,
  sign: 1 | -1,
  sums: readonly (DoubleSum | undefined)[],
): Update {
  if (sums.every((sum) => sum === undefined)) return update
  return (key, row, state) => {
    // From sums of 0, an update gives the row's own values.
    const zeroed = sums.map((sum, index) => {
      const before = state[index] ?? null
      return sum === undefined ? before : sum.set(before, 0)
    })
    const next: Value[] = [...update(key, row, zeroed)]
    for (const [index, sum] of sums.entries()) {
      if (sum === undefined) continue
      const [before = null, after = null] = [state[index], next[index]]
      const stored = state[next.length] as ExactSum | null | undefined
      const earlier = stored ?? include(ZERO, sum.get(before) ?? 0, 1)
      const change = sum.get(after)
      const exact = change === undefined ? ZERO : include(earlier, sign * change, sign)
      next[index] = sum.set(after, rounded(exact))
      next.push(exact)
    }
    return next
  }
}
