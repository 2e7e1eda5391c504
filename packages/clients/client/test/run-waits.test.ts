import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { ClientCluster } from '../scenarios/client-cluster.ts'
import type { Consumer, ConsumerConfig } from '../src/index.ts'

/** Runs `work` with a consumer of two partitions, each with `count` records. */
async function withConsumer(
  count: number,
  config: ConsumerConfig,
  work: (consumer: Consumer, world: World, committed: () => Promise<number[]>) => Promise<void>,
): Promise<void> {
  const cluster = new ClientCluster(1)
  await cluster.ready()
  await cluster.client(async (make, world) => {
    const kafka = make()
    const places = [0, 1].map((partition) => ({ topic: 't', partition }))
    ;(await kafka.admin().createTopics([{ name: 't', partitions: 2 }])).all()
    await kafka
      .producer()
      .sendAll(
        places.flatMap((place) => Array.from({ length: count }, () => ({ ...place, value: 'v' }))),
      )
    const consumer = kafka.consumer({
      groupId: 'g',
      autoOffsetReset: 'earliest',
      fetchMaxWaitMs: 50,
      ...config,
    })
    consumer.subscribe(['t'])
    await work(consumer, world, async () => {
      const offsets = await consumer.committed(places)
      return ['t-0', 't-1'].map((key) => offsets.get(key)?.offset ?? 0)
    })
    await kafka.close()
  })
}

test('a handler in wait holds up neither other partitions nor the membership, and a stop leaves its record unhandled', async () => {
  await withConsumer(3, { maxPollIntervalMs: 5000 }, async (consumer, world, committed) => {
    let calls = 0
    const run = consumer.run({
      eachRecord: async ({ partition, offset }, { wait }) => {
        calls++
        if (partition === 0 && offset === 1) await wait(3_600_000)
      },
    })
    await sleep(world.clock, 30_000)
    assert.deepEqual([calls, consumer.status().isMember], [5, true])
    const beforeMs = world.clock.nowMs()
    await run.stop()
    assert.ok(world.clock.nowMs() - beforeMs < 1000)
    assert.deepEqual(await committed(), [1, 3])
  })
})

test('deferred records count as open, and hold the commit back', async () => {
  await withConsumer(20, {}, async (consumer, world, committed) => {
    const ends: (() => void)[] = []
    const run = consumer.run({
      maxOpenRecords: 4,
      eachRecord: ({ partition }, { defer }) => partition === 0 && ends.push(defer()),
    })
    await sleep(world.clock, 10_000)
    assert.ok(ends.length >= 4 && ends.length < 8, `${ends.length}`)
    for (const end of ends.slice(1)) end()
    await sleep(world.clock, 10_000)
    assert.ok(ends.length >= 7)
    await run.stop()
    assert.deepEqual(await committed(), [0, 20])
  })
})

test('maxOpenRecords limits a batch, and none is queued behind the running one', async () => {
  await withConsumer(40, {}, async (consumer, world) => {
    const run = consumer.run({
      maxOpenRecords: 10,
      eachBatch: async (_batch, { wait }) => await wait(60_000),
    })
    await sleep(world.clock, 10_000)
    assert.equal(consumer.currentPosition({ topic: 't', partition: 0 }), 10)
    await run.stop()
  })
})

test('a run that starts at the end does not skip the records that are written during a rebalance', async () => {
  const cluster = new ClientCluster(1)
  await cluster.ready()
  await cluster.client(async (make, world) => {
    const kafka = make()
    ;(await kafka.admin().createTopics([{ name: 't', partitions: 1 }])).all()
    const consumer = kafka.consumer({ groupId: 'g', autoOffsetReset: 'latest', fetchMaxWaitMs: 50 })
    consumer.subscribe(['t'], {
      revoked: async () => void (await kafka.producer().send({ topic: 't', value: 'v' })),
    })
    const seen: number[] = []
    const run = consumer.run({ eachRecord: ({ offset }) => seen.push(offset) })
    await sleep(world.clock, 3000)
    consumer.enforceRebalance()
    await sleep(world.clock, 3000)
    assert.deepEqual(seen, [0])
    await run.stop()
    await kafka.close()
  })
})

for (const orderedBy of ['partition', 'key'] as const) {
  test(`a seek drops queued records, and later ones wait for the running handler (ordered by ${orderedBy})`, async () => {
    await withConsumer(6, {}, async (consumer, world, committed) => {
      const seen: number[] = []
      const seeks = new Map([
        [1, 4],
        [5, 3],
      ])
      const run = consumer.run({
        orderedBy,
        eachRecord: async (record, { wait }) => {
          if (record.partition !== 0) return
          const target = seeks.get(record.offset)
          if (target !== undefined && seeks.delete(record.offset)) {
            consumer.seek(record, target)
            await wait(2000)
          }
          seen.push(record.offset)
        },
      })
      await sleep(world.clock, 30_000)
      await run.stop()
      assert.deepEqual(seen, [0, 1, 4, 5, 3, 4, 5])
      assert.deepEqual(await committed(), [6, 6])
    })
  })
}

test('a seek applies to records that were taken with those of the seeking handler, and outlasts the run', async () => {
  await withConsumer(6, {}, async (consumer, world, committed) => {
    const seen: number[][] = [[], []]
    let first: number | undefined
    const run = consumer.run({
      eachRecord: (record) => {
        if (first === undefined)
          consumer.seek({ topic: 't', partition: 1 - (first = record.partition) }, 4)
        seen[record.partition === first ? 0 : 1]?.push(record.offset)
      },
    })
    await sleep(world.clock, 30_000)
    assert.deepEqual(seen.map(String), ['0,1,2,3,4,5', '4,5'])
    consumer.seek({ topic: 't', partition: 0 }, 2)
    await run.stop()
    assert.deepEqual(
      [consumer.currentPosition({ topic: 't', partition: 0 }), await committed()],
      [2, [2, 6]],
    )
  })
})

test('a pause keeps queued records until the partition is resumed', async () => {
  await withConsumer(4, {}, async (consumer, world, committed) => {
    const seen: number[] = []
    const run = consumer.run({
      eachRecord: (record) => {
        if (record.partition === 0 && seen.push(record.offset) === 2) consumer.pause([record])
      },
    })
    await sleep(world.clock, 30_000)
    assert.deepEqual([seen.join(), await committed()], ['0,1', [2, 4]])
    consumer.resume(consumer.paused())
    await sleep(world.clock, 10)
    assert.equal(seen.join(), '0,1,2,3')
    await run.stop()
  })
})

test('a seek past records that were not handled outlasts the run', async () => {
  await withConsumer(6, {}, async (consumer, world) => {
    const place = { topic: 't', partition: 0 }
    const run = consumer.run({
      eachRecord: (record) => void (record.partition === 0 && consumer.pause([place])),
    })
    await sleep(world.clock, 30_000)
    consumer.seek(place, 4)
    await run.stop()
    assert.equal(consumer.currentPosition(place), 4)
  })
})
