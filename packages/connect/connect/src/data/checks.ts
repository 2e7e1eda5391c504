// The messages are Apache Kafka's, with the names of Java's classes, because dead letters carry
// them.
import { isDeepStrictEqual } from 'node:util'
import { Decimal } from '@samsa/values/decimal'
import { isTemporal } from './dates.ts'
import { DataError } from './errors.ts'
import { logicalNames } from './schema.ts'
import type { Schema, SchemaType, StructSchema } from './schema.ts'
import { Struct, typeOf } from './value.ts'
import type { Value } from './value.ts'

const javaClasses: Readonly<Record<SchemaType, string>> = {
  int8: 'java.lang.Byte',
  int16: 'java.lang.Short',
  int32: 'java.lang.Integer',
  int64: 'java.lang.Long',
  float32: 'java.lang.Float',
  float64: 'java.lang.Double',
  boolean: 'java.lang.Boolean',
  string: 'java.lang.String',
  bytes: '[B',
  array: 'java.util.ArrayList',
  map: 'java.util.HashMap',
  struct: 'org.apache.kafka.connect.data.Struct',
}

export function classOf(value: Value): string {
  const type = typeOf(value)
  if (type !== undefined) return javaClasses[type]
  return value === null ? 'null' : value instanceof Date ? 'java.util.Date' : 'java.math.BigDecimal'
}

/**
 * Whether a value other than null has the type and range of a schema. It does not look into arrays,
 * maps and structs.
 */
export function fits(schema: Schema, value: Value): boolean {
  if (schema.name !== undefined) {
    if (schema.name === logicalNames.decimal) return value instanceof Decimal
    if (isTemporal(schema)) return value instanceof Date
  }
  switch (schema.type) {
    case 'int8':
      return typeof value === 'number' && value === (value << 24) >> 24
    case 'int16':
      return typeof value === 'number' && value === (value << 16) >> 16
    case 'int32':
      return typeof value === 'number' && value === (value | 0)
    case 'int64':
      return typeof value === 'bigint'
        ? value === BigInt.asIntN(64, value)
        : Number.isSafeInteger(value)
    case 'float32':
    case 'float64':
      return typeof value === 'number'
    case 'struct':
      return value instanceof Struct && sameFields(value.schema, schema)
    default:
      return typeOf(value) === schema.type
  }
}

function sameFields(left: StructSchema, right: StructSchema): boolean {
  return left.fields === right.fields || isDeepStrictEqual(left.fields, right.fields)
}

/** The error for a value that does not fit its schema. */
export function misfit(schema: Schema, value: Value): DataError {
  if (value === null)
    return new DataError(
      'Conversion error: null value for field that is required and has no default value',
    )
  if (value instanceof Struct && schema.type === 'struct')
    return new DataError('Mismatching schema.')
  const logical = isTemporal(schema) || schema.name === logicalNames.decimal
  return new DataError(
    `Invalid type for ${logical ? schema.name : schema.type.toUpperCase()}: class ${classOf(value)}`,
  )
}

/**
 * Makes a Struct. Throws DataError, with the name of the field, for a value that is missing or does
 * not fit.
 */
export function checkedStruct(schema: StructSchema, values: readonly Value[]): Struct {
  for (const { name, index, schema: expected } of schema.fields) {
    const value = values[index] ?? null
    if (value === null ? expected.optional : fits(expected, value)) continue
    const type = expected.type.toUpperCase()
    if (value === null)
      throw new DataError(
        `Invalid value: null used for required field: "${name}", schema type: ${type}`,
      )
    throw new DataError(
      `Invalid value for schema with type ${type}: class ${classOf(value)} for field: "${name}"`,
    )
  }
  return new Struct(schema, values)
}

/** The scale of a decimal schema. Throws DataError if it has none. */
export function scaleOf({ parameters }: Schema): number {
  const scale = Number(parameters?.['scale'] || Number.NaN)
  if (scale !== (scale | 0))
    throw new DataError('Invalid Decimal schema: scale parameter not found.')
  return scale
}

/** The bytes that store a decimal. Throws DataError if its scale is not that of the schema. */
export function decimalBytes(schema: Schema, value: Decimal): Buffer {
  const scale = scaleOf(schema)
  if (value.scale === scale) return value.toBytes()
  throw new DataError(
    `Decimal value has mismatching scale for given Decimal schema. Schema has scale ${scale}, value has scale ${value.scale}.`,
  )
}
