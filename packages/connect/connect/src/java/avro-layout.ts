// Tells java/samsa/AvroLayout.java what a Connect schema does not show of its values in Avro.
import { parseSchema } from '@samsa/schema'
import type { AvroType } from '@samsa/schema'
import { avroNames, avroScalars } from '@samsa/schema/types'
import { unlessThrown } from '@samsa/stdx'
import { avroTypeOf } from '../converters/registry/from-avro.ts'
import { avroMapping } from '../converters/registry/to-avro.ts'
import type { Schema } from '../data/schema.ts'

export interface AvroLayout {
  /** The place of null in a union with one other type; -1 without a union. */
  readonly nullIndex: number
  /** Those of the fields, of the items, or of the keys and values. */
  readonly parts: readonly AvroLayout[]
  /** Of an enum. */
  readonly symbols?: readonly string[]
}

const MAP_KEY: AvroType = { kind: 'string', properties: new Map() }

/** For values that AvroConverter writes with their own schema. Undefined if Java cannot do it. */
export function outgoingLayout(schema: Schema): AvroLayout | undefined {
  const text = unlessThrown(() => avroMapping(schema, { scrub: true }).text)
  const parsed = text && unlessThrown(() => parseSchema({ type: 'AVRO', text }))
  return parsed ? rootLayout(parsed.root, schema) : undefined
}

/** For values that a converter has read. Undefined if Java cannot do it. */
export function incomingLayout(schema: Schema): AvroLayout | undefined {
  const type = avroTypeOf(schema)
  return type && rootLayout(type, schema)
}

/** Bytes at the top have no length in Confluent's format. */
function rootLayout(type: AvroType, schema: Schema): AvroLayout | undefined {
  return type.kind === 'bytes' ? undefined : layoutOf(type, schema)
}

function layoutOf(given: AvroType, schema: Schema): AvroLayout | undefined {
  const branches = given.kind === 'union' && given.branches.length === 2 ? given.branches : []
  const nullIndex = branches.findIndex(({ kind }) => kind === 'null')
  const type = branches[1 - nullIndex] ?? given
  if (type.kind === 'enum')
    return schema.type === 'string' ? { nullIndex, parts: [], symbols: type.symbols } : undefined
  const [types, schemas] = [partTypes(type, schema), partSchemas(schema)]
  if (types?.length !== schemas.length) return undefined
  const parts = types.map((part, index) => layoutOf(part, schemas[index]!))
  return parts.every((part) => part !== undefined) ? { nullIndex, parts } : undefined
}

/** Undefined unless the type has the shape of the schema. */
function partTypes(type: AvroType, schema: Schema): AvroType[] | undefined {
  const fieldsOf = (record: AvroType): AvroType[] | undefined =>
    record.kind === 'record' ? record.fields.map((field) => field.type) : undefined
  switch (schema.type) {
    case 'struct':
      return schema.name === avroNames.union ? undefined : fieldsOf(type)
    case 'array':
      return type.kind === 'array' ? [type.items] : undefined
    case 'map':
      // An array of entries has the same bytes as a map.
      if (type.kind === 'array') return fieldsOf(type.items)
      return type.kind === 'map' ? [MAP_KEY, type.values] : undefined
    default:
      return type.kind === avroScalars[schema.type] ? [] : undefined
  }
}

function partSchemas(schema: Schema): Schema[] {
  if (schema.type === 'struct') return schema.fields.map((field) => field.schema)
  if (schema.type === 'map') return [schema.keys, schema.values]
  return schema.type === 'array' ? [schema.items] : []
}
