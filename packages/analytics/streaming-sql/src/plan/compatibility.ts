import { printExpression } from '../syntax/print.ts'
import type { Field } from '../types/sql-type.ts'
import { keepsStoredValues } from '../types/widening.ts'
import { isTable, listSteps, planSources, storesComputedRows } from './plan.ts'
import type { Computed, QueryPlan, ReadStep, Step } from './plan.ts'
import { payloadColumns } from './source-columns.ts'

const printAll = (computed: readonly Computed[]): string =>
  computed.map(({ expression }) => printExpression(expression)).join(', ')

/** What decides the columns and keys of a step's rows. A filter does not. */
function shapeOf(step: Step): unknown {
  switch (step.kind) {
    case 'read':
      return [step.source.name, step.extras, step.source.kind === 'STREAM' && { used: step.used }]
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

/** What decides the rows in the stores of filters and projections. */
function printComputedRows({ step }: QueryPlan): string {
  const stored = listSteps(step).filter(storesComputedRows)
  return JSON.stringify(stored.map((one) => [one.store, shapeOf(one), tableFilters(one)]))
}

/** Whether the columns that `old` has put into stores and topics have the same meaning in `next`. */
function keepsColumns({ source, used }: ReadStep, next: QueryPlan): boolean {
  const columns = payloadColumns(
    planSources(next).find(({ name }) => name === source.name) ?? source,
  )
  return payloadColumns(source).every(({ name, type }, place) => {
    const column = columns[place]
    return column?.name === name && (!used.includes(name) || keepsStoredValues(type, column.type))
  })
}

/** The joined rows in a store or a topic have the columns of the right side after all of the left. */
function shiftsJoinedColumns(old: QueryPlan, next: QueryPlan): boolean {
  const widths = ({ step }: QueryPlan): string => {
    const joins = listSteps(step).filter((join) => join.kind === 'join')
    return joins
      .filter((join) => isTable(join) || join !== joins.at(-1))
      .flatMap((join) => planSources({ step: join.keyColumn === undefined ? join.left : join }))
      .map(({ values }) => values.length)
      .join()
  }
  return widths(old) !== widths(next)
}

/**
 * Says why a running query cannot continue with the plan `next`, as a sentence. Returns undefined if
 * the state that `old` has built means the same for `next`. With `allowsNulls`, a join may use more
 * columns of a stream than it has kept so far.
 */
export function findIncompatibility(
  old: QueryPlan,
  next: QueryPlan,
  allowsNulls = false,
): string | undefined {
  const oldSources = planSources(old)
  const nextSources = planSources(next)
  const isSameSources =
    oldSources.length === nextSources.length &&
    oldSources.every((source, index) => {
      const other = nextSources[index]
      return source.name === other?.name && source.topic === other.topic
    })
  if (!isSameSources) return 'A running query cannot change its sources.'
  if (printComputedRows(old) !== printComputedRows(next))
    return 'Its state lacks the rows that the new query computes from the clock or random numbers.'
  const [before = [], after = []] = [old, next].map(({ step }) =>
    listSteps(step).flatMap((earlier) => Object.entries(stateOf(earlier))),
  )
  const print = (entry: unknown): string =>
    JSON.stringify(entry, (key, value: unknown) => (allowsNulls && key === 'used' ? [] : value))
  const differs = (entry: unknown, index: number, others: typeof before): boolean =>
    print(entry) !== print(others[index])
  const [changed] =
    before.find((entry, index) => differs(entry, index, after)) ??
    after.find((entry, index) => differs(entry, index, before)) ??
    []
  if (changed !== undefined)
    return `A running query cannot change ${changed}, because its state depends on that.`
  const keepsAll = listSteps(old.step).every(
    (step) => step.kind !== 'read' || keepsColumns(step, next),
  )
  if (before.length > 0 && (!keepsAll || shiftsJoinedColumns(old, next)))
    return 'Its state has the earlier columns of its sources.'
  const [oldKeys, nextKeys] = [old, next].map(({ step }) =>
    JSON.stringify(
      listSteps(step).flatMap((earlier) => (earlier.kind === 'rekey' ? [earlier.keys] : [])),
    ),
  )
  return oldKeys === nextKeys ? undefined : 'A running query cannot change the key of its records.'
}

/** What a comparison of two plans leaves out, before the aggregations of their streams. */
type Ignored = 'nothing' | 'filters' | 'everything'

/** All that decides the rows of a step. */
function meaningOf(step: Step, ignored: Ignored): unknown {
  if (step.kind === 'read') {
    const { source, used } = step
    const isRelevant = ({ name }: Field): boolean => ignored === 'filters' || used.includes(name)
    // Records with more fields were unreadable.
    const fields = source.valueFormat.name === 'DELIMITED' && source.values.length
    return [source.name, source.values.filter(isRelevant), fields]
  }
  if (step.kind === 'join')
    return { ...step, left: meaningOf(step.left, ignored), right: meaningOf(step.right, ignored) }
  const input = meaningOf(step.input, ignored)
  if (isTable(step.input)) return { ...step, input }
  if (step.kind === 'aggregate' && ignored === 'everything') return step.name
  return step.kind === 'filter' && ignored === 'filters' ? input : { ...step, input }
}

function hasSameMeaning(old: QueryPlan, next: QueryPlan, ignored: Ignored): boolean {
  const print = ({ step }: QueryPlan): string => JSON.stringify(meaningOf(step, ignored))
  return findIncompatibility(old, next) === undefined && print(old) === print(next)
}

/** Whether `next` would have built the same state and the same rows from the same input. */
export function givesSameRows(old: QueryPlan, next: QueryPlan): boolean {
  return hasSameMeaning(old, next, 'nothing')
}

/** Whether the plans differ at most in the records of a stream that they let pass. */
export function onlyFiltersOtherwise(old: QueryPlan, next: QueryPlan): boolean {
  return hasSameMeaning(old, next, 'filters')
}

/** Whether `next` makes the same rows of the state that `old` has built. */
export function keepsRows(old: QueryPlan, next: QueryPlan): boolean {
  return hasSameMeaning(old, next, 'everything')
}
