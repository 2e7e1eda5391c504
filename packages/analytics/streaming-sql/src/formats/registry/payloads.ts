// Reads and writes the payloads of a schema as values of an SQL type.
import { compileDecoder, compileEncoder, jsonValidator, recordNameOfPayload } from '@samsa/schema'
import type { Decoder, JsonSchema, ProtobufSchema, Schema } from '@samsa/schema'
import { dataTypeOf, dataTypeOrAny, withNamedBranches } from '@samsa/schema/types'
import { MAX_PROCESSED_ELEMENTS, printJson } from '@samsa/values'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import { jsonReader } from '../json-reader.ts'
import { jsonWriter } from '../json-writer.ts'
import { columnReader, columnWriter } from './column-values.ts'

const RAW = { logicalTypes: false, maxElements: MAX_PROCESSED_ELEMENTS }
const READING = { ...RAW, strictText: true }

/** Returns a decoder whose results are values of `type`. It throws an InvalidValueError. */
export function payloadReader(writer: Schema, type: SqlType, used?: ReadonlySet<string>): Decoder {
  if (writer.type === 'PROTOBUF') return messageReader(writer, type)
  if (writer.type === 'JSON') {
    const read = jsonReader(type, { used }, dataTypeOrAny(writer))
    return (bytes, start) => read(bytes, start, bytes.length)
  }
  const decode = compileDecoder(withNamedBranches(writer), READING)
  const read = columnReader(dataTypeOf(writer), type)
  return (bytes, start) => read(decode(bytes, start))
}

/** Each payload names one of the schema's messages. */
function messageReader(writer: ProtobufSchema, type: SqlType): Decoder {
  const decode = compileDecoder(writer, READING)
  const reads = new Map<string | undefined, (plain: unknown) => Value>()
  return (bytes, start, indexes) => {
    const isFirst = (indexes === undefined ? bytes[start] : indexes[0]) === 0
    const name = isFirst ? undefined : recordNameOfPayload(writer, indexes ?? bytes.subarray(start))
    if (!reads.has(name)) reads.set(name, columnReader(dataTypeOf(writer, name), type))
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
  const wire = schema.type === 'AVRO' ? withNamedBranches(schema) : schema
  const { encode, indexes } = compileEncoder(wire, { ...RAW, message })
  const start = prefix && Buffer.concat([prefix, indexes])
  const write = columnWriter(type, dataTypeOf(schema, message))
  return (value) => encode(write(value), start)
}

function jsonPayloadWriter(
  type: SqlType,
  schema: JsonSchema,
  { isOwn, prefix = Buffer.alloc(0) }: PayloadTarget,
): (value: Value) => Buffer {
  if (isOwn) return jsonWriter(type, { prefix })
  const write = columnWriter(type, dataTypeOf(schema), { absent: null })
  // A property that need not be there can often not be null.
  const writeSparse = columnWriter(type, dataTypeOf(schema), { absent: undefined })
  const validate = jsonValidator(schema, false)
  const frame = (text: string): Buffer => Buffer.concat([prefix, Buffer.from(text)])
  return (value) => {
    const full = printJson(write(value))
    if (validate(JSON.parse(full)) === undefined) return frame(full)
    const sparse = printJson(writeSparse(value))
    const violation = validate(JSON.parse(sparse))
    if (violation !== undefined) throw violation
    return frame(sparse)
  }
}
