import { RetriableError } from '@samsa/connect'
import type { SourceRecord } from '@samsa/connect'
import { messageOf, ownValue } from '@samsa/stdx'
import { MongoServerError } from 'mongodb'
import type { CaptureContext } from '../capture/database.ts'
import type { SignalTopic } from '../capture/signal-topic.ts'
import { filterFor, handleSignal, isBlocking, matches } from '../capture/signals.ts'
import type { Signal, SignalData } from '../capture/signals.ts'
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
const NO_DOCUMENTS = '{"$expr": false}'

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

/** Ends the snapshot of a signal if its query fails, as it may on any document. */
async function readPending(
  { context, deployment }: Session,
  pending: PendingCollection,
  options: { limit: number },
): Promise<Document[]> {
  try {
    return await deployment.read(pending, options)
  } catch (error) {
    const isRejected = error instanceof MongoServerError && !isTransient(error)
    if (!isRejected || !pending.bySignal || pending.filter === NO_DOCUMENTS) throw error
    const title = `snapshot of ${pending.id}`
    context.warning(title, `The ${title} was abandoned. ${String(error)}`)
    pending.filter = NO_DOCUMENTS
    return []
  }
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
  const documents = await readPending(session, pending, { limit })
  const last = documents.at(-1)
  if (last) pending.after = idJson(last)
  // Looking ahead tells whether the chunk has the last document of the whole snapshot.
  for (let next = queue[0]; next; next = queue[0]) {
    if ((await readPending(session, next, ONE_ID)).length > 0) break
    context.log.info('The snapshot of a collection is complete', { collection: next.id })
    queue.shift()
  }
  for (const document of documents) {
    const marker = queue.length === 0 && document === last ? 'last' : 'true'
    writer.read(pending.id, document, isIncremental ? 'incremental' : marker, progress.position)
  }
}

/** The `database.collection` in a field of an event. */
function idAt(event: Document, field: string): string | undefined {
  const [database, collection] = [valueAt(event, field, 'db'), valueAt(event, field, 'coll')]
  return typeof collection === 'string' ? `${String(database)}.${collection}` : undefined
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
    await this.#signals?.apply((signal) => this.#signal(signal))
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
    const [type, id, target] = [event.get('operationType'), idAt(event, 'ns'), idAt(event, 'to')]
    if (target && deployment.isCaptured(target))
      context.warning(
        `replacement of ${target}`,
        `${id} was renamed to ${target}, so its documents have no events. Signal a snapshot.`,
      )
    const isCaptured = id !== undefined && deployment.isCaptured(id)
    if (typeof type !== 'string' || !isCaptured) return
    if (REMOVALS.includes(type))
      context.warning(`removal of ${id}`, `${id} had a ${type}, so copies keep its documents.`)
    const op = ownValue(OPERATIONS, type)
    const isSignal = op === 'c' && id === config['signal.data.collection']
    if (isSignal && config['signal.enabled.channels'].includes('source')) {
      const text = (name: string): string => {
        const value = valueAt(event, 'fullDocument', name) ?? ''
        return typeof value === 'string' ? value : toJson(value, 'relaxed')
      }
      await this.#signal({ id: text('_id'), type: text('type'), text: text('data') })
    }
    if (op && !config['skipped.operations'].includes(op)) writer.change(id, op, event)
  }

  #signal(signal: Signal): Promise<void> {
    return handleSignal(this.#session, signal, {
      execute: (data) =>
        this.#executeSnapshot(data).catch((cause: unknown) => {
          throw isTransient(cause) ? new RetriableError(messageOf(cause), { cause }) : cause
        }),
    })
  }

  async #executeSnapshot(data: SignalData): Promise<void> {
    const { config, context, deployment, progress } = this.#session
    if (data['surrogate-key']) throw new Error('A collection is read by _id, not "surrogate-key".')
    const chosen = (await deployment.collections())
      .filter((id) => id !== config['signal.data.collection'])
      .filter((id) => data['data-collections']?.some((name) => matches(name, id)))
      .map((id): PendingCollection => ({ id, filter: filterFor(data, id), bySignal: true }))
    if (chosen.length === 0) throw new Error('Its "data-collections" match no captured collection.')
    for (const pending of chosen) {
      // An invalid filter rejects the whole signal.
      await deployment.read(pending, ONE_ID)
      context.warning(`snapshot of ${pending.id}`, undefined)
    }
    if (isBlocking(data)) progress.snapshot = [...(progress.snapshot ?? []), ...chosen]
    else {
      if (progress.incremental.length === 0) progress.incrementalPaused = false
      progress.incremental.push(...chosen)
    }
  }
}
