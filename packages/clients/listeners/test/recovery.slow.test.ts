import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as delay } from 'node:timers/promises'
import { retryHeaders } from '@samsa/client'
import { until } from '@samsa/waits'
import { BatchFailedError } from '../src/index.ts'
import { fixture, numbers } from './fixture.ts'

test('a start aborts the transactions that a crashed process has left open, and no others', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', '1')
  const client = kafka.client()
  for (const id of ['shop-0', 'shop-1', 'shop-10']) {
    const producer = client.producer({ transactionalId: id })
    await producer.initTransactions()
    if (id === 'shop-0') continue
    producer.beginTransaction()
    const group = { groupId: id === 'shop-1' ? 'shop' : 'other', generationId: -1, memberId: '' }
    await producer.sendOffsets([{ topic: 'orders', partition: 0, offset: 1 }], group)
  }

  const values: unknown[] = []
  const app = application({ transactionalIdPrefix: 'shop-' })
  app.listen({ topics: 'orders', transactional: true }, ({ value }) => void values.push(value))
  await app.start()
  await until(() => values.length > 0)
  assert.deepEqual(values, [1])
  assert.equal(
    (await client.admin().describeTransactions(['shop-10'])).one('shop-10').state,
    'Ongoing',
  )
})

test('the waiting retries are handled after a change of attempts', async (t) => {
  const { kafka, application } = await fixture(t, { topics: ['orders', 'orders-retry-7'] })
  await kafka.produce('orders', '1')
  await kafka.produce('orders-retry-7', '"of another program"')
  await using other = kafka.client().consumer({ groupId: 'shop-retry-7' })
  await other.commitSync([{ topic: 'orders-retry-7', partition: 0, offset: 0 }])
  const old = application()
  const failing = old.listen(
    { topics: 'orders', retryTopics: { attempts: 2, delayMs: 1 }, deadLetterTopic: false },
    (_record, { attempt }) => {
      throw new Error(`attempt ${attempt}`)
    },
  )
  await old.start()
  await until(() => failing.status().state === 'failed')
  await old.close()

  const app = application()
  const handled: unknown[] = []
  const listener = app.listen(
    { topics: 'orders', retryTopics: { attempts: 3, delayMs: 1 } },
    ({ value }, { topic, attempt }) => void handled.push([topic, value, attempt]),
  )
  const topics = () => listener.status().partitions.map(({ topic }) => topic)
  await app.start()
  await app.ready()
  assert.deepEqual(topics(), ['orders', 'orders-retry-1', 'orders-retry-2', 'orders-retry'])
  await kafka.groups.caughtUp('shop-retry', 'orders-retry')
  assert.deepEqual(handled, [['orders', 1, 2]])
  await listener.stop()
  await listener.start()
  await app.ready()
  assert.equal(topics().length, 3)
})

test('former retry topics without the rights on them or their group cause a warning', async (t) => {
  const former = ['-retry-5', '-retry-6', '-retry-7', '-retry-8']
  const { kafka, application, lines } = await fixture(t, {
    topics: ['orders', ...former.map((suffix) => `orders${suffix}`)],
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true',
    },
  })
  const client = kafka.client()
  const [admin, producer] = [client.admin(), client.producer()]
  for (const suffix of former.slice(0, 3)) {
    const topic = `orders${suffix}`
    await producer.send({
      topic,
      value: '1',
      headers: [{ key: retryHeaders.group, value: 'shop' }],
    })
    ;(
      await admin.alterConsumerGroupOffsets(`shop${suffix}`, [{ topic, partition: 0, offset: 0 }])
    ).all()
  }
  const only = (
    operation: 'DESCRIBE' | 'DELETE',
    resourceType: 'TOPIC' | 'GROUP',
    resourceName: string,
  ) =>
    ({
      resourceType,
      resourceName,
      operation,
      patternType: 'LITERAL',
      principal: operation === 'DESCRIBE' ? 'User:ANONYMOUS' : 'User:other',
      host: '*',
      permissionType: 'ALLOW',
    }) as const
  await admin.createAcls([
    only('DESCRIBE', 'GROUP', 'shop-retry-5'),
    only('DESCRIBE', 'TOPIC', 'orders-retry-6'),
    only('DELETE', 'GROUP', 'shop-retry-7'),
    only('DELETE', 'GROUP', 'shop-retry-8'),
  ])
  await until(async () => (await admin.describeAcls()).length === 4)
  const app = application()
  const listener = app.listen({ topics: 'orders', retryTopics: { attempts: 2 } }, () => undefined)
  await app.start()
  await app.ready()
  assert.equal(listener.status().state, 'running')
  assert.deepEqual(
    lines
      .map((line) => /cannot read (\S+), .*(Not authorized|authorization failed)/i.exec(line)?.[1])
      .sort(),
    ['orders-retry-5', 'orders-retry-6', 'orders-retry-7'],
  )
})

for (const ackMode of ['time', 'manual'] as const)
  test(`the records before a failed one of their batch are committed, with ackMode ${ackMode}`, async (t) => {
    const { kafka, application, committed } = await fixture(t)
    await kafka.produce('orders', numbers(6))
    const app = application()
    const handled: unknown[] = []
    let isBroken = true
    const listener = app.listen(
      { topics: 'orders', batch: true, ackMode, retries: Infinity },
      (records, context) => {
        for (const record of records) {
          if (isBroken && record.value === 4) throw new BatchFailedError(record, new Error('bad'))
          handled.push(record.value)
        }
        if (ackMode === 'manual') context.ack()
      },
    )
    await app.start()
    await until(() => listener.status().counts.failed > 1)
    await listener.stop()
    assert.equal(await committed(), 4)
    isBroken = false
    await listener.start()
    await kafka.groups.caughtUp('shop', 'orders')
    assert.deepEqual(handled, [0, 1, 2, 3, 4, 5])
  })

test('a part of a batch that is not acknowledged holds back the commit of later parts', async (t) => {
  const { kafka, application, committed } = await fixture(t)
  await kafka.produce('orders', ['0', '{', '2', '{', '4'])
  const app = application()
  const listener = app.listen(
    { topics: 'orders', batch: true, ackMode: 'manual' },
    (part, { ack }) => {
      if (part[0]?.value !== 2) ack()
    },
  )
  await app.start()
  await kafka.records('orders-dlt', { atLeast: 2 })
  await listener.stop()
  assert.equal(await committed(), 2)
})

test('a dead letter topic that was deleted is created again', async (t) => {
  const { kafka, application } = await fixture(t, {
    config: { 'auto.create.topics.enable': false },
  })
  const app = application({ shutdownTimeoutMs: 100 })
  app.listen({ topics: 'orders', retries: 0 }, () => Promise.reject(new Error('bad')))
  await app.start()
  await kafka.produce('orders', '1')
  await kafka.groups.caughtUp('shop', 'orders')
  await kafka.deleteTopic('orders-dlt')
  await delay(1000)
  await kafka.produce('orders', '2')
  const [letter] = await kafka.records('orders-dlt', { atLeast: 1, timeoutMs: 5000 })
  assert.equal(letter?.value, '2')
})

for (const isCreated of [true, false])
  test(`requests get replies again after their reply topic ${isCreated ? 'has shrunk' : 'was deleted'}`, async (t) => {
    const { kafka, application } = await fixture(t, {
      topics: ['orders', { name: 'replies', partitions: 50 }],
      config: { 'auto.create.topics.enable': false },
    })
    const app = application({ replyTopic: 'replies', shutdownTimeoutMs: 100 })
    await app.start()
    await kafka.deleteTopic('replies')
    if (isCreated) await kafka.createTopic('replies')
    const service = application({ shutdownTimeoutMs: 100 })
    service.listen({ topics: 'orders', replyTo: true, retries: 0 }, ({ value }) => value)
    await service.start()
    const request = () => app.template.request({ topic: 'orders', value: 1 }, { timeoutMs: 200 })
    await until(async () => (await request().catch(() => undefined))?.value === 1)
  })
