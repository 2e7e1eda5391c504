// What sinks need to know about the records of change data capture.
import { DataError } from '../data/errors.ts'
import type { SinkRecord } from '../data/record.ts'
import { fieldOf, perSchema, Schema } from '../data/schema.ts'
import type { StructSchema } from '../data/schema.ts'
import { asMap, Struct } from '../data/value.ts'
import type { Value } from '../data/value.ts'

/** The field that {@link withoutPlaceholders} adds. */
export const UNAVAILABLE_FIELDS = '__unavailable_fields'

/**
 * The header of an unwrapped document of MongoDB. It is `*` for a whole document. For an update
 * that has only some fields, it lists those that the update has removed or replaced.
 */
export const REPLACES_HEADER = '__samsa.replaces'

/** The header of an update whose document was deleted before the capture could look it up. */
export const DELETED_SINCE_HEADER = '__samsa.deleted.since'

const OLD_KEY_HEADER = '__debezium.oldkey'
const NAMES = Schema.array(Schema.string(), { optional: true })

/** A field of a struct or an object, by a path such as `_cdc.op`; null if it is missing. */
export function valueAt(value: Value, path: string): Value {
  return path.includes('.') ? path.split('.').reduce(memberOf, value) : memberOf(value, path)
}

function memberOf(parent: Value, name: string): Value {
  if (!(parent instanceof Struct)) return asMap(parent)?.get(name) ?? null
  const field = fieldOf(parent.schema, name)
  return field === undefined ? null : parent.get(field)
}

/** Whether a value is a whole change event of Debezium, with or without its schema. */
export function isChangeEvent(value: Value): boolean {
  if (value instanceof Struct && value.schema.name?.endsWith('.Envelope')) return true
  if (typeof valueAt(value, 'op') !== 'string') return false
  const has = (name: string): boolean =>
    value instanceof Struct ? fieldOf(value.schema, name) !== undefined : asMap(value)!.has(name)
  return (has('before') || has('after')) && valueAt(value, 'source.connector') !== null
}

/** Whether a schema is that of Debezium's change events, or of the rows in them. */
export const isChangeSchema = perSchema((schema: Schema) =>
  schema.name?.endsWith('.Envelope')
    ? schema.type === 'struct' && fieldOf(schema, 'op') !== undefined
    : schema.name?.endsWith('.Value') === true,
)

/** Whether a schema is that of Debezium's heartbeats, schema changes or transaction markers. */
export const isCaptureMetadata = perSchema((schema: Schema) =>
  /^io\.debezium\..*\.(SchemaChangeValue|Heartbeat|TransactionMetadataValue)$/.test(
    schema.name ?? '',
  ),
)

/**
 * The fields of a record's row that have the placeholder for a large value that an update has not
 * changed; undefined if there are none. The row of a change event is `after`. In a record that is
 * known to insert its row, such a value is data.
 */
export function findPlaceholders(
  { value, headers }: Pick<SinkRecord, 'value' | 'headers'>,
  isPlaceholder: (value: Value) => boolean,
): string[] | undefined {
  const isEvent = isChangeEvent(value)
  const row = isEvent ? valueAt(value, 'after') : value
  if (row instanceof Struct && !row.values.some(isPlaceholder)) return undefined
  const names: string[] = []
  if (row instanceof Struct)
    names.push(
      ...row.schema.fields.flatMap(({ name, index }) =>
        isPlaceholder(row.values[index] ?? null) ? name : [],
      ),
    )
  else
    for (const [name, item] of asMap(row) ?? []) if (isPlaceholder(item)) names.push(String(name))
  if (names.length === 0) return undefined
  const operation = isEvent
    ? valueAt(value, 'op')
    : (valueAt(value, '__op') ?? valueAt(value, '_cdc.op'))
  // An update of the key becomes an insert, which can lack values too.
  const isInsert =
    /^[crI]$/.test(String(operation)) && !headers.some(({ key }) => key === OLD_KEY_HEADER)
  return isInsert ? undefined : names
}

/** The types that can hold a placeholder become optional. */
const nullableRow = perSchema((row: StructSchema) =>
  Schema.struct(
    row.fields.map(({ name, schema }) => {
      const holdsOne = ['string', 'bytes', 'array', 'map'].includes(schema.type)
      return [name, holdsOne && !schema.optional ? { ...schema, optional: true } : schema] as const
    }),
    row,
  ),
)

/**
 * The schema of {@link withoutPlaceholders}. Its last field is {@link UNAVAILABLE_FIELDS}. Throws
 * DataError if `schema` has that field already.
 */
export const schemaWithoutPlaceholders = perSchema((schema: StructSchema) => {
  if (fieldOf(schema, UNAVAILABLE_FIELDS) !== undefined)
    throw new DataError(`Rename the field ${UNAVAILABLE_FIELDS}: the sink needs that name`)
  const isEvent = fieldOf(schema, 'op') && fieldOf(schema, 'after')?.schema.type === 'struct'
  const fields = (isEvent ? schema : nullableRow(schema)).fields.map(
    ({ name, schema: own }) =>
      [name, isEvent && own.type === 'struct' && isState(name) ? nullableRow(own) : own] as const,
  )
  return Schema.struct([...fields, [UNAVAILABLE_FIELDS, NAMES]], schema)
})

const isState = (name: string): boolean => name === 'before' || name === 'after'

/**
 * For a sink that keeps each event as a row: the value with null in the fields that
 * {@link findPlaceholders} has named, and with their names in {@link UNAVAILABLE_FIELDS}.
 */
export function withoutPlaceholders(value: Value, names: readonly string[]): Value {
  const nulls = new Map<string, Value>(names.map((name) => [name, null]))
  const schema = value instanceof Struct ? schemaWithoutPlaceholders(value.schema) : undefined
  const after = schema && fieldOf(schema, 'after')?.schema
  const changes = isChangeEvent(value)
    ? new Map([['after', withFields(valueAt(value, 'after'), nulls, after)]])
    : nulls
  return withFields(value, changes.set(UNAVAILABLE_FIELDS, names), schema)
}

function withFields(value: Value, changes: Map<string, Value>, schema: Schema | undefined): Value {
  if (!(value instanceof Struct) || schema?.type !== 'struct')
    return new Map([...(asMap(value) ?? []), ...changes])
  return new Struct(
    schema,
    schema.fields.map(({ name, index }) =>
      changes.has(name) ? changes.get(name)! : (value.values[index] ?? null),
    ),
  )
}
