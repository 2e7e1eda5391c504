// How fetches share a small prefetch.max.bytes: between brokers, and beside stalled partitions.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { Consumer } from '../src/index.ts'
import { RECORDS, VALUE_BYTES, withBacklog } from './with-backlog.ts'

function metric(consumer: Consumer, wanted: string): number {
  return Number(consumer.metrics().find(({ name }) => name === wanted)?.value)
}

for (const way of ['records', 'eachRecord'] as const) {
  test(`${way}: a broker that also has an idle partition gets its turns`, async () => {
    await withBacklog({ brokers: 3, partitions: 12 }, async ({ clock, read, until }) => {
      const handled: number[] = []
      read(way, ({ partition }) => sleep(clock, 10).then(() => handled.push(partition)))
      await until(() => handled.length > 7 * RECORDS, 60_000)
      const counts = [...Map.groupBy(handled, Number).values()].map(({ length }) => length)
      assert.ok(counts.length === 12 && Math.min(...counts) > RECORDS / 4, String(counts))
    })
  })

  for (const fault of ['losePower', 'kill'] as const) {
    test(`${way}, ${fault}: the other brokers are read until the leaders have moved`, async () => {
      await withBacklog({ brokers: 3, partitions: 6 }, async ({ machines, clock, read, until }) => {
        const offsets = Array.from({ length: 6 }, (): number[] => [])
        const finished = (): number => offsets.filter(({ length }) => length >= RECORDS).length
        read(way, ({ partition, offset }) => offsets[partition]?.push(offset) && sleep(clock, 1))
        await until(() => offsets.flat().length > 0, 20_000)
        machines[2]?.[fault]()
        await until(() => offsets.flat().length > 800, 1500)
        await until(() => finished() === 6, 60_000)
        const all = Array.from({ length: RECORDS }, (_, offset) => offset)
        for (const ofPartition of offsets) assert.deepEqual(ofPartition, all)
      })
    })
  }
}

test('fetch.min.bytes holds beside a partition that stays paused', async () => {
  const setup = { partitions: 1, consumer: { fetchMinBytes: 50_000 } }
  await withBacklog(setup, async ({ kafka, consumer, clock, read, until }) => {
    read('eachRecord', (record) => record.topic === 'old' && consumer.pause([record]))
    await until(() => consumer.paused().length > 0, 20_000)
    await sleep(clock, 1000)
    const before = metric(consumer, 'fetch-total')
    const producer = kafka.producer()
    for (let count = 0; count < 40; count++) {
      await producer.send({ topic: 'live', value: 'small' })
      await sleep(clock, 50)
    }
    const fetches = metric(consumer, 'fetch-total') - before
    assert.ok(fetches < 8, `${fetches} fetches`)
  })
})

test('a backlog does not wait for a fetch.min.bytes that its share cannot reach', async () => {
  const setup = { partitions: 8, consumer: { fetchMinBytes: 100_000 } }
  await withBacklog(setup, async ({ read, until }) => {
    let handled = 0
    read('eachRecord', () => handled++)
    await until(() => handled > 0, 20_000)
    await until(() => handled > 6 * RECORDS, 400)
  })
})

test('partitions that are paused after each small batch are not fetched many times', async () => {
  const setup = { partitions: 8, producer: { batchSize: 3000 }, consumer: { maxPollRecords: 5 } }
  await withBacklog(setup, async ({ consumer, clock }) => {
    let left = 8 * RECORDS
    for await (const batch of consumer.batches()) {
      if ((left -= batch.count) === 0) break
      consumer.pause([batch])
      clock.after(100, () => left > 0 && consumer.resume([batch]))
    }
    const times = metric(consumer, 'bytes-consumed-total') / (8 * RECORDS * VALUE_BYTES)
    assert.ok(times < 3, `fetched ${times} times`)
  })
})

for (const compressionType of ['none', 'lz4'] as const) {
  test(`${compressionType}: aborted records stay hidden through pauses, seeks and rebalances`, async () => {
    const config = { isolationLevel: 'read_committed', prefetchMaxBytes: 60_000 } as const
    await withBacklog({ partitions: 4, consumer: config }, async (job) => {
      const { kafka, consumer, clock, random, read, until } = job
      const producer = kafka.producer({ transactionalId: 't', compressionType })
      await producer.initTransactions()
      const value = Buffer.alloc(VALUE_BYTES)
      for (let round = 0; round < 8; round++) {
        const key = round % 2 === 0 ? 'aborted' : 'committed'
        const records = Array.from({ length: RECORDS }, (_, n) => ({
          partition: n % 4,
          key,
          value,
        }))
        producer.beginTransaction()
        await producer.sendBatch('old', records)
        await (key === 'aborted' ? producer.abortTransaction() : producer.commitTransaction())
      }
      const seen: string[] = []
      read('eachRecord', async (record) => {
        seen.push(`${String(record.key)} ${record.partition} ${record.offset}`)
        if (seen.length % 500 === 0) consumer.enforceRebalance()
        else if (seen.length % 500 === 250) consumer.seek(record, record.offset + 1)
        else if (random.below(20) === 0) {
          consumer.pause([record])
          clock.after(random.below(100), () => consumer.resume(consumer.paused()))
        }
        await sleep(clock, 1)
      })
      await until(() => seen.length >= 8 * RECORDS, 60_000)
      await sleep(clock, 1000)
      const wanted = new Set(seen.filter((name) => !name.startsWith('aborted')))
      assert.deepEqual([seen.length, wanted.size], [8 * RECORDS, 8 * RECORDS])
    })
  })
}
