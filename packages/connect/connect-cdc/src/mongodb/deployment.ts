// What the connector reads from MongoDB: the change stream, and collections in chunks.
import { ConnectError } from '@samsa/connect'
import type { PluginContext } from '@samsa/connect'
import type { ChangeStream, ChangeStreamOptions, FindOptions, MongoClient } from 'mongodb'
import type { NameFilter } from '../patterns.ts'
import { valueAt } from './bson.ts'
import type { Document } from './bson.ts'
import { readDocument } from './bson-reader.ts'
import { createClient, toDriver } from './client.ts'
import { fromJson } from './json-reader.ts'
import { toJson } from './json-writer.ts'
import { buildPipeline, EVENT_PARTS } from './pipeline.ts'
import { positionAt } from './progress.ts'
import type { PendingCollection, Position } from './progress.ts'
import { collectionFilter, splitId } from './settings.ts'
import type { MongoConfig } from './settings.ts'

const CHECK_TIMEOUT_MS = 5000

/** An event, or some parts of one that the server has split. */
interface Fragment extends Partial<Record<keyof typeof EVENT_PARTS, [Buffer]>> {
  readonly _id: unknown
  readonly splitEvent?: { readonly fragment: number; readonly of: number }
}

type Stream = ChangeStream<object, Fragment>

/** Joins the fragments of the next event. Undefined if none arrives in time. */
async function nextEvent(stream: Stream): Promise<Document | undefined> {
  const event: Document = new Map()
  for (let next = await stream.tryNext(); next; next = await stream.next()) {
    const { head = [], before = [], after = [], update = [], splitEvent } = next
    for (const part of [...head, ...before, ...after, ...update])
      for (const [name, value] of readDocument(part)) event.set(name, value)
    if (splitEvent?.fragment === splitEvent?.of) return event
  }
  return undefined
}

/** Rejects unless a replica set or a sharded cluster accepts the credentials. */
export async function checkServer(config: MongoConfig, context: PluginContext): Promise<void> {
  await using client = createClient(config, context, { serverSelectionTimeoutMS: CHECK_TIMEOUT_MS })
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

export const idJson = (document: Document): string =>
  toJson(document.get('_id') ?? null, 'extended')

export class Deployment {
  readonly isCaptured: NameFilter
  readonly #config: MongoConfig
  readonly #client: MongoClient
  #stream: Stream | undefined
  #waitMs = 0

  constructor(config: MongoConfig, context: PluginContext) {
    this.isCaptured = collectionFilter(config)
    this.#config = config
    this.#client = createClient(config, context)
  }

  async connect(): Promise<void> {
    await this.#client.connect()
  }

  async close(): Promise<void> {
    await this.#client.close()
  }

  /** The end of the change stream. */
  async currentPosition(): Promise<Position> {
    await using stream = this.#watch({ maxAwaitTimeMS: 1 })
    const first = await nextEvent(stream)
    // The stream is to start at that event, not after it.
    return first ? { time: positionAfter(first).time } : streamPosition(stream)
  }

  /**
   * The next events, and the position after them. `from` is the position that the last call has
   * returned. It waits up to `waitMs` for the first.
   */
  async changes(from: Position, waitMs: number): Promise<[events: Document[], next: Position]> {
    if (waitMs !== this.#waitMs) await this.#closeStream()
    this.#waitMs = waitMs
    const stream = (this.#stream ??= this.#watch({
      ...(from.token ? { startAfter: { _data: from.token } } : { startAtOperationTime: from.time }),
      maxAwaitTimeMS: waitMs,
    }))
    const events: Document[] = []
    do {
      const event = await nextEvent(stream)
      if (event) events.push(event)
    } while (stream.bufferedCount() > 0)
    const last = events.at(-1)
    // The stream's own token may be that of a fragment, which is lost if a later lookup finds a
    // smaller document. So it only counts once it has passed the time of the last event.
    const idle = stream.resumeToken ? streamPosition(stream) : from
    const next = last ? positionAfter(last) : idle.time.equals(from.time) ? from : idle
    // A stream ends when its database or collection is dropped. The next one continues after that.
    if (stream.closed || last?.get('operationType') === 'invalidate') await this.#closeStream()
    return [events, next]
  }

  /** The captured collections as `database.collection`, in Debezium's order. */
  async collections(): Promise<string[]> {
    const { 'capture.scope': scope, 'capture.target': target } = this.#config
    if (scope === 'collection') return [target].filter(this.isCaptured)
    const found: { name: string; id: string }[] = []
    for (const database of scope === 'database' ? [target] : await this.#databases()) {
      const options = { nameOnly: true, authorizedCollections: true } as const
      for await (const { name, type } of this.#client.db(database).listCollections({}, options))
        if (type === 'collection') found.push({ name, id: `${database}.${name}` })
    }
    return found
      .sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name))
      .map(({ id }) => id)
      .filter(this.isCaptured)
  }

  /**
   * The next documents of a collection by `_id`, in one response of at most 16 MiB. They are at
   * least as new as all events so far, also on a secondary, and no failover takes them back.
   */
  async read(
    { id, filter = '{}', after, upTo }: PendingCollection,
    options: Pick<FindOptions, 'projection' | 'sort'> & { limit: number },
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
    await using session = this.#client.startSession({ causalConsistency: true })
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
    return (await cursor.toArray()).map(readDocument)
  }

  async #closeStream(): Promise<void> {
    await this.#stream?.close()
    this.#stream = undefined
  }

  async #databases(): Promise<string[]> {
    const options = { nameOnly: true, authorizedDatabases: true }
    const { databases } = await this.#client.db().admin().listDatabases(options)
    return databases.map(({ name }) => name).filter((name) => !/^(admin|config|local)$/.test(name))
  }

  #watch(start: ChangeStreamOptions): Stream {
    const config = this.#config
    const isLookup = config['capture.mode.full.update.type'] === 'lookup'
    const options = {
      ...start,
      ...(config['capture.mode'].includes('update_full') && {
        fullDocument: isLookup ? 'updateLookup' : 'whenAvailable',
      }),
      ...(config['capture.mode'].includes('pre_image') && {
        fullDocumentBeforeChange: 'whenAvailable',
      }),
      batchSize: config['max.batch.size'],
      fieldsAsRaw: Object.fromEntries(Object.keys(EVENT_PARTS).map((part) => [part, true])),
    }
    const pipeline = buildPipeline(config)
    if (config['capture.scope'] === 'deployment') return this.#client.watch(pipeline, options)
    const { namespace, name } = splitId(config['capture.target'])
    const database = this.#client.db(namespace)
    return name === ''
      ? database.watch(pipeline, options)
      : database.collection(name).watch(pipeline, options)
  }
}
