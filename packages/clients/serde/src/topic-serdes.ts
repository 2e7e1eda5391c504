import { deserializers, serializers } from '@samsa/client'
import type {
  Deserializer,
  DeserializerContext,
  Serializer,
  SerializerContext,
  SerializerName,
} from '@samsa/client'
import { InvalidValueError } from '@samsa/schema'
import { ownValue } from '@samsa/stdx'
import { perTopic } from './cached.ts'
import { schemaDeserializer } from './deserializer.ts'
import { checkOptions } from './options.ts'
import type { SerializerOptions } from './options.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { schemaSerializer } from './serializer.ts'
import type { TopicDefinition, TopicMap } from './topic-map.ts'

/** For the keys or the values of one topic. */
interface Serde {
  readonly serializer: Serializer<never>
  readonly deserializer: Deserializer<unknown>
  readonly isNullable: boolean
}

/**
 * One serializer and one deserializer for the keys and values of all topics of a map. They throw a
 * TypeError for other topics.
 */
export class TopicSerdes<const Topics extends TopicMap = TopicMap> {
  readonly topics: Topics
  readonly serializer: Serializer<unknown>
  readonly deserializer: Deserializer<unknown>
  readonly #serdeOf: (topic: string, isKey: boolean) => Serde

  constructor(registry: SchemaRegistryClient, topics: Topics, options: SerializerOptions = {}) {
    checkOptions(options)
    this.topics = topics
    this.#serdeOf = perTopic((topic, isKey) => {
      const definition = ownValue<TopicDefinition>(topics, topic)
      if (definition === undefined)
        throw new TypeError(
          `The topic map has no topic ${topic}, only ${Object.keys(topics).join(', ')}`,
        )
      const rules = { ...options.rules, ...definition.options?.rules }
      return createSerde(registry, definition, isKey, { ...options, ...definition.options, rules })
    })
    this.serializer = Object.assign(
      (value: unknown, context: SerializerContext) =>
        this.#checked(value, context).serializer(value as never, context),
      {
        prepare: async (topic: string, isKey: boolean) =>
          await this.#serdeOf(topic, isKey).serializer.prepare?.(topic, isKey),
      },
    )
    this.deserializer = Object.assign(
      (bytes: Buffer | null, context: DeserializerContext) =>
        this.#checked(bytes, context).deserializer(bytes, context),
      {
        prepare: (bytes: Buffer | null, context: DeserializerContext) =>
          this.#serdeOf(context.topic, context.isKey).deserializer.prepare?.(bytes, context),
      },
    )
  }

  /**
   * Throws if the topic is unknown or one of its schemas is invalid, which would otherwise only
   * show at the first record.
   */
  check(topic: string): void {
    for (const isKey of [true, false]) this.#serdeOf(topic, isKey)
  }

  #checked(data: unknown, { topic, isKey }: SerializerContext | DeserializerContext): Serde {
    const serde = this.#serdeOf(topic, isKey)
    if (data !== null || serde.isNullable) return serde
    throw nullError(topic, isKey)
  }
}

export function allowsNull(topic: TopicDefinition, isKey: boolean): boolean {
  const format = isKey ? (topic.key ?? 'string') : topic.value
  return typeof format === 'string' || (!isKey && topic.tombstones === true)
}

export function nullError(topic: string, isKey: boolean): InvalidValueError {
  return new InvalidValueError(
    isKey
      ? 'the key is missing'
      : `the value is null, and the topic map does not allow tombstones for ${topic}`,
  )
}

function createSerde(
  registry: SchemaRegistryClient,
  topic: TopicDefinition,
  isKey: boolean,
  options: SerializerOptions,
): Serde {
  const format = isKey ? (topic.key ?? 'string') : topic.value
  if (typeof format === 'string') return namedFormat(format)
  return {
    serializer: schemaSerializer(registry, format, options),
    deserializer: schemaDeserializer(registry, format, options),
    isNullable: allowsNull(topic, isKey),
  }
}

export function namedFormat(name: SerializerName): Serde {
  if (!Object.hasOwn(serializers, name))
    throw new TypeError(
      `'${name}' is neither a schema nor one of ${Object.keys(serializers).join(', ')}`,
    )
  return { serializer: serializers[name], deserializer: deserializers[name], isNullable: true }
}
