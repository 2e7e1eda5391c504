// Checks the types of expressions, and compiles them to closures over rows. Compiling throws a
// SqlError; evaluating throws other errors for bad data.
import type { DoubleSum, Functions, Implementation } from '../functions/definition.ts'
import { SqlError } from '../sql-error.ts'
import type { Call, Expression, Literal } from '../syntax/expression.ts'
import { spend } from '../time-limit.ts'
import { decimalTypeOf } from '../types/convert.ts'
import { BOOLEAN, printType, partsOf } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { decimalLiteral, textParser } from '../types/text.ts'
import type { Row, Value } from '../types/value.ts'
import { compileArithmetic, compileSign } from './arithmetic.ts'
import { bindCall, caller, compileCall, findFunction, readArguments, resolveCall } from './calls.ts'
import type { Argument } from './calls.ts'
import { atPlanning, constant, convertTo, fold, guard, unary } from './compiled.ts'
import type { Compiled, CompileOptions, Node, Scope } from './compiled.ts'
import {
  compileArray,
  compileField,
  compileMap,
  compileStruct,
  compileSubscript,
  suggestName,
} from './containers.ts'
import {
  combine,
  compare,
  compileBetween,
  compileBoolean,
  compileCase,
  compileIn,
  compileLike,
} from './predicates.ts'
import { metered, OPERATION_WORK } from './work-limit.ts'

export type { Compiled, CompileOptions } from './compiled.ts'

export interface CompiledAggregate {
  readonly type: SqlType
  readonly stateType: SqlType
  readonly initial: Value
  readonly add: (state: Value, row: Row) => Value
  /** On tables, an aggregate needs this or `subtract`. */
  readonly extreme?: 'least' | 'greatest'
  readonly subtract?: (state: Value, row: Row) => Value
  readonly doubleSum?: DoubleSum
  readonly merge: (left: Value, right: Value) => Value
  readonly result: (state: Value) => Value
}

/** Each column that an expression names has to be in `columns`, which describe the rows. */
type Surroundings = [columns: readonly Field[], functions: Functions, options?: CompileOptions]

function scopeOf(...[columns, functions, options]: Surroundings): Scope {
  return { ...options, columns, functions, parameters: new Map(), compile }
}

/** The type is NULL for an expression that can only be NULL. No part of another type is. */
export function compileExpression(node: Expression, ...surroundings: Surroundings): Compiled {
  const compiled = compileNode(node, scopeOf(...surroundings))
  if (compiled.type.kind !== 'NULL') checkComplete(compiled.type, node)
  return compiled
}

/** Compiles WHERE or HAVING. NULL counts as false. */
export function compileCondition(node: Expression, ...surroundings: Surroundings) {
  const { evaluate } = compileBoolean(node, scopeOf(...surroundings))
  return (row: Row): boolean => evaluate(row) === true
}

/** Evaluates an expression without columns, as a value for a column of a type. */
export function evaluateAs(node: Expression, type: SqlType, functions: Functions): Value {
  const { evaluate } = convertTo(type, compile(node, scopeOf([], functions)), node, 'insert')
  return atPlanning(node, () => evaluate([]))
}

/** `type` is that of one item. */
export function compileTableFunction(call: Call, ...surroundings: Surroundings) {
  const scope = scopeOf(...surroundings)
  const definition = findFunction(call, 'TABLE', scope)
  const resolved = resolveCall(call, definition, scope)
  const { type, apply } = bindCall(call, resolved, definition.signatures[resolved.signature]!)
  checkComplete(type, call)
  return { type, evaluate: caller<readonly Value[]>(apply, resolved.operands, []) }
}

/** A row with a NULL argument leaves the state as it is, unless the signature accepts NULL. */
export function compileAggregate(call: Call, ...surroundings: Surroundings): CompiledAggregate {
  const scope = scopeOf(...surroundings)
  const definition = findFunction(call, 'AGGREGATE', scope)
  const resolved = resolveCall(call, definition, scope)
  const create = definition.signatures[resolved.signature]!
  const {
    type = resolved.type,
    add,
    subtract,
    ...rest
  } = atPlanning(call, () => create(resolved.site))
  checkComplete(type, call)
  const operands = resolved.operands.map((operand) => ({ ...operand, ...guard(operand, scope) }))
  return {
    ...(rest as Omit<CompiledAggregate, 'type' | 'add' | 'subtract'>),
    type,
    add: compileStep(add, operands),
    ...(subtract && { subtract: compileStep(subtract, operands) }),
  }
}

function compileStep(implementation: Implementation, operands: readonly Argument[]) {
  const step = implementation as (...values: Value[]) => Value
  const [first] = operands
  if (first === undefined) return (state: Value) => step(state)
  if (operands.length === 1)
    return (state: Value, row: Row) => {
      const value = first.evaluate(row)
      return value === null && !first.acceptsNull ? state : step(state, value)
    }
  return (state: Value, row: Row) => {
    const values = readArguments(operands, row)
    return values === undefined ? state : step(state, ...values)
  }
}

function checkComplete(type: SqlType, node: Expression): void {
  if (isComplete(type)) return
  throw new SqlError(`The type of this is not known in full: ${printType(type)}.`, {
    at: node.at,
    suggestion: 'Give it a type with CAST.',
  })
}

function isComplete(type: SqlType): boolean {
  if (type.kind === 'ARRAY') return isComplete(type.item)
  if (type.kind === 'MAP') return isComplete(type.key) && isComplete(type.value)
  if (type.kind === 'STRUCT') return type.fields.every((field) => isComplete(field.type))
  return type.kind !== 'NULL'
}

function compile(node: Expression, scope: Scope): Compiled {
  return metered(compileNode(node, scope))
}

function compileNode(node: Expression, scope: Scope): Compiled {
  spend(OPERATION_WORK)
  switch (node.kind) {
    case 'literal':
      return atPlanning(node, () => compileLiteral(node))
    case 'column':
      return compileColumn(node, scope)
    case 'parameter':
      return scope.parameters.get(node.name) ?? misplaced(node, 'The parameter of a lambda')
    case 'call':
      return compileCall(node, scope)
    case 'arithmetic':
      return compileArithmetic(node, scope)
    case 'sign':
      return compileSign(node, scope)
    case 'comparison':
      return compare(node.operator, compile(node.left, scope), compile(node.right, scope), node)
    case 'logic': {
      const left = compileBoolean(node.left, scope)
      return combine(node.operator, left, compileBoolean(node.right, scope))
    }
    case 'not':
      return unary(BOOLEAN, compileBoolean(node.operand, scope), (value: boolean) => !value)
    case 'is-null': {
      const operand = compile(node.operand, scope)
      return fold(BOOLEAN, [operand], (row) => operand.evaluate(row) === null)
    }
    case 'between':
      return compileBetween(node, scope)
    case 'in':
      return compileIn(node, scope)
    case 'like':
      return compileLike(node, scope)
    case 'case':
      return compileCase(node, scope)
    case 'cast':
      return guard(convertTo(node.type, compile(node.operand, scope), node, 'cast'), scope)
    case 'field':
      return compileField(node, scope)
    case 'subscript':
      return compileSubscript(node, scope)
    case 'array':
      return compileArray(node, scope)
    case 'map':
      return checkSize(compileMap(node, scope), node)
    case 'struct':
      return checkSize(compileStruct(node, scope), node)
    case 'lambda':
      return misplaced(node, 'A lambda')
    case 'time-unit':
      return misplaced(node, 'A time unit')
  }
}

const MAX_TYPE_PARTS = 10_000

/** With subqueries, a type that has the one before it twice can double at each level. */
function checkSize(compiled: Compiled, { at }: Expression): Compiled {
  const parts = [compiled.type]
  for (const part of parts) {
    if (parts.push(...partsOf(part)) <= MAX_TYPE_PARTS) continue
    const suggestion = 'Select only the fields that you need.'
    throw new SqlError(`The type of this has over ${MAX_TYPE_PARTS} parts.`, { at, suggestion })
  }
  return compiled
}

function misplaced({ at }: Expression, what: string): never {
  throw new SqlError(`${what} can only be in the arguments of a function that takes it.`, { at })
}

function compileLiteral({ type: kind, text }: Literal): Compiled {
  if (kind === 'NULL') return constant({ kind }, null)
  if (kind !== 'DECIMAL') return constant({ kind }, textParser({ kind })!(text))
  const value = decimalLiteral(text)
  return constant(decimalTypeOf(value), value)
}

/** A SELECT compiles each of its expressions for the same columns. */
const columnIndexes = new WeakMap<readonly Field[], ReadonlyMap<string, number>>()

function indexOfColumn(columns: readonly Field[], name: string): number {
  const indexes =
    columnIndexes.get(columns) ??
    new Map(columns.map((column, index) => [column.name, index] as const).toReversed())
  columnIndexes.set(columns, indexes)
  return indexes.get(name) ?? -1
}

function compileColumn({ name, at }: Node<'column'>, { columns }: Scope): Compiled {
  const index = indexOfColumn(columns, name)
  if (index === -1) {
    const names = columns.map((column) => column.name)
    throw new SqlError(`There is no column ${name}.`, { at, suggestion: suggestName(name, names) })
  }
  return { type: columns[index]!.type, evaluate: (row) => row[index] ?? null }
}
