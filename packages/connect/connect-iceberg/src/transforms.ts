// The transforms that come with Apache Iceberg's sink.
import {
  asMap,
  ConfigException,
  DataError,
  defineTransform,
  fieldOf,
  perSchema,
  Schema,
  setting,
  Struct,
  valueAt,
} from '@samsa/connect'
import type { ConnectRecord, StructSchema, Value } from '@samsa/connect'
import { namesIn } from './changes.ts'

const OPERATIONS: Readonly<Record<string, string>> = { u: 'U', d: 'D' }
const CDC_FIELDS = {
  op: Schema.string(),
  ts: Schema.timestamp(),
  offset: Schema.int64({ optional: true }),
  source: Schema.string(),
  target: Schema.string(),
}
const WITHOUT_KEY = Schema.struct(CDC_FIELDS)

const names = (name: string) => ({
  className: `org.apache.iceberg.connect.transforms.${name}`,
  aliases: [`io.tabular.iceberg.connect.transforms.${name}`],
})

const cdcSchemaOf = perSchema((key: Schema) => Schema.struct({ ...CDC_FIELDS, key }))

/** By the schema of the added fields, then by that of the value. */
const extenderOf = perSchema((added: StructSchema) =>
  perSchema(({ name, version, doc, parameters, fields }: StructSchema) =>
    Schema.struct(
      [...fields, ...added.fields].map((field) => [field.name, field.schema] as const),
      { name, version, doc, parameters },
    ),
  ),
)
const cdcFieldOf = perSchema((cdc: StructSchema) => Schema.struct({ _cdc: cdc }))

/** The record with the fields of `row` and those of `added` as its value. */
function extended<R extends ConnectRecord>(record: R, row: Struct, added: Struct): R {
  const valueSchema = extenderOf(added.schema)(row.schema)
  const value = new Struct(valueSchema, [...row.values, ...added.values])
  return { ...record, valueSchema, value }
}

/** The same without schemas. Throws a DataError if `row` is not an object. */
function extendedMap<R extends ConnectRecord>(
  record: R,
  row: Value,
  added: Record<string, Value>,
): R {
  const entries = asMap(row)
  if (entries === undefined) throw new DataError('The value is not a struct or an object')
  return { ...record, valueSchema: null, value: new Map([...entries, ...Object.entries(added)]) }
}

/** The value of `_cdc.target`. */
export const targetOf = (pattern: string, db: string, table: string): string =>
  (pattern || '{db}.{table}').replaceAll('{db}', () => db).replaceAll('{table}', () => table)

/** Makes a row of a change event of Debezium, with its operation in `_cdc`. Tombstones pass. */
export const debeziumTransform = defineTransform({
  ...names('DebeziumTransform'),
  settings: {
    'cdc.target.pattern': setting.string({
      default: '',
      doc: 'The value of `_cdc.target`, with `{db}` and `{table}`. By default `{db}.{table}`.',
    }),
  },
  create: (config) => (record) => {
    const { value, key = null, keySchema = null } = record
    if (value === null) return record
    const operation = valueAt(value, 'op')
    if (typeof operation !== 'string')
      throw new DataError('The value is not a change event of Debezium: it has no field op')
    const row = valueAt(value, operation === 'd' ? 'before' : 'after')
    if (namesIn(row) === undefined)
      throw new DataError(`The change event with the operation ${operation} has no row`)
    const db = String(valueAt(value, 'source.schema') ?? valueAt(value, 'source.db'))
    const table = String(valueAt(value, 'source.table'))
    const cdc = {
      op: OPERATIONS[operation] ?? 'I',
      ts: valueAt(value, 'ts_ms'),
      offset: offsetOf(record),
      source: `${db}.${table}`,
      target: targetOf(config['cdc.target.pattern'], db, table),
    }
    if (!(row instanceof Struct))
      return extendedMap(record, row, { _cdc: asMap(key) ? { ...cdc, key } : cdc })
    const cdcSchema = keySchema === null ? WITHOUT_KEY : cdcSchemaOf(keySchema)
    const typed = { ...cdc, ts: new Date(Number(cdc.ts)), ...(keySchema !== null && { key }) }
    return extended(record, row, new Struct(cdcFieldOf(cdcSchema), [Struct.of(cdcSchema, typed)]))
  },
})

/** The same for the JSON of AWS Database Migration Service. */
export const dmsTransform = defineTransform({
  ...names('DmsTransform'),
  settings: {},
  create: () => (record) => {
    const { value } = record
    if (value === null) return record
    const [row, metadata] = [asMap(valueAt(value, 'data')), valueAt(value, 'metadata')]
    // Control records describe tables, and have no row.
    if (row === undefined && valueAt(metadata, 'record-type') === 'control') return null
    if (row === undefined || metadata === null)
      throw new DataError('The value is not an object without a schema, with data and metadata')
    const cdc = {
      op: { update: 'U', delete: 'D' }[String(valueAt(metadata, 'operation'))] ?? 'I',
      ts: valueAt(metadata, 'timestamp'),
      source: `${String(valueAt(metadata, 'schema-name'))}.${String(valueAt(metadata, 'table-name'))}`,
    }
    return extendedMap(record, row, { _cdc: cdc })
  },
})

/** Adds the place and the time of a record to its value. */
export const kafkaMetadataTransform = defineTransform({
  ...names('KafkaMetadataTransform'),
  settings: {
    field_name: setting.string({
      default: '_kafka_metadata',
      doc: 'Precedes `_topic`, `_partition`, `_offset` and `_timestamp`.',
    }),
    nested: setting.boolean({ default: false, doc: 'Puts the fields into a struct of that name.' }),
    external_field: setting.list({ default: [], doc: '`NAME,VALUE` of one more field.' }),
  },
  create({ field_name: name, nested, external_field: external }) {
    if (external.length !== 0 && external.length !== 2)
      throw new ConfigException(`external_field must be NAME,VALUE, not ${external.join()}`)
    const types = [
      ['topic', Schema.string()],
      ['partition', Schema.int32()],
      ['offset', Schema.int64()],
      ['timestamp', Schema.int64({ optional: true })],
      ...external.slice(0, 1).map((field) => [field, Schema.string()] as const),
    ] as const
    const inner = Schema.struct(
      types.map(([field, type]) => [nested ? field : `${name}_${field}`, type] as const),
    )
    const outer = Schema.struct([[name, inner]])
    return (record) => {
      const { value, topic, partition = null, timestamp } = record
      if (value === null) return record
      const time = timestamp === undefined ? null : BigInt(timestamp)
      const values = [topic, partition, offsetOf(record), time, ...external.slice(1)]
      if (value instanceof Struct) {
        const added = new Struct(inner, values)
        return extended(record, value, nested ? new Struct(outer, [added]) : added)
      }
      const added = Object.fromEntries(inner.fields.map((field, at) => [field.name, values[at]!]))
      return extendedMap(record, value, nested ? { [name]: added } : added)
    }
  },
})

/** Adds a copy of a field under another name. */
export const copyValue = defineTransform({
  ...names('CopyValue'),
  settings: {
    'source.field': setting.string({ doc: 'The field to copy.' }),
    'target.field': setting.string({ doc: 'The name of the copy.' }),
  },
  create({ 'source.field': source, 'target.field': target }) {
    const addedOf = perSchema((schema: Schema) => Schema.struct([[target, schema]]))
    return (record) => {
      const { value } = record
      if (value === null) return record
      if (!(value instanceof Struct))
        return extendedMap(record, value, { [target]: asMap(value)?.get(source) ?? null })
      const field = fieldOf(value.schema, source)
      if (field === undefined) throw new DataError(`The value has no field ${source}`)
      return extended(record, value, new Struct(addedOf(field.schema), [value.get(field)]))
    }
  },
})

function offsetOf(record: ConnectRecord): bigint | null {
  return 'offset' in record ? BigInt(record.offset as number) : null
}
