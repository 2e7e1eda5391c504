import { RetriableError } from '@samsa/connect'
import type { SourceRecord } from '@samsa/connect'
import { messageOf, ownValue } from '@samsa/stdx'
import type { CaptureContext } from '../capture/database.ts'
import type { SignalTopic } from '../capture/signal-topic.ts'
import { handleSignal, matches } from '../capture/signals.ts'
import type { SignalData } from '../capture/signals.ts'
import { matcherOf } from '../patterns.ts'
import { valueAt } from './bson.ts'
import type { Document } from './bson.ts'
import { isTransient } from './client.ts'
import { idJson } from './deployment.ts'
import type { Deployment } from './deployment.ts'
import type { DocumentWriter } from './document-writer.ts'
import { toJson } from './json-writer.ts'
import { OPERATIONS, REMOVALS } from './pipeline.ts'
import { toOffset } from './progress.ts'
import type { PendingCollection, Progress } from './progress.ts'
import { snapshotFilterKey } from './settings.ts'
import type { MongoConfig } from './settings.ts'

const POLL_MS = 500
const ONE_ID = { limit: 1, projection: { _id: 1 } }

/** What the steps of a capture share until a connection is lost. */
export interface Session {
  readonly config: MongoConfig
  readonly context: CaptureContext
  readonly deployment: Deployment
  readonly writer: DocumentWriter
  readonly progress: Progress
}

export const takeRecords = ({ writer, progress }: Session): SourceRecord[] =>
  writer.take(toOffset(progress, writer.transaction))

/** The collections of the first snapshot. */
export async function initialCollections(session: Session): Promise<PendingCollection[]> {
  const { config, context, deployment } = session
  const isChosen = matcherOf(config['snapshot.include.collection.list'] || '.*')
  return (await deployment.collections()).filter(isChosen).map((id) => ({
    id,
    filter: config['snapshot.collection.filter.overrides'].includes(id)
      ? context.properties[snapshotFilterKey(id)]
      : undefined,
  }))
}

/**
 * Writes the next chunk of a snapshot. A chunk is at least as new as the position of the stream,
 * and is written there. So it replaces no newer change, and the stream then has all later ones.
 */
export async function readChunk(session: Session, queue: PendingCollection[]): Promise<void> {
  const { config, context, deployment, writer, progress } = session
  const [pending] = queue
  if (!pending) return
  const isIncremental = queue === progress.incremental
  const limit = config[isIncremental ? 'incremental.snapshot.chunk.size' : 'max.batch.size']
  if (pending.upTo === undefined) {
    const options = { ...ONE_ID, sort: { _id: -1 } } as const
    const [largest] = await deployment.read({ id: pending.id }, options)
    if (largest) pending.upTo = idJson(largest)
  }
  const documents = await deployment.read(pending, { limit })
  const last = documents.at(-1)
  if (last) pending.after = idJson(last)
  // Looking ahead tells whether the chunk has the last document of the whole snapshot.
  for (let next = queue[0]; next; next = queue[0]) {
    if ((await deployment.read(next, ONE_ID)).length > 0) break
    context.log.info('The snapshot of a collection is complete', { collection: next.id })
    queue.shift()
  }
  for (const document of documents) {
    const marker = queue.length === 0 && document === last ? 'last' : 'true'
    writer.read(pending.id, document, isIncremental ? 'incremental' : marker, progress.position)
  }
}

/** Follows the change stream, and does what signals ask for. */
export class Stream {
  /** The time from the last change until it was read, to the second. */
  lagMs = 0
  readonly #session: Session
  readonly #signals: SignalTopic | undefined
  #heartbeatDueMs = 0

  constructor(session: Session, signals: SignalTopic | undefined) {
    this.#session = session
    this.#signals = signals
  }

  /** Writes the next events, and a chunk of an incremental snapshot. */
  async advance(): Promise<void> {
    const { config, context, deployment, progress, writer } = this.#session
    const { clock } = context.world
    const intervalMs = config['heartbeat.interval.ms']
    await this.#signals?.apply((...signal) => this.#signal(...signal))
    const readsChunks = progress.incremental.length > 0 && !progress.incrementalPaused
    const waitMs = readsChunks ? 1 : Math.min(POLL_MS, intervalMs || POLL_MS)
    const [events, next] = await deployment.changes(progress.position, waitMs)
    for (const event of events) await this.#write(event)
    progress.position = next
    this.lagMs = events.length > 0 ? Math.max(0, clock.nowMs() - next.time.t * 1000) : 0
    if (!progress.incrementalPaused) await readChunk(this.#session, progress.incremental)
    if (intervalMs > 0 && clock.monotonicMs() >= this.#heartbeatDueMs) {
      this.#heartbeatDueMs = clock.monotonicMs() + intervalMs
      writer.heartbeat()
    }
  }

  async #write(event: Document): Promise<void> {
    const { config, context, deployment, writer } = this.#session
    const [type, database, collection] = [['operationType'], ['ns', 'db'], ['ns', 'coll']].map(
      (path) => valueAt(event, ...path),
    )
    if (typeof type !== 'string' || typeof collection !== 'string') return
    const id = `${String(database)}.${collection}`
    if (!deployment.isCaptured(id)) return
    if (REMOVALS.includes(type))
      context.warning(`removal of ${id}`, `${id} had a ${type}, so copies keep its documents.`)
    const op = ownValue(OPERATIONS, type)
    const isSignal = op === 'c' && id === config['signal.data.collection']
    if (isSignal && config['signal.enabled.channels'].includes('source')) {
      const text = (name: string): string => {
        const value = valueAt(event, 'fullDocument', name) ?? ''
        return typeof value === 'string' ? value : toJson(value, 'relaxed')
      }
      await this.#signal(text('_id'), text('type'), text('data'))
    }
    if (op && !config['skipped.operations'].includes(op)) writer.change(id, op, event)
  }

  #signal(id: string, type: string, text: string): Promise<void> {
    const { context, progress } = this.#session
    return handleSignal(context, { id, type, text }, async (data) => {
      if (type === 'execute-snapshot')
        await this.#executeSnapshot(data).catch((cause: unknown) => {
          throw isTransient(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
        })
      else if (type === 'pause-snapshot') progress.incrementalPaused = true
      else if (type === 'resume-snapshot') progress.incrementalPaused = false
      else if (type === 'stop-snapshot') {
        const stopped = data['data-collections']?.length ? data['data-collections'] : ['.*']
        progress.incremental = progress.incremental.filter(
          (pending) => !stopped.some((name) => matches(name, pending.id)),
        )
      } else if (type !== 'log') throw new Error(`The type "${type}" is unknown.`)
    })
  }

  async #executeSnapshot(data: SignalData): Promise<void> {
    const { config, deployment, progress } = this.#session
    const type = data.type?.toLowerCase() ?? 'incremental'
    if (type !== 'incremental' && type !== 'blocking')
      throw new Error(`The type of a snapshot is "incremental" or "blocking", not "${type}".`)
    if (data['surrogate-key']) throw new Error('A collection is read by _id, not "surrogate-key".')
    const chosen = (await deployment.collections())
      .filter((id) => id !== config['signal.data.collection'])
      .filter((id) => data['data-collections']?.some((name) => matches(name, id)))
      .map((id) => {
        const conditions = data['additional-conditions']
        return {
          id,
          filter: conditions?.find((one) => matches(one['data-collection'], id))?.filter,
        }
      })
    if (chosen.length === 0) throw new Error('Its "data-collections" match no captured collection.')
    // An invalid filter would fail the task at each start, so it is tried before it is stored.
    for (const pending of chosen) await deployment.read(pending, ONE_ID)
    if (type === 'blocking') progress.snapshot = [...(progress.snapshot ?? []), ...chosen]
    else {
      if (progress.incremental.length === 0) progress.incrementalPaused = false
      progress.incremental.push(...chosen)
    }
  }
}
