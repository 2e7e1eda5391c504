// A user with few rights, as on a hosted cluster.
import assert from 'node:assert/strict'
import { Kafka } from '@samsa/client'
import { SchemaRegistryClient, TypedKafka, avro } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { application, countWords, failInListener, failInNest } from './frameworks.ts'
import { QUICK } from './trial.ts'
import type { Feature, Trial } from './trial.ts'

/** Brokers print the last two in another way. */
const configs = {
  'retention.ms': '900000',
  'min.cleanable.dirty.ratio': '0.50',
  'leader.replication.throttled.replicas': '0:1, 1:1',
}

/** Creates all topics of a listener, and returns the options that declare the first one. */
export async function provision(trial: Trial) {
  for (const suffix of ['', '-retry', '-dlt']) await trial.topic(suffix, { configs })
  // The policy is the default of the broker.
  return {
    topics: [
      { name: trial.id, partitions: 1, configs: { ...configs, 'cleanup.policy': 'delete' } },
    ],
  }
}

export const rightsFeatures: readonly Feature[] = [
  {
    name: 'idempotence without IdempotentWrite on the cluster',
    since: '2.8',
    needsRealBroker: true,
    async run(trial) {
      await trial.allow('TOPIC', 'WRITE')
      await trial
        .use(new Kafka(trial.client))
        .producer()
        .send({ topic: await trial.topic(), value: 'a' })
    },
  },
  {
    name: 'default partitions and replicas without DescribeConfigs on the cluster',
    since: '2.4',
    needsRealBroker: true,
    async run(trial) {
      await trial.grant('CREATE')
      await application(trial, { topics: [{ name: trial.id }] }).start()
    },
  },
  {
    name: 'listeners need no right to alter a topic that is as declared',
    async run(trial) {
      await trial.grant('DESCRIBE_CONFIGS')
      await failInListener(trial, { ...(await provision(trial)), transactionalIdPrefix: trial.id })
      assert.doesNotMatch(trial.warnings.join(), /AlterConfigs/)
    },
  },
  {
    name: 'listeners name the difference that they may not change',
    async run(trial) {
      await trial.grant('DESCRIBE_CONFIGS')
      const name = await trial.topic('', { configs })
      const declare = (topic: object) =>
        application(trial, { topics: [{ name, ...topic }] }).start()
      await assert.rejects(
        declare({ configs: { ...configs, 'retention.ms': '5' } }),
        /set to retention.ms=5 \(it is 900000\): .*authoriz/i,
      )
      await assert.rejects(
        declare({ partitions: 2 }),
        /cannot grow from 1 to 2 partitions: .*authoriz/i,
      )
      await assert.rejects(declare({ name: `${name}-new` }), /-new cannot be created: .*authoriz/i)
    },
  },
  {
    name: 'Nest starts with Read and Write alone, and warns of configs that it cannot check',
    async run(trial) {
      await trial.grant()
      await failInNest(trial, await provision(trial))
      assert.match(trial.warnings.join(), /retention.ms=900000.* can be neither checked/)
    },
  },
  {
    name: 'listeners create their topics without DescribeConfigs on the cluster',
    async run(trial) {
      await trial.grant('CREATE')
      await trial.topic()
      await failInListener(trial)
    },
  },
  {
    name: 'Streams creates its topics without DescribeConfigs on the cluster',
    async run(trial) {
      await trial.grant('CREATE')
      await countWords(trial)
    },
  },
  {
    name: 'Streams uses existing topics with Read and Write alone',
    async run(trial) {
      await trial.grant()
      for (const kind of ['repartition', 'changelog']) await trial.topic(`-counts-${kind}`)
      await countWords(trial, { repartitionPurgeIntervalMs: 100 })
    },
  },
  {
    name: 'Streams describes the topic that it may not create',
    async run(trial) {
      await trial.grant()
      await assert.rejects(
        countWords(trial),
        /internal topic \S+ \(partitions=1 .*cleanup.policy=.*authoriz/i,
      )
    },
  },
  {
    name: 'Streams gives up its segment size for a policy',
    needsRealBroker: true,
    async run(trial) {
      await countWords(trial, { applicationId: `${trial.id}-hosted` })
      const set = await trial.configs(`${trial.id}-hosted-counts-repartition`)
      assert.deepEqual([set['segment.bytes'], set['retention.ms']], [undefined, '-1'])
      assert.match(trial.warnings.join(), /with other settings/)
    },
  },
  {
    name: "Streams does not give up the user's segment size",
    needsRealBroker: true,
    async run(trial) {
      const config = { applicationId: `${trial.id}-hosted`, 'topic.segment.bytes': '9000000' }
      await assert.rejects(countWords(trial, config), /segment.bytes cannot be set/)
    },
  },
  {
    name: 'serde and the dead letters of run work with Read and Write alone',
    async run(trial) {
      await trial.grant()
      const { topic } = await trial.filled('not Avro')
      const deadLetterTopic = await trial.topic('-dlt')
      const { registryUrl: url } = trial.use(await startKafka({ registry: true }))
      const kafka = trial.use(new Kafka(trial.client))
      const typed = new TypedKafka(kafka, new SchemaRegistryClient({ url }), {
        [topic]: { value: avro<number>({ type: 'int' }) },
      })
      await typed.producer().send({ topic, value: 7 })
      const consumer = typed.consumer([topic], {
        ...QUICK,
        groupId: trial.id,
        autoOffsetReset: 'earliest',
      })
      const read = new Promise((resolve) =>
        consumer.run({
          deadLetterTopic,
          producer: kafka.producer(),
          eachRecord: ({ value }) => resolve(value),
        }),
      )
      assert.equal(await read, 7)
      await trial.expect(deadLetterTopic, ['not Avro'])
    },
  },
]
