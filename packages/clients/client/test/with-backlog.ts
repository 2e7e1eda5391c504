import assert from 'node:assert/strict'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import type { SimNode } from '@samsa/sim'
import { ClientCluster } from '../scenarios/client-cluster.ts'
import type {
  Consumer,
  ConsumerConfig,
  ConsumerRecord,
  Kafka,
  ProducerConfig,
} from '../src/index.ts'

export const BUDGET = 400_000
export const PARTITIONS = 20
export const RECORDS = 300
export const VALUE_BYTES = 1000

type Handle = (record: ConsumerRecord) => unknown

const ways = {
  async poll(consumer, handle, signal) {
    for (;;) for (const record of await consumer.poll({ signal })) await handle(record)
  },
  async records(consumer, handle, signal) {
    for await (const record of consumer.records({ signal })) await handle(record)
  },
  async batches(consumer, handle, signal) {
    for await (const batch of consumer.batches({ signal }))
      for (const record of batch) await handle(record)
  },
  eachRecord: (consumer, eachRecord, signal) => consumer.run({ eachRecord, signal }).finished,
  byKey: (consumer, eachRecord, signal) =>
    consumer.run({ eachRecord, signal, orderedBy: 'key', concurrency: 3 }).finished,
  eachBatch: (consumer, handle, signal) =>
    consumer.run({
      signal,
      async eachBatch(batch) {
        for (const record of batch) await handle(record)
      },
    }).finished,
} satisfies Record<
  string,
  (consumer: Consumer, handle: Handle, signal: AbortSignal) => Promise<void>
>
type Way = keyof typeof ways
export const WAYS = Object.keys(ways) as Way[]

interface Job extends Pick<World, 'clock' | 'random'> {
  readonly machines: readonly SimNode[]
  readonly kafka: Kafka
  readonly consumer: Consumer
  readonly read: (way: Way, handle: Handle) => void
  readonly until: (isDone: () => boolean, withinMs: number) => Promise<void>
}

/** The consumer has a backlog in the topic `old`, and nothing in `live`. */
export async function withBacklog(
  setup: {
    producer?: ProducerConfig
    consumer?: ConsumerConfig
    seed?: number
    partitions?: number
    brokers?: number
  },
  job: (job: Job) => Promise<void>,
): Promise<void> {
  const { seed = 1, partitions = PARTITIONS, brokers = 1 } = setup
  const cluster = new ClientCluster(seed)
  await cluster.ready()
  const machines = [cluster.broker]
  for (let id = 2; id <= brokers; id++) machines.push(await cluster.addBroker(id))
  await cluster.client(async (make, { clock, random }) => {
    const kafka = make()
    await kafka.admin().createTopics([
      { name: 'old', partitions, replicationFactor: brokers },
      { name: 'live', partitions: 1 },
    ])
    const producer = kafka.producer({ batchSize: 30_000, ...setup.producer })
    const value = Buffer.alloc(VALUE_BYTES)
    for (let partition = 0; partition < partitions; partition++)
      await producer.sendBatch(
        'old',
        Array.from({ length: RECORDS }, (_, n) => ({ partition, key: `${n % 10}`, value })),
      )
    const consumer = kafka.consumer({
      groupId: 'g',
      autoOffsetReset: 'earliest',
      prefetchMaxBytes: BUDGET,
      ...setup.consumer,
    })
    consumer.subscribe(['old', 'live'])
    const end = new AbortController()
    await job({
      machines,
      kafka,
      consumer,
      clock,
      random,
      read: (way, handle) =>
        void ways[way](consumer, handle, end.signal).catch((error: unknown) =>
          assert.equal(error, end.signal.reason),
        ),
      async until(isDone, withinMs) {
        for (let waitedMs = 0; !isDone(); waitedMs += 50) {
          assert.ok(waitedMs < withinMs, `not within ${withinMs} ms: ${String(isDone)}`)
          await sleep(clock, 50)
        }
      },
    })
    end.abort()
    await kafka.close()
  })
}
