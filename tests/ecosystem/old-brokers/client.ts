import assert from 'node:assert/strict'
import { AbortableTransactionError, Kafka } from '@samsa/client'
import type { SaslOptions } from '@samsa/client'
import { USER } from '../../harness/servers/old-kafka.ts'
import { QUICK, becomes } from './trial.ts'
import type { Feature, Trial } from './trial.ts'

async function transactional({ kafka, id }: Trial) {
  const producer = kafka.producer({ transactionalId: id })
  await producer.initTransactions()
  return producer
}

function unsignedToken(): string {
  const parts = [{ alg: 'none' }, { sub: USER.username, exp: Math.floor(Date.now() / 1000) + 3600 }]
  return parts.map((part) => `${Buffer.from(JSON.stringify(part)).toString('base64url')}.`).join('')
}

export const clientFeatures: readonly Feature[] = [
  {
    name: 'records are written with each codec and each acks',
    async run(trial) {
      const topic = await trial.topic()
      const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
      for (const compressionType of codecs)
        await trial.kafka
          .producer({ compressionType })
          .send({ topic, value: compressionType, headers: [{ key: 'a', value: 'b' }] })
      for (const acks of [1, 0] as const)
        await trial.kafka.producer({ acks }).send({ topic, value: `${acks}` })
      await trial.expect(topic, [...codecs, '1', '0'])
    },
  },
  {
    name: 'an invalid record fails, and its producer continues',
    async run(trial) {
      const topic = await trial.topic('', { configs: { 'cleanup.policy': 'compact' } })
      const producer = trial.kafka.producer()
      await producer.send({ topic, key: 'a', value: 'a' })
      await assert.rejects(producer.send({ topic, value: 'no key' }), {
        errorName: 'INVALID_RECORD',
      })
      await producer.send({ topic, key: 'b', value: 'b' })
      await trial.expect(topic, ['a', 'b'])
    },
  },
  {
    name: 'producers continue after all their records were deleted',
    async run(trial) {
      const topic = await trial.topic()
      const [plain, producer] = [trial.kafka.producer(), await transactional(trial)]
      for (const value of ['a', 'b', 'c']) {
        ;(await trial.admin.deleteRecords([{ topic, partition: 0, beforeOffset: -1 }])).all()
        await plain.send({ topic, value })
        await producer.transaction((work) => work.send({ topic, value }))
        await trial.expect(topic, [value, value])
      }
    },
  },
  {
    name: 'transactions continue after an abort and after a rejected record',
    async run(trial) {
      const topic = await trial.topic('', { configs: { 'max.message.bytes': '1000' } })
      const producer = await transactional(trial)
      const send = (value: string) => producer.transaction((work) => work.send({ topic, value }))
      await send('a')
      producer.beginTransaction()
      await producer.send({ topic, value: 'aborted' })
      await producer.abortTransaction()
      await assert.rejects(send('x'.repeat(2000)), { errorName: 'MESSAGE_TOO_LARGE' })
      await send('b')
      await trial.expect(topic, ['a', 'b'])
    },
  },
  {
    name: 'a fenced producer cannot commit',
    async run(trial) {
      const topic = await trial.topic()
      const producer = await transactional(trial)
      producer.beginTransaction()
      await producer.send({ topic, value: 'a' })
      await trial.admin.forceTerminateTransaction(trial.id)
      await assert.rejects(producer.commitTransaction(), { name: 'ProducerFencedError' })
    },
  },
  {
    name: "the guide's exactly-once loop",
    async run(trial) {
      await trial.filled('a', 'b')
      const topic = await trial.topic('-out')
      const output = await transactional(trial)
      const input = trial.member({
        enableAutoCommit: false,
        isolationLevel: 'read_committed',
        maxPollRecords: 1,
      })
      for await (const records of input.batches()) {
        await output.transaction(async (work) => {
          for (const { value } of records) void work.send({ topic, value })
          await work.sendOffsets(
            [{ topic: records.topic, partition: 0, offset: records.nextOffset }],
            input.groupMetadata(),
          )
        })
        if (records.nextOffset === 2) break
      }
      await trial.expect(topic, ['a', 'b'])
      await becomes(() => trial.committed(), 2)
      trial.expectWarningBefore('2.5')
    },
  },
  {
    name: 'a member that has lost its partitions cannot commit a transaction',
    async run(trial) {
      const zombie = (await trial.joined()).groupMetadata()
      const topic = await trial.topic('-out')
      const producer = await transactional(trial)
      const late = producer.transaction(async (work) => {
        await work.send({ topic, value: 'zombie' })
        ;(await trial.admin.removeMembersFromConsumerGroup(trial.id, 'all')).all()
        await work.sendOffsets([{ topic: trial.id, partition: 0, offset: 1 }], zombie)
      })
      await assert.rejects(late, AbortableTransactionError)
      await producer.transaction((work) => work.send({ topic, value: 'next' }))
      await trial.expect(topic, ['next'])
      assert.equal(await trial.committed(), undefined)
    },
  },
  {
    name: 'a consumer with a pattern and a rack iterates, commits and seeks',
    async run(trial) {
      const place = await trial.filled('a', 'b')
      const consumer = trial.kafka.consumer({
        ...QUICK,
        groupId: trial.id,
        autoOffsetReset: 'by_duration:PT1H',
        clientRack: 'east',
      })
      consumer.subscribe(new RegExp(`^${trial.id}$`))
      for await (const { offset } of consumer) if (offset === 1) break
      await consumer.commitSync([{ ...place, offset: 2, metadata: 'note' }])
      assert.equal((await consumer.committed([place])).get(`${trial.id}-0`)?.metadata, 'note')
      consumer.seek(place, 1)
      await becomes(async () => Array.from(await consumer.poll(), ({ offset }) => offset), [1])
      trial.expectWarningBefore('2.4')
    },
  },
  {
    name: 'two members share a topic with each assignor',
    async run(trial) {
      await trial.topic('', { partitions: 2 })
      for (const assignor of ['range', 'roundrobin', 'sticky', 'cooperative-sticky'] as const) {
        const config = {
          ...QUICK,
          groupId: trial.id + assignor,
          partitionAssignmentStrategy: [assignor],
        }
        await using first = trial.member(config)
        first.run({ eachRecord() {} })
        await becomes(() => first.assignment().length, 2)
        await using second = trial.member(config)
        second.run({ eachBatch() {} })
        await becomes(() => [first.assignment().length, second.assignment().length], [1, 1])
      }
    },
  },
  {
    name: 'group.instance.id',
    since: '2.3',
    run: async (trial) => await (await trial.joined({ groupInstanceId: 'one' })).commitSync(),
  },
  {
    name: 'group.protocol=consumer',
    since: '4.0',
    needsRealBroker: true,
    run: async (trial) => await trial.joined({ groupProtocol: 'consumer' }),
  },
  {
    name: 'share consumers',
    since: '4.2',
    async run(trial) {
      const consumer = trial.kafka.shareConsumer({ groupId: trial.id })
      consumer.subscribe([await trial.topic()])
      await consumer.run({ eachRecord() {} })
    },
  },
  {
    name: 'PLAIN, SCRAM and OAUTHBEARER accept the user, and reject a wrong password',
    needsRealBroker: true,
    async run(trial) {
      await trial.grant()
      const topic = await trial.topic()
      const send = (sasl: SaslOptions) =>
        trial
          .use(new Kafka({ ...trial.client, sasl }))
          .producer()
          .send({ topic, value: 'a' })
      await send({ mechanism: 'OAUTHBEARER', token: unsignedToken })
      for (const mechanism of ['PLAIN', 'SCRAM-SHA-256'] as const) {
        await send({ mechanism, ...USER })
        await assert.rejects(send({ mechanism, ...USER, password: 'wrong' }), {
          errorName: 'SASL_AUTHENTICATION_FAILED',
        })
      }
    },
  },
]
