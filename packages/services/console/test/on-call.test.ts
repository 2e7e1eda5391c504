import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { Cluster, Kafka } from '@samsa/client'
import { Monitor } from '@samsa/monitor'
import { buildBatch, ProduceRequest, ProduceResponse } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import type { ExportedRecord } from '../src/index.ts'
import { visit, world } from './running-console.ts'
import { typed } from './console-user.ts'
import type { ConsoleUser } from './console-user.ts'

/** Neither survives being shown as text and typed again. */
const ODD = {
  key: Buffer.from([0xff, 0x00, 0xfe]),
  value: Buffer.from('line\r\nline'),
  headers: [
    { key: 'trace', value: Buffer.from([0x00, 0x80]) },
    { key: 'looks binary', value: Buffer.from('0x0080') },
    { key: 'trace', value: null },
  ],
}

describe('on call', () => {
  const running = new AsyncDisposableStack()
  let kafka: TestKafka
  let client: Kafka
  let page: ConsoleUser

  before(async () => {
    const topics = ['ledger', 'hanging', 'odd', 'copies', 'imported', 'secrets', 'late']
    kafka = running.use(
      await startKafka({
        topics,
        config: { 'transaction.partition.verification.enable': 'false' },
      }),
    )
    const { bootstrapServers } = kafka
    client = running.use(new Kafka({ bootstrapServers }))
    const config = { intervalMs: 3_600_000 }
    const monitor = running.use(new Monitor({ cluster: { world, bootstrapServers }, config }))
    await monitor.ready
    const masks = { 'mask.all.topics': 'secrets', 'mask.all.fields': 'pin' }
    page = running.use(await visit(kafka, masks, { monitor }))
    await client.producer().send({ topic: 'odd', ...ODD })
    await kafka.produce('secrets', '{"pin":1}')
  })
  after(() => running.disposeAsync())

  async function stored(topic: string, offset: number): Promise<unknown> {
    await using consumer = client.consumer()
    consumer.assign([{ topic, partition: 0, offset }])
    for await (const { key, value, headers } of consumer.records())
      return { key, value, headers: [...headers] }
    return undefined
  }

  test('counts and lag follow a transaction until the console aborts it', async () => {
    const place = { topic: 'ledger', partition: 0 }
    const producer = client.producer({ transactionalId: 'till' })
    await producer.initTransactions()
    await producer.transaction((transaction) => transaction.send({ ...place, value: 'paid' }))
    producer.beginTransaction()
    await producer.send({ ...place, value: 'open' })
    await kafka.produce('ledger', 'behind')
    await client.admin().alterConsumerGroupOffsets('books', [{ ...place, offset: 1 }])

    assert.partialDeepStrictEqual(await page.call('topic', { topic: 'ledger' }), {
      records: 3,
      openTransactions: [{ transactionalId: 'till', startOffset: 2 }],
    })
    assert.partialDeepStrictEqual(await page.call('group', { group: 'books' }), {
      partitions: [{ lag: 2, nextOffset: 2, waitsForTransaction: true }],
    })
    // The monitor has not seen the group yet.
    assert.partialDeepStrictEqual(await page.call('overview'), {
      totalLag: 2,
      slowestGroups: [{ group: 'books', lag: 2 }],
    })

    await assert.rejects(page.call('abortTransaction', { ...place, startOffset: 0 }), /404/)
    await page.call('abortTransaction', { ...place, startOffset: 2 })
    await assert.rejects(producer.commitTransaction())
    assert.deepEqual((await page.call('transactions')).open, [])
    assert.partialDeepStrictEqual(await page.call('group', { group: 'books' }), {
      partitions: [{ lag: 1, nextOffset: 3, waitsForTransaction: false }],
    })
    assert.partialDeepStrictEqual(
      await page.call('previewReset', { group: 'books', to: { kind: 'earliest' } }),
      { offsets: [{ lagAfter: 2 }], skipped: 0, repeated: 1 },
    )
  })

  test('a transaction that no coordinator knows is ended by a marker', async () => {
    await using cluster = new Cluster({ world, bootstrapServers: kafka.bootstrapServers })
    const leader = await cluster.node(
      (await cluster.topic('hanging')).partitions[0]?.leaderId ?? -1,
    )
    const records = buildBatch(
      { producerId: 900, producerEpoch: 0, baseSequence: 0, isTransactional: true },
      [{ timestamp: 1000, key: null, value: null }],
    )
    const topicData = [{ name: 'hanging', partitionData: [{ index: 0, records }] }]
    await leader.call(
      { request: ProduceRequest, response: ProduceResponse },
      { transactionalId: 'lost', acks: -1, timeoutMs: 10_000, topicData },
      // Later versions add the partition to the transaction.
      { atMost: 11 },
    )
    await kafka.produce('hanging', 'behind')
    const [open] = (await page.call('transactions')).open
    assert.partialDeepStrictEqual(open, { producerId: 900, transactionalId: null })
    await page.call('abortTransaction', { topic: 'hanging', partition: 0, startOffset: 0 })
    assert.deepEqual(await page.values('hanging'), ['behind'])
  })

  test('a copy keeps the bytes of all that is not edited', async () => {
    const source = { topic: 'odd', partition: 0, offset: 0 }
    const copy = async (edit: object): Promise<unknown> =>
      stored(
        'copies',
        (await page.call('produceCopy', { ...source, to: 'copies', ...edit })).offset,
      )
    assert.deepEqual(await copy({}), ODD)
    const { headers } = await page.call('message', source)
    assert.deepEqual(await copy({ value: typed('new'), headers: headers.toReversed() }), {
      ...ODD,
      value: Buffer.from('new'),
      headers: ODD.headers.toReversed(),
    })
    await assert.rejects(copy({ topic: 'secrets' }), /403.*masked/)
  })

  test('an export, its import and a replay keep bytes and times, and take only the hits', async () => {
    const lines = async (name: string, input: object): Promise<string[]> =>
      (await (await page.post(name, input)).text()).trim().split('\n')
    const exported = async (input: object): Promise<ExportedRecord[]> =>
      (await lines('exportRecords', input)).flatMap((line) => JSON.parse(line).records)
    await kafka.produce('odd', 'other')
    const records = await exported({ topic: 'odd', text: 'line' })
    await page.call('importRecords', { topic: 'imported', records, keepsTimestamps: true })
    assert.deepEqual(await stored('imported', 0), ODD)
    assert.deepEqual(await exported({ topic: 'imported' }), records)

    // A replay into its own topic ends.
    const replayed = await lines('replay', { topic: 'odd', to: 'odd', filter: 'value != "other"' })
    assert.equal(replayed.at(-1), '{"type":"done","written":1}')
    assert.deepEqual(await stored('odd', 2), ODD)

    for (const [name, input, error] of [
      ['exportRecords', { topic: 'secrets' }, /masked/],
      ['replay', { topic: 'secrets', to: 'copies' }, /masked/],
      ['replay', { topic: 'odd', to: '_schemas' }, /internal topic/],
    ] as const)
      assert.match((await lines(name, input)).join(), error)
    const invalid = [{ keyBase64: null, valueBase64: 'not base64!' }]
    await assert.rejects(page.call('importRecords', { topic: 'odd', records: invalid }), /400/)
  })

  test('a period includes the records that were written after a newer one', async () => {
    const [topic, startMs] = ['late', world.clock.nowMs()]
    await using producer = client.producer()
    for (const ms of [0, 1, 5, 2, 3, 6])
      await producer.send({ topic, value: `${ms}`, timestampMs: startMs + ms })
    const period = { fromTimeMs: startMs + 1, toTimeMs: startMs + 3 }
    assert.deepEqual(await page.values(topic, period), ['1', '2', '3'])
    await (await page.post('replay', { topic, to: topic, ...period })).text()
    assert.deepEqual(await page.values(topic, { fromOffset: 6 }), ['1', '2', '3'])
  })

  test('the page and the API work below the path of the url, with or without it', async () => {
    await using below = await visit(kafka, { url: 'http://localhost/tools/kafka/' })
    const post = { method: 'POST', headers: { 'content-type': 'application/json' } }
    for (const path of ['/tools/kafka/api/logOut', '/api/logOut']) {
      const [cookie = ''] = (await below.fetch(path, post)).headers.getSetCookie()
      assert.match(cookie, /; Path=\/tools\/kafka;/)
    }
    assert.equal((await below.fetch('/tools/kafkaapi/logOut', post)).status, 405)
    await assert.rejects(visit(kafka, { url: 'http://localhost/a;b' }), /expected a path/)
  })
})
