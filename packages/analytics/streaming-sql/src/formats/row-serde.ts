import type { SchemaRegistryClient } from '@samsa/serde'
import type { Serde } from '@samsa/streams'
import { fail } from '@samsa/values/errors'
import { eventSerde } from '../change-events/event-serde.ts'
import { SqlError } from '../sql-error.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { delimitedSerde } from './delimited.ts'
import type { Format, RecordPart } from './format.ts'
import { jsonReader } from './json-reader.ts'
import type { ReadRange } from './json-reader.ts'
import { jsonRecordReader } from './json-records.ts'
import { jsonWriter } from './json-writer.ts'
import { kafkaSerde } from './kafka.ts'
import { bareProtobufSerde, registrySerde } from './registry/registry-serde.ts'
import { recordType } from './schemas.ts'

export interface RowSerdeOptions {
  readonly part: RecordPart
  /** AVRO, JSON_SR and PROTOBUF need it. */
  readonly registry?: SchemaRegistryClient | undefined
  /** The columns that are read. The others must be valid too, but may be left NULL. */
  readonly used?: ReadonlySet<string> | undefined
  /** Only the query itself has written the bytes. */
  readonly isInternal?: boolean
}

const NO_COLUMNS: Serde<Row> = { serialize: () => Buffer.alloc(0), deserialize: () => [] }

/**
 * Returns the serde of the key or the value of a topic, for columns that `checkFormat` accepts.
 * It throws for a record that it cannot read or write unchanged. Ask `writesNull` before writing.
 */
export function rowSerde(
  format: Format,
  columns: readonly Field[],
  options: RowSerdeOptions,
): Serde<Row> {
  if (format.name === 'DEBEZIUM') return eventSerde(columns, options.part, options.registry)
  if (columns.length === 0) return NO_COLUMNS
  if (format.name === 'DELIMITED')
    return delimitedSerde(columns, format.delimiter, format.fewestFields)
  if (format.name === 'KAFKA') return kafkaSerde(columns[0]!.type)
  const type = recordType(format, columns)
  const used = format.isUnwrapped ? undefined : options.used
  if (format.name === 'JSON') {
    const unwrapped = format.isUnwrapped ? columns[0] : undefined
    const read =
      options.isInternal === true ? jsonReader(type) : jsonRecordReader(type, unwrapped, { used })
    return jsonSerde(format, type, read)
  }
  const serde = schemaSerde(format, type, options.registry, used)
  return {
    ...(serde as Serde<Row>),
    serialize: (row, context) => serde.serialize(toValue(format, row), context),
    deserialize: (bytes, context) => toRow(format, serde.deserialize(bytes, context)),
  }
}

/** Whether a row is written as a null key or a null value, and so must not reach the serde. */
export function writesNull(format: Format, row: Row): boolean {
  if (row.length !== 1) return row.length === 0
  return row[0] === null && format.isUnwrapped && format.name !== 'DELIMITED'
}

const toValue = ({ isUnwrapped }: Format, row: Row): Value => (isUnwrapped ? (row[0] ?? null) : row)

function toRow({ isUnwrapped }: Format, value: Value): Row {
  return isUnwrapped ? [value] : ((value as Row | null) ?? fail('expected a record, not null'))
}

function schemaSerde(
  format: Format,
  type: SqlType,
  registry: SchemaRegistryClient | undefined,
  used?: ReadonlySet<string>,
): Serde<Value> {
  if (format.name === 'PROTOBUF_NOSR') return bareProtobufSerde(format, type)
  if (registry !== undefined) return registrySerde(registry, format, type, used)
  throw new SqlError(`The format ${format.name} needs a schema registry, and none is configured.`)
}

function jsonSerde(format: Format, type: SqlType, read: ReadRange): Serde<Row> {
  const write = jsonWriter(type)
  const deserializeRange = (bytes: Buffer, start: number, end: number): Row =>
    toRow(format, read(bytes, start, end))
  return {
    serialize: (row) => write(toValue(format, row)),
    serializeInto: (row, memory) => write(toValue(format, row), memory),
    deserialize: (bytes) => deserializeRange(bytes, 0, bytes.length),
    deserializeRange,
  }
}
