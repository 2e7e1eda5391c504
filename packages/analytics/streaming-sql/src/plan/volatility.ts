// Streams computes the previous row of a table again whenever it needs that. A step that reads the
// clock or random numbers would give another row then, so it has to store its results.
import type { Functions } from '../functions/definition.ts'
import { listNodes } from '../syntax/expression.ts'
import type { Expression } from '../syntax/expression.ts'
import type { Computed, FilterStep, ProjectStep, Step } from './plan.ts'
import { reference } from './scope.ts'
import type { Planner } from './stage.ts'

/** Whether an expression reads the clock or random numbers. */
export function isVolatile(expression: Expression, functions: Functions): boolean {
  return listNodes(expression).some((node) => {
    // With an argument, UNIX_TIMESTAMP and its like only convert that.
    if (node.kind !== 'call' || node.arguments.length > 0) return false
    const definition = functions.get(node.name)
    return definition?.kind === 'SCALAR' && definition.isVolatile === true
  })
}

export function isVolatileStep(step: FilterStep | ProjectStep, functions: Functions): boolean {
  if (step.kind === 'filter') return isVolatile(step.condition, functions)
  return step.columns.some(({ expression }) => isVolatile(expression, functions))
}

/** Whether the previous row after a step is computed again, and may then be another. */
export function hasUnstableOldRows(last: Step, functions: Functions): boolean {
  let step = last
  let isUnstable = false
  while ((step.kind === 'filter' || step.kind === 'project') && step.store === undefined) {
    isUnstable ||= isVolatileStep(step, functions)
    step = step.input
  }
  const hasOldRows = step.kind !== 'aggregate' || step.window?.emitsFinal !== true
  return isUnstable && hasOldRows
}

/** Takes the volatile expressions out of a step, for a projection before it. */
export class VolatileColumns {
  readonly columns: Computed[] = []
  readonly #planner: Planner

  constructor(planner: Planner) {
    this.#planner = planner
  }

  /** Returns a new column in the place of a volatile expression, and any other as it is. */
  extract(expression: Expression): Expression {
    if (!isVolatile(expression, this.#planner.context.functions)) return expression
    const name = this.#planner.name('#volatile')
    this.columns.push({ name, expression })
    return reference(name, expression)
  }
}
