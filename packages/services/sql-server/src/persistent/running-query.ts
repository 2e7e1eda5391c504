import { hash } from 'node:crypto'
import { KafkaClientError } from '@samsa/client'
import { HttpError } from '@samsa/http'
import { TopicMasks } from '@samsa/masks'
import { Conditions } from '@samsa/ports'
import { createMissingTopic } from '@samsa/service-kit/topics'
import { addressText, exponentialDelayMs, messageOf } from '@samsa/stdx'
import { buildTopology, hasChangeEvents, planSources, tableStore } from '@samsa/streaming-sql'
import type { PersistentQuery, QueryPlan, QueryRuntime } from '@samsa/streaming-sql'
import { KafkaStreams } from '@samsa/streams'
import type { StreamsConfig, TaskMetadata } from '@samsa/streams'
import { Clients } from '../access/clients.ts'
import { identityOfQuery } from '../access/identities.ts'
import { SourceMasks } from '../access/masks.ts'
import { denied, findMissingRight, rightsOfPlan } from '../access/rights.ts'
import type { AuthoredApplication } from '../commands/shared-state.ts'
import { addCounts, Diagnostics, noCounts, sumMetric } from '../diagnostics.ts'
import type { Counts } from '../diagnostics.ts'
import { toHttpError } from '../errors.ts'
import type { Author, SqlHost } from '../host.ts'
import { streamsProperties } from '../properties.ts'
import { commonStreamsConfig } from '../streams-config.ts'
import { deadLetterConfig, deadLetterTopic } from './dead-letters.ts'
import type { LocalTable } from './store-pages.ts'
import { longestWait } from './upstream.ts'
import type { QueryEnvironment, Wait } from './upstream.ts'

/** A query on one server. It is JSON. */
export interface QueryStatus {
  readonly state: 'RUNNING' | 'PAUSED' | 'ERROR'
  readonly errors: readonly { timestamp: number; errorMessage: string; type: string }[]
  readonly counts: Counts
  readonly waitsFor?: Wait | undefined
  readonly tasks: readonly { readonly taskId: string }[]
  /** Those of the tasks that do not run yet. A server of an older release does not send it. */
  readonly restoring?: readonly Pick<TaskMetadata, 'taskId' | 'stores'>[]
}

const MAX_ERRORS = 5
/** A store responds after its next commit. */
const MAX_COMMIT_WAIT_MS = 2000
const CLOSE_MS = 8000
/** After a run this long, the next failure counts as the first. */
const STABLE_MS = 60_000
const DEFAULTS = {
  'processing.guarantee': 'exactly_once_v2',
  'session.timeout.ms': 10_000,
  'heartbeat.interval.ms': 1000,
  // A query holds a few responses for each partition. Larger ones make it no faster.
  'max.partition.fetch.bytes': 250_000,
  'producer.allow.auto.create.topics': false,
  // One record in a wrong partition must not stop a query for ever.
  'partitioning.check': 'warn',
  'topology.description.push.enabled': false,
}

/** It leaves room in a record for the key. */
function findMaxGroupBytes(config: StreamsConfig): number {
  const given: unknown =
    Reflect.get(config, 'producer.max.request.size') ?? Reflect.get(config, 'max.request.size')
  return Math.floor(0.9 * Number(given ?? 2 ** 20))
}

/** Streams would wait for minutes before it noticed either of these. */
async function findObstacle(
  host: SqlHost,
  { admin }: Clients,
  author: Author,
  plan: QueryPlan,
): Promise<Error | undefined> {
  const missing = await findMissingRight(host, author, plan)
  if (missing !== undefined) return denied(author, missing)
  const topics = new Set(rightsOfPlan(plan).map(([, , topic]) => topic))
  for (const [topic, outcome] of await admin.describeTopics([...topics]))
    if (KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION'))
      return new HttpError(404, `The topic ${topic} does not exist`)
  return undefined
}

/** This server's instance of a persistent query. It starts again after every failure. */
export class RunningQuery {
  readonly id: string
  readonly applicationId: string
  restarts = 0
  readonly #environment: QueryEnvironment
  readonly #diagnostics = new Diagnostics()
  readonly #changes: Conditions
  readonly #errors: QueryStatus['errors'][number][] = []
  readonly #ended: Promise<void>
  #wanted: { readonly query: PersistentQuery; readonly application: AuthoredApplication }
  #streams: KafkaStreams | undefined
  #table: LocalTable | undefined
  /** Resolves when the present instance has closed. */
  #attempt: { readonly plan: object; readonly ended: Promise<unknown> } | undefined
  /** What the metrics of earlier instances had counted. */
  #earlier = noCounts()
  #hasFailed = false

  constructor(
    environment: QueryEnvironment,
    query: PersistentQuery,
    application: AuthoredApplication,
  ) {
    this.id = query.id
    this.applicationId = application.applicationId
    this.#environment = environment
    this.#changes = new Conditions(environment.world.clock)
    this.#wanted = { query, application }
    this.#ended = this.#run()
  }

  /** Undefined between two instances. */
  get streams(): KafkaStreams | undefined {
    return this.#streams
  }

  /** Also undefined if no store has the rows of the table, or if they are of an older plan. */
  get table(): LocalTable | undefined {
    return this.#attempt?.plan === this.#wanted.query.plan ? this.#table : undefined
  }

  /** Whether `table` is there, or is worth waiting for. */
  get servesLookups(): boolean {
    return !this.#hasFailed && (this.#streams === undefined || this.#table !== undefined)
  }

  update(query: PersistentQuery, application: AuthoredApplication): void {
    if (query === this.#wanted.query) return
    this.#wanted = { query, application }
    if (query.state === 'PAUSED') this.#streams?.pause()
    else this.#streams?.resume()
    this.#changes.changed()
  }

  /** Resolves when no older plan runs any more. */
  async settle(): Promise<void> {
    if (this.#attempt?.plan !== this.#wanted.query.plan) await this.#attempt?.ended
  }

  /** Commits, and leaves the group. */
  async stop(): Promise<void> {
    this.#changes.close()
    await this.#ended
  }

  status(): QueryStatus {
    const tasks =
      this.#streams?.metadataForLocalThreads().flatMap((thread) => thread.activeTasks) ?? []
    return {
      restoring: tasks.filter(({ state }) => state === 'RESTORING'),
      state: this.#hasFailed ? 'ERROR' : this.#wanted.query.state,
      errors: this.#errors,
      waitsFor: this.#wanted.query.state === 'PAUSED' ? undefined : longestWait(tasks),
      counts: addCounts(this.#measure(), this.#diagnostics.counts),
      tasks: tasks.map(({ taskId, partitions }) => ({
        taskId,
        topicOffsets: partitions.map(({ topic, partition, endOffset, committedOffset }) => ({
          topicPartitionEntity: { topic, partition },
          endOffset: endOffset ?? -1,
          committedOffset: committedOffset ?? -1,
        })),
        timeCurrentIdlingStarted: null,
      })),
    }
  }

  #measure(): Counts {
    const { plan } = this.#wanted.query
    const metrics = this.#streams?.metrics() ?? []
    const sources = planSources(plan).map(({ topic }) => topic)
    const processed = sumMetric(metrics, 'records-consumed-total', sources)
    const produced = plan.sink
      ? sumMetric(metrics, 'records-produced-total', [plan.sink.topic])
      : processed
    const late = sumMetric(metrics, 'late-records-total')
    return addCounts(this.#earlier, { ...noCounts(), processed, produced, late })
  }

  async #run(): Promise<void> {
    const { settings, world, logger } = this.#environment
    const backoff = { firstMs: settings.restartBackoffMs, largestMs: settings.restartBackoffMaxMs }
    for (let failures = 0; !this.#changes.isClosed;) {
      const { query, application } = this.#wanted
      const isOutdated = (): boolean => this.#wanted.query.plan !== query.plan
      const startedAtMs = world.clock.monotonicMs()
      const running = this.#runInstance(query, application, isOutdated)
      this.#attempt = { plan: query.plan, ended: running.catch(() => {}) }
      try {
        await running
      } catch (error) {
        if (this.#changes.isClosed) return
        if (world.clock.monotonicMs() - startedAtMs > STABLE_MS) failures = 0
        const delayMs = exponentialDelayMs(failures++, backoff)
        const errorMessage = messageOf(error)
        const type = toHttpError(error).status < 500 ? 'USER' : 'UNKNOWN'
        this.#errors.push({ timestamp: world.clock.nowMs(), errorMessage, type })
        if (this.#errors.length > MAX_ERRORS) this.#errors.shift()
        this.#hasFailed = true
        logger.error('A query has failed', { query: this.id, error: errorMessage, delayMs })
        await this.#changes.until(isOutdated, delayMs)
        this.restarts++
      }
    }
  }

  /** Resolves when the query is stopped or replaced, and rejects if it fails. */
  async #runInstance(
    query: PersistentQuery,
    application: AuthoredApplication,
    isOutdated: () => boolean,
  ): Promise<void> {
    const { host, settings } = this.#environment
    await using clients = new Clients(host, settings, identityOfQuery(host, settings, application))
    const check = (): Promise<Error | undefined> =>
      findObstacle(host, clients, application.author, query.plan)
    const obstacle = await check()
    if (obstacle !== undefined) throw obstacle
    const streams = await this.#createInstance(query, clients)
    if (this.#changes.isClosed) return
    let failure: unknown
    const failed = (error: unknown): void => {
      failure ??= error
      this.#changes.changed()
    }
    this.#streams = streams
    if (this.#wanted.query.state === 'PAUSED') streams.pause()
    streams.start().then(() => (this.#hasFailed = false), failed)
    streams.stopped().catch(failed)
    const mustEnd = (): boolean => failure !== undefined || isOutdated() || this.#changes.isClosed
    while (!(await this.#changes.until(mustEnd, settings.accessCheckMs))) {
      // While the cluster does not respond, no query is stopped by this.
      check().then(
        (found) => found && failed(found),
        () => {},
      )
    }
    this.#earlier = this.#measure()
    this.#streams = this.#table = undefined
    await streams.close({ timeoutMs: CLOSE_MS, groupMembershipOperation: 'leave_group' })
    if (failure !== undefined) throw failure
  }

  async #createInstance(query: PersistentQuery, clients: Clients): Promise<KafkaStreams> {
    const { settings, own, functions } = this.#environment
    const { plan } = query
    const sources = planSources(plan)
    const lookUp = new TopicMasks(settings.masks, own.admin)
    const { wrapSerde, maskHeaders } = await SourceMasks.load(lookUp, sources)
    const { report } = this.#diagnostics
    const { registry } = clients
    const config = this.#config(query, clients)
    const maxGroupBytes = findMaxGroupBytes(config)
    const partitionCounts = new Map<string, number>()
    for (const { topic } of sources.filter(hasChangeEvents))
      partitionCounts.set(topic, (await clients.cluster.topic(topic)).partitions.length)
    const runtime: QueryRuntime = {
      functions,
      registry,
      report,
      maskHeaders,
      wrapSerde,
      maxGroupBytes,
      partitionCounts,
    }
    const streams = new KafkaStreams(buildTopology(plan, runtime), config)
    const replicationFactor = Number(config['replication.factor'] ?? -1)
    const name = deadLetterTopic(this.applicationId)
    await createMissingTopic(clients.admin, { name, partitions: 1, replicationFactor })
    const store = tableStore(plan, runtime)
    const table = plan.sink ?? sources[0]
    const readCommitted = config['processing.guarantee'] === 'exactly_once_v2'
    const isTooSlow = readCommitted && Number(config['commit.interval.ms']) > MAX_COMMIT_WAIT_MS
    if (!isTooSlow) this.#table = store && table && { streams, store, table, readCommitted }
    return streams
  }

  #config({ properties }: PersistentQuery, { identity }: Clients): StreamsConfig {
    const { settings, host, serverId } = this.#environment
    const { world, bootstrapServers, sasl, impersonation } = identity.connection
    const address = addressText(host.address)
    const given = { ...DEFAULTS, ...settings.streams, ...streamsProperties(properties) }
    const isExactlyOnce = given['processing.guarantee'] === 'exactly_once_v2'
    const commitMs = Number(
      Reflect.get(given, 'commit.interval.ms') ?? (isExactlyOnce ? 100 : 2000),
    )
    return {
      'commit.interval.ms': commitMs,
      'transaction.timeout.ms': Math.max(10_000, 2 * commitMs),
      ...(given as StreamsConfig),
      ...commonStreamsConfig(this.#environment, this.id, properties),
      ...deadLetterConfig(this.applicationId, this.#diagnostics),
      // The statement has committed the offsets of a query that starts at the end.
      'auto.offset.reset': 'earliest',
      // A server that comes back after a crash takes its place without waiting for a timeout.
      'group.instance.id': hash('sha256', serverId + address).slice(0, 16),
      applicationId: this.applicationId,
      applicationServer: address,
      watermarkUpstream: (topic: string) => this.#environment.writtenUntil(topic, this.id),
      stateDir: settings.stateDir,
      world,
      bootstrapServers,
      ...(sasl && { sasl }),
      ...(impersonation && { impersonation }),
    }
  }
}
