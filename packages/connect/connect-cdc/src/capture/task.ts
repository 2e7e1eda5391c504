import { ConnectError, RetriableError } from '@samsa/connect'
import type { SourceOffset, SourcePosition, SourceRecord, SourceTask } from '@samsa/connect'
import { exponentialDelayMs } from '@samsa/stdx'
import { EventWriter, sourcePartition } from '../events/event-writer.ts'
import type { CaptureConfig } from '../settings.ts'
import { idOf } from '../table.ts'
import { covers, forgetStale } from './backfill.ts'
import type { CaptureContext, Database, Position, Product, View } from './database.ts'
import {
  hasPendingSnapshot,
  isInDebeziumSnapshot,
  toOffset,
  parseProgress,
  sameOffset,
} from './progress.ts'
import type { Session } from './session.ts'
import { SignalTopic } from './signal-topic.ts'
import { initialTables, readSnapshot, readsRows } from './snapshot.ts'
import { Stream } from './stream.ts'

type Batches<Result = void> = AsyncGenerator<readonly SourceRecord[], Result>

/**
 * Alternates between snapshots and the log. After a lost connection it continues after the last
 * record that it has returned.
 */
export class CaptureTask implements SourceTask {
  readonly #product: Product
  readonly #config: CaptureConfig
  readonly #context: CaptureContext
  readonly #readsRows: boolean
  #connections = new AbortController()
  #batches: Batches | undefined
  #stream: Stream | undefined
  /**
   * The offsets of the last record that a poll has returned, and of the last that the worker has
   * stored.
   */
  #returned: SourcePosition | undefined
  #stored: SourcePosition | undefined
  #failures = 0

  constructor(product: Product, config: CaptureConfig, context: CaptureContext) {
    this.#product = product
    this.#config = config
    this.#context = context
    this.#readsRows = readsRows(config)
    context.signal.addEventListener('abort', () => this.stop())
    context.gauge('milliseconds-behind-source', () => this.#stream?.lagMs ?? 0)
  }

  async poll(): Promise<readonly SourceRecord[]> {
    if (this.#context.signal.aborted) return []
    try {
      const { value, done } = await (this.#batches ??= this.#run()).next()
      const records = done ? [] : value
      if (done) await this.#context.sleep(1000)
      if (this.#failures > 0) this.#context.warning('connection', undefined)
      this.#failures = 0
      this.#returned = records.at(-1)?.sourceOffset ?? this.#returned
      return records
    } catch (error) {
      this.stop()
      if (!this.#context.signal.aborted) await this.#backOff(error)
      return []
    }
  }

  commit(offsets: readonly SourceOffset[]): void {
    this.#stored = offsets.at(-1)?.offset ?? this.#stored
    if (this.#stored) this.#stream?.log.confirm?.(this.#product.positionOf(this.#stored))
  }

  stop(): void {
    this.#connections.abort()
    this.#batches = undefined
    this.#stream = undefined
  }

  async #backOff(error: unknown): Promise<void> {
    if (!(error instanceof RetriableError)) throw error
    if (this.#failures === this.#config['errors.max.retries'])
      throw new ConnectError(
        `The database is not available after ${this.#failures} retries: ${error.message}`,
        { cause: error },
      )
    this.#context.warning(
      'connection',
      `The database is not available, and the task keeps trying: ${error.message}`,
    )
    const largestMs = this.#config['retriable.restart.connector.wait.ms']
    await this.#context.sleep(exponentialDelayMs(this.#failures++, { firstMs: 100, largestMs }))
  }

  async *#run(): Batches {
    this.#connections = new AbortController()
    const database = await this.#product.connect(this.#connections.signal)
    const { offset, gap } = await this.#findOffset(database)
    const session =
      offset && gap === undefined
        ? await this.#resume(database, offset)
        : yield* this.#begin(database, gap)
    const signals = this.#config['signal.enabled.channels'].includes('kafka')
      ? new SignalTopic(session, this.#connections.signal)
      : undefined
    const { progress } = session
    const streams = this.#config['snapshot.mode'] !== 'initial_only'
    if (streams && progress.inventory === undefined) {
      progress.inventory = (await database.inspect(undefined)).inventory
      yield session.writer.take(toOffset(progress))
      yield* this.#untilStored()
    }
    for (;;) {
      if (progress.snapshot.length > 0) {
        const mayLock = !progress.snapshot.every(({ isAutomatic }) => isAutomatic)
        yield* this.#snapshot(session, await database.openView(mayLock))
      }
      if (!streams) return
      yield* this.#streamLog(session, undefined, signals)
    }
  }

  async #findOffset(
    database: Database,
  ): Promise<{ offset?: SourcePosition; gap?: string | undefined }> {
    const read = (): Promise<SourcePosition | undefined> =>
      this.#context.offset(sourcePartition(this.#config))
    const offset = this.#returned ?? (this.#stored = await read())
    if (!offset) return {}
    const isFinished =
      this.#config['snapshot.mode'] === 'initial_only' && !hasPendingSnapshot(offset)
    if (isFinished) return { offset }
    const gap = await database.gapAt(this.#product.positionOf(offset))
    if (gap === undefined) return { offset }
    // The previous owner of the task may have stored a newer offset and released the log before it.
    const newest = await read()
    const isKnown = newest && this.#stored && sameOffset(newest, this.#stored)
    if (!newest || isKnown) return { offset, gap }
    this.#returned = undefined
    throw new RetriableError('another instance of the task has stored an offset')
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
    this.#context.log.info('The capture continues at its offset', session.progress.position)
    return session
  }

  /** Starts without an offset, or after a gap in the log. */
  async *#begin(database: Database, gap: string | undefined): Batches<Session> {
    const context = this.#context
    if (gap !== undefined) {
      const isExpected = this.#readsRows && this.#product.discardsLog
      if (!isExpected && !['when_needed', 'always'].includes(this.#config['snapshot.mode']))
        throw new ConnectError(
          `Changes are missing: ${gap}. Set snapshot.mode=when_needed for a new snapshot, or ` +
            `start anew with: samsa connect offsets ${context.properties['name']} --reset. ` +
            'Rows that were deleted in the gap get no delete event.',
        )
      context.warning(
        'gap',
        `Changes are missing: ${gap}. A new snapshot replaces them. Rows that were deleted in the gap get no delete event.`,
      )
    }
    await this.#delay('snapshot.delay.ms')
    const { view, position, schema, inventory } = await database.initialize(this.#readsRows)
    const session = this.#session(database, position)
    const { progress, writer } = session
    progress.inventory = inventory
    const tables = await view.tables()
    if (tables.length === 0) context.log.warn('No table matches the include and exclude lists yet')
    progress.snapshot = this.#readsRows ? initialTables(tables, this.#config) : []
    progress.exclusive = context.exactlyOnce && gap === undefined && progress.snapshot.length > 0
    for (const { key, value } of schema) writer.schemaChange(key, value)
    if (gap !== undefined && this.#config['snapshot.truncate.after.gap']) {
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
    const { snapshot } = session.progress
    forgetStale(session, (stale) => snapshot.some((pending) => covers(pending, stale)))
    yield* readSnapshot(session, view)
  }

  async *#untilStored(): Batches {
    while (this.#returned && !(this.#stored && sameOffset(this.#stored, this.#returned))) {
      this.#context.requestCommit()
      await this.#context.sleep(20)
      yield []
    }
  }

  async *#streamLog(session: Session, until?: Position, signals?: SignalTopic): Batches {
    this.#stream = new Stream(session, await session.database.openLog(session.progress.position))
    yield* this.#stream.run(until, signals)
    this.#stream = undefined
  }
}
