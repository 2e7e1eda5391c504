// As in ksqlDB, a comparison, BETWEEN or IN with NULL is false, and so NOT makes it true. A NULL
// from a BOOLEAN column or from LIKE is unknown, as in standard SQL.
import { SqlError } from '../sql-error.ts'
import type { ComparisonOperator, Expression, Located } from '../syntax/expression.ts'
import { comparator, equality, identity, isPrimitive } from '../types/compare.ts'
import { commonType } from '../types/convert.ts'
import { BOOLEAN, NULL, printType, STRING } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { atPlanning, binary, convertTo, fold, guard, share, unary } from './compiled.ts'
import type { Compiled, Node, Scope } from './compiled.ts'
import { likeMatcher } from './like.ts'
import { compileList } from './lists.ts'

type Test = (left: never, right: never) => boolean
type Operator = Exclude<ComparisonOperator, `IS ${string}`>

const UNORDERED = new Set(['BOOLEAN', 'ARRAY', 'MAP', 'STRUCT'])

const ON_PRIMITIVES: Record<Operator, (left: number, right: number) => boolean> = {
  '=': (left, right) => left === right,
  '<>': (left, right) => left !== right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
}

/** Compiles an expression that must be a BOOLEAN. */
export function compileBoolean(node: Expression, scope: Scope): Compiled {
  const compiled = scope.compile(node, scope)
  if (compiled.type.kind === 'BOOLEAN' || compiled.type.kind === 'NULL') return compiled
  throw new SqlError(`Expected a condition, but this is ${printType(compiled.type)}.`, {
    at: node.at,
    suggestion: 'Compare it with a value.',
  })
}

export function compare(
  operator: ComparisonOperator,
  left: Compiled,
  right: Compiled,
  node: Located,
): Compiled {
  const type = comparisonType(operator, left.type, right.type, node)
  const operands = [comparable(type, left, node), comparable(type, right, node)] as const
  if (operator !== 'IS DISTINCT FROM' && operator !== 'IS NOT DISTINCT FROM')
    return binary(BOOLEAN, operands, comparisonTest(operator, type), false)
  const [isSame, wanted] = [equality(type), operator === 'IS NOT DISTINCT FROM']
  const [{ evaluate: readLeft }, { evaluate: readRight }] = operands
  return fold(BOOLEAN, operands, (row) => isSame(readLeft(row), readRight(row)) === wanted)
}

function comparisonType(operator: string, left: SqlType, right: SqlType, { at }: Located): SqlType {
  const kinds = [left.kind, right.kind]
  if (kinds.includes('NULL') && !operator.startsWith('IS'))
    throw new SqlError(`${operator} is never true for NULL.`, {
      at,
      suggestion: 'Write IS NULL or IS NOT NULL.',
    })
  const type = commonType(left, right)
  if (type === undefined || (kinds.includes('BYTES') && kinds.includes('STRING')))
    throw new SqlError(`${printType(left)} cannot be compared with ${printType(right)}.`, {
      at,
      suggestion: 'Give both one type with CAST.',
    })
  if (UNORDERED.has(type.kind) && /^[<>]=?$/.test(operator))
    throw new SqlError(`${printType(type)} has no order.`, { at, suggestion: 'Use = or <>.' })
  return type
}

/** A constant that cannot be converted, such as a misspelt date, is an error of the statement. */
function comparable(type: SqlType, operand: Compiled, node: Located): Compiled {
  const converted = convertTo(type, operand, node)
  if (operand.constant !== undefined) atPlanning(node, () => converted.evaluate([]))
  return converted
}

function comparisonTest(operator: Operator, type: SqlType): Test {
  const test = ON_PRIMITIVES[operator]
  if (isPrimitive(type)) return test
  if (UNORDERED.has(type.kind)) {
    const isSame = equality(type)
    return operator === '=' ? isSame : (left, right) => !isSame(left, right)
  }
  const order = comparator(type)
  return (left, right) => test(order(left, right), 0)
}

export function combine(operator: 'AND' | 'OR', left: Compiled, right: Compiled): Compiled {
  const [readLeft, readRight, decisive] = [left.evaluate, right.evaluate, operator === 'OR']
  return fold(BOOLEAN, [left, right], (row) => {
    const first = readLeft(row)
    if (first === decisive) return decisive
    const second = readRight(row)
    return first === null && second !== decisive ? null : second
  })
}

export function compileBetween(node: Node<'between'>, scope: Scope): Compiled {
  const [low, high] = [scope.compile(node.low, scope), scope.compile(node.high, scope)]
  return share(scope.compile(node.operand, scope), (operand) =>
    combine('AND', compare('>=', operand, low, node), compare('<=', operand, high, node)),
  )
}

export function compileIn(node: Node<'in'>, scope: Scope): Compiled {
  const nodes = [node.operand, ...node.items]
  const { type, items: all } = compileList(nodes, scope)
  const [{ evaluate }, ...items] = all as [Compiled, ...Compiled[]]
  const [identify, isSame] = [identity(type), equality(type)]
  const fixed = new Set<Value>()
  const others: Compiled[] = []
  for (const [at, item] of items.entries()) {
    const source = node.items[at]!
    if (source.kind === 'literal') atPlanning(source, () => item.evaluate([]))
    if (item.constant === undefined) others.push(guard(item, scope))
    else fixed.add(identify(item.constant))
  }
  return fold(BOOLEAN, all, (row) => {
    const value = evaluate(row)
    if (value === null) return false
    return fixed.has(identify(value)) || others.some((item) => isSame(value, item.evaluate(row)))
  })
}

export function compileLike(node: Node<'like'>, scope: Scope): Compiled {
  const text = convertTo(STRING, scope.compile(node.operand, scope), node.operand)
  const pattern = convertTo(STRING, scope.compile(node.pattern, scope), node.pattern)
  const fixed = pattern.constant
  if (typeof fixed === 'string') {
    const matches = atPlanning(node.pattern, () => likeMatcher(fixed, node.escape))
    return unary(BOOLEAN, text, matches)
  }
  return binary(BOOLEAN, [text, pattern], (value: string, wanted: string) =>
    likeMatcher(wanted, node.escape)(value),
  )
}

export function compileCase(node: Node<'case'>, scope: Scope): Compiled {
  const nodes = [...node.branches.map(({ result }) => result), node.otherwise ?? []].flat()
  const compiled = nodes.map((result) => scope.compile(result, scope))
  const type = compiled.reduce((common, branch, at) => {
    const widened = commonType(common, branch.type)
    if (widened !== undefined) return widened
    const types = `${printType(common)} and ${printType(branch.type)}`
    const details = { at: nodes[at]!.at, suggestion: 'Give them one type with CAST.' }
    throw new SqlError(`The results of CASE are ${types}.`, details)
  }, NULL)
  const results = compiled.map((branch, at) => convertTo(type, branch, nodes[at]!))
  const choose = (conditions: readonly Compiled[]) =>
    fold(type, [...conditions, ...results], (row) => {
      let at = 0
      while (at < conditions.length && conditions[at]!.evaluate(row) !== true) at++
      return at < results.length ? results[at]!.evaluate(row) : null
    })
  if (node.operand === undefined)
    return choose(node.branches.map(({ when }) => compileBoolean(when, scope)))
  return share(scope.compile(node.operand, scope), (operand) =>
    choose(
      node.branches.map(({ when }) => compare('=', operand, scope.compile(when, scope), when)),
    ),
  )
}
