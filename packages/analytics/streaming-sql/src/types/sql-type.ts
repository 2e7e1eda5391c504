/** NULL is the type of the literal NULL. No column has it. */
export type SimpleKind =
  | 'NULL'
  | 'BOOLEAN'
  | 'INTEGER'
  | 'BIGINT'
  | 'DOUBLE'
  | 'STRING'
  | 'BYTES'
  | 'DATE'
  | 'TIME'
  | 'TIMESTAMP'

/** A type, as plain data that can be stored as JSON. */
export type SqlType =
  | { readonly kind: SimpleKind }
  | { readonly kind: 'DECIMAL'; readonly precision: number; readonly scale: number }
  | { readonly kind: 'ARRAY'; readonly item: SqlType }
  | { readonly kind: 'MAP'; readonly key: SqlType; readonly value: SqlType }
  | { readonly kind: 'STRUCT'; readonly fields: readonly Field[] }

/** A column, or a field of a struct. */
export interface Field {
  readonly name: string
  readonly type: SqlType
}

export const NULL: SqlType = { kind: 'NULL' }
export const BOOLEAN: SqlType = { kind: 'BOOLEAN' }
export const INTEGER: SqlType = { kind: 'INTEGER' }
export const BIGINT: SqlType = { kind: 'BIGINT' }
export const DOUBLE: SqlType = { kind: 'DOUBLE' }
export const STRING: SqlType = { kind: 'STRING' }
export const BYTES: SqlType = { kind: 'BYTES' }
export const DATE: SqlType = { kind: 'DATE' }
export const TIME: SqlType = { kind: 'TIME' }
export const TIMESTAMP: SqlType = { kind: 'TIMESTAMP' }

/** Prints a type as ksqlDB's API does, such as ``STRUCT<`ID` DECIMAL(4, 2)>``. */
export function printType(type: SqlType): string {
  switch (type.kind) {
    case 'DECIMAL':
      return `DECIMAL(${type.precision}, ${type.scale})`
    case 'ARRAY':
      return `ARRAY<${printType(type.item)}>`
    case 'MAP':
      return `MAP<${printType(type.key)}, ${printType(type.value)}>`
    case 'STRUCT':
      return `STRUCT<${type.fields.map(printField).join(', ')}>`
    default:
      return type.kind
  }
}

/** Prints a name in back quotes, and its type. */
export function printField({ name, type }: Field): string {
  return `\`${name.replaceAll('`', '``')}\` ${printType(type)}`
}

/** The types that are directly inside a type. */
export function partsOf(type: SqlType): readonly SqlType[] {
  if (type.kind === 'ARRAY') return [type.item]
  if (type.kind === 'MAP') return [type.key, type.value]
  return type.kind === 'STRUCT' ? type.fields.map((field) => field.type) : []
}

/** Whether two types are equal, with the names and the order of fields. */
export function isSameType(left: SqlType, right: SqlType): boolean {
  return left === right || printType(left) === printType(right)
}
