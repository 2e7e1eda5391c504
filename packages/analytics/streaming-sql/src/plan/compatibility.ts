import { printExpression } from '../syntax/print.ts'
import { printField } from '../types/sql-type.ts'
import { listSteps, planSources } from './plan.ts'
import type { Computed, QueryPlan, Step } from './plan.ts'
import { payloadColumns } from './source-columns.ts'

const printAll = (computed: readonly Computed[]): string =>
  computed.map(({ expression }) => printExpression(expression)).join(', ')

/** What decides the columns and keys of a step's rows. A filter does not. */
function shapeOf(step: Step): unknown {
  switch (step.kind) {
    case 'read':
      return [step.source.name, step.extras, step.source.kind === 'STREAM' && step.used]
    case 'filter':
      return shapeOf(step.input)
    case 'join':
      return { ...step, left: shapeOf(step.left), right: shapeOf(step.right) }
    case 'repartition':
      return { ...step, input: shapeOf(step.input), movesOnlyMisplaced: undefined }
    default:
      return { ...step, input: shapeOf(step.input) }
  }
}

/** The filters on the rows of a table. Each old row has to leave an aggregate as it entered it. */
function tableFilters(step: Step): string[] {
  if (step.kind === 'filter')
    return isTable(step) ? [printExpression(step.condition), ...tableFilters(step.input)] : []
  return step.kind === 'project' ? tableFilters(step.input) : []
}

function isTable(step: Step): boolean {
  if (step.kind === 'read') return step.source.kind === 'TABLE'
  return step.kind === 'aggregate' || isTable(step.kind === 'join' ? step.left : step.input)
}

/** Everything that the contents of a step's stores and topics depend on, by what a user calls it. */
function stateOf(step: Step): Record<string, unknown> {
  switch (step.kind) {
    case 'read':
      return step.store === undefined
        ? {}
        : { [`the pseudo columns of ${step.source.name}`]: step.extras }
    case 'repartition':
      return { 'the columns and partitions of a join': shapeOf(step) }
    case 'aggregate': {
      const { input, isInPlace, window } = step
      return {
        'GROUP BY': [printAll(step.keys), isInPlace],
        'the aggregates': [
          printAll(step.calls),
          !isInPlace && input.kind === 'project' && printAll(input.columns),
        ],
        'the window': window && [window.type, window.sizeMs, window.advanceMs, window.emitsFinal],
        'the WHERE before the aggregation of a table': tableFilters(input),
      }
    }
    case 'join':
      return {
        'a join, or the columns that it keeps':
          isTable(step) || step.within ? shapeOf(step) : step.type,
      }
    default:
      return {}
  }
}

/**
 * Says why a running query cannot continue with the plan `next`, as a sentence. Returns undefined if
 * the state that `old` has built means the same for `next`.
 */
export function findIncompatibility(old: QueryPlan, next: QueryPlan): string | undefined {
  const [oldSources, nextSources] = [planSources(old), planSources(next)]
  const isSameSources =
    oldSources.length === nextSources.length &&
    oldSources.every((source, index) => {
      const other = nextSources[index]
      if (source.name !== other?.name || source.topic !== other.topic) return false
      const columns = payloadColumns(other).map(printField)
      return payloadColumns(source).every((column, place) => printField(column) === columns[place])
    })
  if (!isSameSources) return 'A running query cannot change its sources.'
  const [before = [], after = []] = [old, next].map(({ step }) =>
    listSteps(step).flatMap((earlier) => Object.entries(stateOf(earlier))),
  )
  const differs = (
    [what, state]: [string, unknown],
    index: number,
    others: typeof before,
  ): boolean => JSON.stringify([what, state]) !== JSON.stringify(others[index])
  const [changed] =
    before.find((entry, index) => differs(entry, index, after)) ??
    after.find((entry, index) => differs(entry, index, before)) ??
    []
  if (changed !== undefined)
    return `A running query cannot change ${changed}, because its state depends on that.`
  const [oldKeys, nextKeys] = [old, next].map(({ step }) =>
    JSON.stringify(
      listSteps(step).flatMap((earlier) => (earlier.kind === 'rekey' ? [earlier.keys] : [])),
    ),
  )
  return oldKeys === nextKeys ? undefined : 'A running query cannot change the key of its records.'
}
