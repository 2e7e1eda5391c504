// One member of a group. A record is `NAME:MS`: the handler prints the name, and blocks that long.
import { writeSync } from 'node:fs'
import { connect } from 'node:net'
import { Kafka } from '@samsa/client'
import type { Consumer, ConsumerConfig } from '@samsa/client'

export interface MemberJob {
  readonly api: keyof typeof programs
  /** Also the name of the group. */
  readonly topic: string
  readonly folder: string
  readonly client: { readonly bootstrapServers: string; readonly ssl?: { readonly ca: string } }
  readonly consumer: ConsumerConfig
  readonly hasSocketFactory?: boolean
  readonly streams?: object | undefined
  readonly security?: 'scram' | 'oauth' | 'own context' | undefined
}

const job: MemberJob = JSON.parse(process.argv[2] ?? '')
const { topic, client } = job

function handle(value: unknown): void {
  const [name, blockMs] = String(value).replaceAll('"', '').split(':')
  writeSync(1, `${name}\n`)
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(blockMs))
}

function token(): string {
  const nowS = Math.floor(Date.now() / 1000)
  const parts = [{ alg: 'none' }, { sub: 'alice', iat: nowS - 5, exp: nowS + 3600 }]
  return parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('')
}

function security(): ConsumerConfig {
  if (job.security === undefined) return {}
  if (job.security === 'oauth') return { sasl: { mechanism: 'OAUTHBEARER', token } }
  const sasl = { mechanism: 'SCRAM-SHA-256', username: 'alice', password: 'secret' } as const
  if (job.security === 'scram') return { sasl }
  // A context cannot be passed to a thread.
  const ssl = {
    ...client.ssl,
    secureContext: process.getBuiltinModule('node:tls').createSecureContext(client.ssl),
  }
  return { sasl, ssl }
}

function subscribe(config: ConsumerConfig = {}): Consumer {
  const consumer = new Kafka(client).consumer({
    groupId: topic,
    autoOffsetReset: 'earliest',
    autoCommitIntervalMs: 500,
    ...security(),
    ...job.consumer,
    ...config,
  })
  consumer.subscribe(topic)
  return consumer
}

const application = {
  client,
  groupId: topic,
  listeners: { ackTimeMs: 500, consumer: job.consumer },
}

const programs = {
  run: () => subscribe().run({ eachRecord: ({ value }) => handle(value) }).finished,
  async loop() {
    for await (const { value } of subscribe()) handle(value)
  },
  async 'poll and commit'() {
    const consumer = subscribe({ enableAutoCommit: false })
    for (;;) {
      const records = await consumer.poll()
      for (const { value } of records) handle(value)
      if (!records.isEmpty) await consumer.commitSync()
    }
  },
  async kafkajs() {
    const kafkajs = await import('@samsa/kafkajs')
    const consumer = new kafkajs.Kafka({
      brokers: [client.bootstrapServers],
      logLevel: 0,
      ...(job.hasSocketFactory === true && {
        socketFactory: ({ host, port, onConnect }) => connect({ host, port }, onConnect),
      }),
    }).consumer({
      groupId: topic,
      sessionTimeout: Number(job.consumer.sessionTimeoutMs),
      heartbeatInterval: Number(job.consumer.heartbeatIntervalMs),
    })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => handle(message.value) })
  },
  async listener() {
    const { KafkaApplication } = await import('@samsa/listeners')
    const app = new KafkaApplication(application)
    app.listen({ topics: topic }, ({ value }) => handle(value))
    await app.start()
  },
  async Nest() {
    const { Controller } = await import('@nestjs/common')
    const { NestFactory } = await import('@nestjs/core')
    const { KafkaListener, KafkaModule } = await import('@samsa/nestjs')
    const { decorate, buildModule } =
      await import('../../../packages/clients/nestjs/test/decorate.ts')
    class Handler {
      handle({ value }: { value: unknown }): void {
        handle(value)
      }
    }
    decorate(Handler, 'handle', KafkaListener({ topics: topic }))
    Controller()(Handler)
    const root = buildModule({
      imports: [KafkaModule.forRoot(application)],
      controllers: [Handler],
    })
    await NestFactory.createApplicationContext(root, { logger: false })
  },
  async Streams() {
    const { KafkaStreams, StreamsBuilder } = await import('@samsa/streams')
    const builder = new StreamsBuilder()
    builder
      .stream(topic)
      .peek((_key, value) => handle(value))
      .to(`${topic}-out`)
    await new KafkaStreams(builder.build(), {
      ...client,
      applicationId: topic,
      stateDir: `${job.folder}/state-${process.pid}`,
      commitIntervalMs: 500,
      mainConsumer: job.consumer,
      producer: { transactionTimeoutMs: 60_000 },
      ...job.streams,
    }).start()
  },
}

await programs[job.api]()
