import assert from 'node:assert/strict'
import { test } from 'node:test'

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
