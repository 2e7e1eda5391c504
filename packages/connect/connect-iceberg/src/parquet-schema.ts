// Iceberg's types in Parquet (Iceberg specification, appendix A). Readers find the columns by
// `field_id`.
import { childrenOf, decimalOf, fixedBytesOf } from '@samsa/iceberg'
import type { Field, StructType, Type } from '@samsa/iceberg'
import type { SchemaElement } from 'hyparquet-writer'

type Leaf = Omit<SchemaElement, 'name'>

const LEAVES: Readonly<Record<string, Leaf>> = {
  boolean: { type: 'BOOLEAN' },
  int: { type: 'INT32' },
  long: { type: 'INT64' },
  float: { type: 'FLOAT' },
  double: { type: 'DOUBLE' },
  date: { type: 'INT32', converted_type: 'DATE' },
  time: { type: 'INT64', logical_type: { type: 'TIME', isAdjustedToUTC: false, unit: 'MICROS' } },
  timestamp: {
    type: 'INT64',
    logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: false, unit: 'MICROS' },
  },
  timestamptz: { type: 'INT64', converted_type: 'TIMESTAMP_MICROS' },
  string: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  uuid: { type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16, logical_type: { type: 'UUID' } },
  binary: { type: 'BYTE_ARRAY' },
}

/**
 * Parquet cannot hold a struct without fields, nor a type that only consists of such structs. The
 * files lack these columns, so they are read as null.
 */
export function isStorable(type: Type): boolean {
  if (typeof type === 'string') return true
  const children = childrenOf(type).map((child) => child.type)
  return type.type === 'struct' ? children.some(isStorable) : children.every(isStorable)
}

/** Parquet lists the nodes of a schema depth first. */
export function parquetSchemaOf(schema: StructType): SchemaElement[] {
  const fields = schema.fields.filter(({ type }) => isStorable(type))
  return [{ name: 'table', num_children: fields.length }, ...fields.flatMap(buildElements)]
}

function buildElements({ id, name, required, type }: Field): SchemaElement[] {
  const node = { name, field_id: id, repetition_type: required ? 'REQUIRED' : 'OPTIONAL' } as const
  if (typeof type === 'string') return [{ ...node, ...toLeaf(type) }]
  const children = childrenOf(type).filter((child) => isStorable(child.type))
  if (type.type === 'struct')
    return [{ ...node, num_children: children.length }, ...children.flatMap(buildElements)]
  const isList = type.type === 'list'
  return [
    { ...node, converted_type: isList ? 'LIST' : 'MAP', num_children: 1 },
    {
      name: isList ? 'list' : 'key_value',
      repetition_type: 'REPEATED',
      num_children: children.length,
    },
    ...children.flatMap(buildElements),
  ]
}

function toLeaf(type: string): Leaf {
  const decimal = decimalOf(type)
  const fixed = { type: 'FIXED_LEN_BYTE_ARRAY', type_length: fixedBytesOf(type) ?? 0 } as const
  if (decimal === undefined) return LEAVES[type] ?? fixed
  const stored: Leaf =
    decimal.precision <= 9 ? { type: 'INT32' } : decimal.precision <= 18 ? { type: 'INT64' } : fixed
  return { ...stored, converted_type: 'DECIMAL', ...decimal }
}
