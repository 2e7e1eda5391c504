// Chooses the schema with which a serializer writes a value to a topic, and caches its id.
import { encodeSchemaId } from '@samsa/protocol'
import type { SchemaId } from '@samsa/protocol'
import {
  compileEncoder,
  compileKeyOrder,
  findOrigin,
  InvalidSchemaError,
  recordName,
} from '@samsa/schema'
import type { Encoder, Schema } from '@samsa/schema'
import { Cached, perTopic } from './cached.ts'
import { confirmedSchema } from './confirmed-schema.ts'
import { resolveSubject } from './options.ts'
import type { Destination, SerializerOptions } from './options.ts'
import { Origin } from './origins.ts'
import type { SchemaRegistryClient } from './registry-client.ts'
import { loadWriteRules } from './rules/payload-rules.ts'
import type { WriteRules } from './rules/payload-rules.ts'
import { recordRules } from './rules/rule-set.ts'
import { findContract, rejectWriterMigrations } from './rules/versions.ts'
import { parseTree } from './schema-definition.ts'
import type { SchemaDefinition } from './schema-definition.ts'
import { withoutDerivedCheck } from './validation.ts'
import { ownIdentity, selectedSchema, selectsSchema } from './writer-schema.ts'
import type { WriterSchema } from './writer-schema.ts'

export interface PayloadWriter {
  readonly encode: Encoder['encode']
  /** The schema id and the message indexes. */
  readonly identity: Buffer
  readonly rules: WriteRules | undefined
}

type Loading = PayloadWriter | Promise<PayloadWriter>

export class PayloadWriters {
  readonly #registry: SchemaRegistryClient
  readonly #definition: SchemaDefinition | undefined
  readonly #options: SerializerOptions
  readonly #own: Schema | undefined
  readonly #recordName: string | undefined
  readonly #isSelected: boolean
  /** The program's schema, if its values can have an origin. */
  readonly #withOrigins: Schema | undefined
  readonly #valueEncoders = new WeakMap<Schema, Encoder>()
  readonly #keyEncoders = new WeakMap<Schema, Encoder>()
  readonly #byOrigin = perTopic(() => new Map<Origin, { get(): Loading }>())
  readonly #byTopic = perTopic(
    (topic, isKey) =>
      new Cached(
        this.#registry.clock,
        () => this.#load({ topic, isKey }),
        this.#options.latestCacheTtlMs,
      ),
  )

  constructor(
    registry: SchemaRegistryClient,
    definition: SchemaDefinition | undefined,
    options: SerializerOptions,
  ) {
    this.#registry = registry
    this.#definition = definition
    this.#options = options
    this.#own = definition && parseTree(definition.type, definition)
    this.#recordName = this.#own && recordName(this.#own, definition?.message)
    this.#isSelected = selectsSchema(options)
    const hasOrigins = this.#own?.type === 'AVRO' && options.unknownFields !== 'drop'
    this.#withOrigins = hasOrigins ? this.#own : undefined
  }

  /** The schema that a consumed value came with, if it must be written with that. */
  findOrigin(value: unknown, { isInternal }: Destination): Origin | undefined {
    const own = this.#withOrigins
    const origin = own && findOrigin(own, value)
    if (own === undefined || !(origin instanceof Origin)) return undefined
    // A `use…` option decides for a topic, but not for an application's own state.
    if (this.#isSelected) return isInternal === true ? origin : undefined
    return origin.isHeldBy(own) ? undefined : origin
  }

  /** Returns a promise until the id is known. */
  get(destination: Destination, origin?: Origin): Loading {
    const { topic, isKey } = destination
    if (origin === undefined) return this.#byTopic(topic, isKey).get()
    const known = this.#byOrigin(topic, isKey)
    const cached = known.get(origin) ?? this.#cacheFor(destination, origin)
    known.set(origin, cached)
    return cached.get()
  }

  /** The encoder of a writer that is still loading, unless only the registry knows its schema. */
  earlyEncoder(isKey: boolean, origin: Origin | undefined): Encoder | undefined {
    const target = origin?.writer.parsed ?? this.#own
    return this.#isSelected || target === undefined ? undefined : this.#encoder(target, isKey)
  }

  /** A store cannot wait, and only its application reads it. So it uses an origin's id as it is. */
  #cacheFor({ topic, isKey, isInternal }: Destination, origin: Origin): { get(): Loading } {
    if (isInternal !== true || origin.registryUrls !== this.#registry.urls.join())
      return new Cached(this.#registry.clock, () => this.#load({ topic, isKey }, origin))
    const failure = (obstacle: string): InvalidSchemaError =>
      new InvalidSchemaError(
        `The value was read with schema ${origin.id}, which ${obstacle}, and has content that the program's schema lacks. ` +
          `${topic} cannot hold it: add the content to the program's schema, or set unknownFields to 'drop'`,
      )
    if (recordRules(origin.writer, 'READ', this.#options).length > 0) throw failure('has rules')
    if (!origin.isValidIn({ topic, isKey }, this.#options.context))
      throw failure('is in another context')
    const writer = this.#createWriter(origin.writer.parsed, origin.id, isKey)
    return { get: () => writer }
  }

  async #load({ topic, isKey }: Destination, origin?: Origin): Promise<PayloadWriter> {
    const options = this.#options
    const subject = resolveSubject(options, { topic, isKey, recordName: this.#recordName })
    const schema = await this.#findSchema(subject, origin)
    const [registry, own] = [this.#registry, this.#own]
    if (own !== undefined) await rejectWriterMigrations(registry, subject, own, schema, options)
    const site = { registry, subject, topic, isKey, options }
    const rules = await loadWriteRules(site, { ...schema, message: this.#recordName })
    // With a registry that has no guids the header has the id, which deserializers accept too.
    const id = options.schemaIdLocation === 'header' ? (schema.guid ?? schema.id) : schema.id
    return this.#createWriter(schema.parsed, id, isKey, rules)
  }

  async #findSchema(subject: string, origin: Origin | undefined): Promise<WriterSchema> {
    const [registry, definition, options] = [this.#registry, this.#definition, this.#options]
    const own = this.#isSelected ? undefined : this.#own
    if (definition === undefined || own === undefined)
      return await selectedSchema(registry, subject, this.#own, options)
    const found = await (origin?.identityIn(registry, subject, options) ??
      ownIdentity(registry, subject, definition, options))
    const contract = await findContract(registry, subject, found, options)
    const parsed =
      origin?.writer.parsed ??
      (await confirmedSchema(registry, subject, found, own, this.#recordName))
    return { ...contract, parsed }
  }

  #createWriter(target: Schema, id: SchemaId, isKey: boolean, rules?: WriteRules): PayloadWriter {
    const { encode, indexes } = this.#encoder(target, isKey)
    return { encode, identity: Buffer.concat([encodeSchemaId(id), indexes]), rules }
  }

  /** Writes values of the program's schema as payloads of `target`. */
  #encoder(target: Schema, isKey: boolean): Encoder {
    const isOrdered = isKey && this.#options.canonicalKeys !== false
    const encoders = isOrdered ? this.#keyEncoders : this.#valueEncoders
    const encoder =
      encoders.get(target) ??
      (isOrdered
        ? inKeyOrder(target, this.#encoder(target, false))
        : compileEncoder(this.#own ?? target, {
            ...withoutDerivedCheck(this.#definition, this.#options),
            message: this.#recordName,
            target,
          }))
    encoders.set(target, encoder)
    return encoder
  }
}

function inKeyOrder(schema: Schema, { encode, indexes }: Encoder): Encoder {
  const order = compileKeyOrder(schema)
  return { indexes, encode: (value, prefix) => encode(order(value), prefix) }
}
