import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { KafkaProxy } from './kafka-proxy.ts'

test('a client of the proxy uses only the proxy, and only the topics that it may', async () => {
  await using cluster = await startKafka({ topics: ['open', 'closed'] })
  const logged: string[] = []
  const sink = (entry: object): void => void logged.push(JSON.stringify(entry))
  const log = createLogging({ sink, level: 'DEBUG' }).logger('test')
  const proxy = new KafkaProxy(createNodeWorld(), log, async (user, password) => {
    if (password !== 'right') throw new Error('The password is wrong')
    return {
      properties: { 'bootstrap.servers': user === 'ada' ? cluster.bootstrapServers : 'other:1' },
      async check(operation, topic) {
        return topic !== 'open' ? { reason: `Needs ${operation} on ${topic}` } : undefined
      },
    }
  })
  await using stack = new AsyncDisposableStack()
  stack.defer(() => proxy.close())
  const connect = (bootstrapServers: string, username: string, password: string): Kafka =>
    stack.use(new Kafka({ bootstrapServers, sasl: { mechanism: 'PLAIN', username, password } }))
  const kafka = connect(await proxy.address(), 'ada', 'right')

  const [broker] = (await kafka.admin().describeCluster()).nodes
  const brokerAddress = `${broker?.host}:${broker?.port}`
  assert.notEqual(brokerAddress, cluster.bootstrapServers)
  const producer = kafka.producer({ batchSize: 100_000 })
  const values = Array.from({ length: 30 }, (_, index) => String(index).repeat(50_000))
  await Promise.all(values.map((value) => producer.send({ topic: 'open', value })))
  const read = async (topic: string): Promise<string[]> => {
    await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' })
    consumer.assign([{ topic, partition: 0 }])
    const found: string[] = []
    while (found.length < values.length)
      for (const { value } of await consumer.poll({ timeoutMs: 1000 })) found.push(String(value))
    return found
  }
  assert.deepEqual(await read('open'), values)

  const denied = { errorName: 'TOPIC_AUTHORIZATION_FAILED' }
  await assert.rejects(producer.send({ topic: 'closed', value: 'a' }), denied)
  // Without a response, the rejection is the end of the connection.
  await kafka.producer({ acks: 0 }).send({ topic: 'closed', value: 'b' })
  await until(() => logged.some((line) => line.includes('may not write')))

  assert.deepEqual(await cluster.records('closed'), [])
  await assert.rejects(read('closed'), denied)
  await assert.rejects(
    async () => (await kafka.admin().createTopics([{ name: 'a' }])).all(),
    denied,
  )

  const describe = (...login: [string, string, string]) =>
    connect(...login)
      .admin()
      .describeCluster()
  await assert.rejects(describe(brokerAddress, 'ada', 'wrong'), /The password is wrong/)
  await assert.rejects(describe(brokerAddress, 'bob', 'right'), /leads to another cluster/)
})
