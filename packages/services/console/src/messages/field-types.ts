// A decoded value does not tell a decimal from a string, or an int from a double. Its schema does.
import { displayMapper } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { dataTypeOrAny } from '@samsa/schema/types'
import type { DataType } from '@samsa/values/types'

/** The fields of one type of value. */
export interface FieldMapper {
  readonly type: DataType
  /** Returns a decoded value as the console shows it. */
  display(data: unknown): unknown
}

export function fieldsOfSchema(schema: Schema, messageName?: string): FieldMapper {
  return {
    type: dataTypeOrAny(schema, messageName),
    display: displayMapper(schema, messageName) ?? ((data) => data),
  }
}

/** For the values of an Avro container. */
export function fieldsOfList(item: FieldMapper): FieldMapper {
  return {
    type: { type: 'array', optional: false, items: item.type },
    display: (data) => (Array.isArray(data) ? data.map((value) => item.display(value)) : []),
  }
}
