import assert from 'node:assert/strict'
import { test } from 'node:test'

import { sumOf } from '@samsa/stdx'

import { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { SharedMemory } from '../src/index.ts'
import type { KafkaStreams, StreamsConfig, Topology } from '../src/index.ts'
import { buildTopology, EXACTLY_ONCE } from './simulated.ts'

const MIB = 1024 * 1024
const RECORDS = 400
const VALUE = 'v'.repeat(5000)

interface Host {
  readonly cluster: SimulatedStreams
  readonly memory: SharedMemory
  readonly start: (topology: Topology, config?: StreamsConfig) => Promise<KafkaStreams>
  /** Creates a topic with two partitions, whose batches are larger than any share. */
  readonly fill: (topic: string, firstTimeMs?: number) => Promise<void>
}

/** Its applications share so little memory that only one at a time may read a backlog. */
function hosted(name: string, workload: (host: Host) => Promise<void>): void {
  void test(name, async () => {
    await SimulatedStreams.run(async (cluster) => {
      await using running = new AsyncDisposableStack()
      const memory = new SharedMemory(cluster.world.clock, 2 * MIB)
      const producer = cluster.kafka.producer({ batchSize: 300_000 })
      const beginMs = cluster.world.clock.nowMs() - 2 * RECORDS
      let count = 0
      const start: Host['start'] = async (topology, config) => {
        const own = { applicationId: `app-${count++}`, sharedMemory: memory }
        return running.use(await cluster.start(topology, { ...own, ...config }))
      }
      const fill: Host['fill'] = async (topic, firstTimeMs = 0) => {
        await cluster.createTopics(2, topic)
        const records = Array.from({ length: RECORDS }, (_, index) => ({
          key: String(index),
          timestampMs: beginMs + firstTimeMs + 2 * index,
          value: VALUE,
        }))
        await producer.sendBatch(topic, records)
      }
      await workload({ cluster, memory, start, fill })
    })
  })
}

/** It takes `delayMs` for each record. */
function reading(cluster: SimulatedStreams, topic: string, delayMs: number) {
  const keys: unknown[] = []
  const topology = buildTopology((builder) =>
    builder.stream(topic).foreach(async (key) => {
      await cluster.sleep(delayMs)
      keys.push(key)
    }),
  )
  return { keys, topology }
}

hosted(
  'tasks that need two inputs get all records in order',
  async ({ cluster, memory, start, fill }) => {
    await fill('even', 0)
    await fill('odd', 1)
    const tasks: number[][] = []
    let mostWaiting = 0
    const topology = buildTopology((builder) =>
      builder.stream(['even', 'odd']).process(() => {
        const times: number[] = []
        tasks.push(times)
        return {
          process({ timestamp }) {
            times.push(timestamp)
            mostWaiting = Math.max(mostWaiting, memory.prefetch.waiting)
          },
        }
      }),
    )
    await Promise.all([start(topology), start(topology), start(topology)])
    await cluster.until('all records', () => tasks.flat().length === 6 * RECORDS)
    for (const times of tasks)
      assert.deepEqual(
        times,
        [...new Set(times)].sort((a, b) => a - b),
      )
    assert.ok(mostWaiting > 0)
  },
)

hosted(
  'a task that waits for what another application writes does not keep its turn',
  async ({ cluster, start, fill }) => {
    await fill('in')
    await cluster.createTopics(2, 'late')
    let count = 0
    const waiting = buildTopology((builder) =>
      builder.stream(['in', 'late']).foreach(() => void count++),
    )
    await start(waiting, { maxTaskIdleMs: 3_600_000 })
    await cluster.sleep(2000)
    assert.equal(count, 0)
    const writing = buildTopology((builder) =>
      builder
        .stream('in')
        .filter((key) => Number(key) >= RECORDS - 20)
        .to('late'),
    )
    await start(writing)
    await cluster.until('the waiting records', () => count >= RECORDS)
  },
)

hosted('backlogs advance together, and new records pass them', async ({ cluster, start, fill }) => {
  await fill('in')
  await cluster.createTopics(1, 'live')
  const live = reading(cluster, 'live', 0)
  await start(live.topology)
  const slow = [1, 2, 3].map(() => reading(cluster, 'in', 20))
  await Promise.all(slow.map(({ topology }) => start(topology, { asyncMaxInFlight: 1 })))
  await cluster.until('half of a backlog', () => slow.some(({ keys }) => keys.length > RECORDS / 2))
  for (const { keys } of slow) assert.ok(keys.length > RECORDS / 4, `${keys.length} records`)
  await cluster.send('live', 'a=1')
  await cluster.sleep(50)
  assert.deepEqual(live.keys, ['a'])
  await cluster.until('all records', () => slow.every(({ keys }) => keys.length >= RECORDS))
  for (const { keys } of slow)
    assert.deepEqual([keys.length, new Set(keys).size], [RECORDS, RECORDS])
})

hosted(
  'a paused application gives its records back, and asks for no turn',
  async ({ cluster, memory, start, fill }) => {
    await fill('in')
    const paused = [1, 2, 3].map(() => reading(cluster, 'in', 100))
    const instances: KafkaStreams[] = []
    for (const { topology } of paused) {
      const streams = await start(topology)
      streams.pause()
      instances.push(streams)
    }
    await cluster.sleep(8000)
    assert.equal(memory.prefetch.waiting, 0)
    for (const streams of instances) streams.resume()
    await cluster.until('all records', () => paused.every(({ keys }) => keys.length === RECORDS))
    const fetched =
      instances[0]?.metrics().filter(({ name }) => name === 'bytes-consumed-total') ?? []
    assert.ok(Math.max(...fetched.map(({ value }) => value)) > 1.1 * RECORDS * VALUE.length)
  },
)

hosted(
  'caches and stores stay within the budget, also in a restore',
  async ({ cluster, memory, start, fill }) => {
    await fill('in')
    const most = { caches: 0, buffers: 0 }
    const lengths: number[] = []
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .groupByKey()
        .reduce((all, value) => all + value, { store: 'all' })
        .toStream()
        .foreach((_key, value) => {
          lengths.push(value?.length ?? 0)
          most.caches = Math.max(most.caches, memory.storeBytes().caches)
          most.buffers = Math.max(most.buffers, memory.storeBytes().write_buffers)
        }),
    )
    const startAll = (stateDir: string) =>
      Promise.all(
        ['a', 'b', 'c'].map((applicationId) =>
          start(topology, { ...EXACTLY_ONCE, applicationId, stateDir }),
        ),
      )
    const first = await startAll('/first')
    await cluster.until('all rows', () => lengths.length === 3 * RECORDS)
    await cluster.until('empty caches', () => memory.busy.size === 0)
    for (const streams of first) await streams.close()
    assert.equal(sumOf(Object.values(memory.storeBytes()), Number), 0)

    await startAll('/second')
    lengths.length = 0
    await cluster.send('in', ...Array.from({ length: RECORDS }, (_, key) => `${key}=!`))
    await cluster.until('all changes', () => lengths.length === 3 * RECORDS)
    assert.deepEqual(new Set(lengths), new Set([VALUE.length + 1]))
    assert.ok(most.caches > 0 && most.caches < 2 * memory.maxCacheBytes, `${most.caches}`)
    assert.ok(most.buffers > 0 && most.buffers <= MIB / 2, `${most.buffers}`)
  },
)

hosted(
  'applications with large results write them one after another',
  async ({ cluster, memory, start }) => {
    await cluster.createTopics(1, 'in', 'out')
    const excess: number[] = []
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .peek(() => void excess.push(memory.excessOutputBytes))
        .flatMapValues(() => Array<string>(100).fill(VALUE))
        .to('out'),
    )
    await Promise.all([start(topology), start(topology), start(topology)])
    await cluster.sleep(1000)
    await cluster.send('in', 'a=1')
    while (excess.length === 0) await cluster.sleep(0.05)
    assert.ok(memory.excessOutputBytes > 500_000)
    await cluster.read('out', 300)
    assert.deepEqual(excess, [0, 0, 0])
  },
)
