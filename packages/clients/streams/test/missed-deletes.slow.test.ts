import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { readTopic } from '../scenarios/topics.ts'
import { QueryableStores, StreamsBuilder } from '../src/index.ts'
import type { KafkaStreams, StreamsConfig, Topology } from '../src/index.ts'
import { EXACTLY_ONCE, runningTasks, simulated } from './simulated.ts'

const RETENTION_MS = 60_000
const COMPACTED = {
  'cleanup.policy': 'compact',
  'delete.retention.ms': String(RETENTION_MS),
  'segment.ms': '1000',
  'min.cleanable.dirty.ratio': '0',
}
/** Idle threads cost little simulated work with these. */
const CALM = { topic: COMPACTED, pollMs: 2000, commitIntervalMs: 2000 }

interface Variant {
  readonly changelog: string
  readonly config?: StreamsConfig
  topology(): Topology
}

function table(topologyOptimization: 'all' | 'none'): Topology {
  const builder = new StreamsBuilder()
  builder.table('prices', { store: 'prices' })
  return builder.build({ topologyOptimization })
}

const OWN: Variant = { changelog: 'app-prices-changelog', topology: () => table('none') }
const SOURCE: Variant = { changelog: 'prices', topology: () => table('all') }
const GLOBAL: Variant = {
  changelog: 'prices',
  topology() {
    const builder = new StreamsBuilder()
    builder.globalTable('prices', { store: 'prices' })
    return builder.build()
  },
}
const VARIANTS: Record<string, Variant> = {
  'a store': OWN,
  'an exactly-once store': { ...OWN, config: EXACTLY_ONCE },
  'a table that is restored from its input': SOURCE,
  'a global table': GLOBAL,
}

async function createPrices(
  cluster: SimulatedStreams,
  configs: Record<string, string> = COMPACTED,
): Promise<void> {
  ;(await cluster.admin.createTopics([{ name: 'prices', partitions: 1, configs }])).all()
  await cluster.send('prices', 'tea=1', 'jam=2')
}

async function start(
  cluster: SimulatedStreams,
  variant: Variant,
  stateDir = '/state',
): Promise<KafkaStreams> {
  const streams = await cluster.start(variant.topology(), { ...CALM, ...variant.config, stateDir })
  await cluster.until('the task', () => variant === GLOBAL || runningTasks(streams) === 1)
  await cluster.sleep(3000)
  return streams
}

/** Another instance deletes `tea` and changes `jam`. */
async function deleteElsewhere(cluster: SimulatedStreams, variant: Variant): Promise<void> {
  const other = await start(cluster, variant, '/other')
  await cluster.producer.send({ topic: 'prices', key: 'tea', value: null })
  await cluster.sleep(3000)
  await cluster.send('prices', 'jam=3')
  await cluster.sleep(3000)
  await other.close()
}

/** The cleaner only returns to a tombstone when there are new records. */
async function awaitCompaction(cluster: SimulatedStreams, topic: string): Promise<void> {
  await cluster.sleep(RETENTION_MS)
  await cluster.until('the compaction', async () => {
    await cluster.send(topic, 'oil=1')
    return (await readTopic(cluster.kafka, topic)).every(({ key }) => String(key) !== 'tea')
  })
}

function prices(streams: KafkaStreams): unknown[] {
  const store = streams.store(QueryableStores.keyValue('prices'))
  return ['tea', 'jam'].map((key) => store.get(key) ?? null)
}

function wasDiscarded({ log }: SimulatedStreams): boolean {
  return log.some((line) => line.includes('restored from the beginning'))
}

for (const [name, variant] of Object.entries(VARIANTS)) {
  simulated(`${name} does not bring back a row whose tombstone is gone`, async (cluster) => {
    await createPrices(cluster)
    await (await start(cluster, variant)).close()
    await deleteElsewhere(cluster, variant)
    await awaitCompaction(cluster, variant.changelog)
    assert.deepEqual(prices(await start(cluster, variant)), [null, '3'])
  })

  simulated(`${name} is kept after an idle time and a quick restart`, async (cluster) => {
    await createPrices(cluster)
    const first = await start(cluster, variant)
    await cluster.sleep(RETENTION_MS + 5000)
    await first.close()
    await deleteElsewhere(cluster, variant)
    assert.deepEqual(prices(await start(cluster, variant)), [null, '3'])
    assert.ok(!wasDiscarded(cluster))
  })

  simulated(`${name} is kept after a long stop in which nothing was written`, async (cluster) => {
    await createPrices(cluster)
    await (await start(cluster, variant)).close()
    await cluster.sleep(2 * RETENTION_MS)
    assert.deepEqual(prices(await start(cluster, variant)), ['1', '2'])
    assert.ok(!cluster.log.some((line) => line.includes('delete.retention.ms')))
  })
}

simulated('an old store is kept if its topic is not compacted', async (cluster) => {
  await createPrices(cluster, { ...COMPACTED, 'cleanup.policy': 'delete' })
  await (await start(cluster, GLOBAL)).close()
  await cluster.send('prices', 'jam=3')
  await cluster.sleep(2 * RETENTION_MS)
  assert.deepEqual(prices(await start(cluster, GLOBAL)), ['1', '3'])
  assert.ok(!wasDiscarded(cluster))
})

simulated('a store without a changelog outlives an old store of its task', async (cluster) => {
  const variant: Variant = {
    ...OWN,
    topology() {
      const builder = new StreamsBuilder()
      builder
        .table('prices', { store: 'prices' })
        .mapValues((price) => price, { store: 'local', logging: false })
      return builder.build()
    },
  }
  await createPrices(cluster)
  await (await start(cluster, variant)).close()
  await deleteElsewhere(cluster, variant)
  await cluster.sleep(RETENTION_MS)
  const streams = await start(cluster, variant)
  assert.ok(wasDiscarded(cluster))
  assert.equal(streams.store(QueryableStores.keyValue('local')).get('jam'), '2')
})

simulated('a table that is at its commit is kept, with a warning', async (cluster) => {
  await createPrices(cluster)
  await (await start(cluster, SOURCE)).close()
  await cluster.send('prices', 'jam=3')
  await cluster.sleep(2 * RETENTION_MS)
  await start(cluster, SOURCE)
  assert.ok(cluster.log.some((line) => line.includes('Store prices may keep deleted rows')))
  assert.ok(!wasDiscarded(cluster))
})
