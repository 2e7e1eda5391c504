import type { Value } from '../types/value.ts'
import type { Compiled } from './compiled.ts'

/** In values, items and characters. */
const MAX_WORK = 20_000_000

/**
 * Bounds what a lambda and those in it do for one row. Each function limits its own result, but
 * lambdas multiply that, and the thread also runs the queries of other users.
 */
export class WorkLimit {
  #work = 0

  reset(): void {
    this.#work = 0
  }

  /** Counts the size of each value of an expression. It throws when the limit is reached. */
  count(operand: Compiled): Compiled {
    const evaluate: Compiled['evaluate'] = (row) => {
      const value = operand.evaluate(row)
      this.#work += 1 + sizeOf(value)
      if (this.#work <= MAX_WORK) return value
      throw new RangeError(`A lambda has handled over ${MAX_WORK} items or characters for one row.`)
    }
    return { ...operand, evaluate }
  }
}

function sizeOf(value: Value): number {
  if (value instanceof Map) return value.size
  return (value as { length?: number } | null)?.length ?? 0
}
