import { hasChangeEvents } from '../change-events/event-rows.ts'
import type { Expression } from '../syntax/expression.ts'
import { isTable } from './plan.ts'
import type { Computed, FilterStep, ProjectStep, ReadStep, Step } from './plan.ts'
import { listColumns } from './scope.ts'
import { columnId, extraColumns, payloadColumns, ROWTIME } from './source-columns.ts'
import type { Planner } from './stage.ts'
import { isVolatileStep } from './volatility.ts'

/** What the later steps need of a step. */
interface Needs {
  readonly columns: ReadonlySet<string>
  /** The previous or the current row of a key. Only a table has those. */
  readonly rows: boolean
  /** All declared columns, for a later store. */
  readonly isWhole?: boolean
}

const columnsOf = (computed: readonly Computed[]): string[] =>
  computed.flatMap(({ expression }) => listColumns(expression))

/**
 * Decides from the last step backwards which columns are read, and which tables have a store. The
 * result of a persistent query needs one for pull queries. Positions are removed, too.
 */
export function prune(planner: Planner, last: Step): Step {
  const pruned = visit(planner, last, { columns: new Set(), rows: false }, planner.isPersistent)
  const copy: Step = JSON.parse(JSON.stringify(pruned, withoutPositions))
  return copy
}

function withoutPositions(key: string, value: unknown): unknown {
  return key === 'at' ? undefined : value
}

function visit(planner: Planner, step: Step, needs: Needs, isQueried: boolean): Step {
  const adding = (...expressions: Expression[]): Set<string> =>
    new Set([...needs.columns, ...expressions.flatMap(listColumns)])
  const before = (input: Step, columns: Set<string>, rows: boolean, isResult = false): Step =>
    visit(planner, input, { columns, rows }, isResult)
  switch (step.kind) {
    case 'read':
      return read(planner, step, { ...needs, rows: needs.rows || isQueried })
    case 'filter': {
      const input = before(step.input, adding(step.condition), true, isQueried)
      // A sink can take needless tombstones, but the client of a push query would count them.
      return withStore(planner, { ...step, input }, needs.rows || !planner.isPersistent)
    }
    case 'project': {
      const columns = new Set(columnsOf(step.columns))
      const input = before(step.input, columns, needs.rows, isQueried)
      return withStore(planner, { ...step, input }, needs.rows)
    }
    case 'explode': {
      const calls = step.calls.map(({ expression }) => expression)
      return { ...step, input: before(step.input, adding(...calls), false) }
    }
    case 'rekey':
      return { ...step, input: before(step.input, adding(...step.keys), false) }
    case 'repartition': {
      const isWhole = step.keepsWholeRows === true
      return {
        ...step,
        input: visit(planner, step.input, { columns: adding(), rows: false, isWhole }, false),
      }
    }
    case 'aggregate': {
      const columns = new Set(columnsOf([...step.keys, ...step.calls]))
      return { ...step, input: before(step.input, columns, true) }
    }
    case 'join': {
      const columns = step.foreignKey === undefined ? adding() : adding(step.foreignKey)
      const [left, right] = [before(step.left, columns, true), before(step.right, columns, true)]
      return { ...step, left, right, ...(isQueried && { store: `${step.name}-result` }) }
    }
  }
}

function withStore(planner: Planner, step: FilterStep | ProjectStep, needsRows: boolean): Step {
  const isStored = needsRows && isTable(step) && isVolatileStep(step, planner.context.functions)
  return isStored ? { ...step, store: planner.name('computed') } : step
}

/** A table keeps whole rows, so that CREATE OR REPLACE can select other columns from its store. */
function read(planner: Planner, step: ReadStep, needs: Needs): ReadStep {
  const { source, qualifier } = step
  const isStored = source.kind === 'TABLE' && (needs.rows || hasChangeEvents(source))
  const declared = new Set([...source.keys, ...source.values, ROWTIME].map(({ name }) => name))
  const isNeeded = (name: string): boolean =>
    needs.columns.has(columnId(qualifier, name)) ||
    ((isStored || needs.isWhole === true) && declared.has(name))
  return {
    ...step,
    extras: extraColumns(source)
      .map(({ name }) => name)
      .filter(isNeeded),
    used: payloadColumns(source)
      .map(({ name }) => name)
      .filter(isNeeded),
    ...(isStored && { store: planner.name('table') }),
  }
}
