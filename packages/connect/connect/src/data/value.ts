import { Decimal } from '@samsa/values/decimal'
import { DataError } from './errors.ts'
import { fieldOf } from './schema.ts'
import type { Field, NumberType, Schema, SchemaType, StructSchema } from './schema.ts'

/**
 * A key, value or header between a connector and its converter.
 *
 * | schema | value |
 * |---|---|
 * | int8, int16, int32, float32, float64 | `number` |
 * | int64 | `bigint`; a source may also give a `number` |
 * | bytes | `Uint8Array` |
 * | date, time, timestamp | `Date` |
 * | decimal | `Decimal` |
 * | map | `Map`; a source may also give a plain object |
 * | struct | `Struct` |
 * | none | any of them, or a `SizedNumber` |
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Date
  | Decimal
  | SizedNumber
  | Struct
  | readonly Value[]
  | ReadonlyMap<Value, Value>
  | PlainObject

interface PlainObject {
  readonly [name: string]: Value | undefined
}

export interface SchemaAndValue {
  readonly schema: Schema | null
  readonly value: Value
}

/**
 * A number without a schema whose type `typeOf` could not infer, such as the `3.0` in JSON or the
 * result of a cast to int8.
 */
export class SizedNumber {
  readonly type: NumberType
  readonly value: number

  constructor(type: NumberType, value: number) {
    this.type = type
    this.value = value
  }
}

/**
 * The value of a struct schema: one value for each field. {@link Struct.of} creates it by field
 * names.
 */
export class Struct {
  readonly schema: StructSchema
  /** One for each field, in the order of the schema. */
  readonly values: readonly Value[]

  /** Neither copies nor checks the values: the converter checks them. */
  constructor(schema: StructSchema, values: readonly Value[]) {
    this.schema = schema
    this.values = values
  }

  /** Missing fields are null. Throws DataError for a name that the schema does not have. */
  static of(schema: StructSchema, fields: PlainObject): Struct {
    const values = schema.fields.map((): Value => null)
    for (const [name, value] of Object.entries(fields))
      values[requireField(schema, name).index] = value ?? null
    return new Struct(schema, values)
  }

  /**
   * Null stays null in an optional field, and is the default in a required one. `useDefault`
   * decides that for both. Throws DataError for an unknown name.
   */
  get(field: string | Field, useDefault?: boolean): Value {
    const { index, schema } = typeof field === 'string' ? requireField(this.schema, field) : field
    const value = this.values[index] ?? null
    return value === null && (useDefault ?? !schema.optional)
      ? (schema.defaultValue ?? null)
      : value
  }
}

/** The field of a struct schema with this name. Throws DataError if there is none. */
export function requireField(schema: StructSchema, name: string): Field {
  const field = fieldOf(schema, name)
  if (field === undefined) throw new DataError(`${name} is not a valid field name`)
  return field
}

/** Whether a value is an array. Unlike `Array.isArray`, it narrows to read-only values. */
export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value)
}

/** The entries of a Map or a plain object. Returns undefined for every other value. */
export function asMap(value: Value): ReadonlyMap<Value, Value> | undefined {
  if (value instanceof Map) return value
  if (typeof value !== 'object' || value === null) return undefined
  const prototype: unknown = Object.getPrototypeOf(value)
  if (prototype !== Object.prototype && prototype !== null) return undefined
  return new Map(Object.entries(value).filter(([, item]) => item !== undefined))
}

/** The type of a value without a schema. Null, dates and decimals have none. */
export function typeOf(value: Value): SchemaType | undefined {
  if (typeof value === 'string') return 'string'
  if (typeof value === 'bigint') return 'int64'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'number')
    return value === (value | 0) ? 'int32' : Number.isSafeInteger(value) ? 'int64' : 'float64'
  if (value === null || value instanceof Date || value instanceof Decimal) return undefined
  if (value instanceof SizedNumber) return value.type
  if (value instanceof Struct) return 'struct'
  if (value instanceof Uint8Array) return 'bytes'
  return isList(value) ? 'array' : 'map'
}

/** Whether a type is one of `int8` to `int64`, `float32` and `float64`. */
export function isNumberType(type: SchemaType | undefined): type is NumberType {
  return type !== undefined && (type.startsWith('int') || type.startsWith('float'))
}

/** Prepares a value of `type` for a place without a schema, so that a number keeps its type. */
export function sized(type: SchemaType | undefined, value: Value): Value {
  if (typeof value !== 'number' || !isNumberType(type) || typeOf(value) === type) return value
  return type === 'int64' && Number.isInteger(value) ? BigInt(value) : new SizedNumber(type, value)
}

/** The plain number in a {@link SizedNumber}. Other values are returned as they are. */
export function unsized(value: Value): Value {
  return value instanceof SizedNumber ? value.value : value
}

/**
 * Turns structs, and maps with string keys, into objects, and other maps into pairs. Bigints,
 * bytes, dates and decimals stay.
 */
export function toPlain(value: Value): unknown {
  if (value instanceof Struct)
    return Object.fromEntries(
      value.schema.fields.map((field) => [field.name, toPlain(value.get(field, false))]),
    )
  if (isList(value)) return value.map(toPlain)
  const map = asMap(value)
  if (map === undefined) return unsized(value)
  const pairs = Array.from(map, (pair) => pair.map(toPlain))
  return pairs.every(([key]) => typeof key === 'string') ? Object.fromEntries(pairs) : pairs
}
