import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'

import { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { StreamsBuilder } from '../src/index.ts'
import type { Serde, StreamRecord } from '../src/index.ts'

test('records that wait in a queue, or that a processor keeps, are not overwritten by later fetches', async () => {
  await SimulatedStreams.run(async (cluster) => {
    await cluster.createTopics(1, 'early', 'late')
    const createRecord = (index: number) => ({
      value: Buffer.alloc(40_000, index),
      headers: [{ key: 'h', value: Buffer.of(index) }],
    })
    // The first responses of a process are never reused, so records must also wait later on.
    for (let index = 0; index < 100; index++)
      await cluster.producer.send({
        topic: index % 10 < 9 ? 'early' : 'late',
        timestampMs: index,
        ...createRecord(index),
      })
    const view: Serde<Buffer> = { serialize: (bytes) => bytes, deserialize: (bytes) => bytes }
    const kept: Pick<StreamRecord, 'value' | 'headers'>[] = []
    const builder = new StreamsBuilder()
    builder
      .stream(['early', 'late'], { value: view })
      .process(() => ({ process: ({ value, headers }) => void kept.push({ value, headers }) }))
    await using _streams = await cluster.start(builder.build(), {
      bufferedRecordsPerPartition: 1,
      // A response must be able to hold nothing but records that wait in a queue.
      consumer: { fetchMaxBytes: 90_000 },
    })
    await cluster.until('all records', () => kept.length === 100)
    for (const [index, record] of kept.entries())
      // A diff of these values would take minutes.
      assert.ok(isDeepStrictEqual(record, createRecord(index)), `record ${index}`)
  })
})
