import { createConversion, findMessage, plainJson } from '@samsa/schema'
import type { AvroType, ProtoField, Schema } from '@samsa/schema'
import { isPlainObject, mapValues, ownValue } from '@samsa/stdx'
import { checkPrintedSize, DecodeLimitError } from '@samsa/values'

const UUID = '00000000-0000-4000-8000-000000000000'
/** Types can be shared, so a short schema can describe a huge value. */
const MAX_VALUES = 2000
const MAX_CHARACTERS = 100_000

/**
 * A value to start from. It is valid, except for JSON Schema's patterns and conditions. Null if it
 * is too large to edit.
 */
export function generateExample(schema: Schema, nowMs: number): unknown {
  const example = buildExample(schema, nowMs)
  try {
    return checkPrintedSize(example) > MAX_CHARACTERS ? null : example
  } catch (error) {
    if (error instanceof DecodeLimitError) return null
    throw error
  }
}

function buildExample(schema: Schema, nowMs: number): unknown {
  const examples = new Examples(new Date(nowMs).toISOString())
  if (schema.type === 'AVRO') return examples.avro(schema.root, [])
  if (schema.type === 'PROTOBUF')
    return examples.protobuf(findMessage(schema, undefined).message, [])
  return examples.json(plainJson(schema.document), []) ?? null
}

/**
 * `path` has the types around the current one. A type that contains itself gives undefined, and is
 * left out.
 */
class Examples {
  readonly #now: string
  #values = 0

  constructor(now: string) {
    this.#now = now
  }

  avro(type: AvroType, path: readonly unknown[]): unknown {
    if (this.#stops(type, path)) return undefined
    const inner = (nested: AvroType): unknown => this.avro(nested, [...path, type])
    if (type.kind === 'union')
      return type.branches.map(inner).find((value) => value !== undefined && value !== null) ?? null
    const logical = createConversion(type)?.valueType
    if (logical === 'string') return type.properties.get('logicalType') === 'uuid' ? UUID : '0'
    if (logical === 'object') return { months: 0, days: 0, milliseconds: 0 }
    if (logical !== undefined) return type.kind === 'int' ? this.#now.slice(0, 10) : this.#now
    if (type.kind === 'record')
      return Object.fromEntries(type.fields.map((field) => [field.name, inner(field.type)]))
    if (type.kind === 'array') return listOf(inner(type.items))
    if (type.kind === 'map') return { key: inner(type.values) }
    if (type.kind === 'fixed') return Buffer.alloc(Math.min(type.size, 1024))
    return type.kind === 'enum' ? type.symbols[0] : scalar(type.kind)
  }

  protobuf(type: ProtoField['type'], path: readonly unknown[]): unknown {
    if (this.#stops(type, path)) return undefined
    if (typeof type === 'string') return scalar(type)
    if (type.kind === 'enum') return type.values[0]?.name
    if (type.name === 'google.protobuf.Timestamp') return this.#now
    if (type.name === 'confluent.type.Decimal') return '0'
    const fields = type.fields.filter(
      (field) =>
        field.oneof === undefined ||
        field === type.fields.find(({ oneof }) => oneof === field.oneof),
    )
    return Object.fromEntries(
      fields.map(({ name, type: fieldType, cardinality, mapKey }) => {
        const value = this.protobuf(fieldType, [...path, type])
        if (mapKey !== undefined) return [name, { [String(scalar(mapKey))]: value }]
        return [name, cardinality === 'repeated' ? listOf(value) : value]
      }),
    )
  }

  json(schema: unknown, path: readonly unknown[]): unknown {
    if (this.#stops(schema, path) || !isPlainObject(schema)) return undefined
    const inner = (nested: unknown): unknown => this.json(nested, [...path, schema])
    const listed = (keyword: string): unknown[] => [schema[keyword] ?? []].flat()
    const {
      $ref,
      properties,
      items,
      format,
      minimum,
      exclusiveMinimum,
      minLength = 0,
      maxLength = 100,
    } = schema
    const given = schema['const'] ?? schema['default'] ?? listed('examples')[0] ?? listed('enum')[0]
    if (given !== undefined) return given
    if (typeof $ref === 'string')
      return inner(
        $ref
          .split('/')
          .slice(1)
          .reduce((node: unknown, key) => ownValue(Object(node), key), path[0] ?? schema),
      )
    if (isPlainObject(properties) || 'allOf' in schema)
      return Object.assign(
        mapValues(Object(properties), inner),
        ...listed('allOf').map(inner).filter(isPlainObject),
      )
    const type = listed('type').find((name) => name !== 'null')
    if (type === undefined)
      return (
        [...listed('oneOf'), ...listed('anyOf')].map(inner).find((value) => value !== null) ?? null
      )
    if (type === 'array') return listOf(inner(items))
    if (type === 'object') return {}
    if (type !== 'string')
      return typeof exclusiveMinimum === 'number'
        ? exclusiveMinimum + 1
        : (minimum ?? scalar(String(type)))
    const formats = {
      'date-time': this.#now,
      date: this.#now.slice(0, 10),
      uuid: UUID,
      email: 'name@example.com',
      uri: 'https://example.com',
    }
    return (
      ownValue(formats, String(format)) ??
      'text'.padEnd(Math.min(Number(minLength), 100), 'x').slice(0, Number(maxLength))
    )
  }

  #stops(type: unknown, path: readonly unknown[]): boolean {
    return ++this.#values > MAX_VALUES || path.includes(type)
  }
}

function listOf(item: unknown): unknown[] {
  return item === undefined ? [] : [item]
}

function scalar(kind: string): unknown {
  return kind === 'null'
    ? null
    : (ownValue<unknown>({ string: 'text', bytes: '', bool: false, boolean: false }, kind) ?? 0)
}
