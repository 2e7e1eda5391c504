// The items of ARRAY, MAP and IN get one type. The first item decides its kind, and literals adapt:
// `ARRAY[1, '2']` has integers, and `ARRAY['1', 2]` strings.
import type { Decimal } from '@samsa/values/decimal'
import { SqlError } from '../sql-error.ts'
import type { Expression } from '../syntax/expression.ts'
import { commonType, decimalTypeOf, isNumeric } from '../types/convert.ts'
import { BIGINT, INTEGER, NULL, printType } from '../types/sql-type.ts'
import type { SqlType } from '../types/sql-type.ts'
import { decimalLiteral, parseBoolean } from '../types/text.ts'
import { convertTo } from './compiled.ts'
import type { Compiled, Scope } from './compiled.ts'

/** Compiles expressions and converts them to their common type, which is NULL if none has one. */
export function compileList(nodes: readonly Expression[], scope: Scope) {
  const compiled = nodes.map((node) => scope.compile(node, scope))
  const type = nodes.reduce((common, node, at) => widen(common, node, compiled[at]!.type), NULL)
  const items: Compiled[] = nodes.map((node, at) => convertTo(type, compiled[at]!, node, 'cast'))
  return { type, items }
}

function widen(common: SqlType, node: Expression, type: SqlType): SqlType {
  const widened = commonType(common, adapt(node, type, common))
  if (widened !== undefined) return widened
  throw new SqlError(`This is ${printType(type)}, but those before are ${printType(common)}.`, {
    at: node.at,
    suggestion: 'Give them one type with CAST.',
  })
}

/** Returns the type of an expression after its literals have adapted to `wanted`. */
function adapt(node: Expression, type: SqlType, wanted: SqlType): SqlType {
  const adaptAll = (nodes: readonly Expression[], own: SqlType, other: SqlType) =>
    nodes.reduce((common, item) => widen(common, item, isNull(item) ? NULL : own), other)
  if (node.kind === 'literal') return adaptLiteral(node.text, type, wanted)
  if (node.kind === 'array' && type.kind === 'ARRAY')
    return wanted.kind === 'ARRAY'
      ? { kind: 'ARRAY', item: adaptAll(node.items, type.item, wanted.item) }
      : type
  if (node.kind === 'map' && type.kind === 'MAP') {
    if (wanted.kind !== 'MAP') return type
    const keys = node.entries.map((entry) => entry.key)
    const values = node.entries.map((entry) => entry.value)
    const key = adaptAll(keys, type.key, wanted.key)
    return { kind: 'MAP', key, value: adaptAll(values, type.value, wanted.value) }
  }
  if (node.kind === 'struct' && type.kind === 'STRUCT') {
    if (wanted.kind !== 'STRUCT') return type
    const fields = type.fields.map(({ name, type: own }) => {
      const value = node.fields.find((field) => field.name === name)?.value
      const other = wanted.fields.find((field) => field.name === name)?.type ?? own
      return { name, type: value ? adapt(value, own, other) : own }
    })
    return { kind: 'STRUCT', fields }
  }
  return type
}

function isNull(node: Expression): boolean {
  return node.kind === 'literal' && node.type === 'NULL'
}

function adaptLiteral(text: string, type: SqlType, wanted: SqlType): SqlType {
  if (wanted.kind === 'STRING') return wanted
  if (type.kind !== 'STRING') return type
  if (wanted.kind === 'BOOLEAN') return parseBoolean(text.trim()) === undefined ? type : wanted
  return (isNumeric(wanted) && numberType(text.trim())) || type
}

function numberType(text: string): SqlType | undefined {
  let number: Decimal
  try {
    number = decimalLiteral(text)
  } catch {
    return undefined
  }
  const hasBits = (bits: number) => BigInt.asIntN(bits, number.unscaled) === number.unscaled
  if (/[.e]/i.test(text) || !hasBits(64)) return decimalTypeOf(number)
  return hasBits(32) ? INTEGER : BIGINT
}
