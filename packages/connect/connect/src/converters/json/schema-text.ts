// The `schema` member of JsonConverter's envelope.
import { ownValue } from '@samsa/stdx'
import { DataError } from '../../data/errors.ts'
import { mixedSchema, Schema } from '../../data/schema.ts'
import type { PrimitiveType, SchemaOptions } from '../../data/schema.ts'
import { asMap } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'
import { ARRAY_END, JsonCursor } from './cursor.ts'
import { fromJsonText, jsonReader } from './reader.ts'
import type { ReadOptions } from './reader.ts'
import { quoted } from './output.ts'
import { toJsonText } from './writer.ts'
import type { JsonOptions } from './writer.ts'

const MAX_DEPTH = 100

const primitives: Readonly<Record<string, PrimitiveType>> = {
  int8: 'int8',
  int16: 'int16',
  int32: 'int32',
  int64: 'int64',
  float: 'float32',
  double: 'float64',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
}

/** A schema in JsonConverter's form. */
export function schemaToJson(schema: Schema | null, options: JsonOptions = {}): string {
  return schema === null || schema === mixedSchema ? 'null' : `{${writeMembers(schema, options)}}`
}

function writeMembers(schema: Schema, options: JsonOptions): string {
  const { type, optional, name, version, doc, parameters = {}, defaultValue = null } = schema
  let text = `"type":"${type === 'float32' ? 'float' : type === 'float64' ? 'double' : type}"`
  if (type === 'array') text += `,"items":${schemaToJson(schema.items, options)}`
  if (type === 'map')
    text += `,"keys":${schemaToJson(schema.keys, options)},"values":${schemaToJson(schema.values, options)}`
  if (type === 'struct')
    text += `,"fields":[${schema.fields.map((field) => `{${writeMembers(field.schema, options)},"field":${quoted(field.name)}}`).join(',')}]`
  text += `,"optional":${optional}`
  if (name !== undefined) text += `,"name":${quoted(name)}`
  if (version !== undefined) text += `,"version":${version}`
  if (doc !== undefined) text += `,"doc":${quoted(doc)}`
  if (Object.keys(parameters).length > 0) text += `,"parameters":${toJsonText(null, parameters)}`
  if (defaultValue !== null) text += `,"default":${toJsonText(schema, defaultValue, options)}`
  return text
}

/** The reverse of `schemaToJson`. Throws DataError. */
export function schemaFromJson(text: string, options: ReadOptions = {}): Schema | null {
  const cursor = new JsonCursor(text)
  return cursor.kind() === 'NULL' ? null : parseSchema(cursor.members(), options, 0)
}

/**
 * The JSON text of each member. A default can only be read when the rest of its schema is known.
 */
type Members = ReadonlyMap<string, string>

function valueAt(members: Members, name: string): Value {
  return fromJsonText(members.get(name) ?? 'null')
}

function textAt(members: Members, name: string): string | undefined {
  const value = valueAt(members, name)
  return typeof value === 'string' ? value : undefined
}

function invalid(message: string): never {
  throw new DataError(message)
}

function parseSchema(members: Members, options: ReadOptions, depth: number): Schema {
  if (depth > MAX_DEPTH) invalid(`The schema has more than ${MAX_DEPTH} levels`)
  const schema = parseShape(members, (inner) => parseSchema(inner, options, depth + 1))
  const given = members.get('default')
  if (given === undefined) return schema
  const defaultValue = jsonReader(schema, options)(new JsonCursor(given))
  if (defaultValue !== null) return { ...schema, defaultValue }
  return schema.optional ? schema : invalid('Invalid default value')
}

function parseShape(members: Members, nested: (members: Members) => Schema): Schema {
  const type = textAt(members, 'type') ?? invalid("Schema must contain 'type' field")
  const options = optionsFrom(members)
  const part = (name: string): Schema =>
    nested(
      new JsonCursor(members.get(name) ?? invalid(`The ${type} schema has no "${name}"`)).members(),
    )
  if (type === 'array') return Schema.array(part('items'), options)
  if (type === 'map') return Schema.map(part('keys'), part('values'), options)
  if (type !== 'struct')
    return Schema[ownValue(primitives, type) ?? invalid(`Unknown schema type: ${type}`)](options)
  const cursor = new JsonCursor(members.get('fields') ?? 'null')
  if (cursor.kind() !== 'ARRAY') invalid(`Struct schema's "fields" argument is not an array.`)
  const fields: [string, Schema][] = []
  for (let more = cursor.open(ARRAY_END); more; more = cursor.more(ARRAY_END)) {
    const field = cursor.members()
    fields.push([
      textAt(field, 'field') ?? invalid("Struct schema's field name not specified properly"),
      nested(field),
    ])
  }
  return Schema.struct(fields, options)
}

function optionsFrom(members: Members): SchemaOptions {
  const version = valueAt(members, 'version')
  const parameters = [...(asMap(valueAt(members, 'parameters')) ?? [])]
  if (parameters.some(([, value]) => typeof value !== 'string'))
    invalid('Schema parameters must have string values.')
  return {
    optional: valueAt(members, 'optional') === true,
    name: textAt(members, 'name'),
    version: typeof version === 'bigint' ? Number(version) : undefined,
    doc: textAt(members, 'doc'),
    parameters: parameters.length === 0 ? undefined : Object.fromEntries(parameters),
  }
}
