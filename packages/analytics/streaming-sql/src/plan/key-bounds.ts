// What a pull query's WHERE says about the keys and windows that it needs. WHERE still applies to
// every row, so these bounds only have to allow too much, never too little.
import { compileExpression } from '../expressions/compile.ts'
import type { Functions } from '../functions/definition.ts'
import type { ComparisonOperator, Expression } from '../syntax/expression.ts'
import { identity } from '../types/compare.ts'
import { converter } from '../types/convert.ts'
import { BIGINT } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { listColumns } from './scope.ts'
import { columnId } from './source-columns.ts'

/** With more keys, a scan is as good. */
const MAX_KEYS = 10_000

const MIRRORED: Partial<Record<ComparisonOperator, ComparisonOperator>> = {
  '=': '=',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
}

const isColumn = (node: Expression, name: string): boolean =>
  node.kind === 'column' && node.name === columnId(undefined, name)

/** Returns a comparison of a column with something else, turned so that the column is first. */
function comparisonWith(node: Expression, name: string) {
  if (node.kind !== 'comparison') return undefined
  if (isColumn(node.left, name)) return { operator: node.operator, other: node.right }
  return isColumn(node.right, name)
    ? { operator: MIRRORED[node.operator], other: node.left }
    : undefined
}

/** Returns undefined unless the expression has a fixed value that is exactly one of the type. */
function constantOf(node: Expression, type: SqlType, functions: Functions): Value | undefined {
  if (listColumns(node).length > 0) return undefined
  const { type: from, constant } = compileExpression(node, [], functions)
  return constant === undefined ? undefined : converter(from, type, 'implicit')?.(constant)
}

function valuesOf(node: Expression, column: Field, functions: Functions): Value[] | undefined {
  if (node.kind === 'logic') {
    const [left, right] = [node.left, node.right].map((side) => valuesOf(side, column, functions))
    if (node.operator === 'AND') return left ?? right
    return left && right && [...left, ...right]
  }
  const comparison = comparisonWith(node, column.name)
  const listed = node.kind === 'in' && isColumn(node.operand, column.name) ? node.items : undefined
  const items = comparison?.operator === '=' ? [comparison.other] : listed
  const values = items?.map((item) => constantOf(item, column.type, functions))
  return values?.every((value) => value !== undefined) ? values : undefined
}

/** Returns the keys of all rows that can pass a condition, or undefined if any key can. */
export function findKeys(
  condition: Expression,
  keys: readonly Field[],
  functions: Functions,
): Row[] | undefined {
  let rows: Row[] = [[]]
  for (const column of keys) {
    // 0.0 and -0.0 are equal, and have different bytes.
    const values =
      column.type.kind === 'DOUBLE' ? undefined : valuesOf(condition, column, functions)
    if (values === undefined || rows.length * values.length > MAX_KEYS) return undefined
    const identify = identity(column.type)
    const distinct = new Map(
      values.flatMap((value) => (value === null ? [] : [[identify(value), value]])),
    )
    rows = rows.flatMap((row) => [...distinct.values()].map((value) => [...row, value]))
  }
  return keys.length === 0 ? undefined : rows
}

/** Returns the lowest and the highest WINDOWSTART that can pass a condition. */
export function findWindowRange(
  condition: Expression,
  functions: Functions,
): { from: number; to: number } {
  const all = { from: 0, to: Number.MAX_SAFE_INTEGER }
  if (condition.kind === 'logic' && condition.operator === 'AND') {
    const left = findWindowRange(condition.left, functions)
    const right = findWindowRange(condition.right, functions)
    return { from: Math.max(left.from, right.from), to: Math.min(left.to, right.to) }
  }
  const { operator, other } = comparisonWith(condition, 'WINDOWSTART') ?? {}
  const bound = other && constantOf(other, BIGINT, functions)
  if (typeof bound !== 'number' || bound < 0) return all
  if (operator === '=') return { from: bound, to: bound }
  if (operator === '>' || operator === '>=') return { ...all, from: bound }
  return operator === '<' || operator === '<=' ? { ...all, to: bound } : all
}
