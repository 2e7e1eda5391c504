// The suite `streams-evolution` runs this file.
import assert from 'node:assert/strict'

import { partitionForKey } from '@samsa/client'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { QueryableStores, Serdes, StreamsBuilder } from '../src/index.ts'
import { itemSchema, SimulatedRegistry } from './simulated-registry.ts'
import { buildTopology, counting, simulated } from './simulated.ts'

const [v1, v2] = [itemSchema('1'), itemSchema('2')]
const withRegion = itemSchema('3', { name: 'region', type: 'string', default: 'eu' })

async function recreate(
  cluster: SimulatedStreams,
  topic: string,
  partitions: number,
): Promise<void> {
  ;(await cluster.admin.deleteTopics([topic])).all()
  await cluster.sleep(500)
  await cluster.createTopics(partitions, topic)
}

simulated('a key keeps its count with a new field, but not without an old one', async (cluster) => {
  const registry = new SimulatedRegistry(cluster)
  await registry.client.subjects()
  const topology = (schema: typeof v1, toKey: (region: string) => { id: string }) =>
    buildTopology((builder) =>
      builder
        .stream('in')
        .groupBy((_key, region) => toKey(region), { key: registry.serde(schema), name: 'keys' })
        .count({ store: 'counts', caching: false })
        .toStream(({ id }) => id)
        .mapValues(String)
        .to('out'),
    )
  await cluster.send('in', 'k=eu')
  const first = await cluster.start(topology(v1, () => ({ id: 'a' })))
  await cluster.read('out', 1)
  await first.close()
  await cluster.send('in', 'k=eu', 'k=us')
  const second = await cluster.start(topology(withRegion, (region) => ({ id: 'a', region })))
  assert.deepEqual((await cluster.read('out', 3)).sort(), ['a=1', 'a=1', 'a=2'])
  await second.close()
  await assert.rejects(
    cluster.start(topology(v2, () => ({ id: 'a' }))),
    /Store counts would lose rows.*the key .* is stored as.*reset the application/,
  )
})

simulated(
  'tables and their queries register nothing under the subjects of inputs',
  async (cluster) => {
    const registry = new SimulatedRegistry(cluster)
    const item = { id: 'a' }
    const [key, value] = [
      await registry.bytes(withRegion, 'in', true, item),
      await registry.bytes(withRegion, 'in', false, item),
    ]
    const sent = await cluster.producer.send({ topic: 'in', key, value })
    const builder = new StreamsBuilder()
    builder.table('in', { key: registry.serde(v1), value: registry.serde(v1), store: 'items' })
    const topology = builder.build({ topologyOptimization: 'all' })
    const streams = await cluster.start(topology, { applicationServer: 'tester:1' })
    const found = await streams.lookUp(
      QueryableStores.keyValue<typeof item, typeof item>('items').key(item),
      { positionBound: [sent] },
    )
    assert.equal(found?.id, 'a')
    for (const subject of ['in-key', 'in-value'])
      assert.deepEqual(await registry.client.versions(subject), [1])
  },
)

simulated('a checkpoint of an earlier changelog is discarded', async (cluster) => {
  await cluster.send('in', 'a=x')
  const first = await cluster.start(counting())
  await cluster.read('out', 1)
  await first.close()
  await recreate(cluster, 'app-counts-changelog', 2)
  await cluster.producer.send({
    topic: 'app-counts-changelog',
    key: 'a',
    value: Buffer.of(0, 0, 0, 0, 0, 0, 0, 41),
  })
  await cluster.send('in', 'a=x')
  await cluster.start(counting())
  assert.deepEqual(await cluster.read('out', 2), ['a=1', 'a=42'])
  assert.match(cluster.log.join(), /app-counts-changelog of store counts was deleted and created/)
})

simulated('state of an earlier input topic is reported', async (cluster) => {
  await cluster.send('in', 'a=x')
  const first = await cluster.start(counting())
  await cluster.read('out', 1)
  await first.close()
  await recreate(cluster, 'in', 2)
  await cluster.start(counting())
  assert.match(cluster.log.join(), /has state but no committed offset for in-/)
})

simulated('an instance fails if the topic of its global table is replaced', async (cluster) => {
  const streams = await cluster.start(
    buildTopology((builder) => builder.globalTable('out', { store: 'rows' })),
  )
  const stopped = assert.rejects(streams.stopped(), /topic out of a global store was deleted/)
  await recreate(cluster, 'out', 1)
  await stopped
})

simulated(
  'another hash is a warning, and an error in a join with a repartition',
  async (cluster) => {
    const partition = 1 - partitionForKey(Buffer.from('a'), 2)
    await cluster.producer.send({ topic: 'in', partition, key: 'a', value: 'x' })
    const counter = await cluster.start(counting())
    assert.deepEqual(await cluster.read('out', 1), ['a=1'])
    assert.match(cluster.log.join(), /The key 'a' at offset 0 of in-\d belongs to partition/)
    await counter.close()

    await cluster.createTopics(2, 'clicks')
    const join = buildTopology((builder) =>
      builder
        .stream('clicks')
        .selectKey((_key, value) => value)
        .join(builder.table('in'), (_click, row) => row)
        .to('out'),
    )
    const streams = await cluster.start(join, { applicationId: 'join' })
    await assert.rejects(streams.stopped(), /The key 'a' at offset 0 .* never meet/)
  },
)

simulated(
  'the partitioner that a foreign-key join declares is checked, not murmur2',
  async (cluster) => {
    const partition = 1 - partitionForKey(Buffer.from('a'), 2)
    await cluster.createTopics(2, 'orders')
    await cluster.producer.send({ topic: 'in', partition, key: 'a', value: 'x' })
    await cluster.send('orders', 'o=a')
    const join = (declared: number) =>
      buildTopology((builder) =>
        builder
          .table('orders')
          .join(builder.table('in'), String, (_order, row) => row, {
            otherPartitioner: () => declared,
          })
          .toStream()
          .to('out'),
      )
    await cluster.start(join(partition))
    assert.deepEqual(await cluster.read('out', 1), ['o=x'])
    assert.doesNotMatch(cluster.log.join(), /murmur2/)

    const streams = await cluster.start(join(1 - partition), { applicationId: 'wrong' })
    await assert.rejects(streams.stopped(), /The key 'a' at offset 0 .* never meet/)
  },
)

simulated('an input whose keys get another schema id stops the application', async (cluster) => {
  const registry = new SimulatedRegistry(cluster)
  const run = async (schema: typeof v1) => {
    const key = await registry.bytes(schema, 'in', true, { id: 'a' })
    await cluster.producer.send({ topic: 'in', key, value: 'x' })
    return await cluster.start(
      buildTopology((builder) =>
        builder
          .table('in', { key: registry.serde(v1), store: 'rows', caching: false })
          .toStream(({ id }) => id)
          .to('out'),
      ),
    )
  }
  const first = await run(v1)
  await cluster.read('out', 1)
  await first.close()
  await assert.rejects(
    (await run(v2)).stopped(),
    /has schema 2, but other keys of in have schema 1/,
  )
})

simulated(
  "a producer's key with a new field finds its row if that has its default",
  async (cluster) => {
    const registry = new SimulatedRegistry(cluster)
    await cluster.createTopics(1, 'single')
    for (const [schema, item] of [
      [v1, { id: 'a' }],
      [withRegion, { id: 'a', region: 'eu' }],
      [withRegion, { id: 'a', region: 'us' }],
    ] as const)
      await cluster.producer.send({
        topic: 'single',
        key: await registry.bytes(schema, 'single', true, item),
        value: 'x',
      })
    await cluster.start(
      buildTopology((builder) =>
        builder
          .stream('single', { key: registry.serde(v1) })
          .groupByKey()
          .count({ store: 'counts', caching: false })
          .toStream(({ id }) => id)
          .mapValues(String)
          .to('out'),
      ),
    )
    assert.deepEqual(await cluster.read('out', 3), ['a=1', 'a=2', 'a=1'])
  },
)

simulated('a table with the rows of an earlier input topic stops', async (cluster) => {
  const topology = () =>
    buildTopology((builder) =>
      builder.table('in', { store: 'rows', caching: false }).toStream().to('out'),
    )
  await cluster.send('in', 'a=x')
  const first = await cluster.start(topology())
  await cluster.read('out', 1)
  await first.close()
  await recreate(cluster, 'in', 2)
  await assert.rejects(cluster.start(topology()), /store rows has the rows of the old one.*cleanUp/)
  const kept = cluster.instance(topology())
  kept.cleanUp()
  await kept.start()
  assert.equal(kept.store(QueryableStores.keyValue('rows')).get('a'), 'x')
})

simulated('keys in the order of another program are reported, and found', async (cluster) => {
  const keys = ['a', 'b', 'c', 'd', 'e', 'f'].map((user) => ({ user, shop: 'north' }))
  for (const key of keys)
    await cluster.producer.send({ topic: 'in', key: JSON.stringify(key), value: 'x' })
  const topology = buildTopology((builder) =>
    builder
      .table('in', { key: Serdes.json<{ user: string }>(), store: 'rows', caching: false })
      .toStream(({ user }) => user)
      .to('out'),
  )
  const streams = await cluster.start(topology, { applicationServer: 'tester:1' })
  await cluster.read('out', keys.length)
  const rows = QueryableStores.keyValue<object, string>('rows')
  for (const key of keys) assert.equal(await streams.lookUp(rows.key(key)), 'x')
  assert.match(cluster.log.join(), /its serde writes \{"shop".*canonicalKeys/)
})
