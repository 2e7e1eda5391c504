// Source topics get partitions, or are deleted.
import assert from 'node:assert/strict'

import { buildTopology, EXACTLY_ONCE, simulated } from './simulated.ts'

simulated('latest skips nothing in a partition that is added between runs', async (cluster) => {
  const copying = buildTopology((builder) => builder.stream('in').to('out'))
  const run = async (): Promise<void> => {
    await using _ = await cluster.start(copying, { 'auto.offset.reset': 'latest' })
    await cluster.sleep(2000)
  }
  await cluster.send('in', 'a=old', 'd=old')
  await run()
  for (const partition of [2, 3]) {
    await cluster.admin.createPartitions({ in: { total: partition + 1 } })
    await cluster.sleep(200)
    await cluster.producer.send({ topic: 'in', partition, key: 'k', value: `${partition}` })
    await run()
  }
  assert.deepEqual(await cluster.read('out', 0), ['k=2', 'k=3'])
})

simulated('exactly once, the other topics of a pattern go on after a deletion', async (cluster) => {
  await cluster.createTopics(1, 'p1', 'p2')
  const topology = buildTopology((builder) => builder.stream(/p\d/).to('out'))
  await using _ = await cluster.start(topology, EXACTLY_ONCE)
  await cluster.admin.deleteTopics(['p2'])
  await cluster.send('p1', 'a=once')
  await cluster.sleep(15_000)
  assert.deepEqual(await cluster.read('out', 0), ['a=once'])
})
