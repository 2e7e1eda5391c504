import { DataError, isChangeSchema, Schema, Struct } from '@samsa/connect'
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
  /** Whether change capture has made the records from the rows of a table. */
  readonly isCaptured: boolean
  /** The columns that become NULL, because earlier records had them. */
  readonly absent: readonly string[]
}

const variants = new WeakMap<Layout, Map<string, Layout>>()

/** Equal arguments give the same object, so that their changes share a statement. */
export function withAbsent(layout: Layout, absent: readonly string[]): Layout {
  if (absent.length === 0) return layout
  const [known, id] = [variants.get(layout) ?? new Map<string, Layout>(), JSON.stringify(absent)]
  const variant = known.get(id) ?? { ...layout, absent }
  variants.set(layout, known.set(id, variant))
  return variant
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
  const isChosen = columnFilter(options, record.topic)
  const isWritten = ({ name }: Source): boolean =>
    isChosen(name) && !keys.some((key) => key.name === name)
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
  const keyNames = JSON.stringify(keys.map(({ name }) => name))
  return { fields, keyCount: keys.length, keyNames, isCaptured: isCaptured(record), absent: [] }
}

/** A change event, its tombstone, or the row that ExtractNewRecordState has taken from it. */
function isCaptured({ keySchema, value }: SinkRecord): boolean {
  const hasCapturedKey = keySchema?.name?.endsWith('.Key') === true
  if (!(value instanceof Struct)) return hasCapturedKey
  return isChangeSchema(value.schema) && (hasCapturedKey || !value.schema.name!.endsWith('.Value'))
}

/** Applies the lists of fields, whose entries pass through `fold`. */
export function columnFilter(
  options: SinkOptions,
  topic: string,
  fold = (name: string): string => name,
): (name: string) => boolean {
  const included = forTopic(options.included, topic).map(fold)
  const excluded = forTopic(options.excluded, topic).map(fold)
  return (name) => (included.length === 0 || included.includes(name)) && !excluded.includes(name)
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
