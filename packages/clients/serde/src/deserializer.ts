import type { DeserializerContext } from '@samsa/client'
import { isFramingHeader, readFraming, schemaIdBytes, startsWithSchemaId } from '@samsa/protocol'
import type { SchemaId } from '@samsa/protocol'
import { compileDecoder, findOrigin, holdsAll, recordName } from '@samsa/schema'
import type { Decoder, Schema } from '@samsa/schema'
import { perTopic } from './cached.ts'
import { DecoderCache, UnknownSchemaError } from './decoder-cache.ts'
import { checkOptions } from './options.ts'
import type { DeserializerOptions } from './options.ts'
import { isOwnState, Origin } from './origins.ts'
import { compileFinder } from './reader-schemas.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { recordRules } from './rules/rule-set.ts'
import { parseTree } from './schema-definition.ts'
import { toDefinition } from './standard-schema.ts'
import type { SchemaSource } from './standard-schema.ts'
import { createValidator } from './validation.ts'

const PREFIX_BYTES = schemaIdBytes(0)

/**
 * A consumer's `keyDeserializer` or `valueDeserializer`. It is synchronous, because the consumer
 * calls `prepare` first. Null stays null.
 */
export interface SchemaDeserializer<T> {
  (bytes: Buffer | null, context: DeserializerContext): T | null
  /**
   * Returns a promise if the record's schema must be fetched. It rejects if the registry is
   * unavailable or denies access.
   */
  readonly prepare: (
    bytes: Buffer | null,
    context: DeserializerContext,
  ) => Promise<void> | undefined
  /** Prepares and deserializes, for use without Samsa's consumer. */
  readonly read: (bytes: Buffer | null, context: DeserializerContext) => Promise<T | null>
  /** @internal Prepares to read back a value that a serializer writes with its origin. */
  readonly adopt: (value: unknown, context: DeserializerContext) => void
}

/**
 * Creates a deserializer for Confluent's wire format, with the id in a header or before the
 * payload. With `source` all values have that schema (the reader's); without it each has the schema
 * and format that it was written with. The deserializer throws an InvalidValueError, a RuleError or an
 * UnknownSchemaError, which a consumer wraps in a RecordDeserializationError. `compile` runs once
 * for each schema; Connect replaces it to get its own kind of values.
 *
 * @example
 * ```ts
 * const valueDeserializer = schemaDeserializer(registry, avro<string>('"string"'))
 * const consumer = kafka.consumer({ groupId: 'readers', valueDeserializer })
 * ```
 */
export function schemaDeserializer<T = unknown>(
  registry: SchemaRegistryClient,
  source?: SchemaSource<T, unknown>,
  options: DeserializerOptions = {},
  compile = compileDecoder,
): SchemaDeserializer<T> {
  checkOptions(options)
  const definition = source === undefined ? undefined : toDefinition(source)
  const own = definition && parseTree(definition.type, definition)
  const message = own && recordName(own, definition?.message)
  const validator = createValidator(definition, options)
  const { validate = validator === undefined } = options
  const { unknownFields = 'keep' } = options
  const compileFor = (
    writer: Schema,
    reader: Schema | undefined,
    isKey: boolean,
    origin?: Origin,
  ): Decoder =>
    compile(writer, { ...options, validate, unknownFields, reader, message, isKey, origin })

  const caches = perTopic((topic, isKey) => {
    const find = compileFinder(registry, own, message, options, topic, isKey)
    return new DecoderCache(registry.clock, async (id) => {
      const { written, reader, rules } = await find(id)
      const writtenId = written.id ?? id
      const mayHide = reader?.type === 'AVRO' && !holdsAll(reader, written.parsed)
      const hasOrigin =
        mayHide &&
        unknownFields === 'keep' &&
        !(await isOwnState(registry, topic, writtenId, options.context))
      const origin = hasOrigin
        ? new Origin(registry, writtenId, written, options.context)
        : undefined
      const decoder = compileFor(written.parsed, reader, isKey, origin)
      return rules?.before(decoder) ?? decoder
    })
  })

  const last = new LastDecoder()

  function decodeById(bytes: Buffer, context: DeserializerContext): unknown {
    const { topic, isKey, headers } = context
    const framing =
      readFraming(bytes, isKey ? 'key' : 'value', headers, true) ?? failWithoutId(bytes)
    if (framing.id === undefined) throw new UnknownSchemaError(undefined, framing.message)
    const decoder = caches(topic, isKey).get(framing.id)
    if (decoder.prepare !== undefined)
      return decoder(bytes, framing.start, framing.indexes, context)
    if (typeof framing.id === 'number') last.set(context, framing.id, decoder)
    return decoder(bytes, framing.start, framing.indexes)
  }

  const deserialize = (bytes: Buffer | null, context: DeserializerContext): T | null => {
    if (bytes === null) return null
    const decoder = last.get(bytes, context)
    const value = decoder === undefined ? decodeById(bytes, context) : decoder(bytes, PREFIX_BYTES)
    return (validator === undefined ? value : validator.parse(value)) as T
  }
  const prepare: SchemaDeserializer<T>['prepare'] = (bytes, context) =>
    bytes === null || last.get(bytes, context) !== undefined
      ? undefined
      : prepareById(bytes, context)
  function prepareById(bytes: Buffer, context: DeserializerContext): Promise<void> | undefined {
    const framing = readFraming(bytes, context.isKey ? 'key' : 'value', context.headers, true)
    if (framing?.id === undefined) return undefined
    const { id, start, indexes } = framing
    const cache = caches(context.topic, context.isKey)
    const prepareRules = () => cache.find(id)?.prepare?.(bytes, start, indexes)
    return cache.prepare(id)?.then(prepareRules) ?? prepareRules()
  }
  const read: SchemaDeserializer<T>['read'] = async (bytes, context) => {
    await prepare(bytes, context)
    return deserialize(bytes, context)
  }
  const adopt: SchemaDeserializer<T>['adopt'] = (value, { topic, isKey }) => {
    const origin = own && findOrigin(own, value)
    if (!(origin instanceof Origin) || !origin.isValidIn({ topic, isKey }, options.context)) return
    if (recordRules(origin.writer, 'READ', options).length === 0)
      caches(topic, isKey).add(origin.id, () =>
        compileFor(origin.writer.parsed, own, isKey, origin),
      )
  }
  return Object.assign(deserialize, { prepare, read, adopt })
}

/** Most records have the topic of the previous one, and its id as their prefix. */
class LastDecoder {
  #topic = ''
  #isKey = false
  #id = 0
  #decoder: Decoder | undefined

  get(bytes: Buffer, context: DeserializerContext): Decoder | undefined {
    // The negations spare V8 a call: it does not know that both are booleans.
    if (context.topic !== this.#topic || !context.isKey !== !this.#isKey) return undefined
    if (context.headers.length > 0 && hasFramingHeader(context)) return undefined
    return startsWithSchemaId(bytes, this.#id) ? this.#decoder : undefined
  }

  set({ topic, isKey }: DeserializerContext, id: number, decoder: Decoder): void {
    this.#topic = topic
    this.#isKey = isKey
    this.#id = id
    this.#decoder = decoder
  }
}

/** The id or guid of the schema with which a key or value was written; undefined if it has none. */
export function schemaIdOf(
  bytes: Buffer | null,
  context: Omit<DeserializerContext, 'topic'>,
): SchemaId | undefined {
  return readFraming(bytes, context.isKey ? 'key' : 'value', context.headers, true)?.id
}

/** Inside its caller, V8 would allocate the closure's variables for records without headers too. */
function hasFramingHeader({ isKey, headers }: DeserializerContext): boolean {
  return headers.some(({ key }) => isFramingHeader(key, isKey ? 'key' : 'value'))
}

function failWithoutId(bytes: Buffer): never {
  throw new UnknownSchemaError(
    undefined,
    `Unknown magic byte: [${bytes.subarray(0, 5).join(', ')}] is not the start of a schema id`,
  )
}
