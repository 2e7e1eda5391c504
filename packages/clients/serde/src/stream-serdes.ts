import type { DeserializerContext } from '@samsa/client'
import { asBuffer, mapValues, ownValue } from '@samsa/stdx'
import type { DeserializerOptions, SerializerOptions } from './options.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { schemaSerde } from './schema-serde.ts'
import type { SchemaSerde } from './schema-serde.ts'
import type { Format, InputOf, KeyFormat, OutputOf, Tombstone } from './topic-map.ts'
import type { TopicDefinition, TopicMap } from './topic-map.ts'
import { allowsNull, namedFormat, nullError } from './topic-serdes.ts'

type StreamSerde<F, Null = never> = Pick<
  SchemaSerde<Exclude<OutputOf<F>, null> | Null, InputOf<F> | Null>,
  '~input' | 'serialize' | 'deserialize'
>

/** The serdes of each topic of a map. */
export type StreamSerdes<Topics extends TopicMap> = {
  readonly [Name in keyof Topics]: {
    readonly key: StreamSerde<KeyFormat<Topics[Name]>>
    readonly value: StreamSerde<Topics[Name]['value'], Tombstone<Topics[Name]>>
  }
}

/**
 * A topic map for `@samsa/streams`. Each entry is the options of a source or a sink, and the whole
 * is the `topics` of a TopologyTestDriver. Like a typed producer, a sink rejects a null that the map
 * forbids for its topic. Throws an InvalidSchemaError or a TypeError.
 */
export function streamSerdes<const Topics extends TopicMap>(
  registry: SchemaRegistryClient,
  topics: Topics,
  options: SerializerOptions & DeserializerOptions = {},
): StreamSerdes<Topics> {
  const create = (format: Format, own: SerializerOptions | undefined): object => {
    if (typeof format !== 'string') return schemaSerde(registry, format, { ...options, ...own })
    const { serializer, deserializer } = namedFormat(format)
    return {
      serialize: (value: never, { topic, isKey }: DeserializerContext) =>
        asBuffer(serializer(value, { topic, isKey, headers: [] }) as Uint8Array),
      // Streams uses the memory of the bytes again.
      deserialize: format === 'buffer' ? (bytes: Buffer) => Buffer.from(bytes) : deserializer,
    }
  }
  // A stream keeps the serdes of its source, so the topic that is written decides.
  const checkNull = ({ topic, isKey }: DeserializerContext): void => {
    const written = ownValue<TopicDefinition>(topics, topic)
    if (written !== undefined && !allowsNull(written, isKey)) throw nullError(topic, isKey)
  }
  return mapValues(topics, (topic): object => ({
    key: Object.assign(create(topic.key ?? 'string', topic.options), { checkNull }),
    value: Object.assign(create(topic.value, topic.options), { checkNull }),
  })) as StreamSerdes<Topics>
}
