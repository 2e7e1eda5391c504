import { logicalNames } from '@samsa/values/types'
import type { LogicalType } from '@samsa/values/types'
import { DataError } from './errors.ts'
import type { Value } from './value.ts'

export type NumberType = 'int8' | 'int16' | 'int32' | 'int64' | 'float32' | 'float64'
export type PrimitiveType = NumberType | 'boolean' | 'string' | 'bytes'
export type SchemaType = PrimitiveType | 'array' | 'map' | 'struct'

/** What every schema can have beside its type. */
export interface SchemaOptions {
  /** Whether the value may be null. Default: false. */
  readonly optional?: boolean | undefined
  /** The name of a struct or of a logical type. */
  readonly name?: string | undefined
  readonly version?: number | undefined
  readonly doc?: string | undefined
  readonly parameters?: Readonly<Record<string, string>> | undefined
  /** The value of a required field that has none, and the default of a sink's new column. */
  readonly defaultValue?: Value | undefined
  /**
   * What the values mean by the format that they were read from, if Connect has no name for it, as
   * for Avro's `timestamp-micros`. Sinks choose columns by it. No converter writes it.
   */
  readonly logical?: LogicalType | undefined
}

interface Described extends SchemaOptions {
  readonly optional: boolean
}

export interface PrimitiveSchema extends Described {
  readonly type: PrimitiveType
}

export interface ArraySchema extends Described {
  readonly type: 'array'
  readonly items: Schema
}

export interface MapSchema extends Described {
  readonly type: 'map'
  readonly keys: Schema
  readonly values: Schema
}

export interface StructSchema extends Described {
  readonly type: 'struct'
  readonly fields: readonly Field[]
}

export interface Field {
  readonly name: string
  /** The position in `StructSchema.fields` and `Struct.values`. */
  readonly index: number
  readonly schema: Schema
}

/**
 * The type of a key, value or header, independent of its format in a topic.
 * Make a schema once and use it for all records: converters and transforms cache their work by its
 * identity.
 */
export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema

export { logicalNames }

/** The options of a schema without its type, always with the same properties. */
export function optionsOf({
  optional = false,
  name,
  version,
  doc,
  parameters,
  defaultValue,
  logical,
}: SchemaOptions = {}): Described {
  return {
    optional,
    name,
    version,
    doc,
    parameters,
    defaultValue: defaultValue ?? undefined,
    logical,
  }
}

function primitive(
  type: PrimitiveType,
  fixed?: SchemaOptions,
): (options?: SchemaOptions) => PrimitiveSchema {
  const plain = { type, ...optionsOf(fixed) }
  return (options) =>
    options === undefined ? plain : { type, ...optionsOf({ ...fixed, ...options }) }
}

type FieldList = Iterable<readonly [name: string, schema: Schema]>

function struct(
  given: Readonly<Record<string, Schema>> | FieldList,
  options?: SchemaOptions,
): StructSchema {
  const names = new Set<string>()
  const fields = Array.from(
    Symbol.iterator in given ? given : Object.entries(given),
    ([name, schema], index) => {
      if (name === '') throw new DataError('The name of a field must not be empty')
      if (names.has(name))
        throw new DataError(`Cannot create field because of field name duplication ${name}`)
      names.add(name)
      return { name, index, schema }
    },
  )
  return { type: 'struct', ...optionsOf(options), fields }
}

/**
 * Makes schemas: `Schema.struct({ id: Schema.int64(), note: Schema.string({ optional: true }) }, {
 * name: 'Order' })`.
 */
export const Schema = {
  /** A signed integer of 8 bits, as a `number`. */
  int8: primitive('int8'),
  /** A signed integer of 16 bits, as a `number`. */
  int16: primitive('int16'),
  /** A signed integer of 32 bits, as a `number`. */
  int32: primitive('int32'),
  /** A signed integer of 64 bits, as a `bigint`. A source may also give a `number`. */
  int64: primitive('int64'),
  /** An IEEE 754 number of single precision, as a `number`. */
  float32: primitive('float32'),
  /** An IEEE 754 number of double precision, as a `number`. */
  float64: primitive('float64'),
  /** A `boolean`. Like all schemas, it allows null only with `optional`. */
  boolean: primitive('boolean'),
  /** A Unicode `string` of any length. */
  string: primitive('string'),
  /** Binary data, as a `Uint8Array`. */
  bytes: primitive('bytes'),
  /** A `Date` at midnight UTC, stored as days since 1970. */
  date: primitive('int32', { name: logicalNames.date, version: 1 }),
  /** A `Date` on 1970-01-01 UTC, stored as milliseconds since midnight. */
  time: primitive('int32', { name: logicalNames.time, version: 1 }),
  /** Any `Date`, stored as milliseconds since 1970. */
  timestamp: primitive('int64', { name: logicalNames.timestamp, version: 1 }),
  /** A `Decimal` with `scale` digits after the point. */
  decimal: (scale: number, options?: SchemaOptions): PrimitiveSchema => ({
    type: 'bytes',
    ...optionsOf({
      name: logicalNames.decimal,
      version: 1,
      ...options,
      parameters: { scale: String(scale), ...options?.parameters },
    }),
  }),
  /** An array whose elements all have the schema `items`. */
  array: (items: Schema, options?: SchemaOptions): ArraySchema => ({
    type: 'array',
    ...optionsOf(options),
    items,
  }),
  /** A `Map`, whose keys may have any schema. A source may also give a plain object. */
  map: (keys: Schema, values: Schema, options?: SchemaOptions): MapSchema => ({
    type: 'map',
    ...optionsOf(options),
    keys,
    values,
  }),
  /**
   * Takes an object, or pairs where the names come from data. Throws DataError for an empty or
   * repeated name.
   */
  struct,
}

/** Remembers the result of `derive` for each schema, as long as that schema is in use. */
export function perSchema<S extends Schema, T extends {}>(
  derive: (schema: S) => T,
): (schema: S) => T {
  const known = new WeakMap<S, T>()
  return (schema) => {
    let result = known.get(schema)
    if (result === undefined) known.set(schema, (result = derive(schema)))
    return result
  }
}

const fieldsByName = perSchema(
  (schema: StructSchema) => new Map(schema.fields.map((field) => [field.name, field])),
)

/** The field of a struct schema with this name; undefined if there is none. */
export function fieldOf(schema: StructSchema, name: string): Field | undefined {
  return fieldsByName(schema).get(name)
}

/**
 * Stands for the items, keys or values of a header such as `[1,"a"]`, which have no common schema.
 * Treat them as values without one.
 */
export const mixedSchema: Schema = Schema.string({ optional: true, name: 'samsa.connect.Mixed' })
