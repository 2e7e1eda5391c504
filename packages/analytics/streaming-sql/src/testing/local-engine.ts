// Runs statements without a broker. They are planned and compiled as on a server; only the topics
// are in memory, and all records of a topic are in one partition.
import type { SchemaRegistryClient } from '@samsa/serde'
import { unlessMissing } from '@samsa/serde'
import type { Serde } from '@samsa/streams'
import { Catalog } from '../catalog/catalog.ts'
import type { Change, PersistentQuery } from '../catalog/change.ts'
import type { PlanningContext, TopicDescription } from '../catalog/context.ts'
import { planInsert } from '../catalog/insert-values.ts'
import { isChange, planChange } from '../catalog/plan-change.ts'
import { Session } from '../catalog/session.ts'
import type { Source } from '../catalog/source.ts'
import type { RecordPart } from '../formats/format.ts'
import { rowSerde, writesNull } from '../formats/row-serde.ts'
import { BUILT_IN_FUNCTIONS } from '../functions/built-in.ts'
import type { Functions } from '../functions/definition.ts'
import { payloadColumns } from '../plan/source-columns.ts'
import { SqlError } from '../sql-error.ts'
import { splitStatements } from '../syntax/split.ts'
import type { Piece } from '../syntax/split.ts'
import type { Statement } from '../syntax/statement.ts'
import { Corrections } from '../topology/corrections.ts'
import type { Problem, ResultRow } from '../topology/runtime.ts'
import { isWindowed, keyRow } from '../topology/shape.ts'
import { sourceReader } from '../topology/sources.ts'
import type { Row } from '../types/value.ts'
import { LocalQuery } from './local-query.ts'
import type { DeadLetter, LocalRecord } from './local-query.ts'

export interface LocalEngineOptions {
  /** By default the built-in functions. */
  readonly functions?: Functions | undefined
  /** AVRO, JSON_SR and PROTOBUF need it. */
  readonly registry?: SchemaRegistryClient | undefined
  /** The settings that the session starts with. */
  readonly properties?: Readonly<Record<string, string>> | undefined
  /** For queries without `auto.offset.reset`. It is `earliest` here, and `latest` on a server. */
  readonly offsetReset?: 'earliest' | 'latest'
}

/** A row for a stream or a table. A value of null deletes its key from a table. */
export interface LocalRow {
  readonly key?: Row | null
  /** The columns of the value, without those from headers. */
  readonly value: Row | null
  readonly timestamp?: number | undefined
}

/**
 * A query writes each change of a table: nothing is cached. Use one call at a time.
 */
export class LocalEngine implements Disposable {
  catalog = Catalog.EMPTY
  readonly topics = new Map<string, TopicDescription>()
  /** What the queries have reported, such as an expression that failed. */
  readonly problems: Problem[] = []
  readonly deadLetters: DeadLetter[] = []
  readonly #topicIds = new Map<string, string>()
  #topicCount = 0
  readonly #functions: Functions
  readonly #registry: SchemaRegistryClient | undefined
  readonly #session: Session
  readonly #offsetReset: string
  readonly #queries = new Map<string, LocalQuery>()
  /** The records of all topics, in the order in which they were written. */
  readonly #log: (LocalRecord | undefined)[] = []

  constructor({
    functions = BUILT_IN_FUNCTIONS,
    registry,
    properties = {},
    offsetReset = 'earliest',
  }: LocalEngineOptions = {}) {
    this.#functions = functions
    this.#registry = registry
    this.#session = new Session(properties)
    this.#offsetReset = offsetReset
  }

  /** What the next statement is planned against. */
  get context(): PlanningContext {
    return {
      catalog: this.catalog,
      functions: this.#functions,
      properties: this.#session.properties,
      describeTopic: (name) => Promise.resolve(this.topics.get(name)),
      findTopicId: (name) => Promise.resolve(this.#topicIds.get(name)),
      registry: this.#registry,
    }
  }

  /** Statements see the number of partitions, though the records are in one. */
  createTopic(name: string, partitions = 1, replicas = 1): void {
    this.topics.set(name, { partitions, replicas })
    this.#topicIds.set(name, String(this.#topicCount++))
  }

  /** Runs the statements of a script. Rejects with the SqlError of the first that is wrong. */
  async execute(script: string): Promise<void> {
    for (const piece of splitStatements(script)) await this.run(this.parse(piece))
  }

  /** Parses a statement with the types and variables that have been defined. */
  parse(piece: Piece): Statement {
    return this.#session.parse(piece, this.catalog)
  }

  /** Runs a change of the catalog, INSERT VALUES, SET or DEFINE. */
  async run(statement: Statement): Promise<void> {
    if (isChange(statement)) return await this.#apply(await planChange(statement, this.context))
    if (statement.kind === 'insert-values') {
      const { source, ...row } = planInsert(statement, this.context)
      return await this.insert(source.name, row)
    }
    if (statement.kind !== 'set' && statement.kind !== 'define')
      throw new SqlError('This statement needs a server.', { at: statement.at })
    this.#session.run(statement)
  }

  /** Writes a row to the topic of a source, and lets the queries process it. */
  async insert(name: string, { key = null, value, timestamp = 0 }: LocalRow): Promise<void> {
    const source = this.catalog.source(name)
    await this.produce({
      topic: source.topic,
      key: await this.#encode(source, 'key', key),
      value: await this.#encode(source, 'value', value),
      timestamp,
      headers: [],
    })
  }

  /** Writes records, and then lets one query after the other process all of them. */
  async produce(...records: readonly LocalRecord[]): Promise<void> {
    this.#log.push(...records)
    for (let seen = -1; seen < this.#log.length;) {
      seen = this.#log.length
      for (const [id, query] of this.#queries)
        if (this.catalog.query(id).state === 'RUNNING') await this.#catchUp(query)
    }
  }

  /** Returns all records of a topic. */
  records(topic: string): LocalRecord[] {
    return this.#log.filter((record): record is LocalRecord => record?.topic === topic)
  }

  /** Returns all records of a stream, or all changes of a table. Rejects if one is unreadable. */
  async rows(name: string): Promise<ResultRow[]> {
    const source = this.catalog.source(name)
    const serdes = sourceReader(source, { registry: this.#registry })
    const rows: ResultRow[] = []
    for (const record of this.records(source.topic)) {
      const key = await decode(serdes.key, record, true)
      const window = key !== null && isWindowed(key) && { start: key.start, end: key.end }
      rows.push({
        key: key && keyRow(key),
        value: await decode(serdes.value, record, false),
        timestamp: record.timestamp,
        ...(window && { window }),
      })
    }
    return rows
  }

  /** Returns the changelogs and repartition topics that the queries have written to. */
  internalTopics(): string[] {
    return [...this.#queries.values()].flatMap(({ driver }) =>
      [...driver.producedTopicNames()].filter((name) => driver.internalTopics.has(name)),
    )
  }

  [Symbol.dispose](): void {
    for (const { driver } of this.#queries.values()) driver.close()
  }

  async #encode(source: Source, part: RecordPart, row: Row | null): Promise<Buffer | null> {
    const isKey = part === 'key'
    const format = isKey ? source.keyFormat : source.valueFormat
    if (row === null || writesNull(format, row)) return null
    const columns = isKey ? source.keys : payloadColumns(source)
    const serde = rowSerde(format, columns, { part, registry: this.#registry })
    await serde.prepareTopic?.(source.topic, isKey)
    return serde.serialize(row, { topic: source.topic, isKey, headers: [] })
  }

  async #apply(change: Change): Promise<void> {
    const { createTopic, schemas, deleteTopic } = change
    for (const { subject, schema } of schemas) await this.#registry?.register(subject, schema)
    if (createTopic !== undefined)
      this.createTopic(createTopic.name, createTopic.partitions, createTopic.replicas)
    const earlier = this.catalog
    this.catalog = this.catalog.apply(change)
    for (const [id, { driver }] of this.#queries) {
      if (this.catalog.queries.has(id)) continue
      driver.close()
      this.#queries.delete(id)
    }
    for (const query of this.catalog.queries.values())
      if (this.#queries.get(query.id)?.plan !== query.plan)
        await this.#start(query, earlier.sources.has(query.sink))
    if (deleteTopic !== undefined) await this.#deleteTopic(deleteTopic)
    await this.produce()
  }

  async #start(
    { id, plan, properties, rebuild }: PersistentQuery,
    sinkExists: boolean,
  ): Promise<void> {
    const report = (problem: Problem) => void this.problems.push(problem)
    const runtime = { functions: this.#functions, registry: this.#registry, properties, report }
    const query = new LocalQuery(plan, runtime, (letter) => this.deadLetters.push(letter))
    const replaced = this.#queries.get(id)
    this.#queries.set(id, query)
    await query.driver.settle()
    if (replaced !== undefined && rebuild === undefined) return await query.takeOver(replaced)
    const isLatest = (properties['auto.offset.reset'] ?? this.#offsetReset) === 'latest'
    if (isLatest)
      query.startsAt = rebuild && sinkExists ? (replaced?.startsAt ?? 0) : this.#log.length
    if (rebuild === undefined) return
    replaced?.driver.close()
    if (plan.sink?.kind === 'TABLE') await this.#replaceRows(query, plan.sink.topic)
    else query.startsAt = replaced?.position ?? 0
    this.catalog = this.catalog.apply({
      version: 1,
      edits: [{ kind: 'rebuild', id, step: 'finish' }],
    })
  }

  /** Lets a query catch up aside, and then writes the rows in which its topic differs. */
  async #replaceRows(query: LocalQuery, topic: string): Promise<void> {
    const staged: LocalRecord[] = []
    await this.#catchUp(query, staged)
    const corrections = new Corrections()
    for (const record of staged) corrections.want(record)
    for (const record of this.records(topic)) corrections.find(record)
    for (const record of corrections) this.#log.push({ ...record, topic, isCorrection: true })
  }

  async #catchUp(query: LocalQuery, results = this.#log): Promise<void> {
    while (query.position < this.#log.length) {
      const record = this.#log[query.position++]
      if (record !== undefined) results.push(...(await query.process(record)))
    }
  }

  async #deleteTopic({ name, subjects }: NonNullable<Change['deleteTopic']>): Promise<void> {
    this.topics.delete(name)
    this.#topicIds.delete(name)
    for (const [index, record] of this.#log.entries())
      if (record?.topic === name) this.#log[index] = undefined
    for (const subject of subjects)
      if (this.#registry !== undefined) await unlessMissing(this.#registry.deleteSubject(subject))
  }
}

async function decode<T>(serde: Serde<T>, record: LocalRecord, isKey: boolean): Promise<T | null> {
  const bytes = isKey ? record.key : record.value
  if (bytes === null) return null
  const context = { topic: record.topic, isKey, headers: record.headers }
  await serde.prepareBytes?.(bytes, context)
  return serde.deserialize(bytes, context)
}
