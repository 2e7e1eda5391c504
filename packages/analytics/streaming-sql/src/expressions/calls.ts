import type { CallSite, Implementation, Specialized, SqlFunction } from '../functions/definition.ts'
import { bindPattern, chooseSignature, fillPattern, targetType } from '../functions/resolve.ts'
import type { ArgumentType, Bindings } from '../functions/resolve.ts'
import type { Parameter } from '../functions/signature.ts'
import { checkRowSize } from '../row-size.ts'
import { SqlError } from '../sql-error.ts'
import type { Call, Expression } from '../syntax/expression.ts'
import { printType, STRING } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { atPlanning, constant, convertTo, fold, guard, Variable } from './compiled.ts'
import type { Compiled, Node, Scope } from './compiled.ts'
import { suggestName } from './containers.ts'
import { canBeLarge, sizeOf, watched, WorkLimit } from './work-limit.ts'

/** An argument after conversion. That for a lambda evaluates to a function. */
export interface Argument extends Compiled {
  readonly acceptsNull: boolean
}

export interface ResolvedCall {
  /** The key in the `signatures` of the function. */
  readonly signature: string
  readonly type: SqlType
  readonly operands: readonly Argument[]
  readonly site: CallSite
}

const PLACES = {
  SCALAR: 'is neither an aggregate nor a table function.',
  AGGREGATE: 'is an aggregate. It can be in SELECT and HAVING, but not in another aggregate.',
  TABLE: 'is a table function. It can be in SELECT, but not in another one or in an aggregate.',
}

export function findFunction<Kind extends SqlFunction['kind']>(
  { name, at }: Call,
  kind: Kind,
  { functions }: Scope,
) {
  const found = functions.get(name.toUpperCase())
  if (found === undefined)
    throw new SqlError(`There is no function ${name}.`, {
      at,
      suggestion: suggestName(name, [...functions.keys()]) ?? 'SHOW FUNCTIONS lists them.',
    })
  if (found.kind !== kind) throw new SqlError(`${found.name} ${PLACES[found.kind]}`, { at })
  return found as SqlFunction & { kind: Kind }
}

/** Chooses the signature, and compiles the arguments for it. */
export function resolveCall(call: Call, definition: SqlFunction, scope: Scope): ResolvedCall {
  const compiled = call.arguments.map((node) => compileArgument(node, scope))
  const given = call.arguments.map((node, at): ArgumentType => {
    if (node.kind === 'lambda') return { kind: 'LAMBDA', inputCount: node.parameters.length }
    return node.kind === 'time-unit' ? { kind: 'UNIT' } : compiled[at]!.type
  })
  const signatures = Object.keys(definition.signatures)
  const match = chooseSignature(signatures, given)
  if (match === undefined)
    throw new SqlError(`${definition.name} does not take (${given.map(describe).join(', ')}).`, {
      at: call.at,
      suggestion: `It takes ${signatures.map((text) => text.split(' -> ')[0]).join(' or ')}.`,
    })
  const { signature, parameters, bindings } = match
  const operands = call.arguments.map((node, at): Argument => {
    const parameter = parameters[at]!
    const own = compiled[at]
    const operand = own
      ? convertTo(targetType(parameter.type, own.type, bindings), own, node)
      : compileLambda(node as Node<'lambda'>, parameter, bindings, scope)
    return { ...operand, acceptsNull: parameter.acceptsNull }
  })
  const types = operands.map(({ type }) => type)
  const constants = operands.map((operand) => operand.constant)
  const firstDecimal = types.find(({ kind }) => kind === 'DECIMAL')
  return {
    signature: signature.text,
    type: fillPattern(signature.result, bindings, firstDecimal),
    operands,
    site: { types, constants, properties: scope.properties ?? {} },
  }
}

function compileArgument(node: Expression, scope: Scope): Compiled | undefined {
  if (node.kind === 'lambda') return undefined
  if (node.kind === 'time-unit') return constant(STRING, node.unit)
  const compiled = scope.compile(node, scope)
  return counted(node.kind === 'call' ? guard(compiled, scope) : compiled, scope)
}

function counted(operand: Compiled, { workLimit }: Scope): Compiled {
  return workLimit?.count(operand) ?? operand
}

function describe(type: ArgumentType): string {
  if (type.kind === 'LAMBDA') return `a lambda with ${type.inputCount} parameters`
  return type.kind === 'UNIT' ? 'a time unit' : printType(type)
}

function compileLambda(
  node: Node<'lambda'>,
  { inputs = [], type: result }: Parameter,
  bindings: Bindings,
  scope: Scope,
): Compiled {
  const variables = inputs.map((input) => new Variable(fillPattern(input, bindings)))
  const parameters = new Map(scope.parameters)
  for (const [at, name] of node.parameters.entries()) parameters.set(name, variables[at]!)
  const ownLimit = scope.workLimit ? undefined : new WorkLimit()
  const inner = { ...scope, parameters, ...(ownLimit && { workLimit: ownLimit }) }
  const body = counted(scope.compile(node.body, inner), inner)
  // The body gives a type to new variables, but cannot change those that arguments have fixed.
  const fixed = [...bindings]
  bindPattern(result, body.type, bindings)
  for (const [name, type] of fixed) bindings.set(name, type)
  const { type, evaluate } = convertTo(targetType(result, body.type, bindings), body, node.body)
  const close = (row: Row) => {
    ownLimit?.reset()
    return (...values: Value[]) => {
      for (let at = 0; at < variables.length; at++) variables[at]!.value = values[at] ?? null
      return evaluate(row)
    }
  }
  return { type, evaluate: close as (row: Row) => never }
}

/** Returns the result type and the implementation of a scalar or table function for one call. */
export function bindCall<Result>(
  call: Call,
  { type, site }: ResolvedCall,
  implementation: Implementation<Result> | Specialized<Result>,
): { type: SqlType; apply: Implementation<Result> } {
  if (typeof implementation === 'function') return { type, apply: implementation }
  const bound = atPlanning(call, () => implementation.bind(site))
  return { type: bound.type ?? type, apply: bound.apply }
}

/** Calls `apply` with the arguments of a row, unless one is NULL that must not be. */
export function caller<Result>(
  apply: Implementation<Result>,
  operands: readonly Argument[],
  ifNull: Result,
): (row: Row) => Result {
  const call = apply as (...values: Value[]) => Result
  const [first, second] = operands
  if (operands.length === 1)
    return (row) => {
      const value = first!.evaluate(row)
      return isRefused(first!, value) ? ifNull : call(value)
    }
  if (operands.length === 2)
    return (row) => {
      const left = first!.evaluate(row)
      const right = second!.evaluate(row)
      return isRefused(first!, left) || isRefused(second!, right) ? ifNull : call(left, right)
    }
  return (row) => {
    const values = readArguments(operands, row)
    return values === undefined ? ifNull : call(...values)
  }
}

/** Returns undefined if an argument is NULL that must not be. */
export function readArguments(operands: readonly Argument[], row: Row): Value[] | undefined {
  const values: Value[] = []
  let size = 0
  for (const operand of operands) {
    const value = operand.evaluate(row)
    if (isRefused(operand, value)) return undefined
    size += sizeOf(value)
    checkRowSize(size)
    values.push(value)
  }
  return values
}

function isRefused(operand: Argument, value: Value): boolean {
  return value === null && !operand.acceptsNull
}

export function compileCall(call: Call, scope: Scope): Compiled {
  const definition = findFunction(call, 'SCALAR', scope)
  const resolved = resolveCall(call, definition, scope)
  const { type, apply } = bindCall(call, resolved, definition.signatures[resolved.signature]!)
  // A lambda counts its own work.
  const isWatched =
    resolved.operands.some(canBeLarge) && !call.arguments.some(({ kind }) => kind === 'lambda')
  const evaluate = caller(isWatched ? watched(apply) : apply, resolved.operands, null)
  const result = definition.isVolatile
    ? { type, evaluate }
    : fold(type, resolved.operands, evaluate)
  return counted(result, scope)
}
