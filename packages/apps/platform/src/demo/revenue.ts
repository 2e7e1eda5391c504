import { streamSerdes } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'
import { Serdes, StreamsBuilder } from '@samsa/streams'
import type { Topology } from '@samsa/streams'
import { TOPICS } from './topics.ts'

/** Joins orders with their payments, and sums the revenue of each item. */
export function revenueTopology(registry: SchemaRegistryClient): Topology {
  const builder = new StreamsBuilder()
  const serdes = streamSerdes(registry, TOPICS)
  const payments = builder.stream('shop.payments', serdes['shop.payments'])
  const sale = Serdes.json<{ item: string; cents: number }>()
  builder
    .stream('shop.orders', serdes['shop.orders'])
    .join(payments, ({ item }, { cents }) => ({ item, cents }), {
      timeDifferenceMs: 300_000,
      graceMs: 60_000,
      store: 'paid',
    })
    .groupBy((_orderId, { item }) => item, { name: 'by-item', value: sale })
    .reduce((sum, { item, cents }) => ({ item, cents: sum.cents + cents }), { store: 'revenue' })
    .toStream()
    .to('shop.revenue')
  return builder.build()
}
