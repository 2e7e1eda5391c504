// The column "connect and close", in a child process.
import assert from 'node:assert/strict'
import { stat } from 'node:fs/promises'
import { Kafka } from '@samsa/client'
import type { Producer } from '@samsa/client'
import { Kafka as KafkaJs } from '@samsa/kafkajs'
import { KafkaApplication } from '@samsa/listeners'
import { clientConfig, kafkaJsConfig } from '../connection.ts'
import type { Connection } from '../connection.ts'
import { producers } from '../producers.ts'
import type { ConsumerName, ProducerName } from '../table.ts'
import { blockFor, numberIn } from '../values.ts'
import { startConsuming } from './consumption.ts'
import { measureUsage, MIB } from './usage.ts'

/** Cycles mostly wait, so several lanes run them at a time, each with its own topic and group. */
interface Lane extends Connection {
  readonly topic: string
  readonly handle: (value: unknown) => Promise<void>
  /** Writes a record, and resolves when `handle` has got it. */
  readonly deliver: () => Promise<void>
}

type Cycle = () => Promise<void>

/** Nothing listens on this port. */
const NO_BROKER = '127.0.0.1:1'
const WARM_UP_ROUNDS = 2
/** For each lane, the objects that come and go without piling up. */
const SPARE_OBJECTS: Record<string, number> = {
  // The test's own `fetch` has pools and timers.
  gateway: 50,
  // These may still refer to their last connection.
  'the same clients of @samsa/kafkajs': 250,
  'the same listener': 250,
}
const MAX_COUNTS = 5
/** Compiled code grows by less than this. */
const MAX_GROWTH_BYTES = 6 * MIB

/** The rows of the table create everything anew. Here something outlives the cycles. */
export const REUSING: Record<string, (lane: Lane, owned: AsyncDisposableStack) => Cycle> = {
  'one Kafka and one AbortSignal'(lane) {
    const { topic } = lane
    const kafka = new Kafka(clientConfig(lane))
    const { signal } = new AbortController()
    return async () => {
      await using admin = kafka.admin()
      await admin.listTopics({ signal })
      await using producer = kafka.producer({ compressionType: 'gzip' })
      await producer.send({ topic, value: '0' }, { signal })
      await using consumer = kafka.consumer({ groupId: topic, autoOffsetReset: 'earliest' })
      consumer.subscribe(topic)
      consumer.run({ signal, eachRecord: ({ value }) => lane.handle(value) })
      await lane.deliver()
    }
  },
  'one Kafka and one AbortSignal, share consumer'(lane) {
    const kafka = new Kafka(clientConfig(lane))
    const { signal } = new AbortController()
    return async () => {
      const consumer = kafka.shareConsumer({ groupId: lane.topic }).subscribe(lane.topic)
      await Promise.all([
        consumer.run({ signal, eachRecord: ({ value }) => lane.handle(value) }),
        lane.deliver().then(() => consumer.close()),
      ])
    }
  },
  'a process that has blocked once'(lane) {
    // After that, its consumers use the heartbeat thread.
    let mustBlock = lane.topic.endsWith('-0')
    const handle = (value: unknown): Promise<void> => {
      if (mustBlock) blockFor(1200)
      mustBlock = false
      return lane.handle(value)
    }
    return () => runRow('run, eachRecord', { ...lane, handle })
  },
  'one Kafka without a broker'({ topic }) {
    const kafka = new Kafka({ bootstrapServers: NO_BROKER })
    const { signal } = new AbortController()
    return async () => {
      await using producer = kafka.producer({ maxBlockMs: 20 })
      await assert.rejects(producer.send({ topic, value: '0' }, { signal }))
      await using consumer = kafka.consumer({ groupId: topic })
      consumer.subscribe(topic)
      await consumer.poll({ timeoutMs: 20, signal })
    }
  },
  'the same clients of @samsa/kafkajs'(lane) {
    const { topic } = lane
    const kafka = new KafkaJs(kafkaJsConfig(lane))
    const clients = [kafka.admin(), kafka.producer(), kafka.consumer({ groupId: topic })] as const
    const [admin, producer, consumer] = clients
    return async () => {
      for (const client of clients) await client.connect()
      await admin.describeCluster()
      await producer.send({ topic, messages: [{ value: '0' }] })
      await consumer.subscribe({ topic, fromBeginning: true })
      await consumer.run({ eachMessage: ({ message }) => lane.handle(message.value) })
      await lane.deliver()
      for (const client of clients) await client.disconnect()
    }
  },
  'one Kafka of @samsa/kafkajs without a broker'({ topic }) {
    const kafka = new KafkaJs({ brokers: [NO_BROKER], logLevel: 0, retry: { retries: 0 } })
    return async () => {
      const consumer = kafka.consumer({ groupId: topic, retry: { retries: 0 } })
      // Programs do not disconnect a client that has not connected.
      for (const client of [kafka.producer(), consumer]) await assert.rejects(client.connect())
    }
  },
  'the same listener'(lane, owned) {
    const app = owned.use(new KafkaApplication({ client: clientConfig(lane), groupId: lane.topic }))
    app.listen({ topics: lane.topic }, ({ value }) => lane.handle(value))
    return async () => {
      await app.start()
      await lane.deliver()
      await app.stop()
    }
  },
}

interface Plan extends Connection {
  readonly name: string
  /** One for each lane. */
  readonly topics: readonly string[]
  readonly cycles: number
}

/** Rejects if the cycles leave something behind. Returns the figures. */
export async function runCycles({ name, topics, cycles, ...connection }: Plan): Promise<string> {
  await using owned = new AsyncDisposableStack()
  let feed: Producer
  const lanes = topics.map((topic) => {
    let last = 0
    let handled = Promise.withResolvers<void>()
    const handle = async (value: unknown): Promise<void> => {
      if (numberIn(value) === last) handled.resolve()
    }
    const deliver = async (): Promise<void> => {
      handled = Promise.withResolvers()
      await feed.send({ topic, partition: 0, value: String(++last) })
      await handled.promise
    }
    const lane = { ...connection, topic, handle, deliver }
    return REUSING[name]?.(lane, owned) ?? (() => runRow(name, lane))
  })
  const run = async (rounds: number): Promise<void> => {
    // It is closed before each count, since its timers come and go.
    feed = new Kafka(clientConfig(connection)).producer({ lingerMs: 0 })
    await Promise.all(
      lanes.map(async (cycle) => {
        for (let round = 0; round < rounds; round++) await cycle()
      }),
    )
    await feed.close()
  }
  // This starts the threads of libuv.
  await stat(connection.folder)
  await run(WARM_UP_ROUNDS)
  const before = await measureUsage()
  await run(cycles / lanes.length)

  const maxObjects = lanes.length * (SPARE_OBJECTS[name] ?? 0) + cycles / 2
  // Sockets and threads end shortly after `close`, and later on a busy machine.
  for (let counts = 1; ; counts++) {
    const after = await measureUsage()
    const objects = after.objects - before.objects
    const bytes = after.bytes - before.bytes
    const grown = Object.entries(after.resources).flatMap(([kind, count]) => {
      const growth = count - (before.resources[kind] ?? 0)
      return growth > 0 ? [`${growth} ${kind}`] : []
    })
    const left = [`${objects} objects`, `${Math.round(bytes / 1024)} KiB`, ...grown]
    const figures = `${cycles} cycles have left ${left.join(', ')}`
    const isFlat = objects < maxObjects && bytes < MAX_GROWTH_BYTES && grown.length === 0
    if (isFlat) return figures
    assert.ok(counts < MAX_COUNTS, figures)
  }
}

async function runRow(name: string, lane: Lane): Promise<void> {
  if (name in producers)
    return await producers[name as ProducerName]({
      ...lane,
      work: async (send) => void (await send(0)),
    })
  const delivered = lane.deliver()
  await using _program = await startConsuming(name as ConsumerName, lane)
  await delivered
}
