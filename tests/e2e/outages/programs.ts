// Programs that copy the topic `in` to `out`, with default settings and no handling of errors.
import { Kafka } from '@samsa/client'
import type { ConsumerConfig, KafkaConfig } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import type { ListenerDefaults } from '@samsa/listeners'
import { avro, schemaDeserializer, schemaSerde, schemaSerializer } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import type { StreamsConfig } from '@samsa/streams'

export const TEXT = avro<string>('"string"')

export interface Setup {
  readonly client: KafkaConfig
  /** Without it the values are plain strings. */
  readonly registry: SchemaRegistryClient | undefined
  /** Called with each record before its copy is sent. */
  readonly handling: (value: unknown) => void
}

/** Rejects if the program ends for good. */
type Program = (setup: Setup) => Promise<unknown>

function formats({ registry }: Setup) {
  return {
    consumer: { valueDeserializer: registry ? schemaDeserializer(registry, TEXT) : 'string' },
    producer: { valueSerializer: registry ? schemaSerializer(registry, TEXT) : 'string' },
  } as const
}

function clients(setup: Setup, config: Pick<ConsumerConfig, 'groupProtocol'> = {}) {
  const kafka = new Kafka(setup.client)
  const format = formats(setup)
  const consumer = kafka.consumer<Buffer | null, string | null>({
    groupId: 'copier',
    autoOffsetReset: 'earliest',
    ...format.consumer,
    ...config,
  })
  consumer.subscribe(['in'])
  return { kafka, consumer, producer: kafka.producer<null, string | null>(format.producer) }
}

function run(groupProtocol: 'classic' | 'consumer'): Program {
  return async (setup) => {
    const { consumer, producer } = clients(setup, { groupProtocol })
    await consumer.run({
      async eachRecord({ value }) {
        setup.handling(value)
        await producer.send({ topic: 'out', value })
      },
    }).finished
  }
}

/** Only reading is tried here: a send of a loop rejects at its deadline. */
const loop: Program = async (setup) => {
  const { consumer, producer } = clients(setup)
  for await (const { value } of consumer) {
    setup.handling(value)
    const send = (): Promise<unknown> => producer.send({ topic: 'out', value }).catch(send)
    await send()
  }
}

const deadLetters: Program = async (setup) => {
  const { kafka, consumer, producer } = clients(setup)
  await consumer.run({
    producer: kafka.producer(),
    deadLetterTopic: 'out',
    async eachRecord({ value }) {
      setup.handling(value)
      if (setup.registry !== undefined) await producer.prepare('out')
      throw new Error('every record fails')
    },
  }).finished
}

const share: Program = async (setup) => {
  const kafka = new Kafka(setup.client)
  const format = formats(setup)
  const producer = kafka.producer<null, string | null>(format.producer)
  const consumer = kafka.shareConsumer({
    groupId: 'queue',
    ...format.consumer,
  })
  await consumer.subscribe('in').run({
    async eachRecord({ value }) {
      setup.handling(value)
      await producer.send({ topic: 'out', value: String(value) })
    },
  })
}

function listener(options: ListenerDefaults & { readonly transactional?: boolean }): Program {
  return async (setup) => {
    const { consumer, producer } = formats(setup)
    const application = new KafkaApplication({
      client: setup.client,
      logger: setup.client.logger,
      groupId: 'copier',
      producer,
      topics: [{ name: 'out' }],
      replyTopic: 'replies',
      transactionalIdPrefix: 'copier-',
    })
    application.listen({ topics: 'in', consumer, ...options }, async ({ value }) => {
      setup.handling(value)
      await application.template.send({ topic: 'out', value })
    })
    await application.start()
  }
}

function streams(config: StreamsConfig, isDynamic = false): Program {
  return async ({ client, registry, handling }) => {
    const builder = new StreamsBuilder()
    const format = registry ? { value: schemaSerde(registry, TEXT) } : {}
    const input = builder.stream('in', format).mapValues((value) => (handling(value), value))
    input.groupByKey().count({ store: 'counts' })
    input.to(isDynamic ? () => 'out' : 'out', format)
    const settings = { ...client, applicationId: 'copier', stateDir: '/state', ...config }
    const instance = new KafkaStreams(builder.build(), settings)
    await instance.start()
    await instance.stopped()
  }
}

export const programs: Readonly<Record<string, Program>> = {
  'for await': loop,
  run: run('classic'),
  'run with the consumer protocol': run('consumer'),
  'a share consumer': share,
  'run that writes dead letters': deadLetters,
  'a listener without retries': listener({ retries: 0 }),
  'a listener with retry topics': listener({ retryTopics: { attempts: 2, delayMs: 1000 } }),
  'a listener, exactly once': listener({ transactional: true }),
  Streams: streams({}),
  'Streams that chooses its topic': streams({}, true),
  'Streams, exactly once': streams({ processingGuarantee: 'exactly_once_v2' }),
  'Streams with its own protocol, exactly once': streams({
    processingGuarantee: 'exactly_once_v2',
    groupProtocol: 'streams',
  }),
}
