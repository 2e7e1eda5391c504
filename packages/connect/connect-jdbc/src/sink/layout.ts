import { DataError, Schema, Struct } from '@samsa/connect'
import type { Field, SinkRecord, StructSchema, Value } from '@samsa/connect'
import { toFieldType } from './field-types.ts'
import type { FieldType } from './field-types.ts'
import type { SinkOptions } from './settings.ts'

interface Source {
  readonly name: string
  readonly schema: Schema
  /** `row` is the record's value, or the row in its change event. */
  readonly read: (record: SinkRecord, row: Struct | null) => Value
}

export interface SinkField extends Source {
  readonly type: FieldType
}

/**
 * The columns that records with the same topic and schemas fill. The first `keyCount` are the
 * primary key.
 */
export interface Layout {
  readonly fields: readonly SinkField[]
  readonly keyCount: number
  /** Equal for layouts whose rows have the same keys. */
  readonly keyNames: string
}

/** A tombstone has no `rowSchema`. Throws DataError. */
export function buildLayout(
  options: SinkOptions,
  record: SinkRecord,
  rowSchema: StructSchema | undefined,
): Layout {
  const all =
    rowSchema?.fields.map((field): Source => ({
      ...field,
      read: (_record, row) => valueIn(row, field),
    })) ?? []
  const keys = resolveKeys(options, record, all)
  const [included, excluded] = [
    forTopic(options.included, record.topic),
    forTopic(options.excluded, record.topic),
  ]
  const isWritten = ({ name }: Source): boolean => {
    const isIncluded = included.length === 0 || included.includes(name)
    const isKey = keys.some((key) => key.name === name)
    return isIncluded && !excluded.includes(name) && !isKey
  }
  const fields = [...keys, ...all.filter(isWritten)].map(({ name, schema, read }) => ({
    name: toColumnName(name, options),
    schema,
    read,
    type: toFieldType(name, schema),
  }))
  if (fields.length === 0) throw new DataError('The record has no field to write')
  const repeated = fields.find(
    ({ name }, index) => fields.findIndex((other) => other.name === name) < index,
  )
  if (repeated !== undefined)
    throw new DataError(
      `Two fields would fill the column ${repeated.name}: set quote.identifiers=true`,
    )
  return { fields, keyCount: keys.length, keyNames: JSON.stringify(keys.map(({ name }) => name)) }
}

/** Null in an optional field is written as NULL, even if the field has a default. */
function valueIn(struct: Value, field: Field): Value {
  return struct instanceof Struct ? struct.get(field, !field.schema.optional) : null
}

function forTopic(entries: readonly string[], topic: string): string[] {
  return entries.flatMap((entry) =>
    entry.startsWith(`${topic}:`)
      ? entry.slice(topic.length + 1)
      : entry.includes(':')
        ? []
        : entry,
  )
}

function toColumnName(field: string, { exactNames }: SinkOptions): string {
  if (field.includes('\0')) throw new DataError('The name of a field has the character NUL')
  if (exactNames) return field
  if (/^[\p{L}_][\p{L}\d_$]*$/u.test(field)) return field.toLowerCase()
  throw new DataError(
    `The field "${field}" is not a plain SQL name: set quote.identifiers=true, or rename it`,
  )
}

function resolveKeys(
  { keyMode, keyFields }: SinkOptions,
  { keySchema, headers }: SinkRecord,
  rowFields: readonly Source[],
): readonly Source[] {
  const chosen = (sources: readonly Source[]): readonly Source[] => {
    const missing = keyFields.find((name) => !sources.some((source) => source.name === name))
    if (missing !== undefined || sources.length === 0)
      throw new DataError(
        `The primary key needs ${missing ?? 'a field'} in the ${keyMode.replace('_', ' ')}`,
      )
    return keyFields.length === 0 ? sources : sources.filter(({ name }) => keyFields.includes(name))
  }
  switch (keyMode) {
    case 'none':
      return []
    case 'kafka':
      return [
        {
          name: keyFields[0] ?? '__connect_topic',
          schema: Schema.string(),
          read: (record) => record.originalTopic,
        },
        {
          name: keyFields[1] ?? '__connect_partition',
          schema: Schema.int32(),
          read: (record) => record.originalPartition,
        },
        {
          name: keyFields[2] ?? '__connect_offset',
          schema: Schema.int64(),
          read: (record) => record.offset,
        },
      ]
    case 'record_value':
      return chosen(rowFields)
    case 'record_header':
      return chosen(
        Array.from(new Map(headers.map(({ key, schema }) => [key, schema])), headerSource),
      )
    case 'record_key':
      if (keySchema === null)
        throw new DataError('With primary.key.mode=record_key a record needs a key with a schema')
      if (keySchema.type === 'struct')
        return chosen(
          keySchema.fields.map((field) => ({ ...field, read: ({ key }) => valueIn(key, field) })),
        )
      if (keyFields.length !== 1)
        throw new DataError(
          'The key is not a struct, so primary.key.fields must name its one column',
        )
      return [{ name: keyFields[0]!, schema: keySchema, read: ({ key }) => key }]
  }
}

/**
 * The type of a header is inferred from each value, so the column must also hold larger numbers
 * than the first.
 */
function headerSource([name, schema]: [string, Schema | null]): Source {
  const isInteger = schema !== null && schema.name === undefined && schema.type.startsWith('int')
  return {
    name,
    schema: isInteger ? Schema.int64() : (schema ?? Schema.string()),
    read: ({ headers }) => headers.findLast(({ key }) => key === name)?.value ?? null,
  }
}
