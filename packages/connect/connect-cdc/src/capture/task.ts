import { RetriableError } from '@samsa/connect'
import type { SourceOffset, SourcePosition, SourceRecord, SourceTask } from '@samsa/connect'
import { Sequence, unlessThrown } from '@samsa/stdx'
import { EventWriter, sourcePartition } from '../events/event-writer.ts'
import type { CaptureConfig } from '../settings.ts'
import { idOf } from '../table.ts'
import { covers, forgetStale } from './backfill.ts'
import type { CaptureContext, Database, Position, Probe, Product, View } from './database.ts'
import { chooseServer } from './failover.ts'
import { allowSnapshot } from './gaps.ts'
import type { Break } from './gaps.ts'
import type { Host } from './hosts.ts'
import { Lag } from './lag.ts'
import {
  hasPendingSnapshot,
  isInDebeziumSnapshot,
  toOffset,
  parseProgress,
  sameOffset,
} from './progress.ts'
import { removalError, reviewRemovals } from './removals.ts'
import { Retries } from './retries.ts'
import { warnUntilRepaired } from './repair.ts'
import type { Session } from './session.ts'
import { Side } from './side.ts'
import { SignalTopic } from './signal-topic.ts'
import { initialTables, readSnapshot, readsRows } from './snapshot.ts'
import { Stream } from './stream.ts'
import { Waits } from './waits.ts'
import type { Wait } from './waits.ts'

type Batches<Result = void> = AsyncGenerator<readonly SourceRecord[], Result>

const VIEW = 'a consistent view of the tables, which needs earlier transactions to end'

/**
 * Alternates between snapshots and the log. After a lost connection it continues after the last
 * record that it has returned.
 */
export class CaptureTask implements SourceTask {
  readonly #product: Product
  readonly #config: CaptureConfig
  readonly #context: CaptureContext
  readonly #readsRows: boolean
  readonly #retries: Retries
  readonly #waits: Waits
  /** What a poll waits for if it takes long. */
  readonly #step: Wait = { subject: 'poll', waiter: 'The capture', what: '', mayBeBlocked: true }
  readonly #probe: Side<Probe>
  readonly #probeQueries = new Sequence()
  #hosts: readonly Host[]
  /** That of the last session. */
  #host: Host | undefined
  #connections = new AbortController()
  #batches: Batches | undefined
  #stream: Stream | undefined
  /**
   * The offsets of the last record that a poll has returned, and of the last that the worker has
   * stored.
   */
  #returned: SourcePosition | undefined
  #stored: SourcePosition | undefined
  /** The last offset up to which Kafka has all records. */
  #acknowledged: SourcePosition | undefined
  /** Outlasts connections, since only the first offset has `accept_gap`. */
  #acceptsRemovals = false

  constructor(product: Product, config: CaptureConfig, context: CaptureContext) {
    this.#product = product
    this.#hosts = product.hosts
    this.#config = config
    this.#context = context
    this.#readsRows = readsRows(config)
    this.#retries = new Retries(config, context)
    this.#waits = new Waits(context)
    this.#probe = new Side(() => product.probe(this.#host ?? product.hosts[0]!))
    context.signal.addEventListener('abort', () => this.stop())
  }

  /** Reports the lag and long waits until the task stops, whether or not it is polled. */
  watch(): void {
    const product = this.#product
    void this.#waits.watch(() => this.#ask((probe) => probe.blockers()))
    if (this.#config['snapshot.mode'] === 'initial_only') return
    new Lag<Position>(this.#context, {
      position: () => {
        const offset = this.#acknowledged ?? this.#stored
        // An invalid offset fails the poll.
        return offset && unlessThrown(() => product.positionOf(offset))
      },
      hasReached: product.hasReached,
      measure: (position) => this.#ask((probe) => probe.measure(position)),
      lastCommitMs: () => this.#stream?.commitTimeMs,
    }).watch(this.#config)
  }

  async poll(): Promise<readonly SourceRecord[]> {
    if (this.#context.signal.aborted) return []
    try {
      using _wait = this.#waits.begin(this.#step)
      const { value, done } = await (this.#batches ??= this.#run()).next()
      const records = done ? [] : value
      if (done) await this.#context.sleep(1000)
      this.#retries.succeeded()
      this.#returned = records.at(-1)?.sourceOffset ?? this.#returned
      return records
    } catch (error) {
      this.stop()
      if (this.#context.signal.aborted) return []
      if (!(error instanceof RetriableError)) throw error
      await this.#retries.backOff(error)
      return []
    }
  }

  acknowledge(offsets: readonly SourceOffset[]): void {
    this.#acknowledged = offsets.at(-1)?.offset ?? this.#acknowledged
  }

  commit(offsets: readonly SourceOffset[]): void {
    this.#stored = offsets.at(-1)?.offset ?? this.#stored
    if (this.#stored) this.#stream?.log.confirm?.(this.#product.positionOf(this.#stored))
  }

  stop(): void {
    this.#connections.abort()
    this.#waits.clear()
    this.#batches = undefined
    this.#stream = undefined
  }

  #ask<T>(query: (probe: Probe) => Promise<T>): Promise<T> {
    return this.#probeQueries.run(() => this.#probe.use(query))
  }

  async *#run(): Batches {
    this.#connections = new AbortController()
    this.#step.what = 'its connection, and the checks of the database'
    const session = yield* this.#open()
    const { database } = session
    const signals = this.#config['signal.enabled.channels'].includes('kafka')
      ? new SignalTopic(session, this.#connections.signal)
      : undefined
    const { progress } = session
    const streams = this.#config['snapshot.mode'] !== 'initial_only'
    if (streams) yield* this.#passRemovals(session)
    if (streams && progress.inventory === undefined) {
      progress.inventory = (await database.inspect(undefined)).inventory
      yield session.writer.take(toOffset(progress))
      yield* this.#untilStored()
    }
    while (progress.snapshot.length > 0)
      yield* this.#snapshot(session, await this.#openView(database))
    if (!streams) return
    for (;;) {
      yield* this.#streamLog(session, undefined, signals)
      yield* this.#stopAtRemovals(session)
      const what = `the blocking snapshot of ${progress.snapshot.map(({ id }) => id).join(', ')}`
      using _wait = this.#waits.begin({ subject: 'stream', waiter: 'The stream', what })
      while (progress.snapshot.length > 0)
        yield* this.#snapshot(session, await this.#openView(database))
    }
  }

  /**
   * `accept_gap` covers all removals that the log has by now, so the restore of a dump with many
   * tables stops the task only once.
   */
  async *#passRemovals(session: Session): Batches {
    const { progress, writer } = session
    reviewRemovals(session)
    if (progress.removals.length > 0 && this.#acceptsRemovals) {
      const { end } = await this.#ask((probe) => probe.measure(undefined))
      if (!this.#product.hasReached(progress.position, end)) yield* this.#streamLog(session, end)
      progress.removals = []
      yield writer.take(toOffset(progress))
      this.#context.requestCommit()
    }
    this.#acceptsRemovals = false
    yield* this.#stopAtRemovals(session)
  }

  async *#stopAtRemovals(session: Session): Batches {
    if (session.progress.removals.length === 0) return
    yield session.writer.take(toOffset(session.progress))
    yield* this.#untilStored()
    throw removalError(session)
  }

  #openView(database: Database): Promise<View> {
    this.#step.what = VIEW
    return database.openView()
  }

  /** Connects, and decides where the capture continues. */
  async *#open(): Batches<Session> {
    const offset = this.#returned ?? (this.#stored = await this.#readOffset())
    if (offset) warnUntilRepaired(this.#context, offset)
    this.#acceptsRemovals ||= offset?.['accept_gap'] === true
    const isFinished =
      this.#config['snapshot.mode'] === 'initial_only' && offset && !hasPendingSnapshot(offset)
    const position = offset && !isFinished ? this.#product.positionOf(offset) : undefined
    const { signal } = this.#connections
    const { host, database, verdict } = await chooseServer(
      this.#product,
      this.#hosts,
      position,
      signal,
    )
    // If this host fails, the next attempt does not wait for it first.
    this.#hosts = [...this.#hosts.filter((other) => other !== host), host]
    this.#host = host
    this.#probe.disconnect()
    if (verdict.kind === 'continues') await database.prepare?.()
    if (!offset) return yield* this.#begin(database, false)
    if (verdict.kind === 'continues') {
      const session = await this.#resume(database, offset)
      if (verdict.position) yield* this.#move(session, verdict.position)
      return session
    }
    // The previous owner of the task may have stored a newer offset and released the log before it.
    // No stored offset undoes the records of a lost history.
    const isCertain = verdict.kind === 'diverged' && this.#returned !== undefined
    const newest = isCertain ? undefined : await this.#readOffset()
    if (newest && !(this.#stored && sameOffset(newest, this.#stored))) {
      this.#returned = undefined
      throw new RetriableError('another instance of the task has stored an offset')
    }
    const isAccepted = offset['accept_gap'] === true
    const isExpected = this.#readsRows && this.#product.discardsLog
    if (!isAccepted) allowSnapshot(this.#config, this.#context, verdict, isExpected)
    await database.prepare?.()
    return yield* isAccepted
      ? this.#acceptGap(database, offset, verdict)
      : this.#begin(database, true)
  }

  /** The stored position can be in another history, so the log must never be released up to it. */
  async *#move({ progress, writer }: Session, position: Position): Batches {
    progress.position = position
    yield writer.take(toOffset(progress))
    yield* this.#untilStored()
  }

  #readOffset(): Promise<SourcePosition | undefined> {
    return this.#context.offset(sourcePartition(this.#config))
  }

  /**
   * Continues at the fork, or else at the end of the log. The next offset lacks `accept_gap`, so a
   * later gap fails the task again.
   */
  async *#acceptGap(database: Database, offset: SourcePosition, verdict: Break): Batches<Session> {
    const fork = verdict.kind === 'diverged' ? verdict.fork : undefined
    const session = this.#session(database, this.#product.positionOf(offset), offset)
    const { progress, writer } = session
    if (fork) progress.position = fork
    else {
      this.#step.what = VIEW
      const { view, position, schema, inventory } = await database.initialize(true)
      view.close()
      Object.assign(progress, { position, inventory })
      for (const { key, value } of schema) writer.schemaChange(key, value)
    }
    Object.assign(progress, { ordinal: 0, exclusive: false, readAt: undefined })
    this.#context.log.warn('The capture continues after a gap, because its offset has accept_gap', {
      reason: verdict.reason,
      ...progress.position,
    })
    yield* this.#move(session, progress.position)
    return session
  }

  #session(database: Database, position: Position, offset?: SourcePosition): Session {
    const [config, context, product] = [this.#config, this.#context, this.#product]
    const progress = parseProgress(position, offset)
    progress.exclusive &&= context.exactlyOnce
    return {
      config,
      context,
      product,
      database,
      progress,
      waits: this.#waits,
      writer: new EventWriter(product, config, context, offset),
    }
  }

  async #resume(database: Database, offset: SourcePosition): Promise<Session> {
    const session = this.#session(database, this.#product.positionOf(offset), offset)
    if (session.progress.ordinal > 0 && database.isFailover?.(session.progress.position)) {
      this.#context.warning(
        'failover',
        'The server changed within a transaction. The first events of that transaction are repeated.',
      )
      session.progress.ordinal = 0
    }
    const isDue =
      isInDebeziumSnapshot(offset) ||
      (this.#config['snapshot.mode'] === 'always' && !this.#returned)
    if (isDue && this.#readsRows && session.progress.snapshot.length === 0)
      session.progress.snapshot = initialTables(await database.tables(), this.#config)
    if (offset['accept_gap'] === true) this.#context.requestCommit()
    this.#context.log.info('The capture continues at its offset', session.progress.position)
    return session
  }

  /** Starts without an offset, or after a gap in the log. */
  async *#begin(database: Database, isAfterGap: boolean): Batches<Session> {
    const context = this.#context
    await this.#delay('snapshot.delay.ms')
    this.#step.what = VIEW
    const { view, position, schema, inventory } = await database.initialize(this.#readsRows)
    const session = this.#session(database, position)
    const { progress, writer } = session
    progress.inventory = inventory
    const tables = await view.tables()
    if (tables.length === 0) context.log.warn('No table matches the include and exclude lists yet')
    progress.snapshot = this.#readsRows ? initialTables(tables, this.#config) : []
    progress.exclusive = context.exactlyOnce && !isAfterGap && progress.snapshot.length > 0
    for (const { key, value } of schema) writer.schemaChange(key, value)
    if (isAfterGap && this.#config['snapshot.truncate.after.gap']) {
      const ids = new Set(progress.snapshot.map(({ id }) => id))
      for (const table of tables)
        if (ids.has(idOf(table))) writer.truncate(table, view.source(table, 'true'))
    }
    yield writer.take(toOffset(progress))
    yield* this.#snapshot(session, view)
    await this.#delay('streaming.delay.ms')
    return session
  }

  async #delay(key: 'snapshot.delay.ms' | 'streaming.delay.ms'): Promise<void> {
    if (this.#config[key] === 0) return
    this.#step.what = `the end of ${key}`
    await this.#context.sleep(this.#config[key])
    this.#context.signal.throwIfAborted()
  }

  /**
   * The log first reaches the position of the view, so no older change follows a row of the
   * snapshot.
   */
  async *#snapshot(session: Session, view: View): Batches {
    // Without a stored position, a restart would miss the deletion of a row that this run has
    // written.
    yield* this.#untilStored()
    if (!this.#product.hasReached(session.progress.position, view.position))
      yield* this.#streamLog(session, view.position)
    const { snapshot, position } = session.progress
    session.progress.readAt = this.#product.markOf?.(position)
    forgetStale(session, (stale) => snapshot.some((pending) => covers(pending, stale)))
    this.#step.what = 'the rows of a snapshot'
    yield* readSnapshot(session, view)
    // A restart would need another view, which waits for all open transactions.
    yield* this.#untilStored()
  }

  async *#untilStored(): Batches {
    const what = 'Kafka to store its offset'
    using _wait = this.#waits.begin({ subject: 'offset', waiter: 'The capture', what })
    while (this.#returned && !(this.#stored && sameOffset(this.#stored, this.#returned))) {
      this.#context.requestCommit()
      await this.#context.sleep(20)
      yield []
    }
  }

  async *#streamLog(session: Session, until?: Position, signals?: SignalTopic): Batches {
    this.#step.what = 'a query that the next events need'
    this.#stream = new Stream(session, await session.database.openLog(session.progress.position))
    yield* this.#stream.run(until, signals)
    this.#stream = undefined
  }
}
