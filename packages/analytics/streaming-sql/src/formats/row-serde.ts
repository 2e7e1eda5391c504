import { fail, written } from '@samsa/schema/values'
import type { SchemaRegistryClient } from '@samsa/serde'
import { Serdes } from '@samsa/streams'
import type { Serde } from '@samsa/streams'
import { SqlError } from '../sql-error.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { toLong } from '../types/value.ts'
import type { Long, Row, Value } from '../types/value.ts'
import { delimitedSerde } from './delimited.ts'
import type { Format, RecordPart } from './format.ts'
import { jsonReader } from './json-reader.ts'
import { jsonWriter } from './json-writer.ts'
import { bareProtobufSerde, registrySerde } from './registry/registry-serde.ts'
import { recordType } from './schemas.ts'

export interface RowSerdeOptions {
  readonly part: RecordPart
  /** AVRO, JSON_SR and PROTOBUF need it. */
  readonly registry?: SchemaRegistryClient | undefined
  /** The columns that are read. The others must be valid too, but may be left NULL. */
  readonly used?: ReadonlySet<string> | undefined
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
  if (columns.length === 0) return NO_COLUMNS
  if (format.name === 'DELIMITED') return delimitedSerde(columns, format.delimiter)
  if (format.name === 'KAFKA') return singleColumn(kafkaSerde(columns[0]!.type))
  const type = recordType(format, columns)
  return format.isUnwrapped
    ? singleColumn(valueSerde(format, type, options.registry))
    : allColumns(valueSerde(format, type, options.registry, options.used))
}

function valueSerde(
  format: Format,
  type: SqlType,
  registry: SchemaRegistryClient | undefined,
  used?: ReadonlySet<string>,
): Serde<Value> {
  if (format.name === 'JSON') return jsonSerde(type, used)
  if (format.name === 'PROTOBUF_NOSR') return bareProtobufSerde(format, type)
  if (registry !== undefined) return registrySerde(registry, format, type, used)
  throw new SqlError(`The format ${format.name} needs a schema registry, and none is configured.`)
}

/** Whether a row is written as a null key or a null value, and so must not reach the serde. */
export function writesNull(format: Format, row: Row): boolean {
  if (row.length !== 1) return row.length === 0
  return row[0] === null && format.isUnwrapped && format.name !== 'DELIMITED'
}

function singleColumn(serde: Serde<Value>): Serde<Row> {
  return {
    ...(serde as Serde<Row>),
    serialize: (row, context) => serde.serialize(row[0] ?? null, context),
    deserialize: (bytes, context) => [serde.deserialize(bytes, context)],
  }
}

function allColumns(struct: Serde<Value>): Serde<Row> {
  return {
    ...(struct as Serde<Row>),
    deserialize: (bytes, context) =>
      (struct.deserialize(bytes, context) as Row | null) ?? fail('expected a record, not null'),
  }
}

function jsonSerde(type: SqlType, used?: ReadonlySet<string>): Serde<Value> {
  const read = jsonReader(type, { used })
  const write = jsonWriter(type)
  return {
    serialize: (value) => written(write, value),
    deserialize: (bytes) =>
      bytes[0] === 0
        ? fail('the record starts with a schema id, so its format is JSON_SR, AVRO or PROTOBUF')
        : read(bytes, 0, bytes.length),
  }
}

const LONG: Serde<Long> = {
  serialize: (value, context) =>
    typeof value === 'number'
      ? Serdes.long.serialize(value, context)
      : Serdes.bigint.serialize(value, context),
  deserialize: (bytes, context) => toLong(Serdes.bigint.deserialize(bytes, context)),
}

function kafkaSerde({ kind }: SqlType): Serde<Value> {
  if (kind === 'STRING') return Serdes.string
  if (kind === 'INTEGER') return Serdes.integer
  if (kind === 'BIGINT') return LONG
  return kind === 'DOUBLE' ? Serdes.double : Serdes.bytes
}
