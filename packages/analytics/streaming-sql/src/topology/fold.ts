import type { Serde } from '@samsa/streams'
import { compileAggregate } from '../expressions/compile.ts'
import { internalSerde } from '../formats/internal-serde.ts'
import type { AggregateStep } from '../plan/plan.ts'
import { withTimeLimit } from '../time-limit.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { EXACT_SUM, withExactSums } from './exact-sums.ts'
import { trackExtreme } from './extremes.ts'
import type { Update, ValueCounts } from './extremes.ts'
import { failure, reporting } from './row-functions.ts'
import type { Evaluation } from './row-functions.ts'
import { isWindowed, keyRow, shapeOf } from './shape.ts'
import type { Key } from './shape.ts'

/** All aggregates of a step as one. Its state is a row with the state of each, and any exact sums. */
export interface Fold {
  readonly types: readonly SqlType[]
  /** Whether it has MIN or MAX, which need `ValueCounts` to subtract. */
  readonly hasExtremes: boolean
  readonly serde: Serde<Row>
  readonly initial: () => Row
  readonly add: (key: unknown, row: Row, state: Row) => Row
  readonly subtract: (key: unknown, row: Row, state: Row) => Row
  readonly merge: (key: unknown, earlier: Row, later: Row) => Row
  /** Returns the step's columns. */
  readonly result: (state: Row, key: Key) => Row
}

export function compileFold(step: AggregateStep, runtime: Evaluation, counts?: ValueCounts): Fold {
  const { columns, isTable } = shapeOf(step.input, runtime.functions)
  const parts = step.calls.map(({ expression }) => ({
    call: expression,
    ...compileAggregate(expression, columns, runtime.functions, {
      ...reporting(expression, runtime),
      properties: step.properties,
    }),
  }))
  const updates = parts.map((part, index): { add: Update; subtract?: Update } =>
    counts && part.extreme ? trackExtreme(part, index, counts) : part,
  )
  /** An aggregate that fails for a row keeps its state. */
  const update =
    (operation: 'add' | 'subtract') =>
    (key: unknown, row: Row, state: Row): Row =>
      withTimeLimit(
        () =>
          parts.map((part, index) => {
            const before = state[index] ?? null
            try {
              return updates[index]?.[operation]?.(before, row, key as Row) ?? null
            } catch (error) {
              // That is a failure of the store, and not of the row.
              if (updates[index] !== part) throw error
              runtime.report(failure(part.call, error))
              return before
            }
          }),
        row,
      )
  const initial = parts.map((part) => part.initial)
  const types = parts.map(({ stateType }) => stateType)
  const sums = parts.map(({ doubleSum }) => (isTable ? doubleSum : undefined))
  const exactTypes = sums.flatMap((sum) => (sum ? [EXACT_SUM] : []))
  return {
    types,
    hasExtremes: parts.some(({ extreme }) => extreme !== undefined),
    serde: internalSerde([...types, ...exactTypes]),
    initial: () => initial,
    add: withExactSums(update('add'), 1, sums),
    subtract: withExactSums(update('subtract'), -1, sums),
    merge: (_key, earlier, later) =>
      parts.map((part, index) => part.merge(earlier[index] ?? null, later[index] ?? null)),
    result(state, key) {
      const row: Value[] = [...keyRow(key)]
      for (const [index, part] of parts.entries()) {
        try {
          row.push(part.result(state[index] ?? null))
        } catch (error) {
          runtime.report(failure(part.call, error))
          row.push(null)
        }
      }
      if (isWindowed(key)) row.push(key.start, key.end)
      return row
    },
  }
}
