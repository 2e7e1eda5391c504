// The keys and values of topics with schemas. `@samsa/serde` is loaded only by tests that have some.
import type { KeyOf, Outgoing, TopicMap, ValueOf } from '@samsa/serde'
import {
  jsonWriter,
  latestInSubject,
  SchemaRegistryClient,
  TopicSerdes,
  unlessMissing,
} from '@samsa/serde'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { isJson, plainFormat, toBytes } from './records.ts'
import type { OutgoingRecord, RecordFields, RecordFormat, StoredRecord } from './records.ts'

/** The name of a topic: any, unless the broker has a topic map. */
export type NameIn<Topics> = Topics extends TopicMap ? keyof Topics & string : string

/** A record to produce, with the types of its topic if the broker has a topic map. */
export type OutgoingIn<Topics, Name extends string> = Topics extends TopicMap
  ? Pick<Outgoing<Topics[Name]>, 'key' | 'value'> & Omit<RecordFields, 'key' | 'value'>
  : OutgoingRecord

/** The same for a record that is read. */
export type StoredIn<Topics, Name extends string> = Topics extends TopicMap
  ? StoredRecord<KeyOf<Topics[Name]>, ValueOf<Topics[Name]>>
  : StoredRecord

/** Returns the format of each topic: that of the map, or else one that follows its subject. */
export function schemaFormats(
  world: World,
  url: string,
  topics: TopicMap | undefined,
): (topic: string) => RecordFormat {
  const registry = new SchemaRegistryClient({ url, world })
  if (topics === undefined) return (topic) => subjectFormat(registry, `${topic}-value`)
  const serdes = new TopicSerdes(registry, topics)
  return (topic) => {
    serdes.check(topic)
    return {
      encode: async (value, isKey, headers) =>
        toBytes(await serdes.serializer(value ?? null, { topic, isKey, headers })),
      async decode(bytes, isKey, headers) {
        await serdes.deserializer.prepare?.(bytes, { topic, isKey, headers })
        return serdes.deserializer(bytes, { topic, isKey, headers })
      },
    }
  }
}

/** Text and bytes stay as they are, so that a test can write what its consumer must reject. */
function subjectFormat(registry: SchemaRegistryClient, subject: string): RecordFormat {
  let loading: Promise<((json: unknown) => Buffer) | undefined> | undefined
  return {
    ...plainFormat,
    async encode(value, isKey, headers) {
      if (isKey || !isJson(value)) return await plainFormat.encode(value, isKey, headers)
      loading ??= unlessMissing(latestInSubject(registry, subject)).then(
        (stored) => stored && jsonWriter(registry, stored),
      )
      const write = await loading
      if (write === undefined) return await plainFormat.encode(value, isKey, headers)
      try {
        return write(value)
      } catch (cause) {
        throw new TypeError(`The value does not fit ${subject}: ${messageOf(cause)}`, { cause })
      }
    },
  }
}
