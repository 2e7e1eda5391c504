// A field of the type `date` takes a number for milliseconds. Days would end up in 1970, and
// microseconds far in the future, so these are sent as ISO 8601.
import { DataError, isList, Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { InvalidValueError } from '@samsa/values/errors'
import { printNanos, readNanos, timeTypeOf } from '@samsa/values/types'
import type { TimeType } from '@samsa/values/types'
import { childMapping, childPath, templateMapping } from './mappings.ts'
import type { Mapping } from './mappings.ts'

/** Makes values of another schema. `convert` throws DataError. */
export interface Conversion {
  readonly schema: Schema
  readonly convert: (value: Value) => Value
}

/** Whether a schema has dates or timestamps that are counted in another unit than milliseconds. */
export function hasOtherUnits(schema: Schema): boolean {
  if (schema.type === 'array') return hasOtherUnits(schema.items)
  if (schema.type === 'struct') return schema.fields.some((field) => hasOtherUnits(field.schema))
  return inOtherUnit(schema) !== undefined
}

function inOtherUnit(schema: Schema): TimeType | undefined {
  const time = schema.type.startsWith('int') ? timeTypeOf(schema) : undefined
  const hasDate = time?.kind === 'date' || time?.kind === 'timestamp'
  return hasDate && time.unit !== 'millis' ? time : undefined
}

/** Undefined if the index would misread no field of the schema. */
export function dateConversion(root: Schema, index: Mapping): Conversion | undefined {
  function compile(schema: Schema, path: string, existing?: Mapping): Conversion | undefined {
    const options = { optional: schema.optional }
    if (schema.type === 'array') {
      const items = compile(schema.items, path, existing)
      if (items === undefined) return undefined
      const convert = (list: Value) => (isList(list) ? list.map(items.convert) : list)
      return { schema: Schema.array(items.schema, options), convert }
    }
    if (schema.type !== 'struct')
      return toIsoString(schema, path, existing ?? templateMapping(index, path, schema))
    const { fields } = schema
    const parts = fields.map((field) =>
      compile(field.schema, childPath(path, field.name), childMapping(existing, field.name)),
    )
    if (parts.every((part) => part === undefined)) return undefined
    const converted = Schema.struct(
      fields.map((field, at) => [field.name, parts[at]?.schema ?? field.schema] as const),
      options,
    )
    const convert = (struct: Value): Value => {
      if (!(struct instanceof Struct)) return struct
      const values = fields.map((field) => struct.get(field))
      return new Struct(
        converted,
        values.map((value, at) => parts[at]?.convert(value) ?? value),
      )
    }
    return { schema: converted, convert }
  }
  return compile(root, '', index)
}

function toIsoString(schema: Schema, path: string, mapping: Mapping = {}): Conversion | undefined {
  const time = inOtherUnit(schema)
  const { type, format } = mapping
  if (time === undefined || (type !== 'date' && type !== 'date_nanos')) return undefined
  if (String(format).includes(`epoch_${time.unit}`)) return undefined
  return {
    schema: Schema.string({ optional: schema.optional }),
    convert(value) {
      try {
        return value === null ? null : printNanos(time, readNanos(time, value))
      } catch (cause) {
        if (!(cause instanceof InvalidValueError)) throw cause
        throw new DataError(`The value of ${path} is invalid: ${cause.reason}`, { cause })
      }
    },
  }
}
