import assert from 'node:assert/strict'
import { Kafka } from '@samsa/kafkajs'
import kafkajs from 'kafkajs'
import { USER } from '../../harness/servers/old-kafka.ts'
import { becomes } from './trial.ts'
import type { Feature, Trial } from './trial.ts'

const {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  CompressionTypes,
  ConfigResourceTypes,
  ResourcePatternTypes,
} = kafkajs

const configOf = ({ broker }: Trial) => ({ brokers: [broker.bootstrap], logLevel: 0 as const })

async function connected<Client extends Pick<kafkajs.Admin, 'connect' | 'disconnect'>>(
  trial: Trial,
  client: Client,
): Promise<Client> {
  trial.defer(() => client.disconnect())
  await client.connect()
  return client
}

async function administer(trial: Trial, kafka: Kafka): Promise<void> {
  const admin = await connected(trial, kafka.admin())
  const topic = trial.id
  const configEntries = [{ name: 'segment.ms', value: '700000' }]
  const topics = [{ topic, numPartitions: 1, replicationFactor: 1, configEntries }]
  assert.ok(await admin.createTopics({ topics, waitForLeaders: false }))
  await becomes(async () => (await admin.listTopics()).includes(topic), true)
  assert.ok(!(await admin.createTopics({ topics })))
  await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] })
  await becomes(
    async () => (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]?.partitions.length,
    2,
  )
  assert.equal((await admin.describeCluster()).controller, 1)

  const resource = { type: ConfigResourceTypes.TOPIC, name: topic }
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ ...resource, configEntries: [{ name: 'retention.ms', value: '100000' }] }],
  })
  await becomes(() => trial.configs(topic), { 'retention.ms': '100000' })
  const { resources } = await admin.describeConfigs({
    includeSynonyms: true,
    resources: [{ ...resource, configNames: ['retention.ms'] }],
  })
  assert.equal(resources[0]?.configEntries[0]?.configValue, '100000')

  const acl = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: topic,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: 'User:other',
    host: '*',
    operation: AclOperationTypes.READ,
    permissionType: AclPermissionTypes.ALLOW,
  }
  await admin.createAcls({ acl: [acl] })
  await becomes(async () => (await admin.describeAcls(acl)).resources.length, 1)
  assert.equal(
    (await admin.deleteAcls({ filters: [acl] })).filterResponses[0]?.matchingAcls.length,
    1,
  )
  await admin.deleteTopics({ topics: [topic], timeout: 30_000 })
}

async function produceAndConsume(trial: Trial, kafka: Kafka): Promise<void> {
  const [topic, groupId] = [await trial.topic(), trial.id]
  const plain = await connected(trial, kafka.producer())
  await plain.send({ topic, compression: CompressionTypes.GZIP, messages: [{ value: 'skipped' }] })
  const producer = await connected(
    trial,
    kafka.producer({ transactionalId: trial.id, idempotent: true }),
  )
  for (const end of ['abort', 'commit'] as const) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ value: end }] })
    await transaction.sendOffsets({
      consumerGroupId: groupId,
      topics: [{ topic, partitions: [{ partition: 0, offset: '1' }] }],
    })
    await transaction[end]()
  }
  await becomes(() => trial.committed(), 1)

  const consumer = await connected(
    trial,
    kafka.consumer({ groupId, maxWaitTimeInMs: 20, rackId: 'east' }),
  )
  const values: string[] = []
  await consumer.subscribe({ topics: [topic] })
  await consumer.run({
    eachMessage: async ({ message }) => void values.push(String(message.value)),
  })
  await becomes(() => values, ['commit'])
  assert.equal((await consumer.describeGroup()).members.length, 1)
  await consumer.disconnect()

  const admin = await connected(trial, kafka.admin())
  assert.ok((await admin.listGroups()).groups.some((group) => group.groupId === groupId))
  assert.equal((await admin.describeGroups([groupId])).groups[0]?.state, 'Empty')
  assert.equal((await admin.fetchTopicOffsetsByTimestamp(topic, 1))[0]?.offset, '0')
  await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '1' }] })
  assert.equal((await admin.fetchTopicOffsets(topic))[0]?.low, '1')
  assert.equal((await admin.fetchOffsets({ groupId }))[0]?.topic, topic)
  await admin.deleteGroups([groupId])
}

/** kafkajs itself shows that the programs are right for each release. */
export const kafkaJsPrograms = [administer, produceAndConsume].flatMap((program): Feature[] => [
  {
    name: `the kafkajs API: ${program.name}`,
    run: (trial) => program(trial, new Kafka(configOf(trial))),
  },
  {
    name: `kafkajs 2.2.4: ${program.name}`,
    needsRealBroker: true,
    // The two types only differ under exactOptionalPropertyTypes.
    run: (trial) => program(trial, new kafkajs.Kafka(configOf(trial)) as unknown as Kafka),
  },
])

export const kafkaJsFeatures: readonly Feature[] = [
  {
    name: 'the kafkajs API writes and sets offsets without rights on the cluster',
    async run(trial) {
      await trial.allow('TOPIC', 'READ', 'WRITE')
      await trial.allow('GROUP', 'READ')
      const [topic, groupId] = [await trial.topic(), trial.id]
      const kafka = new Kafka({
        brokers: [trial.broker.saslBootstrap],
        sasl: { mechanism: 'scram-sha-256', ...USER },
        logLevel: 0,
      })
      await (await connected(trial, kafka.producer())).send({ topic, messages: [{ value: 'a' }] })
      const admin = await connected(trial, kafka.admin())
      await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '1' }] })
      assert.equal(await trial.committed(), 1)
      await admin.resetOffsets({ groupId, topic, earliest: true })
      const [found] = await admin.fetchOffsets({ groupId, topics: [topic], resolveOffsets: true })
      assert.equal(found?.partitions[0]?.offset, '0')
    },
  },
  {
    name: 'reassignments in the kafkajs API',
    since: '2.4',
    async run(trial) {
      const admin = await connected(trial, new Kafka(configOf(trial)).admin())
      const topic = await trial.topic()
      await admin.alterPartitionReassignments({
        topics: [{ topic, partitionAssignment: [{ partition: 0, replicas: [1] }] }],
      })
      await becomes(async () => (await admin.listPartitionReassignments({})).topics, [])
    },
  },
]
