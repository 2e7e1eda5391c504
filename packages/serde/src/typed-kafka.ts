import { deserializers, serializers } from '@samsa/client'
import type { ConsumerConfig, Deserializer, DeserializerContext, Kafka, ProducerConfig, Serializer, SerializerContext } from '@samsa/client'
import { InvalidValueError } from '@samsa/schema'
import { ownValue } from '@samsa/stdx'
import { perTopic } from './cached.ts'
import { schemaDeserializer } from './deserializer.ts'
import { checkOptions } from './options.ts'
import type { SerializerOptions } from './options.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { schemaSerializer } from './serializer.ts'
import type { TopicDefinition, TopicMap, TopicName, TypedConsumer, TypedProducer } from './topic-map.ts'

/** For the keys or the values of one topic. */
interface Serde {
  readonly serializer: Serializer<never>
  readonly deserializer: Deserializer<unknown>
  readonly isNullable: boolean
}

/** Creates producers and consumers that know the schema of each topic. They share their caches, and `kafka.close()` closes them. */
export class TypedKafka<const Topics extends TopicMap> {
  readonly #kafka: Kafka
  readonly #serdeOf: (topic: string, isKey: boolean) => Serde

  constructor(kafka: Kafka, registry: SchemaRegistryClient, topics: Topics, options: SerializerOptions = {}) {
    checkOptions(options)
    this.#kafka = kafka
    this.#serdeOf = perTopic((topic, isKey) => {
      const definition = ownValue<TopicDefinition>(topics, topic)
      if (definition === undefined) throw new TypeError(`The topic map has no topic ${topic}, only ${Object.keys(topics).join(', ')}`)
      return serdeOf(registry, definition, isKey, { ...options, ...definition.options })
    })
  }

  producer(config: Omit<ProducerConfig, 'keySerializer' | 'valueSerializer'> = {}): TypedProducer<Topics> {
    const serialize = (value: unknown, context: SerializerContext) => this.#checked(value, context).serializer(value as never, context)
    const prepare = async (topic: string, isKey: boolean) => await this.#serdeOf(topic, isKey).serializer.prepare?.(topic, isKey)
    const serializer = Object.assign(serialize, { prepare })
    return this.#kafka.producer<unknown, unknown>({ ...config, keySerializer: serializer, valueSerializer: serializer })
  }

  /** Creates a consumer of these topics. With a `groupId` it subscribes to them; otherwise call `assign`. */
  consumer<const Name extends TopicName<Topics>>(
    topics: readonly Name[],
    config: Omit<ConsumerConfig<unknown, unknown>, 'keyDeserializer' | 'valueDeserializer'> = {},
  ): TypedConsumer<Topics, Name> {
    // An unknown topic or an invalid schema fails here, and not at the first record.
    for (const topic of topics) for (const isKey of [true, false]) this.#serdeOf(topic, isKey)
    const deserialize = (bytes: Buffer | null, context: DeserializerContext) => this.#checked(bytes, context).deserializer(bytes, context)
    const prepare = (bytes: Buffer | null, context: DeserializerContext) =>
      this.#serdeOf(context.topic, context.isKey).deserializer.prepare?.(bytes, context)
    const deserializer = Object.assign(deserialize, { prepare })
    const consumer = this.#kafka.consumer<unknown, unknown>({ ...config, keyDeserializer: deserializer, valueDeserializer: deserializer })
    if ((config.groupId ?? config['group.id']) !== undefined) consumer.subscribe(topics)
    // The deserializer chooses the type by the topic, which the client's types cannot express.
    return consumer as unknown as TypedConsumer<Topics, Name>
  }

  #checked(data: unknown, { topic, isKey }: SerializerContext | DeserializerContext): Serde {
    const serde = this.#serdeOf(topic, isKey)
    if (data !== null || serde.isNullable) return serde
    throw new InvalidValueError(
      isKey ? 'the key is missing' : `the value is null, and the topic map does not allow tombstones for ${topic}`,
    )
  }
}

function serdeOf(registry: SchemaRegistryClient, topic: TopicDefinition, isKey: boolean, options: SerializerOptions): Serde {
  const format = isKey ? (topic.key ?? 'string') : topic.value
  if (typeof format === 'string') {
    if (!Object.hasOwn(serializers, format))
      throw new TypeError(`'${format}' is neither a schema nor one of ${Object.keys(serializers).join(', ')}`)
    return { serializer: serializers[format], deserializer: deserializers[format], isNullable: true }
  }
  return {
    serializer: schemaSerializer(registry, format, options),
    deserializer: schemaDeserializer(registry, format, options),
    isNullable: !isKey && topic.tombstones === true,
  }
}
