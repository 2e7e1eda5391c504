import assert from 'node:assert/strict'
import { test } from 'node:test'
import { queryObjects } from 'node:v8'

import { sleep } from '@samsa/ports'

import { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { buildTopology } from './simulated.ts'

const PARTITIONS = 6
const RECORDS = 200

for (const prefetchMaxBytes of [1, 300_000]) {
  test(`tasks merge backlogs by time with prefetch.max.bytes=${prefetchMaxBytes}`, async () => {
    await SimulatedStreams.run(async (cluster) => {
      const topics = ['even', 'odd']
      await cluster.createTopics(PARTITIONS, ...topics)
      for (const [parity, topic] of topics.entries()) {
        const records = Array.from({ length: PARTITIONS * RECORDS }, (_, index) => ({
          partition: index % PARTITIONS,
          key: `${index % PARTITIONS}`,
          timestampMs: 2 * Math.floor(index / PARTITIONS) + parity,
          value: 'v'.repeat(1000),
        }))
        await cluster.producer.sendBatch(topic, records)
      }
      const times = Array.from({ length: PARTITIONS }, (): number[] => [])
      const topology = buildTopology((builder) =>
        builder.stream(topics).process(() => ({
          process: ({ key, timestamp }) => void times[Number(key)]?.push(timestamp),
        })),
      )
      await using _streams = await cluster.start(topology, { consumer: { prefetchMaxBytes } })
      await cluster.until('all records', () => times.every(({ length }) => length >= 2 * RECORDS))
      const inOrder = Array.from({ length: 2 * RECORDS }, (_, timestamp) => timestamp)
      for (const ofTask of times) assert.deepEqual(ofTask, inOrder)
    })
  })
}

/** Records of 1000 bytes. */
async function fill(cluster: SimulatedStreams, topic: string, key: string | null): Promise<void> {
  const records = Array.from({ length: PARTITIONS * RECORDS }, (_, index) => ({
    partition: index % PARTITIONS,
    key,
    value: 'v'.repeat(1000),
  }))
  await cluster.producer.sendBatch(topic, records)
}

test('the backlog of a slow asynchronous step does not hold up another sub-topology', async () => {
  await SimulatedStreams.run(async (cluster) => {
    await cluster.createTopics(PARTITIONS, 'slow', 'fast')
    await fill(cluster, 'slow', 'k')
    const handled = { slow: 0, fast: 0 }
    const topology = buildTopology((builder) => {
      builder.stream('slow').foreach(async () => {
        await sleep(cluster.world.clock, 500)
        handled.slow++
      })
      builder.stream('fast').foreach(() => void handled.fast++)
    })
    await using _streams = await cluster.start(topology, {
      commitIntervalMs: 30_000,
      consumer: { prefetchMaxBytes: 100_000 },
    })
    await cluster.until('the slow step', () => handled.slow > 0)
    await fill(cluster, 'fast', 'k')
    await cluster.until('the fast records', () => handled.fast === PARTITIONS * RECORDS)
    assert.ok(handled.slow < 50, `after ${handled.slow} slow records`)
  })
})

test('tasks share async.max.in.flight if their records exceed prefetch.max.bytes', async () => {
  await SimulatedStreams.run(async (cluster) => {
    await cluster.createTopics(PARTITIONS, 'in')
    await fill(cluster, 'in', null)
    const calls = { started: 0, ended: 0, most: 0 }
    const topology = buildTopology((builder) =>
      builder.stream('in').foreach(async () => {
        calls.most = Math.max(calls.most, ++calls.started - calls.ended)
        await sleep(cluster.world.clock, 1000)
        calls.ended++
      }),
    )
    await using _streams = await cluster.start(topology, {
      consumer: { prefetchMaxBytes: 100_000 },
    })
    await cluster.until('all records', () => calls.ended === PARTITIONS * RECORDS)
    assert.ok(calls.most >= 100 && calls.most < 200, `${calls.most} calls at a time`)
  })
})

test('a task does not keep the records of asynchronous calls that have ended', async () => {
  class Order {
    isHandled = false
  }
  await SimulatedStreams.run(async (cluster) => {
    await cluster.createTopics(1, 'in')
    await cluster.producer.sendBatch('in', [{ value: 'first' }, { value: 'last' }])
    let handled = 0
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .mapValues(() => new Order())
        .foreach(async () => void handled++),
    )
    await using _streams = await cluster.start(topology)
    await cluster.until('both records', () => handled === 2)
    assert.equal(queryObjects(Order, { format: 'count' }), 0)
  })
})
