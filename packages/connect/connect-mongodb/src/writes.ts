// The writes for a record. Repeating them after a crash leads to the same documents.
import { hash } from 'node:crypto'
import { DataError, rejectPlaceholders, Struct } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { BSON, UUID } from 'mongodb'
import type { AnyBulkWriteOperation as Write, Document as Fields } from 'mongodb'
import { toJson } from './bson/json-writer.ts'
import { isDocument, isTagged, valueAt } from './bson/values.ts'
import type { Bson, Document } from './bson/values.ts'
import { checked, forDriver, toBson, toDocument } from './documents.ts'
import { simpleName } from './settings.ts'
import type { SinkConfig } from './settings.ts'

/** They give each record a document of its own. */
const POSITION_STRATEGIES = new Set(['BsonOidStrategy', 'KafkaMetaDataStrategy', 'UuidStrategy'])

const MAX_BYTES = 16 * 2 ** 20

/** Throws DataError for a record that the driver would reject. */
export function buildWrites(config: SinkConfig, record: SinkRecord): Write[] {
  return checked(() => {
    const writes =
      config['change.data.capture.handler'] === ''
        ? documentWrites(config, record)
        : eventWrites(record)
    if (BSON.serialize({ writes }).length > MAX_BYTES)
      throw new DataError('The document is larger than 16 MiB')
    return writes
  })
}

/** With `$eq`, data cannot act as an operator or a pattern. */
const matching = (fields: Document): Fields =>
  Object.fromEntries(
    Array.from(withoutOperators(fields), ([name, value]) => [name, { $eq: forDriver(value) }]),
  )

const matchingId = (id: Bson): Fields => matching(new Map([['_id', id]]))

const toFields = (document: Document): Fields => forDriver(document) as Fields

function withoutOperators(document: Document): Document {
  const operator = document.keys().find((name) => name.startsWith('$'))
  if (operator !== undefined)
    throw new DataError(`The name of the field ${operator} must not start with $`)
  return document
}

function documentWrites(config: SinkConfig, record: SinkRecord): Write[] {
  const strategy = simpleName(config['document.id.strategy'])
  if (record.value === null)
    return config['delete.on.null.values']
      ? [{ deleteOne: { filter: matchingId(buildId(config, record)) } }]
      : []
  const document = withoutOperators(toDocument(record.valueSchema, record.value))
  const own = document.get('_id')
  document.delete('_id')
  const fields = toFields(document)
  // A struct cannot leave a field out.
  const isUnset = own === null && record.value instanceof Struct
  const isReplaced = isUnset || config['document.id.strategy.overwrite.existing']
  const keepsOwn = own !== undefined && (strategy === 'ProvidedInValueStrategy' || !isReplaced)
  const isNew = !keepsOwn && POSITION_STRATEGIES.has(strategy)
  if (!isNew) rejectPlaceholders(record)
  if (keepsOwn && config['delete.on.null.values']) requireDeletable(config, record, own)
  const filter = matchingId(keepsOwn ? own : buildId(config, record))
  if (simpleName(config['writemodel.strategy']) === 'UpdateOneDefaultStrategy')
    return [{ updateOne: { filter, update: { $set: fields }, upsert: true } }]
  return [{ replaceOne: { filter, replacement: fields, upsert: true } }]
}

/** MongoDB compares numbers by their values. */
const comparable = (id: Bson): string =>
  toJson(isTagged(id) && id.type === 'double' ? id.value : id, 'relaxed')

/** A tombstone has only its key to find the document. */
function requireDeletable(config: SinkConfig, record: SinkRecord, id: Bson): void {
  if (record.key === null || comparable(buildId(config, record)) === comparable(id)) return
  throw new DataError(
    'The _id of the value is not the id that its key gives, so a tombstone would not delete the document. Choose another document.id.strategy, or set document.id.strategy.overwrite.existing=true',
  )
}

function buildId(
  config: SinkConfig,
  { originalTopic, originalPartition, offset, timestamp = 0, keySchema, key }: SinkRecord,
): Bson {
  const strategy = simpleName(config['document.id.strategy'])
  const position = `${originalTopic}#${originalPartition}#${offset}`
  if (strategy === 'KafkaMetaDataStrategy') return position
  if (strategy === 'ProvidedInValueStrategy') throw new DataError('The value has no field _id')
  if (strategy === 'BsonOidStrategy') {
    // An ObjectId starts with its time in seconds.
    const bytes = hash('sha256', position, 'buffer').subarray(0, 12)
    bytes.writeUInt32BE((timestamp / 1000) >>> 0)
    return { type: 'oid', text: bytes.toString('hex') }
  }
  if (strategy === 'UuidStrategy') {
    // It has the form of a random UUID (RFC 9562, 5.4).
    const bytes = hash('sha256', `${position}#${timestamp}`, 'buffer').subarray(0, 16)
    bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6)
    bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8)
    const isText = config['document.id.strategy.uuid.format'] === 'string'
    return isText ? new UUID(bytes).toString() : { type: 'binary', subtype: 4, bytes }
  }
  if (key === null) throw new DataError(`${strategy} needs a key`)
  if (strategy === 'FullKeyStrategy')
    return typeof key === 'string' && key.startsWith('{')
      ? toDocument(keySchema, key)
      : toBson(keySchema, key)
  const id = toDocument(keySchema, key).get('_id')
  if (id === undefined) throw new DataError('The key has no field _id')
  return id
}

function eventWrites({ valueSchema, value }: SinkRecord): Write[] {
  if (value === null) return []
  const { operationType, documentKey, fullDocument, updateDescription } = Object.fromEntries(
    toDocument(valueSchema, value),
  )
  if (typeof operationType !== 'string')
    throw new DataError('A change event needs the field operationType')
  if (!['insert', 'replace', 'update', 'delete'].includes(operationType)) return []
  if (!isDocument(documentKey) || !documentKey.has('_id'))
    throw new DataError('A change event needs the field documentKey._id')
  const filter = matching(documentKey)
  if (operationType === 'delete') return [{ deleteOne: { filter } }]
  if (isDocument(fullDocument))
    return [
      {
        replaceOne: { filter, replacement: toFields(withoutOperators(fullDocument)), upsert: true },
      },
    ]
  if (!isDocument(updateDescription))
    throw new DataError('A change event needs the field fullDocument or updateDescription')
  return toUpdates(updateDescription).map((update) => ({ updateOne: { filter, update } }))
}

function toUpdates(description: Document): Fields[] {
  const listAt = (name: string): Bson[] => [description.get(name) ?? []].flat()
  const truncations = listAt('truncatedArrays').map((array) => {
    const $slice = forDriver(valueAt(array, 'newSize') ?? null)
    return { $push: { [String(valueAt(array, 'field'))]: { $each: [], $slice } } }
  })
  const $set = forDriver(description.get('updatedFields') ?? new Map())
  const $unset = new Map(listAt('removedFields').map((field) => [String(field), '']))
  return [...truncations, { $set, $unset }]
}
