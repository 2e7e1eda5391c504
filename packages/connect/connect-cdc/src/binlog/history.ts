import { Kafka } from '@samsa/client'
import { ConnectError, withPrefix } from '@samsa/connect'
import type { PluginContext } from '@samsa/connect'
import { recordsIn } from '@samsa/service-kit/cluster'
import type { Position } from '../capture/database.ts'
import { Definitions } from './ddl/definitions.ts'
import type { SessionSettings } from './ddl/definitions.ts'
import { hasReached, placeOf, parsePosition } from './position.ts'
import { historyTopic } from './settings.ts'
import type { BinlogConfig } from './settings.ts'

export interface Statement extends Omit<SessionSettings, 'isStrict'> {
  readonly databaseName: string
  readonly ddl: string
}

interface Entry extends Statement {
  /**
   * The `gtids` of a statement from the log are only its own, since servers can order transactions
   * differently.
   */
  readonly position: Position
}

/**
 * The first statement of a full description of the server. It makes all earlier entries obsolete.
 */
export const BASELINE = 'SET character_set_server='

/** It makes the earlier entries obsolete that its position has not reached. */
const FORK = '-- The history of the server forks here'

type Context = Pick<PluginContext, 'properties' | 'kafkaProperties' | 'signal' | 'world'>
type Config = Pick<BinlogConfig, 'topic.prefix' | (keyof BinlogConfig & `schema.history.${string}`)>

/**
 * The DDL statements since the last snapshot, in a topic with one partition. It also reads the
 * topics that Debezium writes.
 */
export class SchemaHistory {
  readonly topic: string
  readonly #config: Config
  readonly #context: Context
  readonly #identities = new Set<string>()
  #entries: Entry[] = []

  constructor(config: Config, context: Context) {
    this.topic = historyTopic(config)
    this.#config = config
    this.#context = context
  }

  /** Creates the topic or reads it. */
  async load(): Promise<void> {
    await using admin = this.#kafka('producer').admin()
    const configs = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }
    if (!(await admin.listTopics()).some(({ name }) => name === this.topic))
      (await admin.createTopics([{ name: this.topic, partitions: 1, configs }])).all()
    await using consumer = this.#kafka('consumer').consumer({
      autoOffsetReset: 'earliest',
      valueDeserializer: 'string',
    })
    const partition = { topic: this.topic, partition: 0 }
    const [end = 0] = (await consumer.endOffsets([partition])).values()
    const records = recordsIn(
      consumer,
      { ...partition, start: 0, end },
      { patienceMs: Infinity, signal: this.#context.signal },
    )
    for await (const { value, offset } of records) this.#restore(value ?? '', offset)
  }

  /** Whether it describes the tables at this position. */
  covers(position: Position): boolean {
    const [first] = this.#entries
    return (
      first !== undefined && first.ddl.startsWith(BASELINE) && hasReached(position, first.position)
    )
  }

  /** The position of the full description. */
  get start(): Position | undefined {
    return this.#entries[0]?.position
  }

  /** Forgets the statements of lost transactions, whose GTIDs can come back for others. */
  fork(position: Position): Promise<void> {
    return this.append(position, [{ databaseName: '', ddl: FORK }])
  }

  definitionsAt(position: Position, lowerCaseNames: boolean): Definitions {
    const definitions = new Definitions(lowerCaseNames)
    for (const entry of this.#entries)
      if (hasReached(position, entry.position))
        definitions.apply(entry.ddl, entry.databaseName, entry)
    return definitions
  }

  /**
   * Returns when the statements are stored, so no offset can get ahead of them. `position` is the
   * one after them.
   */
  async append(position: Position, statements: readonly Statement[]): Promise<void> {
    const entries = statements
      .map((statement) => ({ position, ...statement }))
      .filter((entry) => this.#add(entry))
    if (entries.length === 0) return
    const common = {
      source: { server: this.#config['topic.prefix'] },
      ts_ms: this.#context.world.clock.nowMs(),
    }
    await using producer = this.#kafka('producer').producer()
    await producer.sendAll(
      entries.map((entry) => ({
        topic: this.topic,
        partition: 0,
        value: JSON.stringify({ ...common, ...entry }),
      })),
    )
  }

  #restore(text: string, offset: number): void {
    try {
      const {
        source,
        position,
        databaseName = '',
        ddl = '',
        serverCharset,
        hasPlainBackslashes,
      }: Partial<Statement> & { source: Position; position: Position } = JSON.parse(text)
      if (source['server'] === this.#config['topic.prefix'])
        this.#add({
          position: parsePosition(position),
          databaseName,
          ddl,
          serverCharset,
          hasPlainBackslashes,
        })
    } catch (cause) {
      throw new ConnectError(
        `The record at offset ${offset} of ${this.topic} is not an entry of a schema history`,
        { cause },
      )
    }
  }

  /** Returns false for a statement that was read again after a restart. */
  #add(entry: Entry): boolean {
    const { position, databaseName, ddl } = entry
    if (ddl.startsWith(BASELINE)) this.#retain([])
    if (ddl === FORK) {
      this.#retain(this.#entries.filter((earlier) => hasReached(position, earlier.position)))
      return true
    }
    const last = this.#entries.at(-1)?.position
    if (last && !('gtids' in last) && !hasReached(position, last)) return false
    // Another server has the statement at another place, but with the same GTID.
    const names = [placeOf(position).join(), position['gtids']].filter((name) => name !== undefined)
    const identities = names.map((name) => `${name} ${databaseName} ${ddl}`)
    if (identities.some((identity) => this.#identities.has(identity))) return false
    for (const identity of identities) this.#identities.add(identity)
    this.#entries.push(entry)
    return true
  }

  #retain(entries: readonly Entry[]): void {
    this.#entries = []
    this.#identities.clear()
    for (const entry of entries) this.#add(entry)
  }

  /** The worker's credentials are only sent to the worker's cluster. */
  #kafka(client: 'producer' | 'consumer'): Kafka {
    const { kafkaProperties, properties, world } = this.#context
    const servers = this.#config['schema.history.internal.kafka.bootstrap.servers']
    const cluster =
      servers === ''
        ? kafkaProperties
        : {
            'bootstrap.servers': servers,
            ...withPrefix(properties, `database.history.${client}.`),
            ...withPrefix(properties, `schema.history.internal.${client}.`),
          }
    return new Kafka({ ...cluster, world })
  }
}
