import type { KeyWindow, Source } from '../catalog/source.ts'
import type { Format } from '../formats/format.ts'
import { SqlError } from '../sql-error.ts'
import { withTimeLimit } from '../time-limit.ts'
import type { Expression } from '../syntax/expression.ts'
import { printExpression, printName } from '../syntax/print.ts'
import type { Query } from '../syntax/query.ts'
import type { SourceKind } from '../syntax/statement.ts'
import { converter } from '../types/convert.ts'
import type { Field } from '../types/sql-type.ts'
import { planClauses, requireTypes, requireUniqueNames } from './clauses.ts'
import type { Clauses } from './clauses.ts'
import { hasHarmfulCycle } from './cycles.ts'
import { listSteps, planSources } from './plan.ts'
import type { Step } from './plan.ts'
import { prune } from './prune.ts'
import type { Selected } from './selection.ts'
import { isSystemColumn, isWindowBound } from './source-columns.ts'
import { isSameExpression, Planner } from './stage.ts'
import type { KeyPart, QueryContext, Stage } from './stage.ts'

export interface PlannedQuery {
  readonly kind: SourceKind
  /** A persistent query writes these columns to the key, and not to the value. */
  readonly keys: readonly Field[]
  /** For a push query, all selected columns in their order. */
  readonly values: readonly Field[]
  /** The position in the key of each of a push query's columns that has a part of it. */
  readonly keyPositions: readonly (number | undefined)[]
  /** The default format for the keys of the result. */
  readonly keyFormat: Format
  /** The default number of partitions for the result. */
  readonly partitions: number
  readonly layout: Stage['layout']
  readonly window?: KeyWindow
  /** The RETENTION of the window. */
  readonly retentionMs?: number
  /** From left to right. */
  readonly sources: readonly Source[]
  readonly step: Step
}

export interface PlanOptions extends QueryContext {
  readonly isPersistent: boolean
  /** The stream of INSERT INTO. A decimal becomes one of its column's type, if it always fits. */
  readonly target?: Source
}

/** Returns the names of the streams and tables that a query reads. */
export function sourceNames(query: Query): string[] {
  return [query.from, ...query.joins.map(({ right }) => right)].flatMap((relation) =>
    relation.kind === 'source' ? [relation.name] : sourceNames(relation.query),
  )
}

/** Checks a persistent or a push query, and returns its steps. Throws a SqlError. */
export function planQuery(query: Query, options: PlanOptions): PlannedQuery {
  return withTimeLimit((given) => plan(given, options), query)
}

function plan(query: Query, options: PlanOptions, isolatesJoins = false): PlannedQuery {
  checkEnd(query, options.isPersistent)
  const planner = new Planner(options, options.isPersistent, { isolatesJoins })
  const clauses = planClauses(planner, query)
  const { stage, selected } = clauses
  if (!isolatesJoins && hasHarmfulCycle(stage.step)) return plan(query, options, true)
  const keys = options.isPersistent ? requireKeys(query, clauses) : []
  const values = selected.filter((item) => !keys.includes(item))
  if (options.isPersistent) checkColumns(query, selected, values)
  const converted = values.map(({ name, expression }) => ({
    name,
    expression: convertForTarget(
      planner,
      clauses,
      expression,
      options.target?.values.find((column) => column.name === name),
    ),
  }))
  const projected = planner.project(stage, converted)
  requireTypes(values, projected.columns)
  const step = prune(planner, projected.step)
  const sources = planSources({ step })
  requireOneSourcePerTopic(query, sources)
  const last = listSteps(step).findLast((earlier) => earlier.kind === 'aggregate')
  const retentionMs = stage.window && last?.window?.retentionMs
  return {
    kind: stage.kind,
    keys: stage.key.flatMap(({ type }, index) =>
      keys[index] ? [{ name: keys[index].name, type }] : [],
    ),
    values: projected.columns,
    keyPositions: values.map(({ expression }) => {
      const position = stage.key.findIndex((part) => standsFor(part, expression))
      return position < 0 ? undefined : position
    }),
    keyFormat: stage.keyFormat,
    partitions: stage.partitions,
    layout: stage.layout,
    ...(stage.window && { window: stage.window }),
    ...(retentionMs !== undefined && { retentionMs }),
    sources,
    step,
  }
}

const standsFor = ({ options }: KeyPart, expression: Expression): boolean =>
  options.some((option) => isSameExpression(option, expression))

function checkEnd({ orderBy: [order], limit, at }: Query, isPersistent: boolean): void {
  if (order !== undefined)
    throw new SqlError('A query that goes on has no ORDER BY.', {
      at: order.expression.at,
      suggestion: 'Keep its result in a table, and query that without EMIT.',
    })
  if (isPersistent && limit !== undefined)
    throw new SqlError('A persistent query has no LIMIT.', { at, suggestion: 'Remove it.' })
}

/** Returns the selected column for each part of the key. */
function requireKeys(query: Query, { stage, scope, selected }: Clauses): Selected[] {
  const describe = (option: Expression): string =>
    scope.columns.find(
      ({ id, source }) => source === undefined && option.kind === 'column' && id === option.name,
    )?.name ?? printExpression(option)
  return stage.key.map(({ options }, index) => {
    const [found = []] = options
      .map((option) => selected.filter(({ expression }) => isSameExpression(expression, option)))
      .filter((items) => items.length > 0)
    const [item, again] = found
    const grouped = query.groupBy[index]
    const choices = grouped ? [printExpression(grouped)] : options.map(describe)
    if (item === undefined)
      throw new SqlError('The key of the result must be in SELECT, which gives it its name.', {
        at: query.at,
        suggestion:
          choices.length > 0
            ? `Add ${choices.join(' or ')}.`
            : "Select the subquery's key in it, or choose another key with PARTITION BY.",
      })
    if (again === undefined) return item
    throw new SqlError(
      `SELECT has the key twice, as ${printName(item.name)} and as ${printName(again.name)}.`,
      {
        at: again.at,
        suggestion: 'To have a copy in the value, put it in AS_VALUE().',
      },
    )
  })
}

function checkColumns(
  query: Query,
  selected: readonly Selected[],
  values: readonly Selected[],
): void {
  requireUniqueNames(selected)
  const mayBeKey = (item: Selected): boolean =>
    query.partitionBy.length > 0 && !values.includes(item) && !isWindowBound(item.name)
  const reserved = selected.find((item) => isSystemColumn(item.name) && !mayBeKey(item))
  if (reserved !== undefined)
    throw new SqlError(`No column of the result can have the name ${reserved.name}.`, {
      at: reserved.at,
      suggestion: 'Every stream has that column by itself. Choose another name with AS.',
    })
  if (values.length === 0)
    throw new SqlError('SELECT has only the key, so the records would have no value.', {
      at: query.at,
      suggestion: 'Add a column, or a copy of the key with AS_VALUE().',
    })
}

function convertForTarget(
  planner: Planner,
  { stage }: Clauses,
  operand: Expression,
  target: Field | undefined,
): Expression {
  if (target === undefined) return operand
  const { type } = target
  const isInteger =
    operand.kind === 'literal' && /^-?\d+$/.test(operand.text) && operand.type !== 'STRING'
  const number: Expression = isInteger ? { ...operand, type: 'DECIMAL' } : operand
  const from = planner.typeOf(number, stage)
  const isConverted = from.kind === 'NULL' || type.kind === 'DECIMAL'
  return isConverted && converter(from, type, 'implicit')
    ? { kind: 'cast', operand, type }
    : operand
}

function requireOneSourcePerTopic({ at }: Query, sources: readonly Source[]): void {
  for (const source of sources) {
    const other = sources.find(({ topic, name }) => topic === source.topic && name !== source.name)
    if (other !== undefined)
      throw new SqlError(`${source.name} and ${other.name} have the same topic, ${source.topic}.`, {
        at,
        suggestion: 'A query reads a topic in one way. Use one of them twice, with two aliases.',
      })
  }
}
