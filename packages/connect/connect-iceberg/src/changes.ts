// What a record does to its table.
import {
  asMap,
  DataError,
  DELETED_SINCE_HEADER,
  findPlaceholders,
  isCaptureMetadata,
  isChangeEvent,
  isChangeSchema,
  REPLACES_HEADER,
  Struct,
  valueAt,
  withoutPlaceholders,
} from '@samsa/connect'
import type { Schema, SinkRecord, Value } from '@samsa/connect'
import { placeholderTest } from '@samsa/values/types'
import type { IcebergConfig } from './settings.ts'

export interface Change {
  /** The record with the new row as its value. */
  readonly row?: SinkRecord
  /** The fields of `row` whose large values the update has not changed, and so has left out. */
  readonly omitted?: readonly string[] | undefined
  /** The record with a value that has the id to delete. Beside `row`, it can lack that. */
  readonly deleted?: SinkRecord | undefined
  readonly truncates?: boolean
  /** Why the record does nothing. */
  readonly skipped?: string
  /** The record lacks the configured field for its operation, so it could be a delete. */
  readonly lacksOperation?: boolean
  /** It comes from a table of a database, so its schemas are that table's columns and key. */
  readonly isCaptured?: boolean
  /** It is an update of a document, and has only the fields that were set. */
  readonly isPartial?: boolean
}

/** Throws a DataError. */
export type ChangeReader = (record: SinkRecord) => Change

/** Where DebeziumTransform and DmsTransform put the operation. */
const TRANSFORMED_OP = '_cdc.op'

export const hasIds = (config: IcebergConfig): boolean =>
  config['iceberg.tables.upsert-mode-enabled'] || config['iceberg.tables.cdc-field'] !== null

/** The names of the fields of a struct or an object. */
export function namesIn(value: Value): string[] | undefined {
  if (value instanceof Struct) return value.schema.fields.map(({ name }) => name)
  const entries = asMap(value)
  return entries && Array.from(entries.keys(), String)
}

/** Whether Debezium's headers name a SQL database. They outlast transforms, and need no schema. */
export const isFromSqlTable = ({ headers }: SinkRecord): boolean =>
  headers.some(
    ({ key, value }) => key === '__debezium.context.connectorName' && value !== 'mongodb',
  )

type PlaceholderTest = (value: Value) => boolean

export function createChangeReader(config: IcebergConfig): ChangeReader {
  const isPlaceholder = placeholderTest(config['unavailable.value.placeholder'])
  return hasIds(config)
    ? (record) => toUpsert(record, config, isPlaceholder)
    : (record) => toAppend(record, isPlaceholder)
}

function toAppend(record: SinkRecord, isPlaceholder: PlaceholderTest): Change {
  const { value, valueSchema } = record
  if (value === null) return { skipped: 'They are tombstones, and the sink only appends' }
  const omitted = findPlaceholders(record, isPlaceholder)
  const row = omitted ? withValue(record, withoutPlaceholders(value, omitted)) : record
  return { row, omitted, isCaptured: valueSchema !== null && isChangeSchema(valueSchema) }
}

function toUpsert(
  record: SinkRecord,
  config: IcebergConfig,
  isPlaceholder: PlaceholderTest,
): Change {
  const { key, keySchema, value, valueSchema } = record
  const deletesByDefault = config['iceberg.tables.delete-on-tombstone']
  if (value === null)
    return deletesByDefault
      ? {
          deleted: withValue(record, key, keySchema),
          isCaptured: keySchema?.name?.endsWith('.Key') === true,
        }
      : { skipped: 'They are tombstones, and the configuration does not delete by those' }
  if (isChangeEvent(value)) return fromEvent(record, isPlaceholder)
  if (valueSchema !== null && isCaptureMetadata(valueSchema))
    return { skipped: 'They are heartbeats or other metadata' }
  if (record.headers.some((header) => header.key === REPLACES_HEADER && header.value !== '*'))
    return record.headers.some((header) => header.key === DELETED_SINCE_HEADER)
      ? { skipped: 'They update documents that have been deleted since' }
      : { isPartial: true }
  const cdcField = config['iceberg.tables.cdc-field'] ?? (deletesByDefault ? TRANSFORMED_OP : null)
  const operation = cdcField === null ? null : valueAt(value, cdcField)
  const isCaptured = valueSchema !== null && isChangeSchema(valueSchema)
  if (/^d(elete)?$/i.test(String(operation))) return { deleted: record, isCaptured }
  const lacksOperation = config['iceberg.tables.cdc-field'] !== null && operation === null
  return {
    row: record,
    omitted: findPlaceholders(record, isPlaceholder),
    lacksOperation,
    isCaptured,
  }
}

function fromEvent(record: SinkRecord, isPlaceholder: PlaceholderTest): Change {
  const operation = String(valueAt(record.value, 'op'))
  const [before, after] = [valueAt(record.value, 'before'), valueAt(record.value, 'after')]
  if (operation === 't') return { truncates: true }
  if (operation === 'd')
    return {
      deleted: withValue(record, before ?? record.key, before ? null : record.keySchema),
      isCaptured: true,
    }
  if (!['c', 'r', 'u'].includes(operation))
    throw new DataError(`A change event with the operation ${operation} cannot be applied to rows`)
  if (namesIn(after) === undefined)
    throw new DataError(
      "The change event has no struct in `after`. MongoDB's events need the transform ExtractNewDocumentState.",
    )
  return {
    row: withValue(record, after),
    omitted: findPlaceholders(record, isPlaceholder),
    deleted: before === null ? undefined : withValue(record, before),
    isCaptured: true,
  }
}

function withValue(record: SinkRecord, value: Value, schema: Schema | null = null): SinkRecord {
  return { ...record, value, valueSchema: value instanceof Struct ? value.schema : schema }
}
