// What a record does to a table whose rows have ids.
import { asMap, DataError, fieldOf, rejectPlaceholders, Struct } from '@samsa/connect'
import type { Schema, SinkRecord, Value } from '@samsa/connect'
import type { IcebergConfig } from './settings.ts'

export interface Change {
  /** The record with the new row as its value. */
  readonly row?: SinkRecord
  /** The record with a value that has the id to delete. Beside `row`, it can lack that. */
  readonly deleted?: SinkRecord
  /** Why the record does nothing. */
  readonly skipped?: string
  /** The record lacks the configured field for its operation, so it could be a delete. */
  readonly lacksOperation?: boolean
}

/** Where DebeziumTransform and DmsTransform put the operation. */
const TRANSFORMED_OP = '_cdc.op'

export const hasIds = (config: IcebergConfig): boolean =>
  config['iceberg.tables.upsert-mode-enabled'] || config['iceberg.tables.cdc-field'] !== null

/** A field of a struct or an object, by a path such as `_cdc.op`; null if it is missing. */
export function valueAt(value: Value, path: string): Value {
  return path.split('.').reduce<Value>((parent, name) => {
    if (!(parent instanceof Struct)) return asMap(parent)?.get(name) ?? null
    const field = fieldOf(parent.schema, name)
    return field === undefined ? null : parent.get(field)
  }, value)
}

/** The names of the fields of a struct or an object. */
export function namesIn(value: Value): string[] | undefined {
  if (value instanceof Struct) return value.schema.fields.map(({ name }) => name)
  const entries = asMap(value)
  return entries && Array.from(entries.keys(), String)
}

/** Throws a DataError. */
export function toChange(record: SinkRecord, config: IcebergConfig): Change {
  const { value } = record
  const deletesByDefault = config['iceberg.tables.delete-on-tombstone']
  if (value === null)
    return deletesByDefault
      ? { deleted: withValue(record, record.key, record.keySchema) }
      : { skipped: 'They are tombstones, and the configuration does not delete by those' }
  if (isEnvelope(value)) return fromEnvelope(record)
  const cdcField = config['iceberg.tables.cdc-field'] ?? (deletesByDefault ? TRANSFORMED_OP : null)
  const operation = cdcField === null ? null : valueAt(value, cdcField)
  if (/^d(elete)?$/i.test(String(operation))) return { deleted: record }
  rejectPlaceholders(value)
  const isConfigured = config['iceberg.tables.cdc-field'] !== null
  return { row: record, lacksOperation: isConfigured && operation === null }
}

function isEnvelope(value: Value): boolean {
  if (value instanceof Struct && value.schema.name?.endsWith('.Envelope')) return true
  if (typeof valueAt(value, 'op') !== 'string') return false
  const hasStates = namesIn(value)?.some((name) => name === 'before' || name === 'after')
  return hasStates === true && valueAt(value, 'source.connector') !== null
}

function fromEnvelope(record: SinkRecord): Change {
  const operation = String(valueAt(record.value, 'op'))
  const [before, after] = [valueAt(record.value, 'before'), valueAt(record.value, 'after')]
  if (operation === 'd')
    return { deleted: withValue(record, before ?? record.key, before ? null : record.keySchema) }
  if (!['c', 'r', 'u'].includes(operation))
    throw new DataError(
      `A change event with the operation ${operation} cannot be applied to rows. For a truncation, set skipped.operations=t in the source.`,
    )
  if (namesIn(after) === undefined)
    throw new DataError(
      "The change event has no struct in `after`. MongoDB's events need the transform ExtractNewDocumentState.",
    )
  rejectPlaceholders(after)
  const row = withValue(record, after)
  return before === null ? { row } : { row, deleted: withValue(record, before) }
}

function withValue(record: SinkRecord, value: Value, schema: Schema | null = null): SinkRecord {
  return { ...record, value, valueSchema: value instanceof Struct ? value.schema : schema }
}
