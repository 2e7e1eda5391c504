import { gzipSync, zstdCompressSync } from 'node:zlib'
import {
  asMap,
  DataError,
  findPlaceholders,
  isChangeSchema,
  isList,
  perSchema,
  schemaWithoutPlaceholders,
  Struct,
  withoutPlaceholders,
} from '@samsa/connect'
import type { MapSchema, Schema, StructSchema, Value } from '@samsa/connect'
import { placeholderTest } from '@samsa/values/types'
import { parquetWriteBuffer } from 'hyparquet-writer'
import type { SchemaElement } from 'hyparquet-writer'
import { compressSync } from 'snappy'
import { acceptsOnly } from './format.ts'
import type { Format } from './format.ts'
import { leafMappings } from './parquet-leaves.ts'
import type { LeafOf } from './parquet-leaves.ts'

const codecs = { none: 'UNCOMPRESSED', snappy: 'SNAPPY', gzip: 'GZIP', zstd: 'ZSTD' } as const
const compressors = { SNAPPY: compressSync, GZIP: gzipSync, ZSTD: zstdCompressSync }

/** The memory of a value beside its content, including what the writer needs while it encodes. */
const VALUE_BYTES = 64

/**
 * A placeholder becomes null, and a last column lists the fields that had one. All objects of change
 * events have that column, because many readers take the columns from one object. Other objects,
 * and those for Confluent's tables, only have it if they need it.
 */
export function parquetFormat(
  codec: keyof typeof codecs,
  mapping: keyof typeof leafMappings,
  placeholder?: string,
): Format {
  const leafOf = leafMappings[mapping]
  const isPlaceholder = placeholderTest(placeholder)
  const rootElements = perSchema((schema: StructSchema) =>
    buildElements('root', required(schema), leafOf),
  )
  return (schema) => {
    if (schema?.type !== 'struct')
      throw new DataError(
        'The Parquet format needs records with a struct schema: use schemas.enable=true, schema.content, or a converter with a registry',
      )
    if (schema.fields.length === 0)
      throw new DataError('Parquet cannot hold a record without fields')
    const listsFields = mapping === 'exact' && isChangeSchema(schema)
    let stored = listsFields ? schemaWithoutPlaceholders(schema) : schema
    let elements = rootElements(stored)
    const columns = Array.from({ length: schema.fields.length + 1 }, (): unknown[] => [])
    let hasNegativeZero = false
    return {
      extension: codec === 'none' ? '.parquet' : `.${codec === 'gzip' ? 'gz' : codec}.parquet`,
      accepts: acceptsOnly(schema),
      prepare(_schema, given, record) {
        if (!(given instanceof Struct))
          throw new DataError('The Parquet format needs a struct in each record')
        const names = record && findPlaceholders(record, isPlaceholder)
        const value = names ? (withoutPlaceholders(given, names) as Struct) : given
        const context = { bytes: 0, hasNegativeZero: false, leafOf }
        const row = (names ? value.schema : schema).fields.map((field) =>
          toCell(field.name, field.schema, value.get(field, !field.schema.optional), context),
        )
        return () => {
          if (names) elements = rootElements((stored = value.schema))
          columns.forEach((column, index) => column.push(row[index] ?? null))
          hasNegativeZero ||= context.hasNegativeZero
          return context.bytes
        }
      },
      finish: () =>
        new Uint8Array(
          parquetWriteBuffer({
            schema: elements,
            columnData: stored.fields.map(({ name, index }) => ({
              name,
              data: columns[index]!,
              // The writer's dictionaries take -0 for 0.
              ...(hasNegativeZero && { encoding: 'PLAIN' }),
            })),
            codec: codecs[codec],
            compressors,
            rowGroupSize: 100_000,
          }),
        ),
    }
  }
}

const ALWAYS_NULL: SchemaElement = { name: '__empty', type: 'BOOLEAN', repetition_type: 'OPTIONAL' }

/** Parquet lists the nodes of a schema depth first. */
function buildElements(name: string, schema: Schema, leafOf: LeafOf): SchemaElement[] {
  const node = { name, repetition_type: schema.optional ? 'OPTIONAL' : 'REQUIRED' } as const
  const leaf = leafOf(schema)
  if (leaf !== undefined) return [{ ...node, ...leaf.element }]
  if (schema.type === 'struct') {
    // A group needs a column, and MongoDB has empty documents.
    if (schema.fields.length === 0) return [{ ...node, num_children: 1 }, ALWAYS_NULL]
    return [
      { ...node, num_children: schema.fields.length },
      ...schema.fields.flatMap((field) => buildElements(field.name, field.schema, leafOf)),
    ]
  }
  if (schema.type === 'array')
    return [
      { ...node, converted_type: 'LIST', num_children: 1 },
      { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
      ...buildElements('element', schema.items, leafOf),
    ]
  const { keys, values } = schema as MapSchema
  return [
    { ...node, converted_type: 'MAP', num_children: 1 },
    { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
    ...buildElements('key', required(keys), leafOf),
    ...buildElements('value', values, leafOf),
  ]
}

const required = perSchema((schema: Schema): Schema => ({ ...schema, optional: false }))

/** Converts a value for the writer, and adds its memory to `bytes`. */
function toCell(
  name: string,
  schema: Schema,
  value: Value,
  context: { bytes: number; hasNegativeZero: boolean; readonly leafOf: LeafOf },
): unknown {
  context.bytes +=
    VALUE_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0)
  const leaf = context.leafOf(schema)
  let cell: unknown
  if (value === null) cell = schema.optional ? null : undefined
  else if (leaf !== undefined) cell = leaf.convert(value)
  else if (schema.type === 'struct') {
    if (value instanceof Struct)
      cell = Object.fromEntries(
        schema.fields.map((field) => [
          field.name,
          toCell(field.name, field.schema, value.get(field, !field.schema.optional), context),
        ]),
      )
  } else if (schema.type === 'array') {
    if (isList(value)) cell = value.map((item) => toCell(name, schema.items, item, context))
  } else if (schema.type === 'map') {
    const entries = asMap(value)
    cell =
      entries &&
      Array.from(entries, ([key, item]) => ({
        key: toCell(name, required(schema.keys), key, context),
        value: toCell(name, schema.values, item, context),
      }))
  }
  if (Object.is(cell, -0)) context.hasNegativeZero = true
  if (cell === undefined)
    throw new DataError(
      `The value of ${name} does not fit its type ${schema.name ?? schema.type}${leaf?.wayOut ?? ''}`,
    )
  return cell
}
