// A decoded value does not tell a decimal from a string, or an int from a double. Its schema does.
import type { Schema } from '@samsa/schema'
import { dataTypeOrAny, toLogicalText } from '@samsa/schema/types'
import { logicalTypeOf, valueMapper } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'

export type FieldKind = 'int' | 'decimal' | 'instant'
type Convert = (kind: FieldKind, value: unknown) => unknown

/** The fields of one type of value. */
export interface FieldMapper {
  /** Returns a copy of a value in which the fields of these kinds are converted. */
  map(data: unknown, convert: Convert): unknown
  /** Returns a decoded value as the console shows it. */
  display(data: unknown): unknown
}

/** Undefined for a JSON Schema whose values need no conversion. Its numbers have no types. */
export function fieldsOfSchema(schema: Schema, messageName?: string): FieldMapper | undefined {
  const root = dataTypeOrAny(schema, messageName)
  const isJson = schema.type === 'JSON'
  const display = valueMapper(root, (type) =>
    type.type === 'float32' && !isJson ? shortestFloat : toLogicalText(type),
  )
  if (isJson && display === undefined) return undefined
  const mappers = new Map<Convert, typeof display>()
  const compile = (convert: Convert) =>
    valueMapper(root, (type) => {
      const kind = kindOf(type)
      return kind && ((value) => convert(kind, value))
    })
  return {
    map(data, convert) {
      if (!mappers.has(convert)) mappers.set(convert, compile(convert))
      return mappers.get(convert)?.(data) ?? data
    },
    display: display ?? ((data) => data),
  }
}

/** For the values of an Avro container. */
export function fieldsOfList(item: FieldMapper): FieldMapper {
  const items = (data: unknown): unknown[] => (Array.isArray(data) ? data : [])
  return {
    map: (data, convert) => items(data).map((value) => item.map(value, convert)),
    display: (data) => items(data).map((value) => item.display(value)),
  }
}

function kindOf(type: DataType): FieldKind | undefined {
  const kind = type.type === 'string' ? undefined : logicalTypeOf(type)?.kind
  if (kind === 'decimal') return kind
  if (kind === 'timestamp' || kind === 'date') return 'instant'
  return /int(8|16|32)/.test(type.type) ? 'int' : undefined
}

/** 0.1, and not 0.10000000149011612. Both are written as the same float. */
function shortestFloat(value: unknown): unknown {
  if (typeof value !== 'number') return value
  for (let digits = 6; digits <= 9 && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}
