import { Kafka } from '@samsa/client'
import type { KafkaConfig } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import type { NodeWorld } from '@samsa/node-runtime'
import type { TopicMap } from '@samsa/serde'
import type { ListeningService } from '@samsa/service-kit'
import { present } from '@samsa/stdx'
import { durationMs } from './duration.ts'
import type { Duration } from './duration.ts'
import { KafkaFaults } from './faults/kafka-faults.ts'
import { Groups } from './groups.ts'
import type { WaitOptions } from './groups.ts'
import { checkKafkaOptions, HOST, listenerNames, MAIN_LISTENER } from './kafka-options.ts'
import type { KafkaOptions, StartOptions, TestTopicMap, TopicOptions } from './kafka-options.ts'
import { checkOptions } from './names.ts'
import { OwnedClients } from './owned-clients.ts'
import { Replicas } from './replicas.ts'
import { Rpc } from './rpc.ts'
import { TestBroker } from './test-broker.ts'
import { TestDelays } from './test-delays.ts'
import { TestNodes } from './test-nodes.ts'
import { startTestRegistry } from './test-registry.ts'
import { startTestSql } from './test-sql.ts'
import type { TestSql } from './test-sql.ts'
import { Topics } from './topics.ts'
import { plainFormat } from './records.ts'
import type { OutgoingRecord, RecordFormat, StoredRecord } from './records.ts'
import type { PartitionReplicas, RecordsOptions } from './topics.ts'
import type { NameIn, OutgoingIn, StoredIn } from './typed-records.ts'
import { AdvanceableClock } from './world/advanceable-clock.ts'
import { RunClock } from './world/run-clock.ts'

/** The clock of the broker. It follows real time and can be moved forward. */
export interface KafkaClock {
  /** The broker's time in milliseconds since 1970: real time plus all advances. */
  nowMs(): number
  /**
   * Moves the clock forward. All timers of the broker that are due in this time fire in order.
   * Resolves when their work is done, and delayed records that are due are in their topics. Clients
   * continue in real time.
   */
  advance(duration: Duration): Promise<void>
}

/**
 * A Kafka broker or cluster in this process, on the loopback interface. `startKafka` creates it.
 */
export class TestKafka<Types extends TopicMap | undefined = undefined> implements AsyncDisposable {
  readonly brokers: readonly TestBroker[]
  readonly faults: KafkaFaults<NameIn<Types>>
  readonly groups: Groups<NameIn<Types>>
  readonly clock: KafkaClock
  /** Writes and reads text and bytes in any topic, whatever the topic map and the registry say. */
  readonly raw: Pick<TestKafka, 'produce' | 'records'> = {
    produce: (topic, records) => this.#topics.produce(topic, [records].flat(), plainFormat),
    records: (topic, options) =>
      this.#topics.records(topic, options ?? {}, plainFormat) as Promise<StoredRecord[]>,
  }
  readonly #world: NodeWorld
  readonly #nodes: TestNodes
  readonly #topics: Topics
  readonly #replicas: Replicas
  readonly #rpc: Rpc
  readonly #delays: TestDelays
  /** Has the timers of delayed requests and responses, which `close` cancels. */
  readonly #faultClock: RunClock
  readonly #clients = new OwnedClients()
  readonly #options: KafkaOptions
  readonly #map: TestTopicMap | undefined
  #formatOf: (topic: string) => RecordFormat = () => plainFormat
  #registry: ListeningService | undefined
  #sql: TestSql | undefined
  #isNew = true

  constructor(given: StartOptions) {
    checkKafkaOptions(given)
    const { topics = [] } = given
    const options = isList(topics)
      ? { ...given, topics }
      : { ...given, topics: listTopics(topics), registry: true }
    this.#map = isList(topics) ? undefined : topics
    this.#options = options
    this.#world = createNodeWorld()
    const time = new AdvanceableClock(this.#world.clock, () =>
      this.#nodes.all.some(({ run }) => run?.isBusy === true),
    )
    const nodes = new TestNodes(options, this.#world, time, (node) => this.faults.createHooks(node))
    const rpc = new Rpc(this.#world, () => {
      nodes.checkServing()
      return nodes.connected
    })
    this.#nodes = nodes
    this.#rpc = rpc
    this.#topics = new Topics(rpc, time)
    this.#replicas = new Replicas(rpc, this.#topics, nodes)
    this.brokers = nodes.brokers.map(({ id }) => new TestBroker(nodes, id))
    this.groups = new Groups(rpc, this.#topics)
    this.#faultClock = new RunClock(time)
    this.faults = new KafkaFaults(
      this.#faultClock,
      { nodes, rpc, groups: this.groups, replicas: this.#replicas },
      listenerNames(options),
    )
    this.#delays = new TestDelays({
      world: this.#world,
      time,
      nodes,
      options,
      servers: () => this.bootstrapServers,
    })
    this.clock = {
      nowMs: () => time.nowMs(),
      advance: (duration) =>
        time
          .advance(durationMs(duration))
          .then(() => nodes.settled())
          .then(() => this.#delays.settled()),
    }
  }

  /**
   * `host:port` of the first listener of each broker, separated by commas, for the
   * `bootstrap.servers` of a client.
   */
  get bootstrapServers(): string {
    return this.bootstrapServersOf(MAIN_LISTENER)
  }

  /**
   * Like {@link bootstrapServers}, for another listener. Throws if there is none with this name.
   */
  bootstrapServersOf(listener: string): string {
    return this.brokers.map((broker) => `${HOST}:${broker.port(listener)}`).join(',')
  }

  /** The URL of the schema registry. Throws without the option `registry`. */
  get registryUrl(): string {
    if (this.#registry === undefined)
      throw new Error('There is no schema registry: use startKafka({ registry: true })')
    return this.#registry.url
  }

  /** The URL of the server of streaming SQL. Throws without the option `sql`. */
  get sqlUrl(): string {
    if (this.#sql === undefined)
      throw new Error('There is no SQL server: use startKafka({ sql: true })')
    return this.#sql.url
  }

  /** The port of a listener of broker 1, by default of its first listener. */
  port(listener: string = MAIN_LISTENER): number {
    return this.broker(1).port(listener)
  }

  /** The broker with this id, from 1. Throws a RangeError if there is none. */
  broker(id: number): TestBroker {
    return present(this.brokers[this.#nodes.broker(id).id - 1], 'brokers are numbered from 1')
  }

  /** The leader, the replicas and the in-sync replicas of a partition. */
  async partition(topic: NameIn<Types>, partition = 0): Promise<PartitionReplicas> {
    return await this.#topics.partition(topic, partition)
  }

  /** The broker that leads a partition. Throws if it has no leader. */
  async leaderOf(topic: NameIn<Types>, partition = 0): Promise<TestBroker> {
    const { leader } = await this.partition(topic, partition)
    if (leader < 0) throw new Error(`${topic}-${partition} has no leader`)
    return this.broker(leader)
  }

  /** Resolves when all replicas are in sync, except those on stopped or isolated brokers. */
  async inSync(options: WaitOptions = {}): Promise<void> {
    await this.#replicas.inSync(options)
  }

  /**
   * Creates a `Kafka` of `@samsa/client` for this broker. Other clients work as well. Its
   * producers, consumers and admins are closed with the broker.
   */
  client(config: KafkaConfig = {}): Kafka {
    this.#nodes.checkOpen()
    return this.#clients.own(new Kafka({ bootstrapServers: this.bootstrapServers, ...config }))
  }

  /** The id that the brokers report in their metadata. */
  get clusterId(): string | undefined {
    return this.#nodes.all[0]?.clusterId
  }

  /** Whether any broker is running. False after `stop`, `crash` or a disk error. */
  get isRunning(): boolean {
    return this.brokers.some(({ isRunning }) => isRunning)
  }

  /** The error with which a broker has stopped; undefined if there was none. */
  get failure(): Error | undefined {
    return this.brokers.find(({ failure }) => failure !== undefined)?.failure
  }

  /**
   * Creates a topic, by default with one partition, and resolves when the brokers know it. Rejects
   * if it exists.
   */
  async createTopic(name: string, options: Omit<TopicOptions, 'name'> = {}): Promise<void> {
    await this.createTopics([{ ...options, name }])
  }

  /** Like {@link createTopic}, for several names or descriptions in one request. */
  async createTopics(topics: readonly (string | TopicOptions)[]): Promise<void> {
    await this.#topics.create(topics)
    await this.#nodes.settled()
    for (const topic of topics)
      if (typeof topic !== 'string' && topic.delays === true) await this.#delays.enable(topic.name)
  }

  /** Deletes a topic with its records. Rejects if it does not exist. */
  async deleteTopic(name: NameIn<Types>): Promise<void> {
    await this.#topics.delete(name)
  }

  /**
   * Writes records without a client. Resolves to their partitions and offsets, in the same order.
   * Rejects, and writes none, if a record does not fit the topic's schema.
   */
  async produce<Name extends NameIn<Types>>(
    topic: Name,
    records: OutgoingIn<Types, Name> | readonly OutgoingIn<Types, Name>[],
  ): Promise<{ readonly partition: number; readonly offset: number }[]> {
    return await this.#topics.produce(
      topic,
      [records].flat() as OutgoingRecord[],
      this.#formatOf(topic),
    )
  }

  /** Returns all records of a topic. With `atLeast`, waits for this number of records. */
  async records<Name extends NameIn<Types>>(
    topic: Name,
    options: RecordsOptions = {},
  ): Promise<StoredIn<Types, Name>[]> {
    const records = await this.#topics.records(topic, options, this.#formatOf(topic))
    return records as StoredIn<Types, Name>[]
  }

  /** Starts the stopped brokers again with the same ports and data. */
  async start(): Promise<void> {
    const stopped = this.#nodes.brokers.filter(({ isRunning }) => !isRunning)
    if (stopped.length === 0) throw new Error('The broker is already running')
    const { snapshot: files, topics = [] } = this.#isNew ? this.#options : {}
    this.#isNew = false
    const loader = files === undefined ? undefined : await import('./snapshots.ts')
    const snapshots = loader?.readSnapshots(files ?? []) ?? []
    await this.#nodes.start(stopped)
    if (this.brokers.length > 1) await this.inSync()
    const needsRegistry =
      this.#options.registry === true || snapshots.some(({ schemas }) => schemas.length > 0)
    if (needsRegistry && this.#registry === undefined) {
      this.#registry = await startTestRegistry(this.#world, this.bootstrapServers, this.#options)
      const { schemaFormats } = await import('./typed-records.ts')
      this.#formatOf = schemaFormats(this.#world, this.#registry.url, this.#map)
    }
    for (const node of this.#nodes.brokers) node.registryUrl = this.#registry?.url
    for (const snapshot of snapshots)
      await loader?.loadSnapshot(this, this.#nodes, this.#world, snapshot)
    this.#delays.startIfWanted()
    // A topic map also gives the topics of snapshots their types.
    const loaded = new Set(this.#map && snapshots.map(({ topic }) => topic))
    const missing = topics.filter((topic) => typeof topic === 'string' || !loaded.has(topic.name))
    if (missing.length > 0) await this.createTopics(missing)
    if (this.#options.sql !== true) return
    const cluster = { world: this.#world, bootstrapServers: this.bootstrapServers }
    this.#sql ??= await startTestSql(cluster, this.#registry?.url, this.#options)
  }

  /** Stops all brokers cleanly. Data, ports and faults are kept for the next `start`. */
  async stop(): Promise<void> {
    this.#rpc.close()
    await this.#nodes.end(this.#nodes.brokers, 'stop')
  }

  /** Ends all brokers like `kill -9`: they write nothing more, and their connections break. */
  async crash(): Promise<void> {
    await this.#nodes.end(this.#nodes.brokers, 'crash')
  }

  /**
   * Calls {@link stop}, or with `crash` {@link crash}, and then {@link start}. Ports and data stay.
   */
  async restart(options: { readonly crash?: boolean } = {}): Promise<void> {
    checkOptions('restart', options, ['crash'])
    if (options.crash === true) await this.crash()
    else await this.stop()
    await this.start()
  }

  /** Stops the node and releases all resources. Data in memory is lost. */
  async close(): Promise<void> {
    this.faults.clear()
    this.#rpc.close()
    await this.#sql?.close()
    await this.#registry?.close()
    await this.#delays.close()
    await this.#nodes.close(() => this.#clients.close())
    this.#faultClock.end()
    await this.#world.close()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}

function isList(topics: StartOptions['topics']): topics is NonNullable<KafkaOptions['topics']> {
  return Array.isArray(topics)
}

function listTopics(map: TestTopicMap): TopicOptions[] {
  return Object.entries(map).map(([name, topic]) => {
    const { key: _key, value: _value, tombstones: _tombstones, options: _options, ...rest } = topic
    return { ...rest, name }
  })
}
