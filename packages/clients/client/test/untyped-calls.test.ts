// Calls that TypeScript would not compile. Each is rejected before it changes anything.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { OPTION_NAMES } from '../src/admin/unknown-options.ts'
import { Kafka } from '../src/index.ts'
import type { Admin } from '../src/index.ts'

const broker = await startKafka({ topics: [{ name: 't', partitions: 2 }] })
const kafka = broker.client()
after(async () => {
  await kafka.close()
  await broker.close()
})

const place = { topic: 't', partition: 0 }
const untyped = (value: unknown): never => value as never
const rejected = (call: () => unknown, message: RegExp): Promise<void> =>
  assert.rejects(async () => await call(), { name: 'TypeError', message })

test('a commit needs a topic, a partition and an offset', async () => {
  const consumer = kafka.consumer({ groupId: 'g' })
  const producer = kafka.producer({ transactionalId: 'x' })
  await consumer.commitSync([{ ...place, offset: 5 }])
  await producer.initTransactions()
  for (const [given, message] of [
    [{ ...place, nextOffset: 6 }, /integer in 'offset' for t-0, not undefined/],
    [{ ...place, offset: '51' }, /not the text '51'/],
    [{ topic: 't', partitionId: 1, offset: 6 }, /that of t is undefined/],
  ] as const) {
    const offsets = untyped([given])
    await rejected(() => consumer.commitSync(offsets), message)
    await rejected(() => kafka.admin().alterConsumerGroupOffsets('g', offsets), message)
    const send = () => producer.sendOffsets(offsets, consumer.groupMetadata())
    await rejected(() => producer.transaction(send), message)
  }
  const ofKafkaJs = untyped([{ topic: 't', partitions: [1] }])
  await rejected(
    () => kafka.admin().deleteConsumerGroupOffsets('g', ofKafkaJs),
    /list of partitions/,
  )
  assert.equal((await consumer.committed([place])).get('t-0')?.offset, 5)
})

test('a dry run that a call does not have changes nothing', async () => {
  const admin = kafka.admin()
  await rejected(() => admin.deleteTopics(['t'], untyped({ validateOnly: true })), /no dry run/)
  const records = [{ ...place, beforeOffset: -1 }]
  await rejected(() => admin.deleteRecords(records, untyped({ dryRun: true })), /no dry run/)
  const growth = { t: { total: 3 } }
  await rejected(() => admin.createPartitions(growth, untyped({ dryRun: true })), /'validateOnly'/)
  ;(await admin.createPartitions(growth, { validateOnly: true })).all()
  assert.equal((await admin.describeTopics(['t'])).one('t').partitions.length, 2)
})

test('an unset name does not stand for everyone', async () => {
  const admin = kafka.admin()
  await rejected(() => admin.deleteAcls(untyped([{ principal: undefined }])), /'principal'/)
  await rejected(() => admin.deleteAcls(untyped([Promise.resolve({})])), /await it/)
  const quota = { entity: untyped({ user: undefined }), ops: { producer_byte_rate: 1 } }
  await rejected(() => admin.alterClientQuotas([quota]), /'user'/)
})

test('a misnamed time does not mean 1970', async () => {
  const times = untyped([{ ...place, timestampMs: 5 }])
  await rejected(() => kafka.consumer().offsetsForTimes(times), /integer in 'timestamp'/)
  for (const offset of [new Date(), { timestamp: 5 }, 'end'])
    await rejected(() => kafka.admin().listOffsets(untyped([{ ...place, offset }])), /atOrAfterMs/)
})

test('a number, a text or a Map does not count as an empty object', async () => {
  const admin = kafka.admin()
  const map = untyped(new Map([['cleanup.policy', 'compact']]))
  for (const call of [
    () => new Kafka(map),
    () => kafka.producer(map),
    () => admin.createTopics([{ name: 'new', configs: map }]),
    () => admin.createPartitions(map),
    () => admin.updateFeatures(map),
    () => admin.alterClientQuotas([{ entity: map, ops: {} }]),
    () => admin.alterClientQuotas([{ entity: { user: 'ada' }, ops: map }]),
    () => admin.listConsumerGroupOffsets(map),
    () => admin.listShareGroupOffsets(map),
  ])
    await rejected(call, /needs an object .* not a Map/)
  await rejected(() => kafka.consumer(untyped('g')), /not the text 'g'/)
  await rejected(() => admin.listConsumerGroupOffsets(untyped(['g'])), /not a list/)
  for (const consumer of [kafka.consumer(), kafka.shareConsumer({ groupId: 's' })])
    await rejected(() => consumer.poll(untyped(100)), /poll\(\) needs an object .* number 100/)
})

test('an async isRetriable does not make every error retriable', async () => {
  const options = { eachRecord() {}, isRetriable: untyped(async () => false) }
  await using consumer = kafka.consumer({ groupId: 'c' })
  await using sharing = kafka.shareConsumer({ groupId: 's' })
  for (const member of [consumer, sharing]) {
    member.subscribe('t')
    await rejected(() => member.run(options), /isRetriable must not be async/)
  }
})

test('an isRetriable that returns a promise ends the run', async () => {
  await broker.createTopic('failing')
  await broker.produce('failing', 'a')
  await using consumer = kafka.consumer({ groupId: 'p', autoOffsetReset: 'earliest' })
  consumer.subscribe('failing')
  const options = {
    eachRecord: () => Promise.reject(new Error('no stock')),
    isRetriable: untyped(() => Promise.reject(new Error('no verdict'))),
  }
  await rejected(() => consumer.run(options).finished, /isRetriable must not return a promise/)
})

test('options that would stall a consumer are rejected', async () => {
  const consumer = kafka.consumer()
  consumer.assign([place])
  const run = (options: object) => () => consumer.run({ eachRecord() {}, ...options })
  await rejected(run({ concurrency: Number.NaN }), /concurrency must be a number/)
  await rejected(run({ orderedBy: 'KEY' }), /partition or key/)
  await rejected(run({ retryBackoff: 100 }), /firstMs and largestMs/)
  await rejected(() => consumer.poll({ maxRecords: Number.NaN }), /maxRecords/)
  await rejected(() => consumer.records(untyped({ untilEnd: 'true' })), /true or false/)
})

test('a forgotten return or await writes neither a tombstone nor an empty object', async () => {
  const forgetful = kafka.producer({ valueSerializer: untyped(() => undefined) })
  await assert.rejects(forgetful.send({ ...place, value: 'v' }), /bytes or null, not undefined/)
  await forgetful.send({ ...place, value: null })
  const json = kafka.producer({ valueSerializer: 'json' })
  const value = untyped({ user: Promise.resolve('ada') })
  await assert.rejects(json.send({ ...place, value }), /promise that was not awaited in "user"/)
})

test('an unknown option of an admin call causes a warning', async (t) => {
  const admin = kafka.admin()
  const warn = t.mock.method(admin.cluster, 'warnOnce', () => undefined)
  await admin.listTopics(untyped({ timeout: 5, includeInternal: true }))
  await admin.listOffsets([{ ...place, offset: 'latest' }], untyped({ isolation_level: 'x' }))
  await admin.listGroups(untyped({ state: 'Empty' }))
  await admin.describeTopics(['t'], untyped({ verbose: true }))
  const warnings = new Set(warn.mock.calls.map((call) => String(call.arguments[0])))
  assert.deepEqual(
    [...warnings].map((warning) => warning.split('unknown option ')[1]),
    [
      "'timeout': did you mean 'timeoutMs'?",
      "'isolation_level': did you mean 'isolationLevel'?",
      "'state': did you mean 'states'?",
      "'verbose'",
    ],
  )
})

type Argument<Call> = Call extends (...args: infer All) => unknown ? All[number] : never
type OptionName<T> = T extends object
  ? string extends keyof T
    ? never
    : 'signal' extends keyof T
      ? keyof T
      : never
  : never
// This does not compile if an admin call has an option that would cause the warning.
void ((name: OptionName<Argument<Admin[keyof Admin]>>): (typeof OPTION_NAMES)[number] => name)

test('an unknown field of a record causes a warning, unless the record was consumed', async () => {
  const warnings: string[] = []
  const logger = untyped({ warn: (message: string) => void warnings.push(message) })
  await using logged = new Kafka({ bootstrapServers: broker.bootstrapServers, logger })
  const record = { ...place, value: 'v' }
  const producer = logged.producer()
  await producer.send(untyped({ ...record, header: undefined }))
  const consumer = logged.consumer()
  consumer.assign([{ ...place, offset: 0 }])
  for await (const consumed of consumer.records()) {
    await producer.sendAll([consumed, { ...consumed.toJSON(), value: 'changed' }])
    break
  }
  assert.equal(warnings.length, 0)
  await producer.send(untyped({ ...record, header: [] }))
  await producer.send(untyped({ ...record, second: 1 }))
  await logged.producer().send(untyped({ ...record, partitionKey: 'k' }))
  await logged.producer().sendBatch('t', untyped([{ value: 'v', Key: 'k' }]))
  const enqueuing = logged.producer()
  await enqueuing.prepare('t')
  enqueuing.enqueue(untyped({ ...record, ttl: 5 }))
  assert.deepEqual(
    warnings.map((warning) => warning.split('unknown field ')[1]),
    [
      "'header' of a record: did you mean 'headers'?",
      "'partitionKey' of a record: did you mean 'key'?",
      "'Key' of a record: did you mean 'key'?",
      "'ttl' of a record: expected topic, partition, key, value, headers, timestampMs",
    ],
  )
})
