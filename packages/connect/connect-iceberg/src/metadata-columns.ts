import { isUtf8 } from 'node:buffer'
import { asBuffer, displayText, toJsonText } from '@samsa/connect'
import type { Schema, SinkRecord, Value } from '@samsa/connect'
import type { Type } from '@samsa/iceberg'

interface MetadataColumn {
  readonly type: Type
  readonly of: (record: SinkRecord) => Value
}

const STRINGS: Type = {
  type: 'map',
  'key-id': 0,
  key: 'string',
  'value-id': 0,
  'value-required': false,
  value: 'string',
}

/** `samsa sql` gives a topic columns of the same names, except for the partition. */
export const METADATA_COLUMNS: ReadonlyMap<string, MetadataColumn> = new Map<
  string,
  MetadataColumn
>([
  ['_topic', { type: 'string', of: (record) => record.originalTopic }],
  // Iceberg reserves `_partition`: Spark can neither select such a column nor compact its table.
  ['_kafka_partition', { type: 'int', of: (record) => record.originalPartition }],
  ['_offset', { type: 'long', of: (record) => record.offset }],
  [
    '_timestamp',
    {
      type: 'timestamptz',
      of: ({ timestamp }) => (timestamp === undefined ? null : new Date(timestamp)),
    },
  ],
  ['_key', { type: 'string', of: (record) => toText(record.keySchema, record.key) }],
  [
    '_headers',
    {
      type: STRINGS,
      of: ({ headers }) =>
        new Map(headers.map(({ key, schema, value }) => [key, toText(schema, value)])),
    },
  ],
])

function toText(schema: Schema | null, value: Value): string | null {
  if (value === null || typeof value === 'string') return value
  if (value instanceof Uint8Array)
    return isUtf8(value) ? asBuffer(value).toString() : `0x${asBuffer(value).toString('hex')}`
  return typeof value === 'object' ? toJsonText(schema, value) : displayText(value)
}
