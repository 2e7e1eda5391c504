// What the connector reads from MongoDB: the change stream, and collections in chunks.
import { ConnectError, RetriableError } from '@samsa/connect'
import type { PluginContext, SourceTaskContext } from '@samsa/connect'
import { History, isUnknownToken, watch } from '@samsa/connect-mongodb/history'
import type { Verdict } from '@samsa/connect-mongodb/history'
import { awaitedLater } from '@samsa/stdx'
import { Timestamp } from 'mongodb'
import type {
  ChangeStream,
  ChangeStreamOptions,
  ClientSession,
  FindOptions,
  MongoClient,
} from 'mongodb'
import type { NameFilter } from '../patterns.ts'
import { idAt, valueAt } from './bson.ts'
import type { Document } from './bson.ts'
import { readDocument } from './bson-reader.ts'
import { CHECK_OPTIONS, createClient, toDriver } from './client.ts'
import { listCollections } from './collections.ts'
import type { Connection } from './connection.ts'
import { fromJson } from './json-reader.ts'
import { filtersOnServer, Lookup, needsLookups } from './lookup.ts'
import { buildPipeline, EVENT_PARTS } from './pipeline.ts'
import { positionAt } from './progress.ts'
import type { PendingCollection, Position, Progress } from './progress.ts'
import { collectionFilter, scopeOf, splitId } from './settings.ts'
import type { MongoConfig } from './settings.ts'

/** An event, or some parts of one that the server has split. */
interface Fragment extends Partial<Record<keyof typeof EVENT_PARTS, [Buffer]>> {
  readonly _id: unknown
  readonly splitEvent?: { readonly fragment: number; readonly of: number }
}

type Stream = ChangeStream<object, Fragment>
type Changes = [events: Document[], next: Position]

export type ReadOptions = Pick<FindOptions, 'projection' | 'sort' | 'skip' | 'maxTimeMS'> & {
  readonly limit: number
}

/** Joins the fragments of the next event. Undefined if none arrives in time. */
async function nextEvent(stream: Stream): Promise<Document | undefined> {
  let event: Document | undefined
  for (let next = await stream.tryNext(); next; next = await stream.next()) {
    const { head, before, after, update, splitEvent } = next
    for (const part of [head, before, after, update])
      if (part)
        event = event ? new Map([...event, ...readDocument(part[0])]) : readDocument(part[0])
    if (splitEvent?.fragment === splitEvent?.of) return event
  }
  return undefined
}

/** Rejects unless a replica set or a sharded cluster accepts the credentials. */
export async function checkServer(config: MongoConfig, context: PluginContext): Promise<void> {
  await using client = createClient(config, context, CHECK_OPTIONS)
  const { setName, msg } = await client.db('admin').command({ hello: 1 })
  if (setName === undefined && msg !== 'isdbgrid')
    throw new Error('A standalone server has no change streams. Start it with --replSet.')
}

function positionOf(data: unknown): Position {
  if (typeof data !== 'string') throw new ConnectError('The change stream has no resume token')
  return positionAt(data)
}

const positionAfter = (event: Document): Position => positionOf(valueAt(event, '_id', '_data'))
const streamPosition = (stream: Stream): Position => positionOf(Object(stream.resumeToken)._data)

const CHECK = 'MongoDB to show that it has the history of the offset'

export class Deployment {
  readonly isCaptured: NameFilter
  readonly #config: MongoConfig
  readonly #connection: Connection
  readonly #client: MongoClient
  /** Each query is at least as new as all results so far, also on a secondary. */
  readonly #session: ClientSession
  readonly #history: History
  readonly #sleep: (ms: number) => Promise<void>
  /** Undefined if the server looks up the documents of updates, or if nothing does. */
  #lookup: Lookup | undefined
  #stream: Stream | undefined
  #waitMs = 0
  /** The next batch of a backlog, which the server prepares while the task writes this one. */
  #ahead: Promise<Changes> | undefined
  /** The newest time that has affected a result. */
  #usedTime = 0n

  constructor(config: MongoConfig, context: SourceTaskContext, connection: Connection) {
    this.isCaptured = collectionFilter(config)
    this.#config = config
    this.#sleep = context.sleep
    this.#connection = connection
    this.#client = this.#connection.client
    this.#session = this.#client.startSession({ causalConsistency: true })
    this.#history = new History(this.#client, scopeOf(config), context)
    if (needsLookups(config) && !filtersOnServer(config))
      this.#lookup = new Lookup(this.#client, this.#session)
  }

  /** The addresses in the replica set, once it has responded. */
  get members(): readonly string[] | undefined {
    return this.#history.members
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  /** Whether the capture can continue. If it cannot, only `begin` may follow. */
  resume({ history, position }: Progress): Promise<Verdict> {
    return this.#connection.call(CHECK, () =>
      this.#history.resume(history, position.time, position.token),
    )
  }

  /**
   * Adopts the history of the server. Returns the end of the change stream, or the time `earlier`
   * if the oplog has that.
   */
  begin(earlier?: bigint): Promise<Position> {
    return this.#connection.call('the end of the change stream', async () => {
      await this.#history.begin()
      await using stream = this.#watch({ maxAwaitTimeMS: 1 })
      const first = await nextEvent(stream)
      // The stream is to start at that event, not after it.
      const end = first ? { time: positionAfter(first).time } : streamPosition(stream)
      const isUsable = earlier && earlier < end.time && (await this.#history.reaches(earlier))
      return isUsable ? { time: earlier } : end
    })
  }

  /** The history that all results so far belong to, for their offset. */
  history(): Promise<string> {
    return this.#connection.call('a majority of the replica set', async () => {
      await this.#history.extend(this.#usedTime)
      return this.#history.text
    })
  }

  /**
   * The next events, and the position after them. `from` is the position that the last call has
   * returned. It waits up to `waitMs` for the first.
   */
  changes(from: Position, waitMs: number): Promise<Changes> {
    return this.#connection.call('the change stream of MongoDB', async (): Promise<Changes> => {
      // The key of a sharded document is more than its `_id`.
      if (this.#history.isSharded) this.#lookup = undefined
      const [events, next] = await (this.#ahead ?? this.#nextEvents(from, waitMs))
      this.#ahead = undefined
      const updates = this.#updatesAmong(events)
      if (this.#lookup && !(await this.#lookup.complete(updates))) {
        this.#lookup = undefined
        await this.#closeStream()
        return [[], from]
      }
      if (events.length > 0 && next.token) this.#history.saw(next.token)
      // A document that was looked up can be newer than its event.
      this.#use(updates.size > 0 ? undefined : next.time)
      if (events.length >= this.#config['max.batch.size']) {
        this.#ahead = awaitedLater(this.#nextEvents(next, waitMs))
        // The driver sends the request in the next turn of the event loop.
        await this.#sleep(0)
      }
      return [events, next]
    })
  }

  collections(): Promise<string[]> {
    return this.#connection.call('the list of collections', () =>
      listCollections(this.#client, this.#config),
    )
  }

  /**
   * The next documents of a collection by `_id`, in one response of at most 16 MiB. They are at
   * least as new as all events so far, also on a secondary, and no failover takes them back.
   */
  read(pending: PendingCollection, options: ReadOptions): Promise<Document[]> {
    return this.#connection.call(`documents of ${pending.id}`, () => this.#read(pending, options))
  }

  async #read(
    { id, filter = '{}', after, upTo }: PendingCollection,
    options: ReadOptions,
  ): Promise<Document[]> {
    // Unlike the operators of a query, those of an expression compare ids of different types.
    const bound = (operator: string, json: string | undefined): object[] =>
      json === undefined
        ? []
        : [{ $expr: { [operator]: ['$_id', { $literal: toDriver(fromJson(json)) }] } }]
    const $and = [
      Object(toDriver(fromJson(filter))),
      ...bound('$gt', after),
      ...bound('$lte', upTo),
    ]
    const { namespace, name } = splitId(id)
    const session = this.#session
    // The response gives the session the primary's time, for which the query then waits.
    await this.#client.db('admin').command({ ping: 1 }, { session })
    const cursor = this.#client
      .db(namespace)
      .collection(name)
      .find<Buffer>(
        { $and },
        {
          sort: { _id: 1 },
          ...options,
          batchSize: options.limit + 1,
          singleBatch: true,
          readConcern: { level: 'majority' },
          raw: true,
          session,
        },
      )
    const documents = await cursor.toArray()
    this.#use()
    return documents.map(readDocument)
  }

  /** Notes that a result depends on the history up to this time, or up to the last response. */
  #use(time?: bigint): void {
    const now = this.#session.operationTime?.toBigInt() ?? 0n
    // `capture.start.op.time` can be in the future.
    const used = time !== undefined && time < now ? time : now
    if (used > this.#usedTime) this.#usedTime = used
  }

  /** Those that need a lookup, by collection. */
  #updatesAmong(events: readonly Document[]): Map<string, Document[]> {
    const isUpdate = (event: Document): boolean => event.get('operationType') === 'update'
    const updates = needsLookups(this.#config) ? events.filter(isUpdate) : []
    const groups = Map.groupBy(updates, (event) => idAt(event, 'ns') ?? '')
    return new Map([...groups].filter(([id]) => this.isCaptured(id)))
  }

  async #nextEvents(from: Position, waitMs: number): Promise<Changes> {
    if (waitMs !== this.#waitMs) await this.#closeStream()
    this.#waitMs = waitMs
    const start = from.token
      ? { startAfter: { _data: from.token } }
      : { startAtOperationTime: new Timestamp(from.time) }
    const stream = (this.#stream ??= this.#watch({ ...start, maxAwaitTimeMS: waitMs }))
    const events: Document[] = []
    try {
      do {
        const event = await nextEvent(stream)
        if (event) events.push(event)
      } while (stream.bufferedCount() > 0)
    } catch (error) {
      if (!isUnknownToken(error) || !from.token) throw error
      const verdict = await this.#history.resume(this.#history.text, from.time)
      if (verdict.kind !== 'continues') throw new RetriableError(verdict.reason)
      // The oplog has the event of the token, but other settings now hide it.
      await this.#closeStream()
      return [[], { time: from.time }]
    }
    const last = events.at(-1)
    // The stream's own token may be that of a fragment, which is lost if a later lookup finds a
    // smaller document. So it only counts once it has passed the time of the last event.
    const idle = stream.resumeToken ? streamPosition(stream) : from
    const next = last ? positionAfter(last) : idle.time === from.time ? from : idle
    // A stream ends when its database or collection is dropped. The next one continues after that.
    if (stream.closed || last?.get('operationType') === 'invalidate') await this.#closeStream()
    return [events, next]
  }

  async #closeStream(): Promise<void> {
    await this.#stream?.close()
    this.#stream = undefined
  }

  #watch(start: ChangeStreamOptions): Stream {
    const config = this.#config
    const fullDocument = needsLookups(config) ? 'updateLookup' : 'whenAvailable'
    const options = {
      ...start,
      session: this.#session,
      ...(config['capture.mode'].includes('update_full') && !this.#lookup && { fullDocument }),
      ...(config['capture.mode'].includes('pre_image') && {
        fullDocumentBeforeChange: 'whenAvailable',
      }),
      batchSize: config['max.batch.size'],
      fieldsAsRaw: Object.fromEntries(Object.keys(EVENT_PARTS).map((part) => [part, true])),
    }
    return watch<Fragment>(this.#client, scopeOf(config), buildPipeline(config), options)
  }
}
