// The Iceberg types that records ask for. Their fields have the id 0 until they are part of a
// table.
import { asMap, DataError, Decimal, isList, perSchema, Struct, typeOf } from '@samsa/connect'
import type { Schema, SchemaType, Value } from '@samsa/connect'
import { decimalOf } from '@samsa/iceberg'
import type { Type } from '@samsa/iceberg'
import { connectLogicalTypeOf, logicalTypeOf, needsTextColumn } from '@samsa/values/types'
import type { DataType, ScalarType } from '@samsa/values/types'
import { widened } from './evolution.ts'

const MAX_PRECISION = 38
const MAX_DEPTH = 32

const PRIMITIVES: Readonly<Partial<Record<SchemaType, string>>> = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'binary',
}

const known = {
  exact: perSchema((schema: Schema) => ({ type: typeOfSchema(schema, 'exact') })),
  apache: perSchema((schema: Schema) => ({ type: typeOfSchema(schema, 'apache') })),
}

type Mapping = 'exact' | 'apache'

/**
 * Undefined while nothing shows the type, as for null or `[]`. Such a field gets its column later.
 * Throws a DataError.
 */
export function wantedType(
  schema: Schema | null,
  value: Value,
  mapping: Mapping,
  depth = 0,
): Type | undefined {
  if (schema !== null) return known[mapping](schema).type
  if (depth > MAX_DEPTH)
    throw new DataError(`The value is nested more than ${MAX_DEPTH} levels deep`)
  if (value === null) return undefined
  if (value instanceof Struct) return known[mapping](value.schema).type
  if (value instanceof Date) return 'timestamptz'
  if (value instanceof Decimal) return decimalType(MAX_PRECISION, value.scale)
  const inner = (item: Value): Type | undefined => wantedType(null, item, mapping, depth + 1)
  if (isList(value))
    return listOf(
      value.reduce<Type | undefined>(
        (element, item) => widened(element, inner(item), true),
        undefined,
      ),
    )
  const entries = asMap(value)
  if (entries !== undefined)
    return buildStruct(Array.from(entries, ([name, item]) => [String(name), inner(item)]))
  // One value does not show the range of the others.
  const type = PRIMITIVES[typeOf(value) ?? 'string']
  return type === 'int' ? 'long' : type
}

function typeOfSchema(schema: Schema, mapping: Mapping): Type | undefined {
  const inner = (child: Schema): Type | undefined => typeOfSchema(child, mapping)
  const logical = logicalColumn(schema, mapping)
  if (logical !== undefined) return logical
  if (schema.type === 'struct')
    return buildStruct(schema.fields.map((field) => [field.name, inner(field.schema)]))
  if (schema.type === 'array') return listOf(inner(schema.items))
  if (schema.type === 'map') {
    const [key, value] = [inner(schema.keys), inner(schema.values)]
    return (
      key &&
      value && { type: 'map', 'key-id': 0, key, 'value-id': 0, 'value-required': false, value }
    )
  }
  return PRIMITIVES[schema.type]
}

function logicalColumn(schema: Schema, mapping: Mapping): string | undefined {
  const isApache = mapping === 'apache'
  if (isApache && schema.name === 'uuid' && schema.type === 'string') return 'uuid'
  const logical = isApache ? connectLogicalTypeOf(schema) : logicalTypeOf(schema)
  switch (logical?.kind) {
    case 'decimal': {
      const { precision = MAX_PRECISION, scale = 0 } = logical
      if (isApache) return decimalType(MAX_PRECISION, scale)
      return needsTextColumn(logical) ? 'string' : decimalType(precision, scale)
    }
    case 'timestamp':
      return logical.isZoned === true ? 'timestamptz' : 'timestamp'
    case 'date':
    case 'time':
      return logical.isZoned === true ? undefined : logical.kind
    default:
      return logical?.kind === 'uuid' ? 'string' : undefined
  }
}

function decimalType(precision: number, given: number): string {
  const scale = Math.min(Math.max(given, 0), MAX_PRECISION)
  return `decimal(${Math.min(Math.max(precision + scale - given, scale, 1), MAX_PRECISION)}, ${scale})`
}

function listOf(element: Type | undefined): Type | undefined {
  return element && { type: 'list', 'element-id': 0, 'element-required': false, element }
}

/**
 * All columns are optional, so that old files and later records can lack them. Parquet cannot hold
 * a struct without fields.
 */
export function buildStruct(
  members: readonly (readonly [name: string, type: Type | undefined])[],
): Type | undefined {
  const fields = members.flatMap(([name, type]) =>
    type === undefined ? [] : { id: 0, name, required: false, type },
  )
  return fields.length === 0 ? undefined : { type: 'struct', fields }
}

const STORED: Readonly<Record<string, Omit<ScalarType, 'optional'>>> = {
  boolean: { type: 'boolean' },
  int: { type: 'int32' },
  long: { type: 'int64' },
  float: { type: 'float32' },
  double: { type: 'float64' },
  string: { type: 'string' },
  uuid: { type: 'string' },
  date: { type: 'int32', logical: { kind: 'date', unit: 'days' } },
  time: { type: 'int64', logical: { kind: 'time', unit: 'micros' } },
  timestamp: { type: 'int64', logical: { kind: 'timestamp', unit: 'micros' } },
  timestamptz: { type: 'int64', logical: { kind: 'timestamp', unit: 'micros', isZoned: true } },
}

/** A type of Iceberg in the model that all sinks share. */
export function toDataType(type: Type, optional = true): DataType {
  if (typeof type === 'string') {
    const decimal = decimalOf(type)
    const logical = decimal && ({ kind: 'decimal', ...decimal } as const)
    return { ...(STORED[type] ?? { type: 'bytes', logical }), optional }
  }
  if (type.type === 'list') return { type: 'array', items: toDataType(type.element), optional }
  if (type.type === 'map')
    return { type: 'map', keys: toDataType(type.key), values: toDataType(type.value), optional }
  const fields = type.fields.map((field) => ({ name: field.name, schema: toDataType(field.type) }))
  return { type: 'struct', fields, optional }
}
