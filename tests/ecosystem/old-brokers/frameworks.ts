import assert from 'node:assert/strict'
import { Controller } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { KafkaApplication } from '@samsa/listeners'
import type { ApplicationOptions } from '@samsa/listeners'
import { KafkaListener, KafkaModule, SamsaClientKafka, SamsaServerKafka } from '@samsa/nestjs'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import type { StreamsConfig } from '@samsa/streams'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildModule, decorate } from '../../../packages/clients/nestjs/test/decorate.ts'
import { QUICK, becomes } from './trial.ts'
import type { Feature, Trial } from './trial.ts'

const RETRIES = { attempts: 2, delayMs: 10 }

function optionsOf({ client, id, logger }: Trial): ApplicationOptions {
  return { client, groupId: id, logger, listeners: { consumer: QUICK } }
}

export function application(
  trial: Trial,
  options: Partial<ApplicationOptions> = {},
): KafkaApplication {
  return trial.use(new KafkaApplication({ ...optionsOf(trial), ...options }))
}

/** A record of the topic `id` goes through `-retry` to `-dlt`. */
export async function failInListener(
  trial: Trial,
  options: Partial<ApplicationOptions> = {},
): Promise<void> {
  const app = application(trial, options)
  const transactional = options.transactionalIdPrefix !== undefined
  const topics = new Set<string>()
  app.listen({ topics: trial.id, retryTopics: RETRIES, transactional }, ({ topic }) => {
    topics.add(topic)
    throw new Error('fails')
  })
  await app.start()
  await app.template.send({ topic: trial.id, partition: 0, value: 1 })
  await trial.expect(`${trial.id}-dlt`, ['1'])
  assert.deepEqual([...topics], [trial.id, `${trial.id}-retry`])
  assert.equal((await app.health()).status, 'up')
}

/** The same with `@KafkaListener`. */
export async function failInNest(
  trial: Trial,
  options: Partial<ApplicationOptions>,
): Promise<void> {
  class Handler {
    handle(): void {
      throw new Error('fails')
    }
  }
  decorate(Handler, 'handle', KafkaListener({ topics: trial.id, retryTopics: RETRIES }))
  Controller()(Handler)
  const imports = [KafkaModule.forRoot({ ...optionsOf(trial), ...options })]
  const module = buildModule({ imports, controllers: [Handler] })
  const app = await NestFactory.createApplicationContext(module, {
    logger: false,
    abortOnError: false,
  })
  trial.defer(() => app.close())
  await trial.kafka.producer().send({ topic: trial.id, partition: 0, value: '1' })
  await trial.expect(`${trial.id}-dlt`, ['1'])
}

/**
 * Counts through `-counts-repartition`. A second instance restores the count from
 * `-counts-changelog`.
 */
export async function countWords(trial: Trial, config: Partial<StreamsConfig> = {}): Promise<void> {
  const [topic, output] = [await trial.topic(), await trial.topic('-out')]
  const builder = new StreamsBuilder()
  builder
    .stream(topic)
    .groupBy((_key, word) => word)
    .count({ store: 'counts' })
    .toStream()
    .mapValues(String)
    .to(output)
  const topology = builder.build()
  for (const counts of [['1'], ['1', '2']]) {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-old-brokers-'))
    await using streams = new KafkaStreams(topology, {
      ...trial.client,
      applicationId: trial.id,
      stateDir: folder.path,
      commitIntervalMs: 50,
      ...config,
    })
    await trial.kafka.producer().send({ topic, value: 'word' })
    await streams.start()
    await Promise.race([trial.expect(output, counts), streams.stopped()])
  }
}

export const frameworkFeatures: readonly Feature[] = [
  {
    name: 'listeners create declared, retry and dead letter topics with the defaults',
    async run(trial) {
      await failInListener(trial, { topics: [{ name: trial.id }] })
      assert.equal(await trial.partitionCount(`${trial.id}-dlt`), 2)
    },
  },
  {
    name: 'listeners change a declared topic, and keep its other configs',
    async run(trial) {
      const name = await trial.topic('', {
        configs: { 'retention.ms': '100000', 'segment.ms': '700000' },
      })
      await application(trial, {
        topics: [{ name, partitions: 3, configs: { 'retention.ms': '200000' } }],
      }).start()
      await becomes(() => trial.configs(name), { 'retention.ms': '200000', 'segment.ms': '700000' })
      await becomes(() => trial.partitionCount(name), 3)
    },
  },
  {
    name: 'listeners reply',
    async run(trial) {
      const topic = await trial.topic()
      const app = application(trial, { replyTopic: `${topic}-replies` })
      app.listen({ topics: topic, replyTo: true }, ({ value }) => [value])
      await app.start()
      assert.deepEqual((await app.template.request({ topic, value: 1 })).value, [1])
    },
  },
  {
    name: 'transactional listeners end what a crashed process has left open',
    async run(trial) {
      const topic = await trial.topic()
      for (const number of [0, 1, 2]) {
        const crashed = trial.kafka.producer({ transactionalId: `${trial.id}-${number}` })
        await crashed.initTransactions()
        crashed.beginTransaction()
        await crashed.send({ topic, value: '0' })
      }
      await failInListener(trial, { transactionalIdPrefix: `${trial.id}-` })
    },
  },
  {
    name: 'a transactional listener that is expelled during its handler writes one result',
    async run(trial) {
      const { topic } = await trial.filled('1', '2')
      const output = await trial.topic('-out')
      const app = application(trial, { transactionalIdPrefix: trial.id, listeners: {} })
      const failures: unknown[] = []
      let calls = 0
      const onError = (error: unknown) => void failures.push(error)
      app.listen({ topics: topic, transactional: true, onError }, async ({ value }) => {
        const call = ++calls
        await app.template.send({ topic: output, value: [value, call === 1] })
        if (call === 1) (await trial.admin.removeMembersFromConsumerGroup(trial.id, 'all')).all()
      })
      await app.start()
      // Newer brokers let the first call commit, and make the next owner wait for that.
      await trial.expect(output, [`[1,${!trial.isBefore('2.5')}]`, '[2,false]'])
      assert.deepEqual(failures, [])
    },
  },
  {
    name: 'listeners with shareGroup',
    since: '4.2',
    async run(trial) {
      const app = application(trial, { listeners: {} })
      const listener = app.listen({ topics: await trial.topic(), shareGroup: true }, () => {})
      await app.start()
      await becomes(() => listener.status().state, 'failed')
      await app.ready()
    },
  },
  {
    name: "Nest's listeners retry and write dead letters",
    run: async (trial) => await failInNest(trial, { topics: [{ name: trial.id }] }),
  },
  {
    name: "Nest's transport replies",
    async run(trial) {
      const topic = await trial.topic()
      await trial.topic('.reply')
      const options = {
        client: { brokers: [trial.broker.bootstrap], logLevel: 0 },
        consumer: { groupId: trial.id, maxWaitTimeInMs: 20 },
        subscribe: { fromBeginning: true },
      }
      const server = trial.adopt(new SamsaServerKafka(options), (opened) => opened.close())
      server.addHandler(topic, async () => 'pong')
      await server.listen(() => undefined)
      const client = trial.adopt(new SamsaClientKafka(options), (opened) => opened.close())
      client.subscribeToResponseOf(topic)
      const reply = new Promise((next, error) =>
        client.send(topic, 'ping').subscribe({ next, error }),
      )
      assert.equal(await reply, 'pong')
    },
  },
  {
    name: 'Streams repartitions, counts and restores',
    run: async (trial) => await countWords(trial),
  },
  {
    name: 'exactly_once_v2 of Streams',
    since: '2.5',
    run: async (trial) => await countWords(trial, { processingGuarantee: 'exactly_once_v2' }),
  },
  {
    name: 'group.protocol=streams',
    since: '4.2',
    run: async (trial) => await countWords(trial, { groupProtocol: 'streams' }),
  },
]
