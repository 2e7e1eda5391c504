// The specs of kafkajs test these cases with mocks of its own classes. Here a broker sends the
// errors.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import original from 'kafkajs'
import { Kafka } from '../src/index.ts'
import type { RetryOptions } from '../src/index.ts'

const broker = await startKafka()
const config = {
  brokers: [broker.bootstrapServers],
  logLevel: 0 as const,
  connectionTimeout: 30_000,
  retry: { initialRetryTime: 10 },
}
const kafka = new Kafka(config)
const admin = kafka.admin()
const producer = kafka.producer({ idempotent: true, retry: { maxRetryTime: 20 } })
await admin.connect()
await producer.connect()
after(async () => {
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await broker.close()
})

const write = (topic: string) =>
  producer.send({ topic, messages: [{ value: 'first', partition: 0 }] })

/** Runs a consumer whose group has the name of its topic. */
async function consume(client: Kafka, topic: string, retry: RetryOptions = {}) {
  await write(topic)
  const consumer = client.consumer({
    groupId: topic,
    maxWaitTimeInMs: 50,
    retry: { retries: 0, ...retry },
  })
  const crashes: { error: Error; restart: boolean }[] = []
  const offsets: string[] = []
  consumer.on(consumer.events.CRASH, ({ payload }) => void crashes.push(payload))
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: ({ message }) => Promise.resolve(void offsets.push(message.offset)),
  })
  return { crashes, offsets, [Symbol.asyncDispose]: () => consumer.disconnect() }
}

const typeOf = (error: unknown): unknown =>
  error instanceof Error && 'type' in error ? error.type : undefined

for (const api of ['JoinGroup', 'OffsetCommit'] as const) {
  test(`the crash after a rejected ${api} has the error of kafkajs`, async () => {
    const error = 'GROUP_AUTHORIZATION_FAILED'
    const outcomes = []
    for (const [index, client] of [
      new original.Kafka(config) as unknown as Kafka,
      kafka,
    ].entries()) {
      using _fault = broker.faults.fail(api, { error, next: Infinity })
      await using run = await consume(client, `${api}-${index}`)
      await until(() => run.crashes.length > 0, 'the consumer has crashed')
      const [crash] = run.crashes
      outcomes.push([
        crash?.error.name,
        typeOf(crash?.error) ?? typeOf(crash?.error.cause),
        crash?.restart,
      ])
    }
    assert.equal(outcomes[0]?.[1], error)
    assert.deepEqual(outcomes[1], outcomes[0])
  })
}

test('a consumer restarts after a retriable error of its join, unless restartOnFailure forbids it', async () => {
  for (const restart of [true, false]) {
    broker.faults.fail('JoinGroup', { error: 'REQUEST_TIMED_OUT' })
    await using run = await consume(kafka, `restart-${restart}`, {
      restartOnFailure: () => Promise.resolve(restart),
    })
    await until(() => run.crashes.length > 0, 'the consumer has crashed')
    assert.equal(run.crashes[0]?.restart, restart)
    if (restart) await until(() => run.offsets.length > 0, 'the message has arrived')
  }
})

test('a consumer whose committed offset is out of range starts again at the beginning', async () => {
  await admin.createTopics({ topics: [{ topic: 'range' }] })
  await admin.setOffsets({
    groupId: 'range',
    topic: 'range',
    partitions: [{ partition: 0, offset: '11' }],
  })
  await using run = await consume(kafka, 'range')
  await until(() => run.offsets.length > 0, 'the message has arrived')
  assert.deepEqual([run.offsets, run.crashes], [['0'], []])
})

test('an idempotent producer retries more than five times by default', async () => {
  await write('retried')
  broker.faults.fail('Produce', { error: 'NOT_ENOUGH_REPLICAS', next: 8 })
  assert.equal((await write('retried'))[0]?.baseOffset, '1')
})

test('the admin repeats its request if the controller or a leader has moved', async () => {
  const topic = 'moved'
  const partitionAssignment = [{ partition: 0, replicas: [1] }]
  const configEntries = [{ name: 'retention.ms', value: '60000' }]
  const deleteRecords = () =>
    admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '-1' }] })
  for (const [api, error, call] of [
    ['CreateTopics', 'NOT_CONTROLLER', () => admin.createTopics({ topics: [{ topic }] })],
    [
      'CreatePartitions',
      'NOT_CONTROLLER',
      () => admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] }),
    ],
    [
      'AlterConfigs',
      'NOT_CONTROLLER',
      () => admin.alterConfigs({ resources: [{ type: 2, name: topic, configEntries }] }),
    ],
    [
      'AlterPartitionReassignments',
      'NOT_CONTROLLER',
      () => admin.alterPartitionReassignments({ topics: [{ topic, partitionAssignment }] }),
    ],
    ['ListPartitionReassignments', 'NOT_CONTROLLER', () => admin.listPartitionReassignments({})],
    ['DeleteRecords', 'UNKNOWN_TOPIC_OR_PARTITION', deleteRecords],
    ['DeleteRecords', 'LEADER_NOT_AVAILABLE', deleteRecords],
    ['DeleteRecords', 'NOT_LEADER_OR_FOLLOWER', deleteRecords],
    ['DeleteTopics', 'NOT_CONTROLLER', () => admin.deleteTopics({ topics: [topic] })],
  ] as const) {
    using fault = broker.faults.fail(api, { error })
    await call()
    assert.equal(fault.hits, 1, api)
  }
})

test('the admin reports an existing topic, an invalid name and a deletion that has timed out', async () => {
  const create = (topic: string) => admin.createTopics({ topics: [{ topic }] })
  assert.deepEqual([await create('twice'), await create('twice')], [true, false])
  await assert.rejects(create('not valid'), { name: 'KafkaJSAggregateError' })
  broker.faults.fail('DeleteTopics', { error: 'REQUEST_TIMED_OUT' })
  await assert.rejects(admin.deleteTopics({ topics: ['twice'] }), {
    name: 'KafkaJSProtocolError',
    message: 'The request timed out',
  })
})
