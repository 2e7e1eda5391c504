// The format KAFKA: one column, as Kafka's own serializers write it.
import { SPARE_BYTES } from '@samsa/schema/values'
import type { ByteWriter } from '@samsa/schema/values'
import { Serdes } from '@samsa/streams'
import type { Serde } from '@samsa/streams'
import type { SqlType } from '../types/sql-type.ts'
import { toLong } from '../types/value.ts'
import type { Long, Row, Value } from '../types/value.ts'
import { directSerde } from './direct-serde.ts'

const ANY_TOPIC = { topic: '', isKey: false, headers: [] }

const LONG: Serde<Long> = {
  serialize: (value, context) =>
    typeof value === 'number'
      ? Serdes.long.serialize(value, context)
      : Serdes.bigint.serialize(value, context),
  deserialize: (bytes, context) => toLong(Serdes.bigint.deserialize(bytes, context)),
}

const SERDES: Partial<Record<SqlType['kind'], Serde<Value>>> = {
  INTEGER: Serdes.integer,
  BIGINT: LONG,
  DOUBLE: Serdes.double,
  BYTES: Serdes.bytes,
}

export function kafkaSerde({ kind }: SqlType): Serde<Row> {
  const serde = SERDES[kind]
  if (serde === undefined) return directSerde(writeString, readString)
  return {
    serialize: (row, context) => serde.serialize(row[0] ?? null, context),
    deserialize: (bytes, context) => [serde.deserialize(bytes, context)],
  }
}

/** Most keys are ASCII. `Serdes.string` does the rest, and keeps bytes that are not UTF-8. */
function writeString(writer: ByteWriter, row: Row): void {
  const text = row[0] as string
  writer.reserve(text.length + SPARE_BYTES)
  if (writer.putAscii(writer.at, text)) writer.at += text.length
  else writer.raw(Serdes.string.serialize(text, ANY_TOPIC))
}

function readString(bytes: Buffer, start: number, end: number): Row {
  let bits = 0
  for (let at = start; at < end; at++) bits |= bytes[at]!
  if (bits < 0x80) return [bytes.latin1Slice(start, end)]
  return [Serdes.string.deserialize(bytes.subarray(start, end), ANY_TOPIC)]
}
