// Maps each format to the model of `@samsa/values/types`, and back (ADR 0078).
import { unlessThrown } from '@samsa/stdx'
import type { DataType } from '@samsa/values/types'
import { findMessage } from '../codec/message-indexes.ts'
import { buildShape } from '../json/load.ts'
import type { Schema } from '../schema.ts'
import { fromAvro } from './from-avro.ts'
import { fromShape } from './from-json-schema.ts'
import { fromMessage } from './from-protobuf.ts'

export { withNamedBranches } from './from-avro.ts'
export { toLogicalText } from './logical-text.ts'
export { entriesReader, groupFields, unwrap } from './members.ts'
export type { Member } from './members.ts'
export { avroNames, avroScalars, avroSchemaText } from './to-avro.ts'
export { jsonSchemaText } from './to-json-schema.ts'
export {
  hasNulls,
  messageOfLogical,
  nullsName,
  protobufSchemaText,
  wrapperName,
} from './to-protobuf.ts'
export { hasTextKeys } from './writing.ts'

/** The type of a schema's values. `message` is Protobuf's, by default the first. */
export function dataTypeOf(schema: Schema, message?: string): DataType {
  if (schema.type === 'AVRO') return fromAvro(schema.root)
  if (schema.type === 'JSON') return fromShape(buildShape(schema))
  return fromMessage(findMessage(schema, message).message)
}

/** For those who can do without: JSON is readable even if its schema has a malformed keyword. */
export function dataTypeOrAny(schema: Schema, message?: string): DataType {
  if (schema.type !== 'JSON') return dataTypeOf(schema, message)
  return unlessThrown(() => dataTypeOf(schema)) ?? { type: 'any', optional: true }
}
