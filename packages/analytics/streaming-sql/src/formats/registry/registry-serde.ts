// Confluent's wire format: a payload after the id of its schema.
import { encodeSchemaId, SCHEMA_ID_HEADERS } from '@samsa/protocol'
import { parseSchema, splitPayload } from '@samsa/schema'
import { dataTypeOf } from '@samsa/schema/types'
import {
  findContract,
  latestInSubject,
  loadWriteRules,
  lookUpInSubject,
  parseStored,
  schemaDeserializer,
  unlessMissing,
  WITHOUT_KEYS,
} from '@samsa/serde'
import type { SchemaInfo, SchemaRegistryClient } from '@samsa/serde'
import { unlessThrown } from '@samsa/stdx'
import type { Serde, SerdeContext } from '@samsa/streams'
import { fail } from '@samsa/values/errors'
import type { SqlType } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import type { Format, RecordPart } from '../format.ts'
import { hasPlaceFor } from './column-types.ts'
import { ownSchema, schemaTypeOf } from './own-schema.ts'
import { payloadReader, payloadWriter } from './payloads.ts'
import type { PayloadTarget } from './payloads.ts'

interface Target extends PayloadTarget {
  readonly id: number
  readonly contract: Pick<SchemaInfo, 'ruleSet' | 'metadata'>
}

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
  // A store that is filled from a topic holds what the rules of that topic have returned.
  const copies = new Set<string>()
  const options = {
    rules: WITHOUT_KEYS,
    isCopy: ({ topic, isInternal }: Omit<SerdeContext, 'headers'>) =>
      isInternal === true && copies.has(topic),
  }
  const read = schemaDeserializer<Value>(registry, undefined, options, (writer) =>
    payloadReader(writer, type, used),
  )
  const writes = new Map<string, (value: Value, context: SerdeContext) => Buffer>()
  return {
    deserialize: (bytes, context) => read(bytes, context),
    prepareBytes: read.prepare,
    ownHeader: (isKey) => SCHEMA_ID_HEADERS[isKey ? 'key' : 'value'],
    async prepareTopic(topic, isKey, use) {
      if (use?.kind === 'internal' && use.source !== undefined) copies.add(topic)
      if (writes.has(topic)) return
      const subject = subjectName(topic, isKey ? 'key' : 'value')
      const { id, contract, ...target } = await loadTarget(registry, subject, format, type)
      const { schema: parsed, message } = target
      const prefix = encodeSchemaId(id)
      const write = payloadWriter(type, { ...target, prefix })
      const site = { registry, subject, topic, isKey, options }
      const rules = await loadWriteRules(site, { ...contract, parsed, message })
      writes.set(topic, (value, context) => {
        const bytes = write(value)
        if (rules === undefined || options.isCopy(context)) return bytes
        const { payload } = splitPayload(parsed, bytes, prefix.length)
        return Buffer.concat([bytes.subarray(0, bytes.length - payload.length), rules(payload)])
      })
    },
    serialize: (value, context) =>
      (
        writes.get(context.topic) ??
        fail(`the schema for the topic ${context.topic} is not prepared`)
      )(value, context),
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
): Promise<Target> {
  const { schemaId, schemaFullName: message } = format
  const foreign = async (stored: SchemaInfo, id: number): Promise<Target> => {
    const schema = await parseStored(registry, { subject, ...stored })
    return { schema, message, isOwn: false, id, contract: stored }
  }
  if (schemaId !== undefined)
    return await foreign(await registry.schemaById(schemaId, subject), schemaId)
  const own = { schemaType: schemaTypeOf(format), schema: ownSchema(format, type) }
  const known = await lookUpInSubject(registry, subject, own)
  const latest =
    known === undefined ? await unlessMissing(latestInSubject(registry, subject)) : undefined
  if (latest !== undefined && (latest.schemaType ?? 'AVRO') === own.schemaType) {
    const target = await foreign(latest, latest.id)
    const latestType = unlessThrown(() => dataTypeOf(target.schema, message))
    if (latestType !== undefined && hasPlaceFor(latestType, type, own.schemaType === 'JSON'))
      return target
  }
  const found = known ?? (await registry.register(subject, own))
  const contract = await findContract(registry, subject, found)
  const schema = parseSchema({ type: own.schemaType, text: own.schema })
  return { schema, isOwn: true, id: contract.id, contract }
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
