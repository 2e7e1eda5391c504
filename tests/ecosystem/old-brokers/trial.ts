// One feature on one broker: it works, or it fails with the release that it needs.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { Kafka } from '@samsa/client'
import type { AclOperation, AclResourceType, Admin, ConsumerConfig, NewTopic } from '@samsa/client'
import { createLogging } from '@samsa/node-runtime'
import { unlessAborted } from '@samsa/ports'
import { eventually } from '../../harness/eventually.ts'
import { USER } from '../../harness/servers/old-kafka.ts'

export interface Broker {
  /** Such as `2.1`. */
  readonly release: string
  readonly bootstrap: string
  readonly saslBootstrap: string
}

export interface Feature {
  /** With `since`, docs/develop/older-brokers.md has it in the row of that release. */
  readonly name: string
  /** The first release on which it works, if that is not the oldest one. */
  readonly since?: string
  /** For an option: the first release with its operation. Before that, the error names this one. */
  readonly operationSince?: string
  /** It depends on more than API versions, so Samsa cannot stand in for the release. */
  readonly needsRealBroker?: true
  run(trial: Trial): Promise<unknown>
}

/** The features rely on these. */
export const BROKER_SETTINGS = { 'num.partitions': '2', 'auto.create.topics.enable': 'false' }
export const QUICK = { fetchMaxWaitMs: 20, heartbeatIntervalMs: 100 }
/** Less than the timeouts of the clients, so a feature that only fails by one of them is late. */
const LIMIT_MS = 50_000

export class Trial extends AsyncDisposableStack {
  /** Begins the names of all topics, groups and transactional ids. */
  readonly id = `t${randomUUID().slice(0, 8)}`
  readonly warnings: string[] = []
  readonly logger = createLogging({ sink: ({ message }) => this.warnings.push(message) }).logger(
    'trial',
  )
  readonly broker: Broker
  /** With all rights. */
  readonly kafka: Kafka
  readonly admin: Admin
  #isRestricted = false

  constructor(broker: Broker) {
    super()
    this.broker = broker
    this.kafka = this.use(new Kafka(this.client))
    this.admin = this.kafka.admin()
  }

  /** The settings for the library under test. After `grant` it has only those rights. */
  get client() {
    const { broker, logger } = this
    if (!this.#isRestricted) return { bootstrapServers: broker.bootstrap, logger }
    const sasl = { mechanism: 'PLAIN', ...USER } as const
    return {
      bootstrapServers: broker.saslBootstrap,
      securityProtocol: 'SASL_PLAINTEXT' as const,
      sasl,
      logger,
    }
  }

  isBefore(release: string): boolean {
    return this.broker.release < release
  }

  /** Lets the user read and write the trial's topics, and do `more` with them. */
  async grant(...more: AclOperation[]): Promise<void> {
    await this.allow('TOPIC', 'READ', 'WRITE', ...more)
    await this.allow('GROUP', 'READ')
    await this.allow('TRANSACTIONAL_ID', 'WRITE')
    if (this.isBefore('2.8')) await this.allow('CLUSTER', 'IDEMPOTENT_WRITE')
  }

  async allow(resourceType: AclResourceType, ...operations: AclOperation[]): Promise<void> {
    this.#isRestricted = true
    const resource =
      resourceType === 'CLUSTER'
        ? ({ resourceType, resourceName: 'kafka-cluster', patternType: 'LITERAL' } as const)
        : ({ resourceType, resourceName: this.id, patternType: 'PREFIXED' } as const)
    const who = { principal: `User:${USER.username}`, host: '*', permissionType: 'ALLOW' } as const
    await this.admin.createAcls(operations.map((operation) => ({ ...resource, ...who, operation })))
    const count = async (): Promise<number> => (await this.admin.describeAcls(resource)).length
    await becomes(count, operations.length)
    this.defer(async () => {
      await this.admin.deleteAcls([resource])
      await becomes(count, 0)
    })
  }

  /** Creates the topic `id + suffix`, by default with one partition. */
  async topic(suffix = '', options: Partial<NewTopic> = {}): Promise<string> {
    const name = this.id + suffix
    ;(
      await this.admin.createTopics([{ name, partitions: 1, replicationFactor: 1, ...options }])
    ).all()
    ;(await this.admin.listOffsets([{ topic: name, partition: 0, offset: 'latest' }])).all()
    return name
  }

  /** Creates the topic `id` with these records, and returns its partition. */
  async filled(...values: string[]): Promise<{ topic: string; partition: number }> {
    const topic = await this.topic()
    await using producer = this.kafka.producer()
    for (const value of values) await producer.send({ topic, key: 'key', value })
    return { topic, partition: 0 }
  }

  /** A member of the group `id` that subscribes to the topic `id`. */
  member(config: ConsumerConfig = {}) {
    const consumer = this.kafka.consumer({
      groupId: this.id,
      autoOffsetReset: 'earliest',
      fetchMaxWaitMs: 20,
      ...config,
    })
    consumer.subscribe([this.id])
    return consumer
  }

  /** Such a member, which has read the only record of the topic and committed nothing. */
  async joined(config: ConsumerConfig = {}) {
    await this.filled('a')
    const consumer = this.member({ enableAutoCommit: false, ...config })
    while ((await consumer.poll()).count === 0);
    return consumer
  }

  /** Waits for these committed values at the start of partition 0. */
  async expect(topic: string, expected: readonly string[]): Promise<void> {
    await using consumer = this.kafka.consumer({
      ...QUICK,
      isolationLevel: 'read_committed',
      autoOffsetReset: 'earliest',
    })
    consumer.assign([{ topic, partition: 0 }])
    const values: string[] = []
    while (values.length < expected.length)
      for (const { value } of await consumer.poll()) values.push(String(value))
    assert.deepEqual(values, expected)
  }

  async partitionCount(topic: string): Promise<number> {
    return (await this.admin.describeTopics([topic])).one(topic).partitions.length
  }

  /** The configs that are set on the topic itself. */
  async configs(name: string): Promise<Record<string, string | null>> {
    const entries = (await this.admin.describeConfigs([{ type: 'TOPIC', name }])).one(
      `TOPIC ${name}`,
    )
    const own = entries.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    return Object.fromEntries(own.map((entry) => [entry.name, entry.value]))
  }

  /** The offset of the group `id` in partition 0 of the topic `id`. */
  async committed(): Promise<number | undefined> {
    const groups = await this.admin.listConsumerGroupOffsets({ [this.id]: null })
    return groups.one(this.id).all().get(`${this.id}-0`)?.offset
  }

  /** Requires one warning that names `release` on older brokers, and none on others. */
  expectWarningBefore(release: string): void {
    const found = this.warnings.filter((line) => line.includes(`needs Apache Kafka ${release}`))
    assert.equal(found.length, this.isBefore(release) ? 1 : 0, this.warnings.join('\n'))
  }
}

/** Brokers learn of a change after the controller has confirmed it. */
export async function becomes(read: () => unknown, expected: unknown): Promise<void> {
  await eventually(
    'it is as expected',
    async () => void assert.deepEqual(await read(), expected),
    30_000,
  )
}

/** Rejects unless the feature does what its `since` promises. */
export async function tryFeature(feature: Feature, broker: Broker): Promise<void> {
  await using trial = new Trial(broker)
  const outcome = unlessAborted(feature.run(trial), AbortSignal.timeout(LIMIT_MS))
  const since = [feature.operationSince, feature.since].find(
    (release) => release && trial.isBefore(release),
  )
  if (since === undefined) await outcome
  else await assert.rejects(outcome, new RegExp(`\\S needs Apache Kafka ${since} or later`))
}
