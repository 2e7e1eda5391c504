import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { QueryableStores, StreamsBuilder } from '../src/index.ts'
import type { KafkaStreams, RestoreEvent, Topology } from '../src/index.ts'
import { EXACTLY_ONCE, buildTopology, counting, runningTasks, simulated } from './simulated.ts'

/** The input topic of a table is also its changelog. */
function optimized(define: (builder: StreamsBuilder) => unknown): Topology {
  const builder = new StreamsBuilder()
  define(builder)
  return builder.build({ topologyOptimization: 'all' })
}

/** Each update of the table subtracts the old value, so the output shows what the store had. */
const total = () =>
  optimized((builder) =>
    builder
      .table('prices', { store: 'prices', caching: false })
      .groupBy((_key, value) => ['total', value])
      .reduce(
        (sum, value) => String(Number(sum) + Number(value)),
        (sum, value) => String(Number(sum) - Number(value)),
        { caching: false },
      )
      .toStream()
      .to('out'),
  )

async function commit(cluster: SimulatedStreams, topic: string, offset: number): Promise<void> {
  const offsets = [{ topic, partition: 0, offset }]
  ;(await cluster.admin.alterConsumerGroupOffsets('app', offsets)).all()
}

/** As retention does after a quiet time. */
async function emptyChangelog(cluster: SimulatedStreams): Promise<void> {
  const topic = 'app-counts-changelog'
  const configs = [{ name: 'cleanup.policy', value: 'compact,delete', operation: 'SET' }] as const
  ;(await cluster.admin.incrementalAlterConfigs([{ type: 'TOPIC', name: topic, configs }])).all()
  const everything = [0, 1].map((partition) => ({ topic, partition, beforeOffset: -1 }))
  ;(await cluster.admin.deleteRecords(everything)).all()
}

function watch(streams: KafkaStreams, store: string): RestoreEvent[] {
  const events: RestoreEvent[] = []
  const note = (event: RestoreEvent): void => void (event.store === store && events.push(event))
  streams.setGlobalStateRestoreListener(note)
  streams.setStandbyUpdateListener(note)
  return events
}

simulated(
  'an input topic is restored up to the commit, and processed from there',
  async (cluster) => {
    await cluster.createTopics(1, 'prices')
    await (await cluster.start(total())).close()
    // One batch, so that the fetch reaches beyond the commit.
    await cluster.send('prices', 'tea=1', 'tea=3', 'tea=10', 'jam=100')
    await commit(cluster, 'prices', 2)
    const streams = cluster.instance(total(), { stateDir: '/empty' })
    const events = watch(streams, 'prices')
    await streams.start()
    await cluster.until('the restoration', () => events.at(-1)?.type === 'end')
    assert.partialDeepStrictEqual(events.at(-1), { offset: 2, restored: 2 })
    const totals = await cluster.read('out', 2)
    assert.deepEqual(totals.slice(-2), ['total=10', 'total=110'])
    assert.ok(!totals.includes('total=0'))
  },
)

simulated('a store that is ahead of the commit is restored again', async (cluster) => {
  await cluster.createTopics(1, 'prices')
  await cluster.send('prices', 'tea=1', 'tea=3', 'tea=10')
  const first = await cluster.start(total())
  await cluster.read('out', 3)
  await first.close()
  await cluster.sleep(7000)
  await commit(cluster, 'prices', 2)
  await cluster.start(total())
  assert.equal((await cluster.read('out', 4)).at(-1), 'total=17')
})

simulated('a standby follows an input topic only as far as it is committed', async (cluster) => {
  await cluster.createTopics(1, 'prices')
  const table = () => optimized((builder) => builder.table('prices', { store: 'prices' }))
  const config = { numStandbyReplicas: 1 }
  const active = await cluster.start(table(), config)
  await cluster.until('the task', () => runningTasks(active) === 1)
  const standby = cluster.instance(table(), { ...config, stateDir: '/standby' })
  const events = watch(standby, 'prices')
  await standby.start()
  await cluster.send('prices', 'tea=1', 'tea=2')
  await cluster.until('the standby', () => events.at(-1)?.offset === 2)
  active.pause()
  await cluster.sleep(1000)
  await cluster.send('prices', 'tea=3')
  await cluster.sleep(5000)
  assert.partialDeepStrictEqual(events.at(-1), { role: 'standby', offset: 2 })
  active.resume()
  await cluster.until('the next commit', () => events.at(-1)?.offset === 3)
})

simulated('a changelog is restored to its end, without aborted records', async (cluster) => {
  const first = await cluster.start(counting(), EXACTLY_ONCE)
  await cluster.send('in', 'a=x', 'a=x')
  await cluster.read('out', 2)
  await first.close()
  const zombie = cluster.kafka.producer({ transactionalId: 'zombie' })
  await zombie.initTransactions()
  zombie.beginTransaction()
  await zombie.send({ topic: 'app-counts-changelog', key: 'a', value: Buffer.alloc(8, 1) })
  await zombie.abortTransaction()
  await cluster.send('in', 'a=x')
  await cluster.start(counting(), { ...EXACTLY_ONCE, stateDir: '/empty' })
  assert.deepEqual(await cluster.read('out', 3), ['a=1', 'a=2', 'a=3'])
})

simulated('a store is kept if its changelog has only lost the last marker', async (cluster) => {
  const first = await cluster.start(counting(), EXACTLY_ONCE)
  await cluster.send('in', 'a=', 'a=')
  await cluster.read('out', 2)
  await first.close()
  await emptyChangelog(cluster)
  await cluster.start(counting(), EXACTLY_ONCE)
  await cluster.send('in', 'a=')
  assert.equal((await cluster.read('out', 3)).at(-1), 'a=3')
})

simulated('a standby of a table whose input has expired counts as caught up', async (cluster) => {
  const table = () => optimized((builder) => builder.table('in', { store: 'prices' }))
  const config = { acceptableRecoveryLag: 0 }
  await cluster.send('in', 'a=1', 'd=1')
  const first = await cluster.start(table(), config)
  await cluster.sleep(1000)
  const everything = [0, 1].map((partition) => ({ topic: 'in', partition, beforeOffset: -1 }))
  ;(await cluster.admin.deleteRecords(everything)).all()
  const second = await cluster.start(table(), { ...config, stateDir: '/second' })
  await cluster.until('the move', () => runningTasks(first) === 1 && runningTasks(second) === 1)
})

simulated('a store that is restored from an emptied changelog is at its end', async (cluster) => {
  const first = await cluster.start(counting())
  await cluster.send('in', 'a=', 'd=')
  await cluster.read('out', 2)
  await first.close()
  await emptyChangelog(cluster)
  const second = await cluster.start(counting(), { stateDir: '/empty' })
  const tasks = second.metadataForLocalThreads().flatMap((thread) => thread.activeTasks)
  assert.deepEqual(
    tasks.flatMap((task) => task.stores.map(({ offset }) => offset)),
    [1, 1],
  )
})

simulated('state.cleanup.dir.max.age.ms also applies to global stores', async (cluster) => {
  const topology = () =>
    buildTopology((builder) => {
      builder.globalTable('out', { store: 'prices' })
      builder.stream('in').foreach(() => {})
    })
  await cluster.send('out', 'tea=1')
  await (await cluster.start(topology())).close()
  await cluster.sleep(20_000)
  const streams = cluster.instance(topology(), { stateCleanupDirMaxAgeMs: 10_000 })
  const events = watch(streams, 'prices')
  await streams.start()
  assert.partialDeepStrictEqual(events.at(-1), { type: 'end', startOffset: 0, restored: 1 })
})

simulated(
  'an open transaction in the topic of a global store does not delay the start',
  async (cluster) => {
    const producer = cluster.kafka.producer({ transactionalId: 'slow' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'out', key: 'tea', value: '1' })
    const topology = buildTopology((builder) => builder.globalTable('out', { store: 'prices' }))
    const streams = await cluster.start(topology, EXACTLY_ONCE)
    await producer.commitTransaction()
    const prices = streams.store(QueryableStores.keyValue('prices'))
    await cluster.until('the row', () => prices.get('tea') === '1')
  },
)

const timestampExtractor = ({ value }: { value: unknown }): number => Number(value)

simulated('a table that is restored from its input has the extracted times', async (cluster) => {
  await cluster.createTopics(1, 'prices')
  const table = () =>
    optimized((builder) =>
      builder.table('prices', { store: 'prices', historyRetentionMs: 100, timestampExtractor }),
    )
  await cluster.send('prices', 'tea=20', 'tea=10')
  const first = await cluster.start(table())
  await cluster.sleep(1000)
  await first.close()
  const second = await cluster.start(table(), { stateDir: '/empty' })
  const latest = second.store(QueryableStores.versioned('prices')).get('tea')
  assert.partialDeepStrictEqual(latest, { value: '20', timestamp: 20 })
})

simulated('a global table has the extracted times', async (cluster) => {
  await cluster.send('out', 'tea=20')
  const streams = await cluster.start(
    buildTopology((builder) => builder.globalTable('out', { store: 'prices', timestampExtractor })),
  )
  const prices = streams.store(QueryableStores.timestampedKeyValue('prices'))
  assert.partialDeepStrictEqual(prices.get('tea'), { value: '20', timestamp: 20 })
  await cluster.send('out', 'jam=30')
  await cluster.sleep(1000)
  assert.partialDeepStrictEqual(prices.get('jam'), { value: '30', timestamp: 30 })
})
