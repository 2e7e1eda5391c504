import { gzipSync, zstdCompressSync } from 'node:zlib'
import {
  asMap,
  DataError,
  DAY_MS,
  Decimal,
  epochMs,
  isList,
  logicalNames,
  perSchema,
  Struct,
} from '@samsa/connect'
import type { PrimitiveSchema, PrimitiveType, Schema, StructSchema, Value } from '@samsa/connect'
import { parquetWriteBuffer } from 'hyparquet-writer'
import type { SchemaElement } from 'hyparquet-writer'
import { compressSync } from 'snappy'
import { acceptsOnly } from './format.ts'
import type { Format } from './format.ts'

const codecs = { none: 'UNCOMPRESSED', snappy: 'SNAPPY', gzip: 'GZIP', zstd: 'ZSTD' } as const
const compressors = { SNAPPY: compressSync, GZIP: gzipSync, ZSTD: zstdCompressSync }

/** The memory of a value beside its content, including what the writer needs while it encodes. */
const VALUE_BYTES = 64

type Leaf = Omit<SchemaElement, 'name'>

const primitives: Readonly<Record<PrimitiveType, Leaf>> = {
  int8: { type: 'INT32' },
  int16: { type: 'INT32' },
  int32: { type: 'INT32' },
  int64: { type: 'INT64' },
  float32: { type: 'FLOAT' },
  float64: { type: 'DOUBLE' },
  boolean: { type: 'BOOLEAN' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  bytes: { type: 'BYTE_ARRAY' },
}

export function parquetFormat(codec: keyof typeof codecs): Format {
  return (schema) => {
    if (schema?.type !== 'struct')
      throw new DataError('The Parquet format needs records with a struct schema')
    const elements = rootElements(schema)
    const columnData = schema.fields.map(({ name }): { name: string; data: unknown[] } => ({
      name,
      data: [],
    }))
    return {
      extension: codec === 'none' ? '.parquet' : `.${codec === 'gzip' ? 'gz' : codec}.parquet`,
      accepts: acceptsOnly(schema),
      prepare(_schema, value) {
        if (!(value instanceof Struct))
          throw new DataError('The Parquet format needs a struct in each record')
        const size = { bytes: 0 }
        const row = schema.fields.map((field) =>
          toCell(field.name, field.schema, value.get(field, !field.schema.optional), size),
        )
        return () => {
          columnData.forEach(({ data }, index) => data.push(row[index]))
          return size.bytes
        }
      },
      finish: () =>
        new Uint8Array(
          parquetWriteBuffer({
            schema: elements,
            columnData,
            codec: codecs[codec],
            compressors,
            rowGroupSize: 100_000,
          }),
        ),
    }
  }
}

const rootElements = perSchema((schema: StructSchema) =>
  buildElements('root', { ...schema, optional: false }),
)

/** Parquet lists the nodes of a schema depth first. */
function buildElements(name: string, schema: Schema): SchemaElement[] {
  const node = { name, repetition_type: schema.optional ? 'OPTIONAL' : 'REQUIRED' } as const
  if (schema.type === 'struct') {
    if (schema.fields.length === 0)
      throw new DataError(`Parquet cannot hold ${name}, a struct without fields`)
    return [
      { ...node, num_children: schema.fields.length },
      ...schema.fields.flatMap((field) => buildElements(field.name, field.schema)),
    ]
  }
  if (schema.type === 'array')
    return [
      { ...node, converted_type: 'LIST', num_children: 1 },
      { name: 'list', repetition_type: 'REPEATED', num_children: 1 },
      ...buildElements('element', schema.items),
    ]
  if (schema.type !== 'map') return [{ ...node, ...leafOf(schema) }]
  return [
    { ...node, converted_type: 'MAP', num_children: 1 },
    { name: 'key_value', repetition_type: 'REPEATED', num_children: 2 },
    ...buildElements('key', required(schema.keys)),
    ...buildElements('value', schema.values),
  ]
}

const required = perSchema((schema: Schema): Schema => ({ ...schema, optional: false }))

const leafOf = perSchema(({ name, type, parameters }: PrimitiveSchema): Leaf => {
  if (name === logicalNames.date) return { type: 'INT32', converted_type: 'DATE' }
  if (name === logicalNames.time) return { type: 'INT32', converted_type: 'TIME_MILLIS' }
  if (name === logicalNames.timestamp) return { type: 'INT64', converted_type: 'TIMESTAMP_MILLIS' }
  if (name !== logicalNames.decimal) return primitives[type]
  const given = Number(parameters?.['scale'] ?? 0)
  const scale = Math.max(given, 0)
  const precision = Math.max(
    Number(parameters?.['connect.decimal.precision'] ?? 38) + scale - given,
    scale,
  )
  return { type: 'BYTE_ARRAY', converted_type: 'DECIMAL', scale, precision }
})

/** Converts a value for the writer, and adds its memory to `size`. */
function toCell(name: string, schema: Schema, value: Value, size: { bytes: number }): unknown {
  size.bytes +=
    VALUE_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0)
  let cell: unknown
  if (value === null) cell = schema.optional ? null : undefined
  else if (schema.type === 'struct') {
    if (value instanceof Struct)
      cell = Object.fromEntries(
        schema.fields.map((field) => [
          field.name,
          toCell(field.name, field.schema, value.get(field, !field.schema.optional), size),
        ]),
      )
  } else if (schema.type === 'array') {
    if (isList(value)) cell = value.map((item) => toCell(name, schema.items, item, size))
  } else if (schema.type === 'map') {
    const entries = asMap(value)
    cell =
      entries &&
      Array.from(entries, ([key, item]) => ({
        key: toCell(name, required(schema.keys), key, size),
        value: toCell(name, schema.values, item, size),
      }))
  } else cell = toPrimitive(leafOf(schema), value)
  if (cell === undefined)
    throw new DataError(`The value of ${name} does not fit its type ${schema.name ?? schema.type}`)
  return cell
}

function toPrimitive(
  { type, converted_type: logical, scale = 0, precision = 0 }: Leaf,
  value: Value,
): unknown {
  if (logical === 'UTF8') return typeof value === 'string' ? value : undefined
  if (logical === 'DECIMAL')
    return value instanceof Decimal ? value.tryFit({ precision, scale })?.unscaled : undefined
  if (logical !== undefined) {
    if (!(value instanceof Date) || Number.isNaN(value.getTime())) return undefined
    if (logical === 'DATE') return Math.floor(Number(epochMs(value)) / DAY_MS)
    return type === 'INT64' ? BigInt(epochMs(value)) : value.getTime()
  }
  if (type === 'BOOLEAN') return typeof value === 'boolean' ? value : undefined
  // A copy, because a view would keep the whole fetch response in memory.
  if (type === 'BYTE_ARRAY') return value instanceof Uint8Array ? new Uint8Array(value) : undefined
  const isInteger =
    typeof value === 'bigint' || (typeof value === 'number' && Number.isInteger(value))
  if (type === 'INT64') return isInteger ? BigInt(value) : undefined
  return typeof value === 'number' ? value : undefined
}
