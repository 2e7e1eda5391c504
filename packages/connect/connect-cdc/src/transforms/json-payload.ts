// Derives a schema from the JSON text of an outbox row.
import { asMap, DataError, fromJsonText, isList, Schema, Struct, unsized } from '@samsa/connect'
import type { Value } from '@samsa/connect'

export interface PayloadOptions {
  /**
   * Whether a member that is null becomes a field of bytes, and an empty array one of strings.
   * Otherwise they are omitted.
   */
  readonly keepsNulls: boolean
  readonly keepsEmptyArrays: boolean
}

const optional = { optional: true }

/** One schema for all values at a place in the document, such as the elements of an array. */
function inferSchema(
  all: readonly Value[],
  name: string,
  options: PayloadOptions,
): Schema | undefined {
  const values = all.filter((value) => value !== null).map(unsized)
  if (values.length === 0)
    return options.keepsNulls && all.length > 0 ? Schema.bytes(optional) : undefined
  if (values.every((value) => typeof value === 'string')) return Schema.string(optional)
  if (values.every((value) => typeof value === 'boolean')) return Schema.boolean(optional)
  if (values.every((value) => typeof value === 'bigint'))
    return values.every((value) => value === BigInt.asIntN(32, value))
      ? Schema.int32(optional)
      : Schema.int64(optional)
  if (values.every((value) => typeof value === 'bigint' || typeof value === 'number')) {
    if (values.some((value) => typeof value === 'bigint' && BigInt(Number(value)) !== value))
      throw new DataError(`The numbers of ${name} have no common type that keeps their digits`)
    return Schema.float64(optional)
  }
  if (values.every(isList)) {
    const items =
      inferSchema(
        values.flatMap((list) => list),
        name,
        options,
      ) ?? (options.keepsEmptyArrays ? Schema.string(optional) : undefined)
    return items && Schema.array(items, optional)
  }
  const objects = values.flatMap((value) => asMap(value) ?? [])
  if (objects.length < values.length)
    throw new DataError(`The values of ${name} have different types`)
  const keys = new Set(
    objects.flatMap((object) => [...object.keys()].filter((key) => typeof key === 'string')),
  )
  const fields = [...keys].flatMap((key) => {
    const schema = inferSchema(
      objects.map((object) => object.get(key) ?? null),
      `${name}.${key}`,
      options,
    )
    return schema ? [[key, schema] as const] : []
  })
  return Schema.struct(fields, { name, optional: true })
}

function convertValue(value: Value, schema: Schema): Value {
  if (value === null) return null
  if (schema.type === 'struct')
    return new Struct(
      schema,
      schema.fields.map((field) =>
        convertValue(asMap(value)?.get(field.name) ?? null, field.schema),
      ),
    )
  if (schema.type === 'array' && isList(value))
    return value.map((item) => convertValue(item, schema.items))
  return schema.type === 'int32' || schema.type === 'float64' ? Number(unsized(value)) : value
}

/**
 * `intern` returns a known schema in place of an equal one. Throws a DataError unless the text is a
 * JSON object that has a schema.
 */
export function expandPayload(
  text: string,
  name: string,
  options: PayloadOptions,
  intern: (schema: Schema) => Schema,
): { schema: Schema; value: Value } {
  const document = fromJsonText(text)
  const derived = asMap(document) && inferSchema([document], name, options)
  if (!derived) throw new DataError('The payload is not a JSON object')
  const schema = intern(derived)
  return { schema, value: convertValue(document, schema) }
}
