import { hasChangeEvents } from '../change-events/event-rows.ts'
import { usesRegistry } from '../formats/features.ts'
import { checkLimit } from '../limits.ts'
import { SqlError } from '../sql-error.ts'
import { listNodes } from '../syntax/expression.ts'
import type { Expression } from '../syntax/expression.ts'
import { printExpression } from '../syntax/print.ts'
import type { Join } from '../syntax/query.ts'
import { isSameType, printType } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import { movesRecords } from './cycles.ts'
import { GeneratedNames } from './generated-names.ts'
import { combinedKey, coveredKey } from './key-fields.ts'
import { listSteps, planSources } from './plan.ts'
import type { JoinStep, KeyLayout, RepartitionStep } from './plan.ts'
import { reference, Scope } from './scope.ts'
import { isKeyedBy, isSameExpression } from './stage.ts'
import type { KeyPart, Planner, Stage } from './stage.ts'
import { isVolatile, VolatileColumns } from './volatility.ts'

/** The records of a FROM, or of a part of it, and the names of their columns. */
export interface Input {
  readonly stage: Stage
  readonly scope: Scope
}

interface Side {
  readonly stage: Stage
  /** Its side of each equation after ON. */
  readonly parts: readonly Expression[]
  /** All parts as one key. */
  readonly on: Expression
  /** The columns of a table's key, if `on` has all of it and nothing else. */
  readonly oldKeys: readonly string[] | undefined
}

export function planJoin(planner: Planner, first: Input, second: Input, join: Join): Input {
  const twice = second.scope.sources.find((source) => first.scope.sources.includes(source))
  if (twice !== undefined)
    throw new SqlError(`FROM has ${twice} twice.`, {
      at: join.right.at,
      suggestion: 'Give each an alias of its own.',
    })
  const named = first.scope.columns.filter(({ source }) => source !== undefined)
  checkLimit('columns', named.length + second.scope.columns.length, join.at)
  const scope = new Scope([...named, ...second.scope.columns])
  const equations = second.stage.kind === 'TABLE' ? listConditions(join.on) : [join.on]
  const pairs = equations.map((on) => splitCondition(planner, scope, second.scope, on))
  for (const [one, other] of pairs)
    checkTypes(planner, makeSide(first.stage, [one]), makeSide(second.stage, [other]), join)
  const left = makeSide(
    first.stage,
    pairs.map(([one]) => one),
  )
  const right = makeSide(
    second.stage,
    pairs.map(([, other]) => other),
  )
  const type = planner.keyTypeOf(left.on, left.stage)
  checkKinds(left, right, join)
  checkWindows(left, right, join)

  const name = planner.name('join')
  const common = { kind: 'join', name, type: join.type } as const
  if (isByForeignKey(left, join)) {
    checkForeignKeyJoin(left, join)
    const keyed = rekey(planner, right, type)
    const placed = planner.isolatesJoins
      ? repartition(left.stage, `${name}-left`)
      : uniteRows(planner, left.stage)
    const { rows, foreignKey } = withStableKey(planner, placed, left.on)
    const mustMove = planner.isolatesJoins || isScattered(keyed)
    const table = (mustMove ? repartition : enforceLayout)(keyed, `${name}-right`)
    const step = { ...common, left: rows.step, right: table.step, foreignKey }
    const columns = [...rows.columns, ...table.columns]
    // The key stays, and so does a ROWKEY that an earlier join has added for it.
    const kept = new Scope([...first.scope.columns, ...second.scope.columns])
    return { stage: { ...rows, step, columns }, scope: kept }
  }

  const align = planner.isolatesJoins ? repartitionBoth : copartition
  const [leftStage, rightStage] = align(
    rekey(planner, left, type),
    rekey(planner, right, type),
    name,
  )
  const key = joinKey(join, type, leftStage, rightStage)
  const step: JoinStep = {
    ...common,
    left: leftStage.step,
    right: rightStage.step,
    ...(join.within && { within: join.within }),
  }
  const { keyFormat } = leftStage.keyFormat.name === 'NONE' ? rightStage : leftStage
  const columns = [...leftStage.columns, ...rightStage.columns]
  const stage = { ...leftStage, step, columns, key: [key], keyFormat }
  if (key.options.length > 0) return { stage, scope }
  return withKeyColumn({ ...stage, step }, scope, type)
}

function listConditions(on: Expression): Expression[] {
  return on.kind === 'logic' && on.operator === 'AND'
    ? [on.left, on.right].flatMap(listConditions)
    : [on]
}

function makeSide(stage: Stage, parts: readonly Expression[]): Side {
  const oldKeys = stage.kind === 'TABLE' ? coveredKey(stage, parts) : undefined
  return { stage, parts, on: combinedKey(parts), oldKeys }
}

/** The result then has the left table's key. */
function isByForeignKey({ stage, on, oldKeys }: Side, { type }: Join): boolean {
  if (stage.kind === 'STREAM' || isKeyedBy(stage, [on])) return false
  const keepsRightRows = type === 'RIGHT' || type === 'FULL'
  return !keepsRightRows || oldKeys === undefined
}

/** Returns the expressions of the left and of the right side. */
function splitCondition(
  planner: Planner,
  scope: Scope,
  rightScope: Scope,
  on: Expression,
): [Expression, Expression] {
  planner.requireScalar(on, 'ON')
  if (on.kind !== 'comparison' || on.operator !== '=')
    throw new SqlError(
      'A join needs exactly one equation after ON, or one for each part of a primary key.',
      {
        at: on.at,
        suggestion:
          'Move other conditions to WHERE. To join on several columns, compare two STRUCTs.',
      },
    )
  const sides = [on.left, on.right].map((expression) => {
    const areRight = listNodes(expression).flatMap((node) =>
      node.kind === 'column' ? [rightScope.columns.includes(scope.find(node))] : [],
    )
    return new Set(areRight).size === 1 ? areRight[0] : undefined
  })
  if (sides.includes(undefined) || sides[0] === sides[1])
    throw new SqlError(
      `One side of ON must have only columns of ${rightScope.sources[0]}, and the other only columns of the sources before it.`,
      { at: on.at, suggestion: 'Move a comparison with a constant to WHERE.' },
    )
  const [one, other] = [scope.resolve(on.left), scope.resolve(on.right)]
  return sides[0] ? [other, one] : [one, other]
}

function checkTypes(planner: Planner, left: Side, right: Side, { on }: Join): void {
  const leftType = planner.keyTypeOf(left.on, left.stage)
  const rightType = planner.keyTypeOf(right.on, right.stage)
  if (isSameType(leftType, rightType)) return
  const [one, other] = [left, right].map((side) => printExpression(side.on))
  throw new SqlError(
    `The sides of ON have different types: ${one} is ${printType(leftType)}, and ${other} is ${printType(rightType)}.`,
    { at: on.at, suggestion: `Write CAST(${one} AS ${printType(rightType)}).` },
  )
}

function checkKinds(left: Side, right: Side, { type, within, at }: Join): void {
  const reject = (problem: string, suggestion: string): never => {
    throw new SqlError(problem, { at, suggestion })
  }
  if (right.stage.kind === 'STREAM') {
    if (left.stage.kind === 'TABLE')
      reject('A table cannot be joined with a stream after it.', 'Put the stream first.')
    if (within === undefined)
      reject('A join of two streams needs a window.', 'Add one before ON, such as WITHIN 1 HOUR.')
    return
  }
  if (within !== undefined) reject('A join with a table has no window.', 'Remove WITHIN.')
  const keepsTableRows = type === 'RIGHT' || type === 'FULL'
  if (left.stage.kind === 'STREAM' && keepsTableRows)
    reject(`A stream has no ${type} JOIN with a table.`, 'Use JOIN or LEFT JOIN.')
  if (!isKeyedBy(right.stage, [right.on]) && right.oldKeys === undefined)
    reject(
      `A table is joined by its whole primary key, and ${right.parts.map((part) => printExpression(part)).join(', ')} is not that.`,
      'Compare each part of its key and nothing else, put it first in a join of tables, or join with a subquery that groups it by this column.',
    )
}

function checkWindows(left: Side, right: Side, { at }: Join): void {
  const [one, other] = [left, right].map(({ stage }) => stage.window?.type)
  if (one === undefined && other === undefined) return
  if (one === undefined || other === undefined || (one === 'SESSION') !== (other === 'SESSION'))
    throw new SqlError('The window is a part of the key, so these keys can never be equal.', {
      at,
      suggestion: 'Both sides need sessions, or windows of time, or no windows.',
    })
  if (![left, right].every(({ stage, on }) => isKeyedBy(stage, [on])))
    throw new SqlError('Windowed sources can only be joined by their keys.', { at })
}

function checkForeignKeyJoin({ on }: Side, { type, at }: Join): void {
  if (type === 'INNER' || type === 'LEFT') return
  throw new SqlError(
    `A ${type} JOIN of tables needs the primary keys of both, and ${printExpression(on)} is not one.`,
    { at, suggestion: 'Use JOIN or LEFT JOIN.' },
  )
}

/** A row has to leave the foreign key that it has had. */
function withStableKey(planner: Planner, stage: Stage, on: Expression) {
  const volatile = new VolatileColumns(planner)
  const foreignKey = volatile.extract(on)
  if (foreignKey === on) return { rows: stage, foreignKey }
  const kept = stage.columns.map(({ name }) => ({ name, expression: reference(name) }))
  return { rows: planner.project(stage, [...kept, ...volatile.columns]), foreignKey }
}

function rekey(planner: Planner, { stage, parts, on, oldKeys }: Side, type: SqlType): Stage {
  if (isKeyedBy(stage, [on])) return stage
  const volatile = parts.find((part) => isVolatile(part, planner.context.functions))
  if (stage.kind === 'TABLE' && volatile !== undefined)
    throw new SqlError('The key of a table cannot depend on the clock or on random numbers.', {
      at: volatile.at,
      suggestion: 'Move this condition to WHERE.',
    })
  return {
    ...stage,
    step: { kind: 'rekey', input: stage.step, keys: [on], ...(oldKeys && { oldKeys }) },
    key: [{ type, equals: [on], options: [on] }],
    layout: 'scattered',
  }
}

const isScattered = (stage: Stage): boolean => stage.layout === 'scattered'

function repartition(stage: Stage, name: string, like?: Stage): Stage & { step: RepartitionStep } {
  const { partitions } = like ?? stage
  const layout = typeof like?.layout === 'object' ? like.layout : undefined
  const { step: input } = stage
  return {
    ...stage,
    step: { kind: 'repartition', input, name, partitions, ...(layout && { layout }) },
    partitions,
    layout: layout ?? 'internal',
    isLayoutAssumed: false,
  }
}

/**
 * A new version of its schema gives a key other bytes, and so another partition. A declared table
 * with such keys is therefore repartitioned, or it would have the row twice. A query's own keys
 * keep their schema, and change events need their store where they are read.
 */
export function uniteRows(planner: Planner, stage: Stage): Stage {
  if (!planner.isPersistent || stage.step.kind !== 'read' || !isScattered(stage)) return stage
  const { source } = stage.step
  const mayMove =
    source.kind === 'TABLE' &&
    usesRegistry(source.keyFormat) &&
    !hasChangeEvents(source) &&
    planner.context.catalog.ownQuery(source.name)?.origin !== 'create-as'
  if (!mayMove) return stage
  const moved = repartition(stage, planner.name('rows'))
  return { ...moved, step: { ...moved.step, keepsWholeRows: true } }
}

/** For a side whose layout stays. If that is a guess, its producers may use another hash after all. */
function enforceLayout(stage: Stage, name: string): Stage {
  const isAssumed = stage.isLayoutAssumed === true && typeof stage.layout === 'object'
  return isAssumed ? repartition(stage, name, stage) : stage
}

/** Brings equal keys of both sides into the same partition. The right side stays if it can. */
function copartition(left: Stage, right: Stage, name: string): [Stage, Stage] {
  const keptLeft = enforceLayout(left, `${name}-left`)
  const keptRight = enforceLayout(right, `${name}-right`)
  // A task cannot wait for a repartition topic that it feeds itself.
  const sharesSource = planSources(left).some(({ topic }) =>
    planSources(right).some((source) => source.topic === topic),
  )
  const rejoins = sharesSource && [left, right].some(hasMoved)
  const closesCycle = left.kind === 'STREAM' && (rejoins || mayFeedItself(right))
  const isCycle = sharesSource || closesCycle
  if (areCopartitioned(left, right) && !closesCycle) {
    // Two new topics most likely get the same kind of producer.
    const areBothNew = left.isLayoutAssumed === true && right.isLayoutAssumed === true
    return areBothNew || left.partitions === 1 ? [left, right] : [keptLeft, keptRight]
  }
  // A topic with windows is partitioned by the key without its window, and an internal one is not.
  const canStay = (stage: Stage): boolean =>
    !isCycle && !isScattered(stage) && stage.window === undefined
  if (canStay(right)) return [repartition(left, `${name}-left`, right), keptRight]
  if (canStay(left)) return [keptLeft, repartition(right, `${name}-right`, left)]
  return repartitionBoth(left, right, name)
}

function repartitionBoth(left: Stage, right: Stage, name: string): [Stage, Stage] {
  const moved = repartition(right, `${name}-right`)
  return [repartition(left, `${name}-left`, moved), moved]
}

/** A join of tables may have a cycle, since its result does not depend on time. */
function mayFeedItself(stage: Stage): boolean {
  const joins = listSteps(stage.step).filter((step) => step.kind === 'join')
  if (stage.kind !== 'TABLE' || joins.length === 0) return false
  return hasMoved(stage) || joins.some(({ foreignKey }) => foreignKey !== undefined)
}

function hasMoved({ step }: Stage): boolean {
  return listSteps(step).some(movesRecords)
}

function areCopartitioned(left: Stage, right: Stage): boolean {
  if ([left, right].some(isScattered) || left.partitions !== right.partitions) return false
  return left.partitions === 1 || printLayout(left.layout) === printLayout(right.layout)
}

export function printLayout(layout: KeyLayout | string): string {
  if (typeof layout === 'string') return layout
  const { name, isUnwrapped, delimiter = ',' } = layout.format
  const hasNames = !isUnwrapped && name === 'JSON'
  return JSON.stringify([name, delimiter, hasNames && layout.names, layout.partitioner])
}

/** After an outer join, the key of the side that may be missing is no longer always the key. */
function joinKey({ type: joinType }: Join, type: SqlType, left: Stage, right: Stage): KeyPart {
  const [leftKey, rightKey] = [left.key, right.key]
  const kept = { INNER: [...leftKey, ...rightKey], LEFT: leftKey, RIGHT: rightKey, FULL: [] }
  const options = joinType === 'FULL' ? [] : [...leftKey, ...rightKey].flatMap((key) => key.options)
  return {
    type,
    equals: kept[joinType].flatMap((key) => key.equals),
    options: options.filter(
      (option, index) =>
        isNamedColumn(option) &&
        options.findIndex((other) => isSameExpression(other, option)) === index,
    ),
  }
}

const KEY_COLUMN = '#key'
const isNamedColumn = (option: Expression): boolean =>
  option.kind === 'column' && !option.name.startsWith(KEY_COLUMN)

/** Adds the column ROWKEY, for a join whose key is in no other column. */
function withKeyColumn(stage: Stage & { step: JoinStep }, scope: Scope, type: SqlType): Input {
  const name = new GeneratedNames(scope.columns.map((column) => column.name)).like('ROWKEY')
  const id = `${KEY_COLUMN}-of-${stage.step.name}`
  const equals = [reference(id), ...stage.key.flatMap((key) => key.equals)]
  return {
    stage: {
      ...stage,
      step: { ...stage.step, keyColumn: id },
      columns: [...stage.columns, { name: id, type }],
      key: [{ type, equals, options: [reference(id)] }],
    },
    scope: new Scope([{ source: undefined, name, id, type, role: 'key' }, ...scope.columns]),
  }
}
