import { converter } from './convert.ts'
import { isSameType, partsOf } from './sql-type.ts'
import type { Field, SqlType } from './sql-type.ts'
import type { Row } from './value.ts'

/** Whether a column of the type `to` reads every value that was written as `from`, unchanged. */
export function isWidening(from: SqlType, to: SqlType): boolean {
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT')
    return from.fields.every(({ name, type }) =>
      to.fields.some((field) => field.name === name && isWidening(type, field.type)),
    )
  if (from.kind === 'ARRAY' && to.kind === 'ARRAY') return isWidening(from.item, to.item)
  if (from.kind === 'MAP' && to.kind === 'MAP')
    return isSameType(from.key, to.key) && isWidening(from.value, to.value)
  if (from.kind === to.kind) return converter(from, to, 'implicit') !== undefined
  return from.kind === 'INTEGER' && (to.kind === 'BIGINT' || to.kind === 'DOUBLE')
}

/** For a widening: whether `to` has numbers that a reader of `from` rejects. It skips new fields. */
export function hasWiderNumbers(from: SqlType, to: SqlType): boolean {
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT')
    return from.fields.some(({ name, type }) =>
      to.fields.some((field) => field.name === name && hasWiderNumbers(type, field.type)),
    )
  const parts = partsOf(from)
  if (parts.length === 0) return !isSameType(from, to)
  return parts.some((part, index) => hasWiderNumbers(part, partsOf(to)[index] ?? part))
}

/** Whether a value of `from` in a store, which has no names and no types, is one of `to` too. */
export function keepsStoredValues(from: SqlType, to: SqlType): boolean {
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT')
    return from.fields.every(({ name, type }, index) => {
      const field = to.fields[index]
      return field?.name === name && keepsStoredValues(type, field.type)
    })
  if (from.kind === 'DECIMAL' && to.kind === 'DECIMAL' && from.scale !== to.scale) return false
  return (
    isWidening(from, to) &&
    partsOf(from).every((part, index) => keepsStoredValues(part, partsOf(to)[index] ?? part))
  )
}

/** Returns a function that gives a row the columns `to`, if these only add to `from` or widen it. */
export function rowWidener(from: readonly Field[], to: readonly Field[]) {
  const widen = converter(
    { kind: 'STRUCT', fields: from },
    { kind: 'STRUCT', fields: to },
    'implicit',
  )
  return widen && ((row: Row): Row => widen(row) as Row)
}
