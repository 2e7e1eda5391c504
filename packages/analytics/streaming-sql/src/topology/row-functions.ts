// The steps without state, as functions of rows. Topologies and pull queries share them.
import { messageOf } from '@samsa/stdx'
import {
  compileCondition,
  compileExpression,
  compileTableFunction,
} from '../expressions/compile.ts'
import type { CompileOptions } from '../expressions/compile.ts'
import type { ExplodeStep, FilterStep, ProjectStep } from '../plan/plan.ts'
import { limitedRow } from '../row-size.ts'
import { LimitError } from '../sql-error.ts'
import type { Expression } from '../syntax/expression.ts'
import { printExpression } from '../syntax/print.ts'
import { spend, withTimeLimit } from '../time-limit.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import type { Problem, QueryRuntime } from './runtime.ts'
import { shapeOf } from './shape.ts'

export type Evaluation = Pick<QueryRuntime, 'functions' | 'report'>

/** About what the later steps spend on a row. */
const ROW_WORK = 200
const FILTERED: Problem = { kind: 'filtered' }

/** Throws a cause that must end the whole query. */
export function failure(expression: Expression, cause: unknown): Problem {
  if (cause instanceof LimitError) throw cause
  const error = new Error(`${printExpression(expression)} has failed: ${messageOf(cause)}`, {
    cause,
  })
  return { kind: 'expression', error }
}

/** With these options, a part of an expression that fails is reported, and is NULL. */
export function reporting(expression: Expression, runtime: Evaluation): CompileOptions {
  return { report: (error) => runtime.report(failure(expression, error)) }
}

/** An expression that fails is reported, and its result is `fallback`. */
function guarded<T>(
  expression: Expression,
  evaluate: (row: Row) => T,
  fallback: T,
  runtime: Evaluation,
): (row: Row) => T {
  if (expression.kind === 'column') return evaluate
  return (row) => {
    try {
      return evaluate(row)
    } catch (error) {
      runtime.report(failure(expression, error))
      return fallback
    }
  }
}

/** Returns a function that makes a row of the values of some expressions. */
export function rowFunction(
  expressions: readonly Expression[],
  columns: readonly Field[],
  runtime: Evaluation,
): (row: Row) => Row {
  const parts = expressions.map((expression) => {
    const { evaluate } = compileExpression(
      expression,
      columns,
      runtime.functions,
      reporting(expression, runtime),
    )
    return guarded<Value>(expression, evaluate, null, runtime)
  })
  const evaluateAll = limitedRow(parts)
  return (row) => withTimeLimit(evaluateAll, row)
}

export function projection(
  { input, columns }: ProjectStep,
  runtime: Evaluation,
): (row: Row) => Row {
  const expressions = columns.map(({ expression }) => expression)
  return rowFunction(expressions, shapeOf(input, runtime.functions).columns, runtime)
}

export function predicate(
  { input, condition }: FilterStep,
  runtime: Evaluation,
): (row: Row) => boolean {
  const { columns } = shapeOf(input, runtime.functions)
  const holds = guarded(
    condition,
    compileCondition(condition, columns, runtime.functions, reporting(condition, runtime)),
    false,
    runtime,
  )
  return (row) => {
    if (withTimeLimit(holds, row)) return true
    runtime.report(FILTERED)
    return false
  }
}

/**
 * Returns a function that passes the rows for a row to `emit`. Shorter results are filled up with
 * NULL. The later steps of all these rows share one time limit.
 */
export function explosion(
  { input, calls }: ExplodeStep,
  runtime: Evaluation,
): (row: Row, emit: (result: Row) => void) => void {
  const { columns } = shapeOf(input, runtime.functions)
  const parts = calls.map(({ expression }) => {
    const { evaluate } = compileTableFunction(
      expression,
      columns,
      runtime.functions,
      reporting(expression, runtime),
    )
    return guarded(expression, evaluate, [], runtime)
  })
  return (first, emit) =>
    withTimeLimit((row) => {
      const lists = parts.map((evaluate) => evaluate(row))
      const length = Math.max(...lists.map((list) => list.length))
      for (let index = 0; index < length; index++) {
        spend(ROW_WORK)
        emit([...row, ...lists.map((list) => list[index] ?? null)])
      }
    }, first)
}
