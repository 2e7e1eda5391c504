import { compileAggregate } from '../expressions/compile.ts'
import { convertTimeLiterals } from '../expressions/time-literals.ts'
import { chooseSignature } from '../functions/resolve.ts'
import { checkLimit } from '../limits.ts'
import { SqlError } from '../sql-error.ts'
import { listNodes, mapChildren } from '../syntax/expression.ts'
import type { Call, Expression } from '../syntax/expression.ts'
import { printExpression } from '../syntax/print.ts'
import type { Query, WindowClause } from '../syntax/query.ts'
import type { Input } from './joins.ts'
import type { AggregateStep, AggregateWindow, Computed } from './plan.ts'
import { listColumns, reference } from './scope.ts'
import type { Selected } from './selection.ts'
import { isWindowBound, WINDOW_BOUNDS } from './source-columns.ts'
import { isKeyedBy, isSameExpression } from './stage.ts'
import type { Planner, Stage } from './stage.ts'
import { VolatileColumns } from './volatility.ts'

/** Without a grace period, a window accepts records until a day after its start. */
const DEFAULT_LIFE_MS = 24 * 60 * 60 * 1000

/** A record is added to each window that it is in. */
const MAX_WINDOWS_PER_RECORD = 100_000

const sizes = new WeakMap<Expression, number>()

/** The number of nodes. It tells most parts of an expression from a key without a look at them. */
function sizeOf(node: Expression): number {
  const known = sizes.get(node)
  if (known !== undefined) return known
  let size = 1
  mapChildren(node, (child) => {
    size += sizeOf(child)
    return child
  })
  sizes.set(node, size)
  return size
}

/** The keys and aggregates of a query. It rewrites SELECT and HAVING to use their results. */
class Groups {
  readonly keys: Computed[] = []
  readonly calls: Computed<Call>[] = []
  /** The names of the calls, by their text. */
  readonly #names = new Map<string, string>()
  readonly #planner: Planner
  readonly #input: Input
  readonly #isWindowed: boolean

  constructor(planner: Planner, input: Input, query: Query) {
    this.#planner = planner
    this.#input = input
    this.#isWindowed = query.window !== undefined
    for (const written of query.groupBy) {
      planner.requireScalar(written, 'GROUP BY')
      const expression = input.scope.resolve(written)
      if (this.#findKey(expression) !== undefined)
        throw new SqlError(`GROUP BY has ${printExpression(written)} twice.`, { at: written.at })
      this.keys.push({ name: `#group-${this.keys.length + 1}`, expression })
    }
  }

  rewrite(expression: Expression): Expression {
    const constantKey = expression.kind === 'literal' ? this.#findKey(expression) : undefined
    return constantKey ?? this.#visit(convertTimeLiterals(expression))
  }

  #visit(node: Expression): Expression {
    if (node.kind === 'literal') return node
    if (node.kind === 'column' && this.#isBound(node)) return reference(node.name, node)
    if (node.kind === 'call' && this.#isAggregate(node)) return this.#addCall(node)
    const isResult = (inner: Expression): boolean =>
      this.#isBound(inner) || this.#isAggregate(inner)
    const hasSizeOfKey = this.keys.some(({ expression }) => sizeOf(expression) === sizeOf(node))
    const key =
      !hasSizeOfKey || listNodes(node).some(isResult)
        ? undefined
        : this.#findKey(this.#input.scope.resolve(node))
    if (key !== undefined) return key
    if (node.kind !== 'column') return mapChildren(node, (child) => this.#visit(child))
    const name = printExpression(node)
    throw new SqlError(`${name} is neither in GROUP BY nor in an aggregate.`, {
      at: node.at,
      suggestion: `Add it to GROUP BY, or write LATEST_BY_OFFSET(${name}).`,
    })
  }

  #isBound(node: Expression): boolean {
    return this.#isWindowed && node.kind === 'column' && isWindowBound(node.name)
  }

  #isAggregate(node: Expression): boolean {
    return this.#planner.isCall(node, 'AGGREGATE')
  }

  #takesNothing({ name }: Call): boolean {
    const signatures = Object.keys(this.#planner.context.functions.get(name)?.signatures ?? {})
    return chooseSignature(signatures, []) !== undefined
  }

  #findKey(expression: Expression): Expression | undefined {
    const key = this.keys.find((known) => isSameExpression(known.expression, expression))
    return key && reference(key.name, expression)
  }

  #addCall(call: Call): Expression {
    for (const argument of call.arguments) this.#planner.requireScalar(argument, call.name)
    const { scope } = this.#input
    // As in ksqlDB, `MAX(*)` is `MAX(ROWTIME)`. COUNT needs no column.
    const takesTime = call.arguments.length === 0 && !this.#takesNothing(call)
    const written = takesTime ? [reference('ROWTIME', call)] : call.arguments
    const expression = { ...call, arguments: written.map((value) => scope.resolve(value)) }
    const text = printExpression(expression)
    const known = this.#names.get(text)
    const name = known ?? `#aggregate-${this.calls.length + 1}`
    this.#names.set(text, name)
    if (known === undefined) this.calls.push({ name, expression })
    checkLimit('aggregates', this.calls.length, call.at)
    return reference(name, call)
  }
}

/** Plans GROUP BY and HAVING. Returns SELECT in terms of the resulting stage. */
export function planAggregation(
  planner: Planner,
  input: Input,
  query: Query,
  selected: readonly Selected[],
): { stage: Stage; selected: Selected[] } {
  const { stage } = input
  const groups = new Groups(planner, input, query)
  const rewritten = selected.map((item) => ({
    ...item,
    expression: groups.rewrite(item.expression),
  }))
  const having = query.having && groups.rewrite(query.having)
  const { keys, calls } = groups
  const keyColumns = keys.map(({ name, expression }) => ({
    name,
    type: planner.keyTypeOf(expression, stage),
  }))
  const results = calls.map(({ name, expression }) => ({
    name,
    type: resultType(planner, stage, expression),
  }))
  const window = query.window && planWindow(query.window, stage, query.emit === 'FINAL')
  const keyExpressions = keys.map(({ expression }) => expression)
  const isInPlace =
    stage.kind === 'STREAM' &&
    stage.layout !== 'scattered' &&
    stage.window === undefined &&
    isKeyedBy(stage, keyExpressions)
  const aggregated: Stage = {
    ...stage,
    step: {
      kind: 'aggregate',
      ...(isInPlace ? { input: stage.step, keys, calls } : narrow(planner, stage, groups)),
      name: planner.name('aggregate'),
      isInPlace,
      properties: Object.fromEntries(
        Object.entries(planner.context.properties).filter(([key]) =>
          key.startsWith('ksql.functions.'),
        ),
      ),
      ...(window && { window }),
    },
    kind: 'TABLE',
    columns: [...keyColumns, ...results, ...(window ? WINDOW_BOUNDS : [])],
    key: keyColumns.map(({ name, type }) => ({
      type,
      equals: [reference(name)],
      options: [reference(name)],
    })),
    window: window && {
      type: window.type,
      ...(window.type !== 'SESSION' && { sizeMs: window.sizeMs }),
    },
    layout: isInPlace ? stage.layout : 'internal',
  }
  const result = having ? planner.filter(aggregated, having) : aggregated
  for (const { expression } of rewritten) planner.typeOf(expression, result)
  if (calls.length === 0)
    throw new SqlError('GROUP BY needs an aggregate in SELECT or HAVING.', {
      at: query.groupBy[0]?.at,
      suggestion: 'Add one, such as COUNT(*).',
    })
  return { stage: result, selected: rewritten }
}

/** Only the needed columns go to the partition of their group. */
function narrow(
  planner: Planner,
  stage: Stage,
  groups: Groups,
): Pick<AggregateStep, 'input' | 'keys' | 'calls'> {
  const volatile = new VolatileColumns(planner)
  const stable = (expression: Expression): Expression =>
    stage.kind === 'TABLE' ? volatile.extract(expression) : expression
  const keys = groups.keys.map(({ name, expression }) => ({ name, expression: stable(expression) }))
  const calls = groups.calls.map(({ name, expression }) => ({
    name,
    expression: { ...expression, arguments: expression.arguments.map(stable) },
  }))
  const needed = new Set([...keys, ...calls].flatMap(({ expression }) => listColumns(expression)))
  const kept = stage.columns
    .filter(({ name }) => needed.has(name))
    .map(({ name }) => ({ name, expression: reference(name) }))
  return { input: planner.project(stage, [...kept, ...volatile.columns]).step, keys, calls }
}

function resultType(planner: Planner, stage: Stage, call: Call) {
  const { functions, properties } = planner.context
  const aggregate = compileAggregate(call, stage.columns, functions, { properties })
  const canForget = aggregate.subtract !== undefined || aggregate.extreme !== undefined
  if (stage.kind === 'STREAM' || canForget) return aggregate.type
  throw new SqlError(`${call.name} cannot aggregate a table, because it cannot forget a row.`, {
    at: call.at,
    suggestion: "Declare a stream on the table's topic, and aggregate that.",
  })
}

function planWindow(clause: WindowClause, stage: Stage, emitsFinal: boolean): AggregateWindow {
  const { type, sizeMs, advanceMs, retentionMs, at } = clause
  const reject = (problem: string, suggestion?: string): never => {
    throw new SqlError(problem, { at, suggestion })
  }
  if (stage.kind === 'TABLE')
    reject('Only a stream has windows.', "Declare a stream on the table's topic, and query that.")
  if (sizeMs <= 0 || (advanceMs ?? 1) <= 0) reject('The times of a window must be positive.')
  if ((advanceMs ?? 0) > sizeMs) reject('A window cannot advance by more than its size.')
  if (sizeMs / (advanceMs ?? sizeMs) > MAX_WINDOWS_PER_RECORD)
    reject(`Each record would be in over ${MAX_WINDOWS_PER_RECORD} windows.`, 'Advance by more.')
  const lifeMs = Math.min(DEFAULT_LIFE_MS, retentionMs ?? Infinity)
  const graceMs = clause.graceMs ?? (emitsFinal ? 0 : Math.max(0, lifeMs - sizeMs))
  if ((retentionMs ?? Infinity) < sizeMs + graceMs)
    reject(
      'RETENTION ends before the window closes.',
      `It needs at least the size and the grace period, ${sizeMs + graceMs} MILLISECONDS.`,
    )
  return {
    type,
    sizeMs,
    graceMs,
    emitsFinal,
    ...(advanceMs !== undefined && { advanceMs }),
    ...(retentionMs !== undefined && { retentionMs }),
  }
}
