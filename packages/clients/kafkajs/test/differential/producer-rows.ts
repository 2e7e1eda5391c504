import { setTimeout as sleep } from 'node:timers/promises'
import { countFlights } from './flights.ts'
import { outcome } from './trial.ts'
import type { Row, Trial } from './trial.ts'

const ATTRIBUTES_AT = 21
const PRODUCER_ID_AT = 43

function produced(trial: Trial) {
  return trial.sent('Produce').map(({ acks, timeoutMs, topicData }) => {
    const batch = Buffer.from(topicData[0].partitionData[0].records)
    const codec = batch.readInt16BE(ATTRIBUTES_AT) & 7
    return { acks, timeoutMs, codec, hasId: batch.readBigInt64BE(PRODUCER_ID_AT) >= 0n }
  })
}

export const producerRows: Row[] = [
  {
    title: 'the options of each send',
    options: {
      ProducerRecord: 'topic messages acks timeout compression',
      ProducerBatch: 'topicMessages acks timeout compression',
      TopicMessages: 'topic messages',
    },
    async observe(trial) {
      const producer = await trial.producer({}, { requestTimeout: 20_000 })
      await producer.send({ ...trial.record, acks: 1, timeout: 4321, compression: 1 })
      await producer.sendBatch({
        topicMessages: [trial.record],
        acks: 0,
        timeout: 90_000,
        compression: 1,
      })
      await producer.send(trial.record)
      return produced(trial)
    },
    expected: [
      { acks: 1, timeoutMs: 4321, codec: 1, hasId: false },
      { acks: 0, timeoutMs: 90_000, codec: 1, hasId: false },
      { acks: -1, timeoutMs: 30_000, codec: 0, hasId: false },
    ],
  },
  {
    title: 'the options of a transaction and its sends',
    options: {
      ProducerConfig: 'transactionalId transactionTimeout',
      Offsets: 'topics',
      TopicOffsets: 'topic partitions',
    },
    async observe(trial) {
      const producer = await trial.producer({
        transactionalId: trial.name,
        transactionTimeout: 45_678,
      })
      const transaction = await producer.transaction()
      await transaction.send({ ...trial.record, timeout: 4321, compression: 1 })
      await transaction.send(trial.record)
      const withOneAck = await outcome(transaction.send({ ...trial.record, acks: 1 }))
      await transaction.sendOffsets({
        consumerGroupId: trial.name,
        topics: [{ topic: trial.name, partitions: [{ partition: 1, offset: '7' }] }],
      })
      await transaction.commit()
      return [
        await trial.first('InitProducerId', 'transactionalId transactionTimeoutMs'),
        ...produced(trial),
        withOneAck,
        await trial.first('TxnOffsetCommit', 'groupId topics'),
      ]
    },
    expected: [
      { transactionalId: 'NAME', transactionTimeoutMs: 45_678 },
      { acks: -1, timeoutMs: 4321, codec: 1, hasId: true },
      { acks: -1, timeoutMs: 30_000, codec: 0, hasId: true },
      'KafkaJSNonRetriableError',
      { groupId: 'NAME', topics: [{ partitions: [{ partitionIndex: 1, committedOffset: 7 }] }] },
    ],
  },
  {
    title: 'the fields of a message',
    options: { Message: 'key value partition headers timestamp' },
    async observe(trial) {
      const message = {
        key: 'k',
        value: 'v',
        partition: 1,
        headers: { h: ['1', '2'] },
        timestamp: '1700000000000',
      }
      await (await trial.producer()).send({ topic: trial.name, messages: [message] })
      const { index, records } = trial.sent('Produce')[0]?.['topicData'][0].partitionData[0] ?? {}
      const batch = Buffer.from(records)
      return [index, Number(batch.readBigInt64BE(27)), batch.toString('hex', 65)]
    },
    expected: [1, 1_700_000_000_000, '026b0276040268023102680232'],
  },
  {
    title: 'an idempotent producer with a partitioner of its own',
    options: { ProducerConfig: 'idempotent createPartitioner' },
    async observe(trial) {
      const producer = await trial.producer({ idempotent: true, createPartitioner: () => () => 1 })
      return [...(await producer.send(trial.record)), ...produced(trial)]
    },
    expected: [{ partition: 1 }, { hasId: true }],
  },
  ...[50, 60_000].map((metadataMaxAge): Row => ({
    title: `a producer with a metadataMaxAge of ${metadataMaxAge}`,
    options: { ProducerConfig: 'metadataMaxAge' },
    async observe(trial) {
      const createPartitioner =
        () =>
        ({ partitionMetadata }: { partitionMetadata: unknown[] }) =>
          partitionMetadata.length - 1
      const producer = await trial.producer({ metadataMaxAge, createPartitioner })
      await producer.send(trial.record)
      await (
        await trial.admin()
      ).createPartitions({ topicPartitions: [{ topic: trial.name, count: 3 }] })
      await trial.fill(1, 2)
      await sleep(60)
      return await producer.send(trial.record)
    },
    expected: [{ partition: metadataMaxAge === 50 ? 2 : 1 }],
  })),
  ...[true, false].map((allowAutoTopicCreation): Row => ({
    title: `send and subscribe with allowAutoTopicCreation: ${allowAutoTopicCreation}`,
    options: { ProducerConfig: 'allowAutoTopicCreation', ConsumerConfig: 'allowAutoTopicCreation' },
    async observe(trial) {
      await (await trial.producer({ allowAutoTopicCreation })).send(trial.record)
      await (await trial.consumer({ allowAutoTopicCreation })).subscribe({ topic: trial.name })
      return trial.sent('Metadata').filter(({ topics }) => topics?.length > 0)
    },
    expected: [{ allowAutoTopicCreation }, { allowAutoTopicCreation }],
  })),
  ...[1, 2].map((maxInFlightRequests): Row => ({
    title: `a producer with ${maxInFlightRequests} requests in flight`,
    options: { ProducerConfig: 'maxInFlightRequests' },
    async observe(trial) {
      const flights = countFlights()
      const producer = await trial.producer({ maxInFlightRequests }, flights.config)
      await producer.send(trial.record)
      trial.broker.faults.delay('Produce', { ...trial.always, ms: 200 })
      await Promise.all(
        ([{}, { acks: 1 }, { compression: 1 }] as const).map((options) =>
          producer.send({ ...trial.record, ...options }),
        ),
      )
      return flights.most()
    },
    expected: maxInFlightRequests,
  })),
]
