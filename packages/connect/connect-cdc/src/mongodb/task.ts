import { ConnectError, RetriableError } from '@samsa/connect'
import type {
  SourceOffset,
  SourcePosition,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '@samsa/connect'
import { exponentialDelayMs } from '@samsa/stdx'
import { Timestamp } from 'mongodb'
import { SignalTopic } from '../capture/signal-topic.ts'
import { initialCollections, readChunk, Stream, takeRecords } from './capture.ts'
import type { Session } from './capture.ts'
import { isGap, isTooLarge, isTransient } from './client.ts'
import { Deployment } from './deployment.ts'
import { DocumentWriter, sourcePartition } from './document-writer.ts'
import { parseProgress, parseTransaction, progressAt } from './progress.ts'
import type { Progress } from './progress.ts'
import type { MongoConfig } from './settings.ts'

type Batches = AsyncGenerator<readonly SourceRecord[], void>

/**
 * Alternates between snapshots and the change stream. After a lost connection it continues after
 * the last record that it has returned.
 */
export class MongoTask implements SourceTask {
  readonly #config: MongoConfig
  readonly #context: SourceTaskContext
  readonly #takesSnapshots: boolean
  #run: { batches: Batches; deployment: Deployment; ended: AbortController } | undefined
  #stream: Stream | undefined
  /** The offset of the last record that a poll has returned. */
  #returned: SourcePosition | undefined
  #hasStored = false
  #hasGap = false
  #failures = 0

  constructor(config: MongoConfig, context: SourceTaskContext) {
    this.#config = config
    this.#context = context
    this.#takesSnapshots = !['no_data', 'never'].includes(config['snapshot.mode'])
    context.signal.addEventListener('abort', () => void this.stop())
    context.gauge('milliseconds-behind-source', () => this.#stream?.lagMs ?? 0)
  }

  async poll(): Promise<readonly SourceRecord[]> {
    const context = this.#context
    if (context.signal.aborted) return []
    try {
      if (!this.#run) {
        const [deployment, ended] = [new Deployment(this.#config, context), new AbortController()]
        this.#run = { deployment, ended, batches: this.#capture(deployment, ended.signal) }
      }
      const { value, done } = await this.#run.batches.next()
      const records = done ? [] : value
      if (done) await context.sleep(1000)
      if (this.#failures > 0) context.warning('connection', undefined)
      this.#failures = 0
      this.#returned = records.at(-1)?.sourceOffset ?? this.#returned
      return records
    } catch (error) {
      await this.stop()
      if (context.signal.aborted) return []
      if (isTooLarge(error))
        throw new ConnectError(
          'A change event has more than 16 MiB. Set cursor.oversize.handling.mode=split.',
          { cause: error },
        )
      if (isGap(error)) this.#acceptGap(error)
      else await this.#backOff(error)
      return []
    }
  }

  commit(offsets: readonly SourceOffset[]): void {
    this.#hasStored ||= offsets.length > 0
  }

  async stop(): Promise<void> {
    const run = this.#run
    this.#run = undefined
    run?.ended.abort()
    // Closing ends cursors on the server, which fails if that is gone.
    await run?.deployment.close().catch(() => {})
  }

  async #backOff(error: unknown): Promise<void> {
    if (!isTransient(error) && !(error instanceof RetriableError)) throw error
    if (this.#failures === this.#config['errors.max.retries'])
      throw new ConnectError(
        `MongoDB is not available after ${this.#failures} retries: ${error.message}`,
        { cause: error },
      )
    const message = `MongoDB is not available, and the task keeps trying: ${error.message}`
    this.#context.warning('connection', message)
    const largestMs = this.#config['retriable.restart.connector.wait.ms']
    await this.#context.sleep(exponentialDelayMs(this.#failures++, { firstMs: 100, largestMs }))
  }

  #acceptGap(cause: unknown): void {
    const gap = 'Changes are missing: the oplog no longer reaches back to the offset.'
    const deletes = 'Documents that were deleted in the gap get no delete event.'
    if (!['when_needed', 'always'].includes(this.#config['snapshot.mode']))
      throw new ConnectError(
        `${gap} Set snapshot.mode=when_needed for a new snapshot, or start anew with: ` +
          `samsa connect offsets ${this.#context.connectorName} --reset. ${deletes}`,
        { cause },
      )
    this.#context.warning('gap', `${gap} A new snapshot replaces them. ${deletes}`)
    this.#hasGap = true
  }

  /** Until 2.5, Debezium has also named the replica set in the partition. */
  async #storedOffset(): Promise<SourcePosition | undefined> {
    const own = await this.#context.offset(sourcePartition(this.#config))
    if (own) return own
    const older = (await this.#context.offsets()).filter(
      ({ partition, offset }) =>
        offset && partition?.['server_id'] === this.#config['topic.prefix'],
    )
    if (older.length <= 1) return older[0]?.offset ?? undefined
    throw new ConnectError(
      'Debezium has stored an offset for each shard, and no single stream continues them. ' +
        `Start anew with: samsa connect offsets ${this.#context.connectorName} --reset`,
    )
  }

  async #findProgress(deployment: Deployment, offset?: SourcePosition): Promise<Progress> {
    const { 'snapshot.mode': mode, 'capture.start.op.time': startTime } = this.#config
    const stored = offset && parseProgress(offset)
    if (stored && !this.#hasGap) {
      const isDue = mode === 'always' && !this.#returned && stored.snapshot?.length === 0
      return isDue ? { ...stored, snapshot: undefined } : stored
    }
    if (!this.#takesSnapshots && startTime !== '-1')
      return progressAt({ time: new Timestamp(BigInt(startTime)) })
    if (this.#takesSnapshots) await this.#context.sleep(this.#config['snapshot.delay.ms'])
    const progress = progressAt(await deployment.currentPosition())
    return { ...progress, snapshot: undefined, signalOffset: stored?.signalOffset }
  }

  async *#capture(deployment: Deployment, ended: AbortSignal): Batches {
    const [config, context] = [this.#config, this.#context]
    const offset = this.#returned ?? (await this.#storedOffset())
    await deployment.connect()
    const progress = await this.#findProgress(deployment, offset)
    const writer = new DocumentWriter(config, context, offset)
    if (offset && !this.#hasGap) writer.transaction = parseTransaction(offset)
    const session: Session = { config, context, deployment, writer, progress }
    progress.snapshot ??= this.#takesSnapshots ? await initialCollections(session) : []
    const isNew = !offset || this.#hasGap
    if (isNew) [this.#hasStored, this.#hasGap] = [false, false]
    else this.#hasStored ||= !this.#returned
    yield takeRecords(session)
    // Without a stored position, a restart would miss the deletion of a document of this snapshot.
    while (!this.#hasStored) {
      context.requestCommit()
      await context.sleep(20)
      yield []
    }
    const hasTopic = config['signal.enabled.channels'].includes('kafka')
    this.#stream = new Stream(session, hasTopic ? new SignalTopic(session, ended) : undefined)
    for (let delayMs = progress.snapshot.length > 0 ? config['streaming.delay.ms'] : 0; ;) {
      if (progress.snapshot.length > 0) await readChunk(session, progress.snapshot)
      else if (config['snapshot.mode'] === 'initial_only') return
      else {
        if (delayMs > 0) await context.sleep(delayMs)
        delayMs = 0
        await this.#stream.advance()
      }
      yield takeRecords(session)
    }
  }
}
