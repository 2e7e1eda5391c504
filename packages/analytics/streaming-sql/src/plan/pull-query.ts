import { assert, present } from '@samsa/stdx'
import { readSetting } from '../catalog/settings.ts'
import type { Source, SourceRecord } from '../catalog/source.ts'
import { hasChangeEvents, isPlaceholder, unavailableValue } from '../change-events/event-rows.ts'
import { QuerySupervisor } from '../query-supervisor.ts'
import { sizeInMemory } from '../row-size.ts'
import { SqlError } from '../sql-error.ts'
import { mapChildren } from '../syntax/expression.ts'
import type { Expression } from '../syntax/expression.ts'
import type { Ordering, Query } from '../syntax/query.ts'
import { withTimeLimit } from '../time-limit.ts'
import { explosion, predicate, projection } from '../topology/row-functions.ts'
import type { Evaluation } from '../topology/row-functions.ts'
import type { Problem } from '../topology/runtime.ts'
import { comparator, isOrdered } from '../types/compare.ts'
import { printType } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { planClauses, requireTypes } from './clauses.ts'
import type { Clauses } from './clauses.ts'
import { findKeys, findWindowRange } from './key-bounds.ts'
import { listSteps } from './plan.ts'
import type { ReadStep, Step } from './plan.ts'
import { prune } from './prune.ts'
import { listColumns, reference } from './scope.ts'
import { columnId, extraColumns, payloadColumns } from './source-columns.ts'
import { isSameExpression, Planner } from './stage.ts'
import type { QueryContext } from './stage.ts'

/** ORDER BY keeps its rows in memory. */
const MAX_SORTED_ROWS = 500_000
/** So many records share the watchdog of a user's function. */
const WATCHED_RECORDS = 64

/** Notes that rows of this size are kept, or let go if it is negative. It may throw. */
type Hold = (bytes: number) => void

/** A query of what a table or a stream has now. */
export interface PullQuery {
  readonly source: Source
  readonly columns: readonly Field[]
  /** The position in the source's key of each column that has a part of it. */
  readonly keyPositions: readonly (number | undefined)[]
  /** If it is set, rows with other keys cannot match. */
  readonly keys?: readonly Row[]
  /** For a windowed source, the lowest and the highest start of a window that can match. */
  readonly windowRange?: { readonly from: number; readonly to: number }
  /** It reads ROWPARTITION or ROWOFFSET, which only the records of the topic have. */
  readonly needsPositions: boolean
  /** Applies the query to the source's rows. Throws a SqlError if there are too many to sort. */
  run(
    records: AsyncIterable<SourceRecord> | Iterable<SourceRecord>,
    report?: (problem: Problem) => void,
    hold?: Hold,
  ): AsyncIterable<Row>
}

/** Checks a SELECT without EMIT. Throws a SqlError. */
export function planPullQuery(
  query: Query,
  context: Omit<QueryContext, 'partitionsOf'>,
): PullQuery {
  return withTimeLimit((given) => plan(given, context), query)
}

function plan(query: Query, context: Omit<QueryContext, 'partitionsOf'>): PullQuery {
  requireNoState(query)
  const { functions } = context
  const planner = new Planner({ ...context, partitionsOf: () => 1 }, false)
  const clauses = planClauses(planner, query)
  const { stage, selected } = clauses
  const sortColumns = query.orderBy.map((ordering, index) => ({
    name: `#order-${index + 1}`,
    expression: resolveOrdering(planner, clauses, ordering),
  }))
  const projected = planner.project(stage, [...selected, ...sortColumns])
  requireTypes(selected, projected.columns)
  const compare = rowComparator(query.orderBy, projected.columns, selected.length)
  const [read, ...steps] = listSteps(prune(planner, projected.step))
  assert(read?.kind === 'read', 'A plan begins with a read')
  const { source, extras } = read
  const condition = conditionOnSource(steps)
  const keys = condition && findKeys(condition, source.keys, functions)
  if (source.kind === 'TABLE' && keys === undefined)
    requireScans(query, source, condition, context.properties)
  const used = listUsed(source, steps)
  const { limit = Infinity } = query
  return {
    source,
    columns: projected.columns.slice(0, selected.length),
    keyPositions: selected.map(({ expression }) => {
      const position = stage.key.findIndex(({ options }) =>
        options.some((option) => isSameExpression(option, expression)),
      )
      return position < 0 ? undefined : position
    }),
    ...(keys && { keys }),
    ...(condition && source.window && { windowRange: findWindowRange(condition, functions) }),
    needsPositions: extras.includes('ROWPARTITION') || extras.includes('ROWOFFSET'),
    async *run(records, report = () => {}, hold = () => {}) {
      const rows = evaluate({ ...read, used }, steps, records, { functions, report }, hold)
      if (compare === undefined) return yield* take(rows, limit)
      for (const row of await sort(rows, compare, limit, hold)) yield row.slice(0, selected.length)
    },
  }
}

/** The conditions of a query and of its subqueries together, in the columns of the source. */
function conditionOnSource(steps: readonly Step[]): Expression | undefined {
  return steps.reduceRight<Expression | undefined>((later, step) => {
    if (step.kind === 'filter')
      return later
        ? { kind: 'logic', operator: 'AND', left: step.condition, right: later }
        : step.condition
    if (step.kind !== 'project') return later
    const rename = (node: Expression): Expression => {
      if (node.kind !== 'column') return mapChildren(node, rename)
      const origin = step.columns.find(({ name }) => name === node.name)?.expression
      return origin?.kind === 'column' ? origin : reference('#computed')
    }
    return later && rename(later)
  }, undefined)
}

/** The columns of the value that the steps name. A read step has all columns of a table. */
function listUsed(source: Source, steps: readonly Step[]): string[] {
  const expressionsOf = (step: Step): Expression[] => {
    if (step.kind === 'filter') return [step.condition]
    return step.kind === 'project' ? step.columns.map(({ expression }) => expression) : []
  }
  const ids = new Set(steps.flatMap(expressionsOf).flatMap(listColumns))
  return source.values.map(({ name }) => name).filter((name) => ids.has(columnId(undefined, name)))
}

/** Scans can be switched off, so that a forgotten WHERE does not read a large table. */
function requireScans(
  { at }: Query,
  { name, keys }: Source,
  condition: Expression | undefined,
  properties: QueryContext['properties'],
): void {
  if (readSetting(properties, 'ksql.query.pull.table.scan.enabled') === 'true') return
  const isKey = (node: Expression): boolean =>
    node.kind === 'column' && keys.some((key) => key.name === node.name)
  const boundsKey = (node: Expression): boolean => {
    if (node.kind === 'logic')
      return [node.left, node.right][node.operator === 'AND' ? 'some' : 'every'](boundsKey)
    const isBound = node.kind === 'comparison' && /^[<>]=?$/.test(node.operator)
    return isBound && [node.left, node.right].some(isKey)
  }
  const allowsRanges = readSetting(properties, 'ksql.query.pull.range.scan.enabled') === 'true'
  if (allowsRanges && condition !== undefined && boundsKey(condition)) return
  throw new SqlError(`The query would read all of ${name}, and scans are switched off.`, {
    at,
    suggestion: "Name its key in WHERE, or SET 'ksql.query.pull.table.scan.enabled' = 'true'.",
  })
}

function requireNoState(query: Query): void {
  const { joins, groupBy, partitionBy, window, from } = query
  const clauses = {
    JOIN: joins[0],
    WINDOW: window,
    'GROUP BY': groupBy[0],
    'PARTITION BY': partitionBy[0],
  }
  for (const [clause, node] of Object.entries(clauses))
    if (node !== undefined)
      throw new SqlError(`A query without EMIT looks rows up, so it has no ${clause}.`, {
        at: node.at,
        suggestion: 'Add EMIT CHANGES, or keep the result with CREATE TABLE … AS and query that.',
      })
  if (from.kind === 'subquery') requireNoState(from.query)
}

/** A number is the position of a column in SELECT, and a name there hides that of the source. */
function resolveOrdering(
  planner: Planner,
  { scope, selected }: Clauses,
  { expression }: Ordering,
): Expression {
  planner.requireScalar(expression, 'ORDER BY')
  if (expression.kind === 'literal' && expression.type === 'INTEGER') {
    const item = selected[Number(expression.text) - 1]
    if (item !== undefined) return item.expression
    throw new SqlError(`SELECT has no column number ${expression.text}.`, { at: expression.at })
  }
  const visit = (node: Expression): Expression => {
    if (node.kind !== 'column') return mapChildren(node, visit)
    const item =
      node.source === undefined ? selected.find(({ name }) => name === node.name) : undefined
    return item?.expression ?? scope.resolve(node)
  }
  return visit(expression)
}

/** NULL comes last in both directions. */
function rowComparator(orderBy: readonly Ordering[], columns: readonly Field[], first: number) {
  const parts = orderBy.map(({ expression, isDescending }, index) => {
    const { type } = present(columns[first + index], 'ORDER BY has its columns')
    if (!isOrdered(type))
      throw new SqlError(`Values of the type ${printType(type)} have no order.`, {
        at: expression.at,
      })
    const compare = comparator(type)
    return (left: Row, right: Row): number => {
      const [one, other] = [left[first + index] ?? null, right[first + index] ?? null]
      if (one === null || other === null) return Number(one === null) - Number(other === null)
      return isDescending ? compare(other, one) : compare(one, other)
    }
  })
  if (parts.length === 0) return undefined
  return (left: Row, right: Row): number =>
    parts.reduce((order, part) => order || part(left, right), 0)
}

async function* evaluate(
  read: ReadStep,
  steps: readonly Step[],
  records: AsyncIterable<SourceRecord> | Iterable<SourceRecord>,
  runtime: Evaluation,
  hold: Hold,
): AsyncIterable<Row> {
  const toRow = recordReader(read)
  const results: Row[] = []
  let heldBytes = 0
  const keep: Receiver = (row) => {
    const bytes = sizeInMemory(row)
    heldBytes += bytes
    hold(bytes)
    results.push(row)
  }
  const receive = withTimeLimit(
    (all) => all.reduceRight((next, step) => before(next, step, runtime), keep),
    steps,
  )
  const supervisor = new QuerySupervisor()
  const waiting: Row[] = []
  const receiveSome = (): void => {
    while (waiting.length > 0 && supervisor.admits()) withTimeLimit(receive, waiting.shift() ?? [])
  }
  function* drain(): Generator<Row> {
    while (waiting.length > 0) {
      supervisor.run(receiveSome)
      yield* results.splice(0)
      hold(-heldBytes)
      heldBytes = 0
    }
  }
  for await (const record of records)
    if (waiting.push(toRow(record)) >= (supervisor.hasUserFunctions ? WATCHED_RECORDS : 1))
      yield* drain()
  yield* drain()
}

type Receiver = (row: Row) => void

/** Returns a function that applies a step to a row, and passes the results to `next`. */
function before(next: Receiver, step: Step, runtime: Evaluation): Receiver {
  if (step.kind === 'filter') {
    const passes = predicate(step, runtime)
    return (row) => void (passes(row) && next(row))
  }
  if (step.kind === 'explode') {
    const explode = explosion(step, runtime)
    return (row) => explode(row, next)
  }
  assert(step.kind === 'project', 'A pull query has no steps with state')
  const project = projection(step, runtime)
  return (row) => next(project(row))
}

/** Returns a function that gives a record the columns of a read step. */
function recordReader({ source, extras, used }: ReadStep): (record: SourceRecord) => Row {
  const columns = [
    ...extraColumns(source).filter(({ name }) => extras.includes(name)),
    ...payloadColumns(source),
  ]
  const parts = columns.map(({ name }): ((record: SourceRecord) => Value | undefined) => {
    const inKey = source.keys.findIndex((column) => column.name === name)
    const inValue = source.values.findIndex((column) => column.name === name)
    if (inKey >= 0) return ({ key }) => key?.[inKey]
    return inValue >= 0 ? ({ value }) => value[inValue] : present(SYSTEM_COLUMNS[name], name)
  })
  const checked = columns.map(({ name }) =>
    hasChangeEvents(source) && used.includes(name) ? name : undefined,
  )
  return (record) =>
    parts.map((part, index) => {
      const value = part(record) ?? null
      const name = checked[index]
      if (name !== undefined && isPlaceholder(value)) throw unavailableValue(source, name)
      return value
    })
}

const SYSTEM_COLUMNS: Record<string, (record: SourceRecord) => number | undefined> = {
  ROWTIME: ({ timestamp }) => timestamp,
  ROWPARTITION: ({ partition }) => partition,
  ROWOFFSET: ({ offset }) => offset,
  WINDOWSTART: ({ window }) => window?.start,
  WINDOWEND: ({ window }) => window?.end,
}

async function* take(rows: AsyncIterable<Row>, limit: number): AsyncIterable<Row> {
  let count = 0
  if (limit === 0) return
  for await (const row of rows) {
    yield row
    if (++count >= limit) return
  }
}

/** Keeps at most twice the limit, so the first few of any number of rows need little memory. */
async function sort(
  rows: AsyncIterable<Row>,
  compare: (left: Row, right: Row) => number,
  limit: number,
  hold: Hold,
) {
  const kept: Row[] = []
  const trim = (): Row[] => {
    for (const dropped of kept.sort(compare).splice(limit)) hold(-sizeInMemory(dropped))
    return kept
  }
  for await (const row of rows) {
    hold(sizeInMemory(row))
    kept.push(row)
    if (kept.length > Math.max(64, 2 * limit)) trim()
    if (kept.length > MAX_SORTED_ROWS)
      throw new SqlError(`ORDER BY would have to keep more than ${MAX_SORTED_ROWS} rows.`, {
        suggestion: 'Add a LIMIT or a WHERE.',
      })
  }
  return trim()
}
