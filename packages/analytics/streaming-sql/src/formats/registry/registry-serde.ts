// Confluent's wire format: a payload after the id of its schema.
import { encodeSchemaId, SCHEMA_ID_HEADERS } from '@samsa/protocol'
import { parseSchema } from '@samsa/schema'
import { dataTypeOf } from '@samsa/schema/types'
import { parseStored, rejectRules, schemaDeserializer, unlessMissing } from '@samsa/serde'
import type { SchemaInfo, SchemaRegistryClient } from '@samsa/serde'
import { unlessThrown } from '@samsa/stdx'
import type { Serde } from '@samsa/streams'
import { fail } from '@samsa/values/errors'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import type { Format, RecordPart } from '../format.ts'
import { hasPlaceFor } from './column-types.ts'
import { ownSchema, schemaTypeOf } from './own-schema.ts'
import { payloadReader, payloadWriter } from './payloads.ts'
import type { PayloadTarget } from './payloads.ts'

/** The subject of a topic's keys or values. */
export function subjectName(topic: string, part: RecordPart): string {
  return `${topic}-${part}`
}

/**
 * Reads a record of any schema, and writes with that of `format.schemaId` or else with its own.
 * Only the `prepare` methods ask the registry, so its failure is never the fault of a record.
 */
export function registrySerde(
  registry: SchemaRegistryClient,
  format: Format,
  type: SqlType,
  used?: ReadonlySet<string>,
): Serde<Value> {
  const read = schemaDeserializer<Value>(registry, undefined, {}, (writer) =>
    payloadReader(writer, type, used),
  )
  const writes = new Map<string, (value: Value) => Buffer>()
  return {
    deserialize: (bytes, context) => read(bytes, context),
    prepareBytes: read.prepare,
    ownHeader: (isKey) => SCHEMA_ID_HEADERS[isKey ? 'key' : 'value'],
    async prepareTopic(topic, isKey) {
      if (writes.has(topic)) return
      const subject = subjectName(topic, isKey ? 'key' : 'value')
      writes.set(topic, payloadWriter(type, await loadTarget(registry, subject, format, type)))
    },
    serialize: (value, { topic }) =>
      (writes.get(topic) ?? fail(`the schema for the topic ${topic} is not prepared`))(value),
  }
}

/**
 * A query has registered its own schema when it was created. So a subject without that belongs to
 * other writers, and its latest schema is used if it has all columns.
 */
async function loadTarget(
  registry: SchemaRegistryClient,
  subject: string,
  format: Format,
  type: SqlType,
): Promise<PayloadTarget> {
  const { schemaId, schemaFullName: message } = format
  const foreign = async (stored: SchemaInfo, id: number): Promise<PayloadTarget> => {
    rejectRules(stored, 'WRITE')
    const schema = await parseStored(registry, { subject, ...stored })
    return { schema, message, isOwn: false, prefix: encodeSchemaId(id) }
  }
  if (schemaId !== undefined)
    return await foreign(await registry.schemaById(schemaId, subject), schemaId)
  const own = { schemaType: schemaTypeOf(format), schema: ownSchema(format, type) }
  const known = await unlessMissing(registry.lookUp(subject, own))
  const latest = known === undefined ? await unlessMissing(registry.version(subject)) : undefined
  if (latest !== undefined && (latest.schemaType ?? 'AVRO') === own.schemaType) {
    const target = await foreign(latest, latest.id)
    const latestType = unlessThrown(() => dataTypeOf(target.schema, message))
    if (latestType !== undefined && hasPlaceFor(latestType, type, own.schemaType === 'JSON'))
      return target
  }
  const { id } = known ?? (await registry.register(subject, own))
  const schema = parseSchema({ type: own.schemaType, text: own.schema })
  return { schema, isOwn: true, prefix: encodeSchemaId(id) }
}

/** The indexes that name the first message of a schema. */
const FIRST_MESSAGE = Buffer.of(0)

/** Protobuf without a registry: the columns are the fields, numbered from 1. */
export function bareProtobufSerde(format: Format, type: SqlType): Serde<Value> {
  const schema = parseSchema({ type: 'PROTOBUF', text: ownSchema(format, type) })
  const read = payloadReader(schema, type)
  return {
    serialize: payloadWriter(type, { schema, isOwn: true }),
    deserialize: (bytes) => read(bytes, 0, FIRST_MESSAGE) as Value,
  }
}
