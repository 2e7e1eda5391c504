import type { DeserializerContext } from '@samsa/client'
import { SCHEMA_ID_HEADERS } from '@samsa/protocol'
import { schemaDeserializer } from './deserializer.ts'
import type { DeserializerOptions, SerializerOptions } from './options.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { schemaSerializer } from './serializer.ts'
import type { SchemaSource } from './standard-schema.ts'

/** A `Serde` of `@samsa/streams`. It is synchronous, because a task calls the `prepare` methods first. */
export interface SchemaSerde<T> {
  serialize(value: T, context: DeserializerContext): Buffer
  deserialize(bytes: Buffer, context: DeserializerContext): T
  prepareTopic(topic: string, isKey: boolean): Promise<void>
  prepareBytes(bytes: Buffer, context: DeserializerContext): Promise<void> | undefined
  ownHeader(isKey: boolean): string
}

/** Creates a serde for streams, tables and stores. It reads schema ids from headers too, but writes them before the payload, since most stores keep no headers. */
export function schemaSerde<T = unknown>(
  registry: SchemaRegistryClient,
  source: SchemaSource<T, unknown>,
  options: Omit<SerializerOptions, 'schemaIdLocation'> & DeserializerOptions = {},
): SchemaSerde<T> {
  const write = schemaSerializer(registry, source, { ...options, schemaIdLocation: 'prefix' })
  const read = schemaDeserializer(registry, source, options)
  return {
    serialize(value, { topic, isKey }) {
      const bytes = write(value, { topic, isKey, headers: [] })
      if (Buffer.isBuffer(bytes)) return bytes
      bytes?.catch(() => undefined)
      throw new Error(`The schema for topic ${topic} is not loaded: await prepareTopic() first`)
    },
    deserialize: (bytes, context) => read(bytes, context) as T,
    // A store reads back what it has written, so the decoder is loaded as well.
    prepareTopic: async (topic, isKey) => await read.prepare(await write.identity(topic, isKey), { topic, isKey, headers: [] }),
    prepareBytes: read.prepare,
    ownHeader: (isKey) => SCHEMA_ID_HEADERS[isKey ? 'key' : 'value'],
  }
}
