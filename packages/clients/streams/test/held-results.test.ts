// An outer join emits a record without a partner after newer ones.
import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { QueryableStores, Serdes } from '../src/index.ts'
import type { StreamsBuilder } from '../src/index.ts'
import { buildTopology, simulated } from './simulated.ts'

const ALL = { watermarks: 'all' } as const

const orders = (builder: StreamsBuilder) =>
  builder
    .stream('orders')
    .leftJoin(builder.stream('payments'), (order) => order, { timeDifferenceMs: 200_000 })

/** The records are written as `topic key=value second`. */
async function write(cluster: SimulatedStreams, ...records: string[]): Promise<void> {
  for (const record of records) {
    const [topic = '', key, value, second] = record.split(/[ =]/)
    const timestampMs = Date.UTC(2025, 11, 31) + 1000 * Number(second)
    await cluster.producer.send({ topic, key, value, timestampMs })
  }
}

for (const stateDir of ['/state', '/empty'])
  simulated(
    `a later window waits for the record, across a restart in ${stateDir}`,
    async (cluster) => {
      await cluster.createTopics(1, 'orders', 'payments')
      const topology = buildTopology((builder) =>
        orders(builder)
          .groupBy(() => 'all')
          .windowedBy({ sizeMs: 1000 })
          .reduce((one, other) => one + other, { store: 'windows', caching: false })
          .toStream(({ key }) => key)
          .to('out'),
      )
      await write(cluster, 'orders a=x 0', 'orders b=y 0', 'payments b=- 0')
      await write(cluster, 'orders c=z 190', 'payments c=- 190')
      const first = await cluster.start(topology, ALL)
      assert.deepEqual(await cluster.read('out', 2), ['all=y', 'all=z'])
      await first.close()

      const second = await cluster.start(topology, { ...ALL, stateDir })
      const windows = () =>
        second
          .store(QueryableStores.window('windows'))
          .all()
          .map(({ value }) => value)
          .toArray()
          .join()
      assert.equal(windows(), 'y,z')
      await write(cluster, 'orders d=- 900', 'payments e=- 900')
      assert.equal((await cluster.read('out', 3))[2], 'all=yx')
      await cluster.until('the old window to expire', () => windows() === 'z' || windows())
    },
  )

simulated('with a history, the record finds the row of its own time', async (cluster) => {
  await cluster.createTopics(1, 'orders', 'payments', 'prices')
  const topology = buildTopology((builder) => {
    const prices = builder.table('prices', { caching: false })
    orders(builder)
      .leftJoin(prices, (_order, price) => price ?? 'none', { history: Serdes.string })
      .to('out')
  })
  await write(cluster, 'prices a=1 1', 'prices a=2 3', 'prices a=3 3', 'prices a=4 5')
  await write(cluster, ...[0, 2, 3, 6, 900].map((second) => `orders a=- ${second}`))
  await cluster.start(topology, ALL)
  assert.deepEqual(await cluster.read('out', 4), ['a=none', 'a=1', 'a=3', 'a=4'])
})
