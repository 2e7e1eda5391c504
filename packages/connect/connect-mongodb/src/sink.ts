import { DataError, rejectRecord, RetriableError } from '@samsa/connect'
import type { SinkRecord, SinkTask, SinkTaskContext } from '@samsa/connect'
import { BSON, MongoBulkWriteError } from 'mongodb'
import type {
  AnyBulkWriteOperation,
  BulkWriteResult,
  Collection,
  Document,
  ObjectId,
} from 'mongodb'
import { createClient, isTransient } from './client.ts'
import { parseTopicConfig } from './settings.ts'
import type { SinkConfig } from './settings.ts'
import { buildWrites } from './writes.ts'

interface Item {
  readonly record: SinkRecord
  readonly write: AnyBulkWriteOperation
}

/**
 * The codes that blame a document: a bad value, type, path, name or id, a failed validation, its
 * size, a duplicate key, or an index that cannot hold it.
 */
const DOCUMENT_CODES = new Set([
  2, 9, 14, 15, 28, 34, 40, 52, 53, 54, 55, 56, 57, 66, 121, 171, 10_334, 11_000, 13_026, 13_027,
  13_068, 16_746, 16_755, 16_766, 16_804, 17_261, 17_262, 17_419, 17_420,
])

export function startSink(config: SinkConfig, context: SinkTaskContext): SinkTask {
  const client = createClient(config['connection.uri'], context)
  const configs = new Map<string, SinkConfig>()
  const configFor = (topic: string): SinkConfig => {
    const known = configs.get(topic) ?? parseTopicConfig(context.properties, topic)
    configs.set(topic, known)
    return known
  }
  /** The name of a database has no dot. */
  const namespaceOf = ({ topic }: SinkRecord): string => {
    const { database, collection } = configFor(topic)
    return `${database}.${collection || topic}`
  }
  const itemsOf = (record: SinkRecord): Item[] => {
    try {
      const writes = buildWrites(configFor(record.topic), record)
      if (writes.length === 0)
        context.skip(
          record,
          record.value === null
            ? 'They are tombstones, which only delete plain documents with delete.on.null.values'
            : 'They are events of a whole collection, such as its drop',
        )
      return writes.map((write) => ({ record, write }))
    } catch (error) {
      rejectRecord(context, record, error)
      return []
    }
  }
  return {
    async put(records) {
      if (records.length === 0) return
      try {
        await client.connect()
        for (const [namespace, ofCollection] of Map.groupBy(records, namespaceOf)) {
          const [database, name = ''] = namespace.split(/\.(.*)/s)
          await writeInOrder(
            client.db(database).collection(name),
            ofCollection.flatMap(itemsOf),
            context,
          )
        }
      } catch (error) {
        if (!isTransient(error)) throw error
        throw new RetriableError(`MongoDB is not available: ${error.message}`, { cause: error })
      }
    },
    stop: () => client.close(),
  }
}

/**
 * An ordered bulk write stops at the first rejected document. The rest follows once that record is
 * reported.
 */
async function writeInOrder(
  collection: Collection,
  items: readonly Item[],
  context: SinkTaskContext,
): Promise<void> {
  for (let pending = items; pending.length > 0;) {
    try {
      const result = await collection.bulkWrite(
        pending.map(({ write }) => write),
        { ordered: true },
      )
      return await reportUnmatched(collection, pending, result, context)
    } catch (error) {
      const [rejection] =
        error instanceof MongoBulkWriteError && !error.result.getWriteConcernError()
          ? [error.writeErrors].flat()
          : []
      const rejected = rejection && pending[rejection.index]
      if (rejection === undefined || rejected === undefined || !DOCUMENT_CODES.has(rejection.code))
        throw error
      const { result } = error as MongoBulkWriteError
      await reportUnmatched(collection, pending.slice(0, rejection.index), result, context)
      rejectRecord(
        context,
        rejected.record,
        new DataError(`MongoDB rejects the document: ${rejection.errmsg}`),
      )
      pending = pending.slice(rejection.index + 1)
    }
  }
}

/** The driver's types assume that each id is an ObjectId. */
const idIn = (filter: Document): ObjectId => filter['_id'].$eq

/**
 * A partial update does nothing if its document is missing. The result only has counts, so the
 * documents are looked up.
 */
async function reportUnmatched(
  collection: Collection,
  items: readonly Item[],
  { matchedCount, upsertedCount }: BulkWriteResult,
  { skip }: SinkTaskContext,
): Promise<void> {
  const deletes = items.flatMap(({ write }) => ('deleteOne' in write ? [write.deleteOne] : []))
  if (matchedCount + upsertedCount + deletes.length >= items.length) return
  const updates = items.flatMap(({ record, write }) =>
    'updateOne' in write ? { record, id: idIn(write.updateOne.filter) } : [],
  )
  const found = await collection
    .find({ _id: { $in: updates.map(({ id }) => id) } }, { projection: { _id: 1 } })
    .toArray()
  const toKey = (id: unknown): string => BSON.EJSON.stringify(id)
  const ids = [...found.map(({ _id }) => _id), ...deletes.map(({ filter }) => idIn(filter))]
  const known = new Set(ids.map(toKey))
  const unmatched = new Set(
    updates.flatMap(({ record, id }) => (known.has(toKey(id)) ? [] : record)),
  )
  for (const record of unmatched)
    skip(
      record,
      'They update documents that the collection lacks: set change.stream.full.document=updateLookup in the source',
    )
}
