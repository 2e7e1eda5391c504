// Without transactions, a crash leaves the changelog ahead of the committed offsets.
import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { QueryableStores } from '../src/index.ts'
import type { KGroupedStream, KTable, StreamsConfig, Windowed } from '../src/index.ts'
import { buildTopology, simulated } from './simulated.ts'

type Aggregate = (grouped: KGroupedStream<string, string>) => KTable<Windowed<string>, string>

const MINUTE_MS = 60_000
const COMMIT_INTERVAL_MS = 30_000
const OPTIONS = { caching: false }

/** Leaves out repeated values, which at-least-once allows. */
const append = (all: string, value: string): string => (all.includes(value) ? all : all + value)

/**
 * Records are a key and a minute, such as `a7`. Those in `committed` are committed, and those in
 * `repeated` are processed before and after a crash. Resolves to the results after the crash.
 */
async function crash(
  cluster: SimulatedStreams,
  aggregate: Aggregate,
  [committed, repeated]: readonly [string[], string[]],
  config: StreamsConfig = {},
): Promise<string[]> {
  await cluster.createTopics(1, 'events')
  const hourMs = 60 * MINUTE_MS
  const startMs = (Math.floor(cluster.world.clock.nowMs() / hourMs) - 2) * hourMs
  const send = async (records: readonly string[]) =>
    await cluster.producer.sendAll(
      records.map((value) => ({
        topic: 'events',
        key: value[0],
        value,
        timestampMs: startMs + Number(value.slice(1)) * MINUTE_MS,
      })),
    )
  const topology = () =>
    buildTopology((builder) =>
      aggregate(builder.stream('events').groupByKey())
        .toStream(({ key }) => key)
        .to('out'),
    )
  const all = { commitIntervalMs: COMMIT_INTERVAL_MS, ...config }
  const first = cluster.simulation.node('first', async (world) => {
    await (await cluster.start(topology(), { ...all, world })).stopped()
  })
  first.start()
  await send(committed)
  await cluster.sleep(1000)
  await cluster.start(topology(), all)
  await cluster.sleep(COMMIT_INTERVAL_MS + 5000)
  await send(repeated)
  await cluster.sleep(3000)
  first.kill()
  const before = await cluster.read('out', 0)
  await cluster.sleep(15_000)
  return (await cluster.read('out', before.length + 1)).slice(before.length)
}

for (const numStandbyReplicas of [0, 1])
  simulated(
    `a window that has closed since the last commit keeps its records, with ${numStandbyReplicas} standbys`,
    async (cluster) => {
      const aggregate: Aggregate = (grouped) =>
        grouped.windowedBy({ sizeMs: 5 * MINUTE_MS }).reduce(append, OPTIONS)
      const results = await crash(cluster, aggregate, [['a1'], ['a2', 'a3', 'b30']], {
        numStandbyReplicas,
      })
      assert.deepEqual(results, ['a=a1a2a3', 'a=a1a2a3', 'b=b30'])
    },
  )

simulated('a long session of one key does not hide that of another', async (cluster) => {
  const aggregate: Aggregate = (grouped) =>
    grouped
      .windowedBy({ inactivityGapMs: 5 * MINUTE_MS })
      .emitStrategy('on-window-close')
      .reduce(append)
  const records = ['b2', 'a3', 'b6', 'b10', 'b14', 'b18']
  assert.deepEqual(await crash(cluster, aggregate, [['a1'], records]), ['a=a1a3'])
})

simulated('the windows of a standby expire after a commit', async (cluster) => {
  await cluster.createTopics(1, 'events')
  const topology = () =>
    buildTopology((builder) =>
      builder.stream('events').groupByKey().windowedBy({ sizeMs: 1000 }).count({ store: 'counts' }),
    )
  const config = { numStandbyReplicas: 1 }
  await cluster.start(topology(), config)
  const standby = await cluster.start(topology(), { ...config, stateDir: '/standby' })
  for (const key of ['a', 'b', 'c']) {
    await cluster.send('events', `${key}=`)
    await cluster.sleep(5000)
  }
  const counts = standby.store(QueryableStores.window('counts'), { staleStores: true })
  assert.deepEqual(
    Array.from(counts.all(), ({ key }) => key.key),
    ['b', 'c'],
  )
})

simulated('suppress gets the window again that starts after a repeated record', async (cluster) => {
  const aggregate: Aggregate = (grouped) =>
    grouped
      .windowedBy({ timeDifferenceMs: 5 * MINUTE_MS, graceMs: 5 * MINUTE_MS })
      .reduce(append, OPTIONS)
      .suppress({ untilWindowCloses: true })
  const results = await crash(cluster, aggregate, [['a8'], ['a7', 'b30']])
  assert.deepEqual(results, ['a=a7', 'a=a8a7', 'a=a8'])
})

simulated('a crash between the windows of one record loses none of them', async (cluster) => {
  const aggregate: Aggregate = (grouped) =>
    grouped.windowedBy({ timeDifferenceMs: 5 * MINUTE_MS, graceMs: 5 * MINUTE_MS }).reduce(append)
  // The second of the three windows of a7 empties the cache, and the third stays in it.
  const config = { statestoreCacheMaxBytes: 150 }
  await crash(cluster, aggregate, [['a8'], ['a7']], config)
  await cluster.sleep(COMMIT_INTERVAL_MS)
  const [, ...results] = await cluster.read('out', 2)
  assert.deepEqual(new Set(results), new Set(['a=a7', 'a=a8a7', 'a=a8']))
})
