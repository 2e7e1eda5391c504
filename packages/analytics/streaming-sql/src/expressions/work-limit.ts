import type { Implementation } from '../functions/definition.ts'
import { checkRowSize } from '../row-size.ts'
import { spend, spendOn, WATCHED_WORK } from '../time-limit.ts'
import type { Value } from '../types/value.ts'
import type { Compiled } from './compiled.ts'

/** In values, items and characters. */
const MAX_WORK = 20_000_000
/** What an operation costs besides the size of its operands. */
export const OPERATION_WORK = 50
const LARGE_KINDS: ReadonlySet<string> = new Set([
  'STRING',
  'BYTES',
  'DECIMAL',
  'ARRAY',
  'MAP',
  'STRUCT',
])

export function canBeLarge({ type }: Pick<Compiled, 'type'>): boolean {
  return LARGE_KINDS.has(type.kind)
}

/** Counts the size of an operand towards the time limit, and checks it against that of rows. */
export function metered(operand: Compiled): Compiled {
  if (!canBeLarge(operand)) return operand
  const { evaluate } = operand
  return {
    ...operand,
    evaluate(row) {
      const value = evaluate(row)
      const size = sizeOf(value)
      checkRowSize(size)
      spend(OPERATION_WORK + size)
      return value
    },
  }
}

/** Lets the time limit stop a function in the middle, if its arguments are very large. */
export function watched<Result>(apply: Implementation<Result>): Implementation<Result> {
  const call = apply as (...values: Value[]) => Result
  return (...values: Value[]) => {
    let work = 0
    for (const value of values) work += sizeOf(value)
    return work < WATCHED_WORK ? call(...values) : spendOn(work, () => call(...values))
  }
}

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
      spend(OPERATION_WORK)
      this.#work += 1 + sizeOf(value)
      if (this.#work <= MAX_WORK) return value
      throw new RangeError(`A lambda has handled over ${MAX_WORK} items or characters for one row.`)
    }
    return { ...operand, evaluate }
  }
}

/** In characters or items. */
export function sizeOf(value: Value): number {
  if (value instanceof Map) return value.size
  return (value as { length?: number } | null)?.length ?? 0
}
