// The envelope of Connect's JsonConverter: `{"schema": …, "payload": …}`.
import { isPlainObject } from '@samsa/stdx'
import { fail } from '../value-error.ts'
import type { DataType, ScalarType } from './data-type.ts'

const MAX_DEPTH = 100

/** By the converter's name. */
export const connectJsonScalars = new Map<string, Exclude<ScalarType['type'], 'uint32' | 'uint64'>>(
  [
    ['int8', 'int8'],
    ['int16', 'int16'],
    ['int32', 'int32'],
    ['int64', 'int64'],
    ['float', 'float32'],
    ['double', 'float64'],
    ['boolean', 'boolean'],
    ['string', 'string'],
    ['bytes', 'bytes'],
  ],
)

/** Whether parsed JSON has just these two members, and a schema that is null or names a type. */
export function isConnectEnvelope(json: unknown): json is { schema: unknown; payload: unknown } {
  if (!isPlainObject(json) || !('payload' in json) || Object.keys(json).length !== 2) return false
  const { schema } = json
  if (!isPlainObject(schema)) return schema === null
  const type = String(schema['type'])
  return connectJsonScalars.has(type) || ['struct', 'array', 'map'].includes(type)
}

/**
 * The type that the parsed member `schema` describes, without defaults. In the payload, bytes are
 * base64, and a map whose keys are no strings is a list of pairs. Throws InvalidValueError.
 */
export function connectJsonType(schema: unknown, depth = 0): DataType {
  if (schema === null) return { type: 'any', optional: true }
  if (!isPlainObject(schema)) fail('a type in the schema is no object')
  if (depth > MAX_DEPTH) fail(`the schema has more than ${MAX_DEPTH} levels`)
  const inner = (nested: unknown): DataType => connectJsonType(nested, depth + 1)
  const { type, name, parameters, fields } = schema
  const annotations = {
    optional: schema['optional'] === true,
    name: typeof name === 'string' ? name : undefined,
    parameters: isPlainObject(parameters) ? (parameters as Record<string, string>) : undefined,
  }
  if (type === 'array') return { type, ...annotations, items: inner(schema['items']) }
  if (type === 'map')
    return { type, ...annotations, keys: inner(schema['keys']), values: inner(schema['values']) }
  if (type !== 'struct') {
    const scalar = connectJsonScalars.get(String(type))
    return {
      type: scalar ?? fail(`the schema has the unknown type ${String(type)}`),
      ...annotations,
    }
  }
  if (!Array.isArray(fields)) fail('a struct in the schema has no list of fields')
  return {
    type,
    ...annotations,
    fields: fields.map((field: { field?: unknown } | null) => ({
      name:
        typeof field?.field === 'string' ? field.field : fail('a field in the schema has no name'),
      schema: inner(field),
    })),
  }
}
