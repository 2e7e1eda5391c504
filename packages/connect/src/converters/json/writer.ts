import { classOf, decimalBytes, fits, misfit, scaleOf } from '../../data/checks.ts'
import { dateToNumber, isTemporal } from '../../data/dates.ts'
import { Decimal } from '../../data/decimal.ts'
import { DataError } from '../../data/errors.ts'
import { logicalNames, mixedSchema, perSchema } from '../../data/schema.ts'
import type { Schema, StructSchema } from '../../data/schema.ts'
import { asBuffer, asMap, isList, SizedNumber, Struct } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'
import { floatText } from '../../text/float-text.ts'
import { smallToBase64 } from './base64-decimal.ts'

export interface JsonOptions {
  /** Default: BASE64, the bytes of the unscaled number. */
  readonly decimalFormat?: 'BASE64' | 'NUMERIC'
  /** Whether a schema's default replaces null. Default: true. */
  readonly useDefaults?: boolean
}

type JsonWriter = (value: Value) => string

// oxlint-disable-next-line no-control-regex
const SPECIAL = /["\\\0-\x1f\ud800-\udfff]/
const EACH_SPECIAL = new RegExp(SPECIAL, 'g')

/** Escapes what Jackson escapes. The same key must have the same bytes, because they choose its partition. */
export function quoted(text: string): string {
  return SPECIAL.test(text) ? `"${text.replace(EACH_SPECIAL, escaped)}"` : `"${text}"`
}

function escaped(character: string): string {
  const short = '"\\\b\f\n\r\t'.indexOf(character)
  return short >= 0 ? `\\${'"\\bfnrt'[short]}` : `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

/** Four writers for each schema: one for each combination of the options. */
const writers = perSchema((): (JsonWriter | undefined)[] => [])

/** A value as JsonConverter writes it with `schemas.enable=false`. Throws DataError if it does not fit the schema. */
export function toJsonText(schema: Schema | null, value: Value, options: JsonOptions = {}): string {
  if (schema === null) return writeAny(value)
  const variant = (options.decimalFormat === 'NUMERIC' ? 2 : 0) + (options.useDefaults === false ? 1 : 0)
  return (writers(schema)[variant] ??= jsonWriter(schema, options))(value)
}

function jsonWriter(schema: Schema, options: JsonOptions): JsonWriter {
  if (schema === mixedSchema) return writeAny
  const fallback = options.useDefaults === false ? null : (schema.defaultValue ?? null)
  // Each writer only tests for its own type, and leaves null and errors to this function.
  const otherwise: JsonWriter = (value) => {
    if (value === null && fallback !== null) return write(fallback)
    if (value === null && schema.optional) return 'null'
    throw misfit(schema, value)
  }
  const write = typedWriter(schema, options, otherwise)
  return write
}

function typedWriter(schema: Schema, options: JsonOptions, otherwise: JsonWriter): JsonWriter {
  if (isTemporal(schema)) return (value) => (value instanceof Date ? `${dateToNumber(schema, value)}` : otherwise(value))
  if (schema.name === logicalNames.decimal) {
    if (options.decimalFormat === 'NUMERIC') return (value) => (value instanceof Decimal ? value.toString() : otherwise(value))
    let scale: number | undefined
    return (value) => {
      if (!(value instanceof Decimal)) return otherwise(value)
      const small = value.scale === (scale ??= scaleOf(schema)) ? smallToBase64(Number(value.unscaled)) : undefined
      return small === undefined ? writeBytes(decimalBytes(schema, value)) : `"${small}"`
    }
  }
  const { type } = schema
  switch (type) {
    case 'string':
      return (value) => (typeof value === 'string' ? quoted(value) : otherwise(value))
    case 'boolean':
      return (value) => (value === true ? 'true' : value === false ? 'false' : otherwise(value))
    case 'bytes':
      return (value) => (value instanceof Uint8Array ? writeBytes(value) : otherwise(value))
    case 'float32':
    case 'float64':
      return (value) => (typeof value === 'number' ? writeFloat(type, value) : otherwise(value))
    case 'array': {
      const writeItem = jsonWriter(schema.items, options)
      return (value) => (isList(value) ? `[${Array.from(value, (item) => writeItem(item ?? null)).join(',')}]` : otherwise(value))
    }
    case 'map': {
      if (schema.keys === mixedSchema) return writeAny
      const [writeKey, writeValue] = [jsonWriter(schema.keys, options), jsonWriter(schema.values, options)]
      return (value) => {
        const map = asMap(value)
        return map === undefined ? otherwise(value) : writeMap(map, schema.keys.type === 'string', writeKey, writeValue)
      }
    }
    case 'struct':
      return structWriter(schema, options, otherwise)
    default:
      return (value) => (fits(schema, value) ? String(value) : otherwise(value))
  }
}

function structWriter(schema: StructSchema, options: JsonOptions, otherwise: JsonWriter): JsonWriter {
  const labels = schema.fields.map(({ name, index }) => `${index === 0 ? '' : ','}${quoted(name)}:`)
  const fieldWriters = schema.fields.map((field) => jsonWriter(field.schema, options))
  return (value) => {
    if (!(value instanceof Struct) || (value.schema !== schema && !fits(schema, value))) return otherwise(value)
    const { values } = value
    let text = '{'
    let index = 0
    try {
      for (; index < labels.length; index++) text += labels[index]! + fieldWriters[index]!(values[index] ?? null)
    } catch (error) {
      if (error instanceof DataError) error.message += ` (in field ${schema.fields[index]?.name})`
      throw error
    }
    return `${text}}`
  }
}

function writeBytes(bytes: Uint8Array): string {
  return `"${asBuffer(bytes).toString('base64')}"`
}

function writeFloat(type: 'float32' | 'float64', value: number): string {
  return Number.isFinite(type === 'float32' ? Math.fround(value) : value) ? floatText(type, value) : `"${floatText(type, value)}"`
}

function writeMap(map: ReadonlyMap<Value, Value>, asObject: boolean, writeKey: JsonWriter, writeValue: JsonWriter): string {
  let text = ''
  for (const [key, value] of map) {
    const name = writeKey(key)
    if (text !== '') text += ','
    text += asObject ? `${name === 'null' ? '"null"' : name}:${writeValue(value)}` : `[${name},${writeValue(value)}]`
  }
  return asObject ? `{${text}}` : `[${text}]`
}

function writeAny(value: Value = null): string {
  if (typeof value === 'string') return quoted(value)
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return writeFloat('float64', value)
  if (value === null || typeof value !== 'object') return String(value)
  if (value instanceof SizedNumber)
    return value.type === 'float32' || value.type === 'float64' ? writeFloat(value.type, value.value) : String(value.value)
  if (value instanceof Uint8Array) return writeBytes(value)
  if (isList(value)) return `[${Array.from(value, (item) => writeAny(item)).join(',')}]`
  const map = asMap(value)
  if (map === undefined) throw new DataError(`A value of class ${classOf(value)} needs a schema`)
  const asObject = map.keys().every((key) => typeof key === 'string')
  return writeMap(map, asObject, writeAny, writeAny)
}
