// Making arrays, maps and structs, and reading from them.
import { nearestName } from '@samsa/stdx'
import { limitedRow } from '../row-size.ts'
import { SqlError } from '../sql-error.ts'
import { mapBuilder, mapReader } from '../types/compare.ts'
import { BIGINT, printType } from '../types/sql-type.ts'
import type { Long, Row } from '../types/value.ts'
import { binary, convertTo, fold, guard, unary } from './compiled.ts'
import type { Compiled, Node, Scope } from './compiled.ts'
import { compileList } from './lists.ts'

function evaluateAll(items: readonly Compiled[], scope: Scope): (row: Row) => Row {
  return limitedRow(items.map((item) => guard(item, scope).evaluate))
}

export function compileArray(node: Node<'array'>, scope: Scope): Compiled {
  const { type, items } = compileList(node.items, scope)
  return fold({ kind: 'ARRAY', item: type }, items, evaluateAll(items, scope))
}

export function compileMap({ entries }: Node<'map'>, scope: Scope): Compiled {
  const compileAll = (part: 'key' | 'value') =>
    compileList(
      entries.map((entry) => entry[part]),
      scope,
    )
  const [keys, values] = [compileAll('key'), compileAll('value')]
  const [readKeys, readValues] = [evaluateAll(keys.items, scope), evaluateAll(values.items, scope)]
  const build = mapBuilder(keys.type)
  const operands = [...keys.items, ...values.items]
  return fold({ kind: 'MAP', key: keys.type, value: values.type }, operands, (row) => {
    const items = readValues(row)
    return build(readKeys(row).map((key, at) => [key, items[at]!]))
  })
}

export function compileStruct(node: Node<'struct'>, scope: Scope): Compiled {
  const values = node.fields.map(({ value }) => scope.compile(value, scope))
  const fields = values.map(({ type }, at) => ({ name: node.fields[at]!.name, type }))
  return fold({ kind: 'STRUCT', fields }, values, evaluateAll(values, scope))
}

export function compileField({ operand, name, at }: Node<'field'>, scope: Scope): Compiled {
  const struct = scope.compile(operand, scope)
  if (struct.type.kind !== 'STRUCT') {
    const suggestion = struct.type.kind === 'MAP' ? "Read a map with ['key']." : undefined
    throw new SqlError(`-> needs a struct, but has ${printType(struct.type)}.`, { at, suggestion })
  }
  const names = struct.type.fields.map((field) => field.name)
  const index = names.indexOf(name)
  if (index === -1)
    throw new SqlError(`The struct has no field ${name}.`, {
      at,
      suggestion: suggestName(name, names) ?? `Its fields are: ${names.join(', ')}.`,
    })
  return unary(struct.type.fields[index]!.type, struct, (fields: Row) => fields[index] ?? null)
}

/** Proposes the nearest name. One that differs only in case needs quotes. */
export function suggestName(name: string, names: readonly string[]): string | undefined {
  const nearest =
    names.find((known) => known.toUpperCase() === name.toUpperCase()) ?? nearestName(name, names)
  if (nearest === undefined) return undefined
  return `Did you mean ${nearest === nearest.toUpperCase() ? nearest : `\`${nearest}\``}?`
}

export function compileSubscript(node: Node<'subscript'>, scope: Scope): Compiled {
  const [container, index] = [scope.compile(node.operand, scope), scope.compile(node.index, scope)]
  const { type } = container
  if (type.kind === 'ARRAY')
    return binary(type.item, [container, convertTo(BIGINT, index, node.index)], itemAt)
  if (type.kind === 'MAP') {
    const key = convertTo(type.key, index, node.index)
    return binary(type.value, [container, key], mapReader(type.key))
  }
  throw new SqlError(`[…] needs an array or a map, but has ${printType(type)}.`, {
    at: node.at,
    suggestion: type.kind === 'STRUCT' ? 'Read a field with ->.' : undefined,
  })
}

/** The first item is 1, and the last -1. */
function itemAt(items: Row, index: Long) {
  const position = Number(index)
  return position === 0 ? null : (items.at(position > 0 ? position - 1 : position) ?? null)
}
