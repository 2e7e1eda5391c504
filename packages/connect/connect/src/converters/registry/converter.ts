import { isUtf8 } from 'node:buffer'
import { compileDecoder } from '@samsa/schema'
import type { Decoder, Schema as RegistrySchema, SchemaType } from '@samsa/schema'
import {
  parseRuleSettings,
  RegistryError,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerializer,
} from '@samsa/serde'
import type { SchemaSerializer, SerializerOptions } from '@samsa/serde'
import { proxyUrl } from '@samsa/stdx'
import { checkJsonSize, MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { LRUCache } from 'lru-cache'
import type { Converter, StepContext } from '../../api/converter.ts'
import { withPrefix } from '../../api/settings.ts'
import type { ConfigOf } from '../../api/settings.ts'
import { ConnectError, DataError, OutageError } from '../../data/errors.ts'
import { mixedSchema, perSchema } from '../../data/schema.ts'
import type { Schema } from '../../data/schema.ts'
import type { SchemaAndValue } from '../../data/value.ts'
import { NOTHING } from '../plugin.ts'
import type { ReadOptions } from '../json/reader.ts'
import { avroReader } from './from-avro.ts'
import { jsonSchemaReader } from './from-json-schema.ts'
import { protobufReader } from './from-protobuf.ts'
import type { Outgoing } from './mapping.ts'
import { subjectStrategies } from './settings.ts'
import type { registrySettings } from './settings.ts'
import { avroMapping } from './to-avro.ts'
import type { AvroOptions } from './to-avro.ts'
import { jsonSchemaMapping } from './to-json-schema.ts'
import type { JsonSchemaOptions } from './to-json-schema.ts'
import { protobufMapping } from './to-protobuf.ts'
import type { ProtobufOptions } from './to-protobuf.ts'

const MAX_SERIALIZERS = 1000

type Config = ConfigOf<typeof registrySettings>

interface Format {
  readonly type: SchemaType
  readonly validate?: boolean
  readonly mapping: (schema: Schema | null, useDefaults: boolean) => Outgoing
  /** Its results are of type SchemaAndValue. */
  readonly reader: (writer: RegistrySchema) => Decoder
}

function otherFormat({ type }: RegistrySchema): never {
  throw new DataError(`it has the format ${type}, which needs another converter`)
}

export const avro = (options: AvroOptions): Format => ({
  type: 'AVRO',
  mapping: (schema, useDefaults) => avroMapping(schema, { ...options, useDefaults }),
  reader: (writer) => (writer.type === 'AVRO' ? avroReader(writer) : otherFormat(writer)),
})

export const protobuf = (options: ProtobufOptions): Format => ({
  type: 'PROTOBUF',
  mapping: (schema, useDefaults) => protobufMapping(schema, options, useDefaults),
  reader: (writer) =>
    writer.type === 'PROTOBUF' ? protobufReader(writer, options) : otherFormat(writer),
})

export const jsonSchema = (
  options: JsonSchemaOptions & ReadOptions,
  validate: boolean,
): Format => ({
  type: 'JSON',
  validate,
  mapping: (schema, useDefaults) => jsonSchemaMapping(schema, options, useDefaults),
  reader(writer) {
    const read = writer.type === 'JSON' ? jsonSchemaReader(writer, options) : otherFormat(writer)
    const check = validate ? compileDecoder(writer) : undefined
    return (bytes, start) => {
      if (!isUtf8(bytes.subarray(start))) throw new DataError('its JSON is not UTF-8')
      const text = bytes.toString('utf8', start)
      if (text.length > MAX_PROCESSED_ELEMENTS) checkJsonSize(text, MAX_PROCESSED_ELEMENTS)
      check?.(bytes, start)
      return read(text)
    }
  },
})

/**
 * A converter for Confluent's wire format. It returns a promise only while it asks the registry.
 */
export async function registryConverter(
  format: Format,
  config: Config,
  context: StepContext,
): Promise<Converter> {
  const registry = await createClient(config, context)
  const isKey = context.properties['converter.type'] === 'key'
  const options = {
    ...serializerOptions(config, isKey),
    validate: format.validate,
    rules: parseRuleSettings(context.properties),
  }
  const deserialize = schemaDeserializer<SchemaAndValue>(
    registry,
    undefined,
    {
      ...latestOption(config),
      subjectNameStrategy: options.subjectNameStrategy,
      rules: options.rules,
    },
    format.reader,
  )
  // By text, so that a connector that builds its schema for each record causes no request for each.
  const serializers = new LRUCache<string, SchemaSerializer<unknown>>({ max: MAX_SERIALIZERS })
  const writerOf = perSchema((schema) => {
    const { text, toPlain } = format.mapping(
      schema === mixedSchema ? null : schema,
      !config['ignore.default.for.nullables'],
    )
    const serialize =
      serializers.get(text) ??
      schemaSerializer(registry, { type: format.type, schema: text }, options)
    serializers.set(text, serialize)
    return { toPlain, serialize }
  })
  return {
    write(schema, value, topic) {
      if (value === null) return null
      try {
        const { toPlain, serialize } = writerOf(schema ?? mixedSchema)
        const bytes = serialize(toPlain(value), { topic, isKey, headers: [] })
        return bytes instanceof Promise ? bytes.catch(rethrow) : bytes
      } catch (error) {
        return rethrow(error)
      }
    },
    read(bytes, topic, { headers }) {
      const record = { topic, isKey, headers }
      const read = (): SchemaAndValue => {
        try {
          return deserialize(bytes, record) ?? NOTHING
        } catch (error) {
          return rethrow(error)
        }
      }
      return deserialize.prepare(bytes, record)?.then(read, rethrow) ?? read()
    },
  }
}

/** Rejected credentials or a wrong URL, which gives the plain code 404, is an outage too. */
function rethrow(cause: unknown): never {
  if (cause instanceof ConnectError || !(cause instanceof Error)) throw cause
  const isRejection =
    cause instanceof RegistryError &&
    (cause.errorCode === 404 || ![404, 409, 422].includes(cause.status))
  throw isRejection || ('retriable' in cause && cause.retriable === true)
    ? new OutageError(cause.message, { cause })
    : new DataError(cause.message, {
        cause,
      })
}

function serializerOptions(config: Config, isKey: boolean): SerializerOptions {
  const { 'auto.register.schemas': autoRegisterSchemas, 'use.schema.id': id } = config
  const strategy = config[isKey ? 'key.subject.name.strategy' : 'value.subject.name.strategy']
  return {
    logicalTypes: false,
    bigints: true,
    autoRegisterSchemas,
    normalizeSchemas: config['normalize.schemas'],
    subjectNameStrategy: subjectStrategies[strategy as keyof typeof subjectStrategies],
    latestCompatibilityStrict: config['latest.compatibility.strict'],
    ...(!autoRegisterSchemas && (id >= 0 ? { useSchemaId: id } : latestOption(config))),
  }
}

function latestOption(config: Config): SerializerOptions {
  const pairs = config['use.latest.with.metadata'].map((pair) => pair.split(/=(.*)/s, 2))
  return pairs.length > 0
    ? { useLatestWithMetadata: Object.fromEntries(pairs) }
    : { useLatestVersion: config['use.latest.version'] }
}

async function createClient(
  config: Config,
  { properties, world }: StepContext,
): Promise<SchemaRegistryClient> {
  const prefixed = withPrefix(properties, 'schema.registry.')
  const [username, ...password] = config['basic.auth.user.info']?.split(':') ?? []
  const ssl = new Map(Object.entries(prefixed).filter(([key]) => key.startsWith('ssl.')))
  const web =
    ssl.size === 0 || world.web === undefined
      ? undefined
      : (await import('@samsa/auth')).webWithTls(
          world.web,
          (await import('@samsa/client')).sslConfigOf(ssl),
          world,
        )
  return new SchemaRegistryClient({
    url: config['schema.registry.url'],
    basicAuth: username ? { username, password: password.join(':') } : undefined,
    bearerToken: config['bearer.auth.token'] || undefined,
    proxy: proxyUrl(config['proxy.host'], config['proxy.port']),
    maxRetries: config['max.retries'],
    world: web === undefined ? world : { ...world, web },
  })
}
