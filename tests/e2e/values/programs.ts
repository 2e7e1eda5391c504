// Programs: the serializers with each validator, Streams and the test broker.
import { join } from 'node:path'
import { deserializers, serializers } from '@samsa/client'
import {
  avro,
  jsonSchema,
  protobuf,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerde,
  schemaSerializer,
  standard,
} from '@samsa/serde'
import type { SchemaSource, StandardSchema } from '@samsa/serde'
import { KafkaStreams, Serdes, StreamsBuilder } from '@samsa/streams'
import { startKafka } from '@samsa/testing'
import * as v from 'valibot'
import { z } from 'zod'
import { eventually } from '../../harness/eventually.ts'
import { errorText, oneByOne } from './site.ts'
import type { Reader, Reading, Site, Writer } from './site.ts'
import type { Part, Row, Topic } from './topics.ts'

type Library = Topic['validator']

const ZOD = {
  Boolean: z.boolean(),
  Number: z.number(),
  BigInt: z.bigint(),
  String: z.string(),
  Date: z.date(),
  Buffer: z.instanceof(Uint8Array),
  Array: z.array(z.bigint()),
  Object: z.unknown(),
}
/** Without a registry, the validator itself must restore what JSON lacks. */
const COERCING_ZOD = {
  ...ZOD,
  BigInt: z.coerce.bigint(),
  Date: z.coerce.date(),
  Array: z.array(z.coerce.bigint()),
}
const VALIBOT = {
  Boolean: v.boolean(),
  Number: v.number(),
  BigInt: v.bigint(),
  String: v.string(),
  Date: v.date(),
  Buffer: v.instance(Uint8Array),
  Array: v.array(v.bigint()),
  Object: v.unknown(),
}

/** A validator for the types that the fields have in a program. */
function validator(library: Library, topic: Topic, part: Part): StandardSchema {
  const shape = <T>(optional: (type: keyof typeof ZOD) => T): Record<string, T> =>
    Object.fromEntries(
      topic
        .fields(part)
        .map((field) => [
          field.name,
          optional(Object(topic.native(field, field.values[0] ?? '')).constructor.name),
        ]),
    )
  return library === 'zod'
    ? z.strictObject(shape((type) => (topic.hasRegistry ? ZOD : COERCING_ZOD)[type].nullish()))
    : v.strictObject(shape((type) => v.nullish(VALIBOT[type])))
}

async function schemaOf(
  site: Site,
  topic: Topic,
  part: Part,
  library: Library,
): Promise<SchemaSource> {
  if (library !== undefined) {
    const own = validator(library, topic, part)
    return topic.validator ? own : standard(own, topic.schema(part))
  }
  if (topic.origin === 'table') return topic.schema(part)
  const { schema } = await site.registry.version(`${topic.name}-${part}`)
  if (topic.format === 'avro') return avro(schema)
  return topic.format === 'protobuf' ? protobuf(schema) : jsonSchema(schema)
}

function isValidatedBy(library: Library, { origin, format }: Topic): boolean {
  return origin === library || (origin === 'table' && ['avro', 'protobuf'].includes(format))
}

function isNative({ field, text }: Row, topic: Topic): boolean {
  return topic.native(field, text) !== undefined
}

function contextOf({ name }: Topic, part: Part) {
  return { topic: name, isKey: part === 'key', headers: [] }
}

function serdeWriter(library?: Library): Writer {
  return {
    name: library ?? 'serde',
    writes: (topic) => (library ? isValidatedBy(library, topic) : topic.origin === 'table'),
    takes: isNative,
    async write(site, topic, rows) {
      const serializer = async (part: Part) => {
        if (topic.hasRegistry)
          return schemaSerializer(site.registry, await schemaOf(site, topic, part, library), {
            canonicalKeys: true,
          })
        if (library === undefined) return serializers.json
        const serde = Serdes.json(validator(library, topic, part))
        return (value: unknown) => serde.serialize(value, contextOf(topic, part))
      }
      await using producer = site.kafka.producer<unknown, unknown>({
        keySerializer: await serializer('key'),
        valueSerializer: await serializer('value'),
        lingerMs: 0,
      })
      return await oneByOne(rows, (row) =>
        producer.send({
          topic: topic.name,
          key: topic.object(row, 'key'),
          value: topic.object(row, 'value'),
        }),
      )
    },
  }
}

function serdeReader(library?: Library): Reader {
  return {
    name: library ?? 'serde',
    reads: (topic) => library === undefined || isValidatedBy(library, topic),
    givesStored: () => true,
    async read(site, topic) {
      const deserializer = async (part: Part) => {
        if (topic.hasRegistry)
          return schemaDeserializer(
            site.registry,
            library && (await schemaOf(site, topic, part, library)),
          )
        if (library === undefined) return deserializers.json
        const serde = Serdes.json(validator(library, topic, part))
        return (bytes: Buffer | null) => bytes && serde.deserialize(bytes, contextOf(topic, part))
      }
      await using consumer = site.kafka.consumer<unknown, unknown>({
        keyDeserializer: await deserializer('key'),
        valueDeserializer: await deserializer('value'),
      })
      consumer.assign([{ topic: topic.name, partition: 0, offset: 0 }])
      const readings: Reading[] = []
      for await (const record of consumer) {
        try {
          readings.push({ key: record.key, value: record.value })
        } catch (error) {
          readings.push({ offset: record.offset, error: errorText(error) })
        }
        if (readings.length === topic.written.length) break
      }
      return readings
    },
  }
}

/** The records pass a repartition topic, so Streams also writes them. */
const streams: Reader = {
  name: 'streams',
  givesStored: () => true,
  async read(site, topic) {
    const serde = async (part: Part) => {
      if (topic.hasRegistry)
        return schemaSerde(site.registry, await schemaOf(site, topic, part, topic.validator))
      return topic.validator ? Serdes.json(validator(topic.validator, topic, part)) : Serdes.json()
    }
    const readings: Reading[] = []
    const builder = new StreamsBuilder()
    builder
      .stream(topic.name, { key: await serde('key'), value: await serde('value') })
      .repartition()
      .foreach((key, value) => void readings.push({ key, value }))
    await using application = new KafkaStreams(builder.build(), {
      applicationId: `streams_${topic.name}`,
      bootstrapServers: site.platform.bootstrapServers,
      stateDir: join(site.dir, 'streams'),
      deserializationExceptionHandler: (error, { offset }) => {
        readings.push({ offset, error: errorText(error) })
        return 'continue'
      },
    })
    await application.start()
    const missing = () =>
      readings.length < topic.written.length ? `it has ${readings.length}` : undefined
    await Promise.race([eventually('Streams has all records', missing), application.stopped()])
    return readings
  },
}

async function startTestBroker(site: Site, topic: Topic) {
  const format = async (part: Part) =>
    topic.hasRegistry ? await schemaOf(site, topic, part, topic.validator) : ('json' as const)
  const broker = await startKafka({
    topics: { [topic.name]: { key: await format('key'), value: await format('value') } },
    registry: true,
  })
  return Object.assign(broker, { schemas: new SchemaRegistryClient({ url: broker.registryUrl }) })
}

/** The test broker has a registry of its own, so a record that moves needs other schema ids. */
function mover(topic: Topic, from: SchemaRegistryClient, to: SchemaRegistryClient) {
  const ids = new Map<number, number>()
  const move = async (part: Part, original: Uint8Array | null): Promise<Buffer> => {
    const bytes = Buffer.from(original ?? [])
    if (!topic.hasRegistry) return bytes
    const id = bytes.readInt32BE(1)
    if (!ids.has(id)) {
      const { schema, schemaType = 'AVRO' } = await from.schemaById(id)
      ids.set(id, (await to.register(`${topic.name}-${part}`, { schema, schemaType })).id)
    }
    bytes.writeInt32BE(ids.get(id) ?? 0, 1)
    return bytes
  }
  return async (key: Uint8Array | null, value: Uint8Array | null) => ({
    key: await move('key', key),
    value: await move('value', value),
  })
}

const testBroker: Writer & Reader = {
  name: 'testing',
  writes: (topic) =>
    topic.origin === 'table' || (topic.hasRegistry && topic.validator !== undefined),
  takes: isNative,
  givesStored: () => true,
  async write(site, topic, rows) {
    await using broker = await startTestBroker(site, topic)
    const errors = await oneByOne(rows, (row) =>
      broker.produce(topic.name, {
        key: topic.object(row, 'key'),
        value: topic.object(row, 'value'),
      }),
    )
    const move = mover(topic, broker.schemas, site.registry)
    const records = await Array.fromAsync(await broker.raw.records(topic.name), (record) =>
      move(record.keyBytes, record.valueBytes),
    )
    await using producer = site.kafka.producer()
    await producer.sendBatch(topic.name, records)
    return errors
  },
  async read(site, topic) {
    await using broker = await startTestBroker(site, topic)
    const move = mover(topic, site.registry, broker.schemas)
    const records = await site.records(topic.name, topic.written.length)
    await broker.raw.produce(
      topic.name,
      await Array.fromAsync(records, ({ key, value }) => move(key, value)),
    )
    return await broker.records(topic.name)
  },
}

const LIBRARIES = [undefined, 'zod', 'valibot'] as const
export const programWriters = [...LIBRARIES.map(serdeWriter), testBroker]
export const programReaders = [...LIBRARIES.map(serdeReader), streams, testBroker]
