// A load fills one topic after the other, so a task waits for all its sources, also by default and
// without a repartition.
import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { readTopic } from '../scenarios/topics.ts'
import type { KStream, StreamsBuilder, Topology } from '../src/index.ts'
import { buildTopology, simulated } from './simulated.ts'

/** Sends a record to `in`, and a moment later an earlier and a later one to `into`. */
async function load(cluster: SimulatedStreams, topology: Topology, count: number) {
  await cluster.createTopics(2, 'into')
  await using _ = await cluster.start(topology)
  await cluster.sleep(2000)
  await cluster.producer.send({ topic: 'in', key: 'k', value: 'first', timestampMs: 500 })
  await cluster.sleep(200)
  await cluster.producer.sendAll([
    { topic: 'into', key: 'k', value: 'earlier', timestampMs: 100 },
    { topic: 'into', key: 'k', value: 'later', timestampMs: 900 },
  ])
  return await cluster.read('out', count)
}

function joining(topics: string | RegExp = 'in'): Topology {
  return buildTopology((builder) =>
    builder
      .stream(topics)
      .leftJoin(builder.table('into'), (_value, row) => String(row))
      .to('out'),
  )
}

async function results(cluster: SimulatedStreams) {
  return (await readTopic(cluster.kafka, 'out')).map(({ value }) => value)
}

simulated('a join waits for a table that is loaded after the stream', async (cluster) => {
  assert.deepEqual(await load(cluster, joining(), 1), ['k=earlier'])
})

simulated('a table that keeps getting old rows does not stop a live stream', async (cluster) => {
  await cluster.createTopics(2, 'into')
  await using _ = await cluster.start(joining())
  await cluster.sleep(2000)
  for (let row = 1; row <= 10; row++) {
    await cluster.producer.send({ topic: 'into', key: 'k', value: `${row}`, timestampMs: row })
    await cluster.send('in', 'k=order')
    await cluster.sleep(400)
    assert.equal((await results(cluster)).at(-1), `${row}`)
  }
})

for (const watermarks of ['auto', 'all'] as const)
  simulated(`a row ahead of the clock delays no later row: ${watermarks}`, async (cluster) => {
    await cluster.createTopics(2, 'into')
    const timestampMs = Math.floor(cluster.world.clock.nowMs()) + 600_000
    await cluster.producer.send({ topic: 'into', key: 'k', value: 'ahead', timestampMs })
    await using _ = await cluster.start(joining(), { watermarks })
    await cluster.sleep(4000)
    await cluster.send('into', 'k=now')
    await cluster.sleep(100)
    await cluster.send('in', 'k=order')
    assert.deepEqual(await cluster.read('out', 1), ['k=now'])
  })

simulated('a join goes on when a topic of its pattern is deleted', async (cluster) => {
  await cluster.createTopics(2, 'into', 'in-old')
  await using _ = await cluster.start(joining(/in(-old)?/))
  await cluster.send('into', 'k=row')
  await cluster.sleep(2000)
  ;(await cluster.admin.deleteTopics(['in-old'])).all()
  await cluster.send('in', 'k=order')
  await cluster.sleep(8000)
  assert.deepEqual(await results(cluster), ['row'])
})

const TWO_TOPICS: Record<string, (builder: StreamsBuilder) => KStream<string, string>> = {
  'merged streams': (builder) => builder.stream('in').merge(builder.stream('into')),
  'a list of topics': (builder) => builder.stream(['in', 'into']),
  'the topics of a pattern': (builder) => builder.stream(/in(to)?/),
}
for (const [name, define] of Object.entries(TWO_TOPICS))
  simulated(`a window waits for ${name}`, async (cluster) => {
    const topology = buildTopology((builder) =>
      define(builder)
        .groupByKey()
        .windowedBy({ sizeMs: 100 })
        .count({ caching: false })
        .toStream()
        .map(({ start }, count) => [String(start), String(count)])
        .to('out'),
    )
    assert.deepEqual(await load(cluster, topology, 3), ['100=1', '500=1', '900=1'])
  })

simulated('an old record among live ones does not wait for a quiet table', async (cluster) => {
  await cluster.createTopics(2, 'into')
  await using _ = await cluster.start(joining())
  await cluster.sleep(2000)
  await cluster.send('in', 'k=live')
  await cluster.producer.send({ topic: 'in', key: 'k', value: 'old', timestampMs: 1 })
  await cluster.sleep(500)
  assert.equal((await results(cluster)).length, 2)
})

simulated("with 'all' a join waits for the whole of a slow load", async (cluster) => {
  await cluster.createTopics(2, 'into')
  await using _ = await cluster.start(joining(), { watermarks: 'all' })
  await cluster.sleep(2000)
  await cluster.producer.send({ topic: 'in', key: 'k', value: 'order', timestampMs: 500 })
  for (let row = 1; row <= 10; row++) {
    await cluster.producer.send({ topic: 'into', key: 'k', value: `${row}`, timestampMs: row })
    await cluster.sleep(400)
  }
  assert.deepEqual(await cluster.read('out', 1), ['k=10'])
})

simulated(
  'a record that has waited for a minute is logged once, with the cause',
  async (cluster) => {
    await cluster.createTopics(2, 'into')
    await using _ = await cluster.start(joining(), { watermarks: 'all', watermarkIdleMs: 5000 })
    await cluster.sleep(2000)
    await cluster.send('in', 'k=order')
    await cluster.sleep(70_000)
    const warnings = () => cluster.log.filter((line) => line.includes('has held'))
    assert.deepEqual(warnings(), [])
    for (let row = 1; row <= 40; row++) {
      await cluster.producer.send({ topic: 'into', key: 'a', value: `${row}`, timestampMs: row })
      if (row === 1) await cluster.send('in', 'a=order')
      await cluster.sleep(2000)
      if (row === 25) assert.deepEqual(warnings(), [])
    }
    assert.equal(warnings().length, 1)
    assert.match(warnings().join(), /record of in-(\d) .* for into-\1, which keeps getting earlier/)
  },
)
