// Columns and types in the JSON of ksqlDB's API.
import { printType } from '@samsa/streaming-sql'
import type { Field, Source, SqlType, ValueColumn } from '@samsa/streaming-sql'

export function describeType(type: SqlType): object {
  const plain = { type: type.kind, fields: null, memberSchema: null }
  switch (type.kind) {
    case 'DECIMAL':
      return { ...plain, parameters: { precision: type.precision, scale: type.scale } }
    case 'ARRAY':
      return { ...plain, memberSchema: describeType(type.item) }
    case 'MAP':
      return { ...plain, memberSchema: describeType(type.value) }
    case 'STRUCT':
      return { ...plain, fields: type.fields.map(describeField) }
    default:
      return plain
  }
}

/** `sqlType` is Samsa's own, because `schema` lacks the type of a map's keys. */
export function describeField({ name, type }: Field): object {
  return { name, schema: describeType(type), sqlType: printType(type) }
}

export function describeColumns({ keys, values }: Pick<Source, 'keys' | 'values'>): object[] {
  const role = ({ headers }: ValueColumn) =>
    headers && { type: 'HEADER', ...(headers !== 'all' && { headerKey: headers.key }) }
  return [
    ...keys.map((column) => ({ ...describeField(column), type: 'KEY' })),
    ...values.map((column) => ({ ...describeField(column), ...role(column) })),
  ]
}
