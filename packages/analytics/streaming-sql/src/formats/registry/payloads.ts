// Reads and writes the payloads of a schema as values of an SQL type.
import {
  compileDecoder,
  compileEncoder,
  findMessage,
  jsonValidator,
  recordNameOfPayload,
} from '@samsa/schema'
import type { AvroSchema, Decoder, JsonSchema, ProtobufSchema, Schema } from '@samsa/schema'
import { fail } from '@samsa/schema/values'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { jsonReader } from '../json-reader.ts'
import { jsonWriter } from '../json-writer.ts'
import { avroMapping } from './avro-mapping.ts'
import { jsonSchemaType } from './json-schema-type.ts'
import { adapter, readPlain, writePlain } from './mapping.ts'
import type { Mapping } from './mapping.ts'
import { protobufMapping } from './protobuf-mapping.ts'

const RAW = { logicalTypes: false, maxElements: MAX_PROCESSED_ELEMENTS }

/** The SQL type of a schema, with the names as they are written. `message` is for Protobuf. */
export function schemaSqlType(schema: Schema, message: string | undefined): SqlType {
  if (schema.type === 'JSON') return jsonSchemaType(schema)
  if (schema.type === 'AVRO') return rootMapping(schema).type
  return protobufMapping(findMessage(schema, message).message).type
}

function rootMapping({ root }: AvroSchema) {
  return avroMapping(root) ?? fail('SQL has no type for this schema')
}

function plainReader(mapping: Mapping, type: SqlType): (plain: unknown) => Value {
  const adapt = adapter(mapping.type, type, 'read')
  return (plain) => adapt(readPlain(mapping, plain))
}

/** Returns a decoder whose results are values of `type`. It throws an InvalidValueError. */
export function payloadReader(writer: Schema, type: SqlType, used?: ReadonlySet<string>): Decoder {
  if (writer.type === 'PROTOBUF') return messageReader(writer, type)
  if (writer.type === 'JSON') {
    const read = jsonReader(type, { used })
    return (bytes, start) => read(bytes, start, bytes.length)
  }
  const mapping = rootMapping(writer)
  const decode = compileDecoder({ ...writer, root: mapping.wire }, RAW)
  const read = plainReader(mapping, type)
  return (bytes, start) => read(decode(bytes, start))
}

/** Each payload names one of the schema's messages. */
function messageReader(writer: ProtobufSchema, type: SqlType): Decoder {
  const decode = compileDecoder(writer, RAW)
  const reads = new Map<string | undefined, (plain: unknown) => Value>()
  return (bytes, start, indexes) => {
    const isFirst = (indexes === undefined ? bytes[start] : indexes[0]) === 0
    const name = isFirst ? undefined : recordNameOfPayload(writer, indexes ?? bytes.subarray(start))
    if (!reads.has(name))
      reads.set(name, plainReader(protobufMapping(findMessage(writer, name).message), type))
    return reads.get(name)!(decode(bytes, start, indexes))
  }
}

export interface PayloadTarget {
  readonly schema: Schema
  /** Protobuf's message; by default the first. */
  readonly message?: string | undefined
  /** The schema was made for the type, so each value matches it. */
  readonly isOwn: boolean
  /** The schema id as it precedes a payload. Without it Protobuf has no message indexes either. */
  readonly prefix?: Buffer
}

/** Returns a function that encodes values of `type`. It throws an InvalidValueError. */
export function payloadWriter(type: SqlType, target: PayloadTarget): (value: Value) => Buffer {
  const { schema, message, prefix } = target
  if (schema.type === 'JSON') return jsonPayloadWriter(type, schema, target)
  const avro = schema.type === 'AVRO' ? rootMapping(schema) : undefined
  const mapping = avro ?? protobufMapping(findMessage(schema as ProtobufSchema, message).message)
  const wire = avro === undefined ? schema : { ...schema, root: avro.wire }
  const { encode, indexes } = compileEncoder(wire, { ...RAW, message })
  const start = prefix && Buffer.concat([prefix, indexes])
  const adapt = adapter(type, mapping.type, 'write')
  return (value) => encode(writePlain(mapping, adapt(value)), start)
}

function jsonPayloadWriter(
  type: SqlType,
  schema: JsonSchema,
  { isOwn, prefix = Buffer.alloc(0) }: PayloadTarget,
): (value: Value) => Buffer {
  if (isOwn) return jsonWriter(type, { prefix })
  const schemaType = jsonSchemaType(schema)
  const adapt = adapter(type, schemaType, 'write')
  const write = jsonWriter(schemaType, { prefix })
  // A property that need not be there can often not be null.
  const writeSparse = jsonWriter(schemaType, { prefix, omitsNull: true })
  const validate = jsonValidator(schema, false)
  const findViolation = (bytes: Buffer) =>
    validate(JSON.parse(bytes.toString('utf8', prefix.length)))
  return (value) => {
    const adapted = adapt(value)
    const full = write(adapted)
    if (findViolation(full) === undefined) return full
    const sparse = writeSparse(adapted)
    const violation = findViolation(sparse)
    if (violation !== undefined) throw violation
    return sparse
  }
}
