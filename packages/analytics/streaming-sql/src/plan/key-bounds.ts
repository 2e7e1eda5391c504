// What a pull query's WHERE says about the keys and windows that it needs. WHERE still applies to
// every row, so these bounds only have to allow too much, never too little.
import { unlessThrown } from '@samsa/stdx'
import { compileExpression } from '../expressions/compile.ts'
import type { Functions } from '../functions/definition.ts'
import type { ComparisonOperator, Expression } from '../syntax/expression.ts'
import { identity } from '../types/compare.ts'
import { converter, isNumeric } from '../types/convert.ts'
import { BIGINT } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { listColumns, reference } from './scope.ts'
import { columnId } from './source-columns.ts'
import { isSameExpression } from './stage.ts'

/** With more keys, a scan is as good. */
const MAX_KEYS = 10_000

const MIRRORED: Partial<Record<ComparisonOperator, ComparisonOperator>> = {
  '=': '=',
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
}

const column = (name: string): Expression => reference(columnId(undefined, name))

/** Returns a comparison of `subject` with something else, turned so that `subject` is first. */
function comparisonWith(node: Expression, subject: Expression) {
  if (node.kind !== 'comparison') return undefined
  if (isSameExpression(node.left, subject)) return { operator: node.operator, other: node.right }
  return isSameExpression(node.right, subject)
    ? { operator: MIRRORED[node.operator], other: node.left }
    : undefined
}

/** Returns undefined unless the expression has a fixed value that is exactly one of the type. */
function constantOf(node: Expression, type: SqlType, functions: Functions): Value | undefined {
  if (listColumns(node).length > 0) return undefined
  const { type: from, constant } = compileExpression(node, [], functions)
  return constant === undefined ? undefined : converter(from, type, 'implicit')?.(constant)
}

/** Returns the values of a type that can be equal to an expression, if that is a constant. */
function equalValues(node: Expression, type: SqlType, functions: Functions): Value[] | undefined {
  if (listColumns(node).length > 0) return undefined
  const { type: from, constant } = compileExpression(node, [], functions)
  if (constant === undefined) return undefined
  // Many large numbers are equal to one DOUBLE.
  const isExact = isNumeric(from) && (from.kind !== 'DOUBLE' || type.kind === 'INTEGER')
  const convert = converter(from, type, isExact && isNumeric(type) ? 'cast' : 'implicit')
  if (convert === undefined) return undefined
  const value = unlessThrown(() => convert(constant)) ?? null
  return value === null ? [] : [value]
}

/** A column of the key, or a field of one. */
interface KeyPart {
  readonly subject: Expression
  readonly type: SqlType
}

function valuesOf(node: Expression, part: KeyPart, functions: Functions): Value[] | undefined {
  if (node.kind === 'logic') {
    const [left, right] = [node.left, node.right].map((side) => valuesOf(side, part, functions))
    if (node.operator === 'AND') return left ?? right
    return left && right && [...left, ...right]
  }
  const comparison = comparisonWith(node, part.subject)
  const isListed = node.kind === 'in' && isSameExpression(node.operand, part.subject)
  const items =
    comparison?.operator === '=' ? [comparison.other] : isListed ? node.items : undefined
  const values = items?.map((item) => equalValues(item, part.type, functions))
  return values?.every((found) => found !== undefined) ? values.flat() : undefined
}

function distinctValues(condition: Expression, part: KeyPart, functions: Functions) {
  const { subject: operand, type } = part
  const values = valuesOf(condition, part, functions)
  if (values === undefined) {
    if (type.kind !== 'STRUCT') return undefined
    const fields = type.fields.map((field): KeyPart => ({
      subject: { kind: 'field', operand, name: field.name },
      type: field.type,
    }))
    return combine(condition, fields, functions)
  }
  const identify = identity(type)
  const distinct = [...new Map(values.map((value) => [identify(value), value])).values()]
  // 0.0 and -0.0 are equal, and have different bytes.
  return distinct.flatMap((value) => (type.kind === 'DOUBLE' && value === 0 ? [0, -0] : [value]))
}

function combine(
  condition: Expression,
  parts: readonly KeyPart[],
  functions: Functions,
): Row[] | undefined {
  let rows: Row[] = [[]]
  for (const part of parts) {
    const values = distinctValues(condition, part, functions)
    if (values === undefined || rows.length * values.length > MAX_KEYS) return undefined
    rows = rows.flatMap((row) => values.map((value) => [...row, value]))
  }
  return parts.length === 0 ? undefined : rows
}

/** Returns the keys of all rows that can pass a condition, or undefined if any key can. */
export function findKeys(
  condition: Expression,
  keys: readonly Field[],
  functions: Functions,
): Row[] | undefined {
  const parts = keys.map(({ name, type }) => ({ subject: column(name), type }))
  return combine(condition, parts, functions)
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
  const { operator, other } = comparisonWith(condition, column('WINDOWSTART')) ?? {}
  const bound = other && constantOf(other, BIGINT, functions)
  if (typeof bound !== 'number' || bound < 0) return all
  if (operator === '=') return { from: bound, to: bound }
  if (operator === '>' || operator === '>=') return { ...all, from: bound }
  return operator === '<' || operator === '<=' ? { ...all, to: bound } : all
}
