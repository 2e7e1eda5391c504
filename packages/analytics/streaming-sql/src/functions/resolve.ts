// Chooses among the signatures of a function: the one that needs the least conversion wins, and
// among equals the first.
import { asDecimalType, commonType, converter, isNumeric } from '../types/convert.ts'
import { isSameType, NULL, STRING } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import { instantiate } from '../types/type-pattern.ts'
import type { TypePattern } from '../types/type-pattern.ts'
import { parseSignature, spreadParameters } from './signature.ts'
import type { Parameter, Signature } from './signature.ts'

/** What is known of an argument. The body of a lambda has a type only after the choice. */
export type ArgumentType =
  | SqlType
  | { readonly kind: 'UNIT' }
  | { readonly kind: 'LAMBDA'; readonly inputCount: number }

/** The types that the type variables of a signature stand for in one call. */
export type Bindings = Map<string, SqlType>

export interface Match {
  readonly signature: Signature
  /** One for each argument. */
  readonly parameters: readonly Parameter[]
  readonly bindings: Bindings
  readonly cost: number
}

const COSTS = { variadic: 1, variable: 10, any: 20, conversion: 1000 }
/** An INTEGER rather becomes a BIGINT than a DECIMAL, and that rather than a DOUBLE. */
const TARGETS = ['BIGINT', 'DECIMAL', 'DOUBLE', 'TIMESTAMP', 'DATE', 'TIME', 'BYTES']

/** Returns the best of the signatures that accept these arguments. */
export function chooseSignature(texts: readonly string[], given: readonly ArgumentType[]) {
  const matches = texts.flatMap((text) => match(parseSignature(text), given) ?? [])
  return matches.sort((left, right) => left.cost - right.cost).at(0)
}

function match(signature: Signature, given: readonly ArgumentType[]): Match | undefined {
  const parameters = spreadParameters(signature, given.length)
  if (parameters === undefined) return undefined
  const bindings: Bindings = new Map()
  let cost = signature.parameters.some(({ isVariadic }) => isVariadic) ? COSTS.variadic : 0
  for (const [at, { type, inputs }] of parameters.entries()) {
    const argument = given[at]!
    if (argument.kind === 'LAMBDA') cost += inputs?.length === argument.inputCount ? 0 : Infinity
    else if (argument.kind === 'UNIT') cost += type.kind === 'UNIT' ? 0 : Infinity
    else cost += inputs ? Infinity : bindPattern(type, argument, bindings)
  }
  return cost === Infinity ? undefined : { signature, parameters, bindings, cost }
}

/** Notes what the variables of a pattern stand for. Returns the cost, Infinity for no match. */
export function bindPattern(pattern: TypePattern, type: SqlType, bindings: Bindings): number {
  if (pattern.kind === 'UNIT') return Infinity
  if (type.kind === 'NULL') return 0
  switch (pattern.kind) {
    case 'ANY':
      return COSTS.any
    case 'VARIABLE': {
      const bound = bindings.get(pattern.name) ?? type
      const common = commonType(bound, type)
      if (common === undefined) return Infinity
      bindings.set(pattern.name, common)
      return isSameType(bound, type) ? COSTS.variable : COSTS.conversion
    }
    case 'ANY DECIMAL':
      if (!isNumeric(type) || type.kind === 'DOUBLE') return Infinity
      return conversionCost(type, asDecimalType(type))
    case 'ARRAY':
      return type.kind === 'ARRAY' ? bindPattern(pattern.item, type.item, bindings) : Infinity
    case 'MAP':
      if (type.kind !== 'MAP') return Infinity
      return (
        bindPattern(pattern.key, type.key, bindings) +
        bindPattern(pattern.value, type.value, bindings)
      )
    case 'STRUCT':
      if (type.kind !== 'STRUCT') return Infinity
      return type.fields.reduce((cost, field) => {
        const wanted = pattern.fields.find(({ name }) => name === field.name)
        return cost + (wanted ? bindPattern(wanted.type, field.type, bindings) : Infinity)
      }, 0)
    default:
      return conversionCost(type, pattern as SqlType)
  }
}

function conversionCost(from: SqlType, to: SqlType): number {
  if (isSameType(from, to)) return 0
  if (converter(from, to, 'implicit') === undefined) return Infinity
  return COSTS.conversion * (1 + TARGETS.indexOf(to.kind))
}

/** Returns the type to which an argument is converted for a pattern that it matches. */
export function targetType(pattern: TypePattern, type: SqlType, bindings: Bindings): SqlType {
  const inner = (part: TypePattern, actual: SqlType) => targetType(part, actual, bindings)
  if (pattern.kind === 'ARRAY' && type.kind === 'ARRAY')
    return { kind: 'ARRAY', item: inner(pattern.item, type.item) }
  if (pattern.kind === 'MAP' && type.kind === 'MAP')
    return {
      kind: 'MAP',
      key: inner(pattern.key, type.key),
      value: inner(pattern.value, type.value),
    }
  if (pattern.kind === 'STRUCT' && type.kind === 'STRUCT') {
    const actual = (name: string) => type.fields.find((field) => field.name === name)?.type ?? NULL
    const fields = pattern.fields.map(({ name, type: part }) => ({
      name,
      type: inner(part, actual(name)),
    }))
    return { kind: 'STRUCT', fields }
  }
  return fillPattern(pattern, bindings, type)
}

/** Replaces variables by their bindings, and ANY and DECIMAL by what `actual` makes of them. */
export function fillPattern(pattern: TypePattern, bindings: Bindings, actual = NULL): SqlType {
  return instantiate(pattern, (open) => {
    if (open.kind === 'VARIABLE') return bindings.get(open.name) ?? NULL
    if (open.kind === 'UNIT') return STRING
    return open.kind === 'ANY' ? actual : asDecimalType(actual)
  })
}
