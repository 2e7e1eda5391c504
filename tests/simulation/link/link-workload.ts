import type { Kafka } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { assert } from '@samsa/stdx'

/** `orders` has transactions, `events` loses its start and grows, and `table` is compacted. */
export const PARTITIONS = { orders: 2, events: 2, table: 1 }
export const GROUP = 'billing'

export async function createTopics(kafka: Kafka): Promise<void> {
  const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '3000' }
  const created = await kafka.admin().createTopics([
    { name: 'orders', partitions: PARTITIONS.orders },
    { name: 'events', partitions: 1 },
    { name: 'table', partitions: PARTITIONS.table, configs: compacted },
  ])
  created.all()
}

/** The clients at the source. Each loop goes on after errors, until `isStopped`. */
export class SourceLoad {
  isStopped = false
  /** The highest offset of `orders` that the group has tried to commit, by partition. */
  readonly committed = [0, 0]
  readonly #kafka: Kafka
  readonly #world: World
  #next = 0
  /**
   * The consumer stays until the producers have ended. A promotion waits for its group, but cannot
   * see a record that waits for a dead broker.
   */
  #isWriting = true

  constructor(kafka: Kafka, world: World) {
    this.#kafka = kafka
    this.#world = world
  }

  async run(): Promise<void> {
    const written = Promise.all([
      this.#repeat(() => this.#transact('a')),
      this.#repeat(() => this.#transact('b')),
      this.#repeat(() => this.#produce()),
    ])
    await Promise.all([
      written.then(() => (this.#isWriting = false)),
      this.#repeat(
        () => this.#consume(),
        () => this.#isWriting,
      ),
      this.#repeat(() => this.#deleteRecords()),
    ])
  }

  async #repeat(loop: () => Promise<void>, goesOn = () => !this.isStopped): Promise<void> {
    while (goesOn()) await loop().catch(() => this.#pause(500))
  }

  async #pause(mostMs: number): Promise<void> {
    await sleep(this.#world.clock, 1 + this.#world.random.below(mostMs))
  }

  async #transact(transactionalId: string): Promise<void> {
    await using producer = this.#kafka.producer({ transactionalId, transactionTimeoutMs: 20_000 })
    await producer.initTransactions()
    while (!this.isStopped) {
      const commits = this.#world.random.below(4) > 0
      producer.beginTransaction()
      for (const partition of [0, 1, 0]) {
        const value = `${commits ? 'order' : 'aborted'} ${this.#next++}`
        await producer.send({ topic: 'orders', partition, value })
        await this.#pause(800)
      }
      await (commits ? producer.commitTransaction() : producer.abortTransaction())
    }
  }

  async #produce(): Promise<void> {
    await using producer = this.#kafka.producer({ compressionType: 'gzip', metadataMaxAgeMs: 3000 })
    const record = () => ({ key: `key ${this.#next % 7}`, value: `value ${this.#next++}` })
    while (!this.isStopped) {
      for (const topic of ['events', 'table'])
        await producer.sendBatch(topic, [record(), record(), record()])
      await this.#pause(1500)
    }
  }

  async #consume(): Promise<void> {
    await using consumer = groupConsumer(this.#kafka, GROUP)
    while (this.#isWriting) {
      for (const { topic, partition, offset } of await consumer.poll({ timeoutMs: 300 })) {
        this.committed[partition] = Math.max(offset + 1, this.committed[partition] ?? 0)
        await consumer.commitSync([{ topic, partition, offset: offset + 1 }])
      }
    }
  }

  /** Also within a batch, and beyond what is mirrored. */
  async #deleteRecords(): Promise<void> {
    await using admin = this.#kafka.admin()
    const place = { topic: 'events', partition: 0 }
    while (!this.isStopped) {
      const [end] = (await admin.listOffsets([{ ...place, offset: 'latest' }])).all().values()
      const beforeOffset = Math.max(0, (end?.offset ?? 0) - this.#world.random.below(8))
      await admin.deleteRecords([{ ...place, beforeOffset }])
      await this.#pause(8000)
    }
  }
}

function groupConsumer(kafka: Kafka, groupId: string) {
  const consumer = kafka.consumer({
    groupId,
    enableAutoCommit: false,
    autoOffsetReset: 'earliest',
    isolationLevel: 'read_committed',
    valueDeserializer: 'string',
  })
  consumer.subscribe(['orders'])
  return consumer
}

/** Writes as new producers, whose ids those of the source also have. Returns the committed values. */
export async function writeLocally(kafka: Kafka): Promise<string[]> {
  const values: string[] = []
  for (const transactionalId of ['a', undefined, 'b', undefined]) {
    await using producer = kafka.producer(transactionalId === undefined ? {} : { transactionalId })
    if (transactionalId !== undefined) await producer.initTransactions()
    if (transactionalId !== undefined) producer.beginTransaction()
    for (const partition of [0, 1]) {
      values.push(`local ${values.length}`)
      await producer.send({ topic: 'orders', partition, value: values.at(-1) ?? '' })
    }
    if (transactionalId !== undefined) await producer.commitTransaction()
  }
  return values
}

/** What a member of the group reads from `orders`, by `partition@offset`, until nothing comes. */
export async function readOrders(kafka: Kafka, groupId: string): Promise<Map<string, string>> {
  await using consumer = groupConsumer(kafka, groupId)
  const values = new Map<string, string>()
  for (let records; !(records = await consumer.poll({ timeoutMs: 8000 })).isEmpty;)
    for (const { partition, offset, value } of records) {
      assert(value?.startsWith('aborted') === false, `read ${value} at ${partition}@${offset}`)
      values.set(`${partition}@${offset}`, value)
    }
  return values
}
