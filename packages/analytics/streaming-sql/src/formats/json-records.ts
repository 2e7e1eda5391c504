// The keys and values of the format JSON: bare, or with their schema as Kafka Connect writes them.
import { unlessThrown } from '@samsa/stdx'
import { fail } from '@samsa/values/errors'
import { CLOSE_BRACE, EnvelopeReader, jsonLabel, JsonScanner, OPEN_BRACE } from '@samsa/values/json'
import { connectJsonType, isConnectEnvelope, logicalTypeOf } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { DIALECT, jsonReader, valueReader } from './json-reader.ts'
import type { JsonReadOptions, ReadRange } from './json-reader.ts'
import { findField } from './registry/column-types.ts'

const MAX_SCHEMAS = 100
const ENVELOPE = [{ name: 'schema' }, { name: 'payload' }]
const SCHEMA_LABEL = jsonLabel('"schema"')
const PAYLOAD_LABEL = jsonLabel('"payload"')

/** `unwrapped` is the only column, if `type` is its own. Throws an InvalidValueError. */
export function jsonRecordReader(
  type: SqlType,
  unwrapped: Field | undefined,
  given: JsonReadOptions,
): ReadRange {
  const options = { ...given, rejectsMicros: true }
  const readBare = valueReader(type, options)

  /** Its function returns the value of a payload, or else the reader of the whole record. */
  function compile(text: string): ((json: JsonScanner) => Value | ReadRange) | undefined {
    const schema: unknown = JSON.parse(text)
    if (!isConnectEnvelope({ schema, payload: null })) return undefined
    const stored = unlessThrown(() => connectJsonType(schema))
    if (type.kind !== 'STRUCT' || !describesEnvelope(type.fields, stored))
      return payloadReader(stored ?? connectJsonType(schema))
    if (stored === undefined) return undefined
    const fields = [{ name: 'payload', schema: stored }]
    const readWhole = jsonReader(type, options, { type: 'struct', optional: false, fields })
    return (json) => {
      json.skip()
      return readWhole
    }
  }

  function payloadReader(stored: DataType): ((json: JsonScanner) => Value) | undefined {
    const isRecord = stored.type === 'struct' && logicalTypeOf(stored) === undefined
    const takesRecord = unwrapped === undefined || type.kind === 'STRUCT' || type.kind === 'MAP'
    if (!isRecord || takesRecord) return valueReader(type, options, stored)
    // The key of a change event is a struct, even for a primary key of one column.
    if (stored.fields.length === 1 && findField(unwrapped, stored.fields) !== undefined) {
      const read = valueReader({ kind: 'STRUCT', fields: [unwrapped] }, options, stored)
      return (json) => (read(json) as Row | null)?.[0] ?? null
    }
    if (type.kind === 'STRING') return undefined
    const names = stored.fields.map(({ name }) => name).join(', ')
    return () => fail(`${unwrapped.name} is a struct of ${names}: declare a column for each field`)
  }

  const envelopes = new EnvelopeReader({ dialect: DIALECT, cacheSize: MAX_SCHEMAS, compile })
  return (bytes, start, end) => {
    const json = new JsonScanner(bytes, DIALECT, start, end)
    if (json.peek() === 0)
      fail('the record starts with a schema id, so its format is JSON_SR, AVRO or PROTOBUF')
    const found = beginsLikeEnvelope(json) ? envelopes.read(bytes, start, end) : undefined
    if (found !== undefined) return typeof found === 'function' ? found(bytes, start, end) : found
    json.at = start
    const value = readBare(json)
    json.finish()
    return value
  }
}

function beginsLikeEnvelope(json: JsonScanner): boolean {
  if (json.peek() !== OPEN_BRACE || !json.open(CLOSE_BRACE)) return false
  return json.accept(SCHEMA_LABEL) || json.accept(PAYLOAD_LABEL)
}

/** As in ksqlDB, columns may name `payload` itself. But an outbox has a field of that name too. */
function describesEnvelope(columns: readonly Field[], stored: DataType | undefined): boolean {
  const others = columns.filter((column) => findField(column, ENVELOPE) === undefined)
  const fields = stored?.type === 'struct' ? stored.fields : []
  return others.length < columns.length && !others.some((column) => findField(column, fields))
}
