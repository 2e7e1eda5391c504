// A push query runs its topology in this process, on records that it fetches itself. It has no group
// and no internal topics, so it starts at once and leaves nothing behind (ADR 0072).
import { rejectWith } from '@samsa/http'
import { formatBytes, pushAll } from '@samsa/stdx'
import {
  buildTopology,
  LimitError,
  listSteps,
  PLAN_VERSION,
  QuerySupervisor,
  sizeInMemory,
  TruncationError,
} from '@samsa/streaming-sql'
import type { PlannedQuery, QueryPlan, ResultRow, Row } from '@samsa/streaming-sql'
import type { StatementOf } from '@samsa/streaming-sql'
import { TopologyRunner } from '@samsa/streams'
import type { ErrorHandlerContext, RunnerInput } from '@samsa/streams'
import { connect } from '../access/clients.ts'
import { SourceMasks } from '../access/masks.ts'
import { toRead } from '../access/rights.ts'
import { masksFor } from '../access/user-masks.ts'
import { Diagnostics, findHints, sumMetric, waitsForWindows } from '../diagnostics.ts'
import { findDelayedTopics } from '../persistent/upstream.ts'
import { flag, startsAtEnd } from '../properties.ts'
import type { Session } from '../session.ts'
import { pushDirectory } from '../state-directory.ts'
import { planPushQuery } from '../statements/planning.ts'
import { commonStreamsConfig } from '../streams-config.ts'
import { InputEnds } from './input-ends.ts'
import type { OpenQuery } from './open-queries.ts'
import { Turns } from '../turns.ts'
import { BATCH_BYTES } from './result.ts'
import type { Entry, QueryResult } from './result.ts'
import { copyRecord, recordBytes, TopicReader } from './topic-reader.ts'
import type { Cursor } from './topic-reader.ts'

const RECORDS_PER_QUEUE = 256
const REVIEW_MS = 1000
const STORE_SETTINGS = {
  statestoreCacheMaxBytes: 0,
  statestoreWriteBufferBytes: 4 * 1024 * 1024,
}

/** Resolves when the start offsets are known, so the query gets every later record. */
export async function startPushQuery(
  session: Session,
  { query: select, text: sql }: StatementOf<'query'>,
  sendsTombstones: boolean,
): Promise<QueryResult> {
  const { context, user } = session
  const planned = await planPushQuery(session, select)
  const rights = planned.sources.map(toRead)
  const query = context.openQueries.open({ kind: 'PUSH', user, sql, rights })
  try {
    const push = new PushQuery(session, query, planned, sendsTombstones)
    await push.open()
    return { query, columns: planned.values, batches: push.run(select.limit ?? Infinity) }
  } catch (error) {
    query.close()
    throw error
  }
}

class PushQuery {
  readonly #session: Session
  readonly #query: OpenQuery
  readonly #planned: PlannedQuery
  readonly #plan: QueryPlan
  readonly #hasState: boolean
  readonly #sendsTombstones: boolean
  readonly #reader: TopicReader
  readonly #supervisor: QuerySupervisor
  readonly #diagnostics = new Diagnostics()
  readonly #cursors = new Map<string, Cursor[]>()
  readonly #results: Entry[] = []
  readonly #sentHints = new Set<string>()
  #masks: SourceMasks | undefined
  #skipped = 0
  #resultBytes = 0

  constructor(session: Session, query: OpenQuery, planned: PlannedQuery, sendsTombstones: boolean) {
    this.#session = session
    this.#query = query
    this.#planned = planned
    this.#sendsTombstones = sendsTombstones && planned.kind === 'TABLE'
    this.#supervisor = new QuerySupervisor(session.context.settings.memoryMaxBytes)
    this.#plan = { version: PLAN_VERSION, step: planned.step }
    this.#hasState =
      planned.sources.some(({ kind }) => kind === 'TABLE') ||
      listSteps(planned.step).some(({ kind }) => kind === 'join' || kind === 'aggregate')
    // A fetch that waits would hold up the user's other requests on a shared connection.
    const cluster = connect(session.user.clients.identity.connection)
    query.signal.addEventListener('abort', () => void cluster.close())
    this.#reader = new TopicReader(cluster, query.signal, session.context.memory.prefetch)
    query.signal.addEventListener('abort', () => this.#reader[Symbol.dispose]())
  }

  async open(): Promise<void> {
    const { properties } = this.#session
    const { sources } = this.#planned
    this.#masks = await SourceMasks.load(masksFor(this.#session), sources)
    // Tables come first, so that a record finds a row that has the same timestamp.
    const isStream = ({ kind }: (typeof sources)[number]): number => Number(kind === 'STREAM')
    for (const source of sources.toSorted((a, b) => isStream(a) - isStream(b))) {
      const cursors = await this.#reader.open(source.topic)
      this.#cursors.set(source.topic, cursors)
      if (!startsAtEnd(properties, this.#plan, source)) continue
      for (const cursor of cursors) {
        cursor.offset = cursor.range.end
        this.#skipped += cursor.range.end - cursor.range.start
      }
    }
  }

  async *run(limit: number): AsyncGenerator<Entry[]> {
    while (this.#diagnostics.counts.produced < limit) yield* this.#runUntilGrowth(limit)
    yield [{ finalMessage: 'Limit Reached' }]
  }

  /** A runner has fixed partitions, so this also ends when a source has got more. */
  async *#runUntilGrowth(limit: number): AsyncGenerator<Entry[]> {
    const { clock } = this.#session.context.world
    const { counts } = this.#diagnostics
    using runner = this.#createRunner(limit)
    await runner.start()
    const feeds = runner.inputs.flatMap((input) => {
      const cursor = this.#cursors.get(input.topic)?.[input.partition]
      return cursor === undefined ? [] : [{ input, cursor }]
    })
    const ends = new InputEnds(this.#session.context, this.#plan, this.#reader, feeds)
    const turns = new Turns(clock, this.#query.signal)
    let reviewAtMs = clock.monotonicMs() + REVIEW_MS
    while (counts.produced < limit) {
      await turns.next()
      const queueBytes = this.#reader.share.maxBytes / 4 / feeds.length
      for (const { input, cursor } of feeds) this.#feed(input, cursor, queueBytes)
      const hasMore = this.#supervisor.run(() => this.#process(runner, turns, limit))
      if (hasMore) this.#reader.share.use()
      const isBusy = (await runner.settle()) || hasMore
      const empty = feeds.filter(({ input }) => input.size === 0).map(({ cursor }) => cursor)
      const mustFetch = !isBusy && empty.every((cursor) => cursor.isDrained)
      if (clock.monotonicMs() >= reviewAtMs) {
        const isBehind = runner.isHeld || empty.some((cursor) => cursor.isBehind)
        this.#review(runner, mustFetch && !isBehind)
        reviewAtMs = clock.monotonicMs() + REVIEW_MS
      }
      yield this.#results.splice(0)
      this.#query.hold(-this.#resultBytes)
      this.#resultBytes = 0
      if (!mustFetch || counts.produced >= limit) continue
      if (await this.#openAdded(empty.length === feeds.length && !runner.isHeld)) return
      if (runner.isHeld || ends.isDue) await ends.check(this.#query.signal)
      else await this.#reader.fetch(empty)
    }
  }

  /** Resolves to whether it has opened new partitions. They wait until no record is in the runner. */
  async #openAdded(isRunnerEmpty: boolean): Promise<boolean> {
    if (!isRunnerEmpty && !this.#hasState) return false
    for (const [topic, cursors] of this.#cursors) {
      const added = await this.#reader.openAdded(topic, cursors)
      if (added.length === 0) continue
      if (this.#hasState)
        rejectWith(
          409,
          `The topic ${topic} has got more partitions, so keys may have moved away from their state. Run the query again`,
        )
      pushAll(cursors, added)
      return true
    }
    return false
  }

  /** Returns whether records may be left. */
  #process(runner: TopologyRunner, turns: Turns, limit: number): boolean {
    while (runner.step()) {
      const hasEnough =
        this.#diagnostics.counts.produced >= limit || this.#resultBytes >= BATCH_BYTES
      if (hasEnough || turns.isOver) return true
    }
    return false
  }

  #createRunner(limit: number): TopologyRunner {
    const { context, user, properties } = this.#session
    const { world, settings, functions } = context
    const diagnostics = this.#diagnostics
    const counts = this.#cursors.entries().map(([topic, { length }]) => [topic, length] as const)
    const partitionCounts = new Map(counts)
    const delayedTopics = findDelayedTopics(context.commands.state.catalog, { plan: this.#plan })
    const topology = buildTopology(this.#plan, {
      delayedTopics,
      functions,
      partitionCounts,
      registry: user.clients.registry,
      report: diagnostics.report,
      wrapSerde: this.#masks?.wrapSerde,
      onRow: (result) => {
        if (diagnostics.counts.produced < limit) this.#receive(result)
      },
    })
    const skip = (error: Error, place: ErrorHandlerContext): 'continue' => {
      diagnostics.skip(error, place)
      return 'continue'
    }
    const config = {
      ...commonStreamsConfig(context, this.#query.id, properties),
      ...STORE_SETTINGS,
      watermarkDelayedTopics: delayedTopics,
      world,
      supervisor: this.#supervisor,
      applicationId: this.#query.id,
      stateDir: pushDirectory(settings.stateDir),
      deserializationExceptionHandler: skip,
      processingExceptionHandler: (error: Error, place: ErrorHandlerContext) =>
        LimitError.find(error) || error instanceof TruncationError ? 'fail' : skip(error, place),
    }
    return new TopologyRunner(topology, config, partitionCounts)
  }

  #feed(input: RunnerInput, cursor: Cursor, maxBytes: number): void {
    let freeBytes = input.size === 0 ? maxBytes : 0
    while (freeBytes > 0 && input.size < RECORDS_PER_QUEUE) {
      const record = cursor.take()
      if (record === undefined) break
      freeBytes -= recordBytes(record)
      if (record.overLimit === undefined) input.add(copyRecord(record))
      else this.#diagnostics.skip(record.overLimit, cursor.placeOf(record))
    }
    input.hasMore = !cursor.isDrained || cursor.isBehind
  }

  #receive({ key, value, window }: ResultRow): void {
    const { values, keyPositions } = this.#planned
    if (value === null && !this.#sendsTombstones) return
    const keyOnly = (): Row =>
      values.map(({ name }, index) => {
        if (name === 'WINDOWSTART' || name === 'WINDOWEND')
          return (name === 'WINDOWSTART' ? window?.start : window?.end) ?? null
        return key?.[keyPositions[index] ?? -1] ?? null
      })
    const bytes = sizeInMemory(value ?? key)
    this.#resultBytes += bytes
    this.#query.hold(bytes)
    this.#results.push(value === null ? { row: keyOnly(), isTombstone: true } : { row: value })
    this.#diagnostics.counts.produced++
  }

  /** Checks the size of the state, and sends each hint once. */
  #review(runner: TopologyRunner, isIdle: boolean): void {
    const { context, properties } = this.#session
    const { sources } = this.#planned
    const metrics = runner.metrics()
    const { maxPushStateBytes } = context.settings
    const stateBytes =
      sumMetric(metrics, 'live-sst-files-size') + sumMetric(metrics, 'suppression-buffer-size-avg')
    if (stateBytes > maxPushStateBytes)
      rejectWith(
        400,
        `The query has more than ${formatBytes(maxPushStateBytes)} of state (max.push.state.bytes). Run it with CREATE … AS, and query its result`,
      )
    if (!flag(properties, 'samsa.hints')) return
    const counts = {
      ...this.#diagnostics.counts,
      processed: sumMetric(metrics, 'records-consumed-total', [...this.#cursors.keys()]),
      late: sumMetric(metrics, 'late-records-total'),
    }
    const hints = findHints(counts, {
      skipped: this.#skipped,
      waitsForWindows: isIdle && waitsForWindows(this.#plan),
      isMasked: sources.some((source) => this.#masks?.isMasked(source)),
    })
    for (const hint of hints) {
      const isPremature = hint.reason === 'no-input' && !isIdle
      if (isPremature || this.#sentHints.has(hint.reason)) continue
      this.#sentHints.add(hint.reason)
      this.#results.push({ hint })
    }
  }
}
