import assert from 'node:assert/strict'

import { readTopic } from '../scenarios/topics.ts'
import { buildTopology, simulated } from './simulated.ts'

simulated('a stream finds the rows that a cache before its table still holds', async (cluster) => {
  await cluster.createTopics(2, 'names', 'cities')
  const topology = buildTopology((builder) => {
    const users = builder
      .table('names')
      .join(builder.table('cities'), (name, city) => `${name} in ${city}`, { store: 'users' })
    builder
      .stream('in')
      .leftJoin(users, (_click, user) => user ?? 'unknown')
      .to('out')
  })
  // A wrapper must not hide that the join looks a table up.
  topology.wrapProcessors((processor) => processor)
  const inputs = [
    ['names', 'Ada'],
    ['cities', 'Rome'],
    ['in', 'click'],
    ['cities', 'Oslo'],
    ['in', 'click'],
  ] as const
  await cluster.producer.sendAll(
    inputs.map(([topic, value], index) => ({ topic, key: 'k', value, timestampMs: index + 1 })),
  )
  await using _ = await cluster.start(topology, { commitIntervalMs: 30_000 })
  await cluster.sleep(5000)
  const found = (await readTopic(cluster.kafka, 'out')).map(({ value }) => value)
  assert.deepEqual(found, ['Ada in Rome', 'Ada in Oslo'])
})
