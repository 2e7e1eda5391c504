// prefetch.max.bytes is scaled down here, and measured as the consumer's lead over its handlers.
// tests/e2e/delivery measures the memory of real processes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'
import { sleep } from '@samsa/ports'
import * as fc from 'fast-check'
import { ConsumerRecord } from '../src/consumer/records/consumer-record.ts'
import type { Consumer } from '../src/index.ts'
import { BUDGET, PARTITIONS, RECORDS, VALUE_BYTES, WAYS, withBacklog } from './with-backlog.ts'

function heldBytes(consumer: Consumer, handled: number): number {
  let bytes = -handled * VALUE_BYTES
  for (const { position = 0, bufferedBytes } of consumer.status().partitions)
    bytes += position * VALUE_BYTES + bufferedBytes
  return bytes
}

for (const compressionType of ['none', 'lz4'] as const) {
  const setup = { producer: { compressionType } }
  for (const way of WAYS) {
    test(`${way}, ${compressionType}: a backlog stays within the budget, and all partitions get turns`, async () => {
      await withBacklog(setup, async ({ kafka, consumer, clock, read, until }) => {
        const seen = new Set<string>()
        let handled = 0
        let peakBytes = 0
        read(way, async ({ topic, partition }) => {
          seen.add(`${topic}-${partition}`)
          if (++handled % 20 === 0) peakBytes = Math.max(peakBytes, heldBytes(consumer, handled))
          await sleep(clock, 10)
        })
        await until(() => handled > 100, 20_000)
        await kafka.producer({ compressionType }).send({ topic: 'live', value: 'now' })
        await until(() => handled > (PARTITIONS * RECORDS) / 2, 32_000)
        assert.equal(seen.size, PARTITIONS + 1)
        assert.ok(peakBytes <= BUDGET, `${peakBytes} bytes`)
      })
    })
  }

  test(`${compressionType}: a new record does not wait for the backlog of another topic`, async () => {
    await withBacklog(setup, async ({ kafka, clock, read, until }) => {
      const topics: string[] = []
      read('eachRecord', ({ topic }) => sleep(clock, 100).then(() => topics.push(topic)))
      await until(() => topics.length > 10, 20_000)
      await kafka.producer({ compressionType }).send({ topic: 'live', value: 'now' })
      await until(() => topics.includes('live'), 12_000)
    })
  })

  test(`${compressionType}: partitions whose handlers wait give their memory back`, async () => {
    await withBacklog(setup, async ({ kafka, consumer, until }) => {
      const database = Promise.withResolvers<void>()
      const handled = { old: 0, live: 0 }
      consumer.run({
        async eachRecord({ topic }, { wait }) {
          if (topic === 'old' && handled.live < 1000) await wait(database.promise)
          handled[topic === 'old' ? 'old' : 'live']++
        },
      })
      const value = Buffer.alloc(VALUE_BYTES)
      await kafka.producer().sendBatch(
        'live',
        Array.from({ length: 1000 }, () => ({ value })),
      )
      await until(() => handled.live === 1000, 10_000)
      assert.ok(heldBytes(consumer, 1000) <= BUDGET)
      database.resolve()
      await until(() => handled.old === PARTITIONS * RECORDS, 10_000)
    })
  })

  test(`${compressionType}: the budget does not lower the concurrency`, async () => {
    await withBacklog(
      { ...setup, consumer: { prefetchMaxBytes: 1000 } },
      async ({ consumer, clock, until }) => {
        let running = 0
        consumer.run({
          concurrency: PARTITIONS,
          async eachRecord() {
            running++
            await sleep(clock, 20_000)
            running--
          },
        })
        await until(() => running === PARTITIONS, 10_000)
      },
    )
  })
}

for (const way of WAYS) {
  test(`${way}: a paused backlog gives its memory to another`, async () => {
    await withBacklog({}, async ({ kafka, consumer, clock, read, until }) => {
      let live = 0
      read(way, async ({ topic, partition }) => {
        if (topic === 'live') return live++
        await sleep(clock, 1)
        return consumer.pause([{ topic, partition }])
      })
      await until(() => consumer.paused().length === PARTITIONS, 20_000)
      const value = Buffer.alloc(VALUE_BYTES)
      await kafka.producer().sendBatch(
        'live',
        Array.from({ length: 1000 }, () => ({ value })),
      )
      await until(() => live === 1000, 3000)
      const { partitions } = consumer.status()
      assert.ok(partitions.reduce((sum, { bufferedBytes }) => sum + bufferedBytes, 0) < BUDGET / 2)
    })
  })
}

test('a key that waits does not stop the other keys of its partition', async () => {
  await withBacklog({ partitions: 1 }, async ({ consumer, until }) => {
    let handled = 0
    consumer.run({
      orderedBy: 'key',
      eachRecord: ({ key }, { wait }) => (String(key) === '0' ? wait(500_000) : handled++),
    })
    await until(() => handled >= 0.8 * RECORDS, 10_000)
  })
})

test('each record arrives once and in order, whatever the budget, the batches and the pauses', async () => {
  const conditions = fc.record({
    seed: fc.nat(),
    way: fc.constantFrom(...WAYS),
    partitions: fc.integer({ min: 1, max: 6 }),
    producer: fc.record({
      compressionType: fc.constantFrom('none', 'lz4', 'gzip'),
      batchSize: fc.constantFrom(3000, 30_000, 400_000),
    }),
    consumer: fc.record({
      prefetchMaxBytes: fc.constantFrom(1, 20_000, BUDGET),
      maxPartitionFetchBytes: fc.constantFrom(1, 50_000, 1_000_000),
      maxPollRecords: fc.constantFrom(7, 500),
    }),
  })
  const property = fc.property(conditions, async (setup) => {
    await withBacklog(setup, async ({ consumer, clock, random, read, until }) => {
      const next = new Map<string, number>()
      let inOrder = 0
      let handled = 0
      read(setup.way, async ({ topic, partition, offset, key }) => {
        const name = `${partition} ${String(key)}`
        if (offset === (next.get(name) ?? Number(String(key)))) inOrder++
        next.set(name, offset + 10)
        handled++
        if (random.below(10) === 0) await sleep(clock, random.below(20))
        if (random.below(50) > 0) return
        const paused = [{ topic, partition: random.below(setup.partitions) }]
        consumer.pause(paused)
        clock.after(random.below(500), () => consumer.resume(paused))
      })
      const total = setup.partitions * RECORDS
      await until(() => handled >= total, 60_000)
      await sleep(clock, 2000)
      assert.deepEqual({ handled, inOrder }, { handled: total, inOrder: total })
    })
  })
  await fc.assert(property, { numRuns: 60, endOnFailure: true })
})

test('a queue that never runs empty lets go of the records that are handled', async () => {
  await withBacklog({ partitions: 1 }, async ({ consumer, clock, until }) => {
    const before = queryObjects(ConsumerRecord, { format: 'count' })
    let handled = 0
    consumer.run({
      orderedBy: 'key',
      concurrency: 20,
      eachRecord: () => sleep(clock, 100).then(() => handled++),
    })
    await until(() => handled >= RECORDS - 50, 20_000)
    const alive = queryObjects(ConsumerRecord, { format: 'count' }) - before
    assert.ok(alive < 100, `${alive} records`)
  })
})

test('free handlers do not fill the memory with records of busy keys', async () => {
  await withBacklog({ partitions: 4 }, async ({ consumer, clock }) => {
    consumer.run({ orderedBy: 'key', concurrency: 500, eachRecord: () => sleep(clock, 10_000) })
    await sleep(clock, 9000)
    assert.ok(heldBytes(consumer, 0) < 1.5 * BUDGET, `${heldBytes(consumer, 0)} bytes`)
  })
})
