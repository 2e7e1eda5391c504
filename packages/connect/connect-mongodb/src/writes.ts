// The writes for a record. Repeating them after a crash leads to the same documents.
import { hash } from 'node:crypto'
import { DataError, rejectPlaceholders } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { BSON, ObjectId, UUID } from 'mongodb'
import type { AnyBulkWriteOperation as Write, Document } from 'mongodb'
import { toBson, checked, toDocument, isDocument } from './bson.ts'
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
const matching = (fields: Document): Document =>
  Object.fromEntries(
    Object.entries(withoutOperators(fields)).map(([name, value]) => [name, { $eq: value }]),
  )

function withoutOperators(document: Document): Document {
  const operator = Object.keys(document).find((name) => name.startsWith('$'))
  if (operator !== undefined)
    throw new DataError(`The name of the field ${operator} must not start with $`)
  return document
}

function documentWrites(config: SinkConfig, record: SinkRecord): Write[] {
  const strategy = simpleName(config['document.id.strategy'])
  if (record.value === null)
    return config['delete.on.null.values']
      ? [{ deleteOne: { filter: matching({ _id: buildId(config, record) }) } }]
      : []
  const { _id: own, ...fields } = withoutOperators(toDocument(record.valueSchema, record.value))
  const keepsOwn =
    own !== undefined &&
    (strategy === 'ProvidedInValueStrategy' || !config['document.id.strategy.overwrite.existing'])
  const isNew = !keepsOwn && POSITION_STRATEGIES.has(strategy)
  if (!isNew) rejectPlaceholders(record)
  const filter = matching({ _id: keepsOwn ? own : buildId(config, record) })
  if (simpleName(config['writemodel.strategy']) === 'UpdateOneDefaultStrategy')
    return [{ updateOne: { filter, update: { $set: fields }, upsert: true } }]
  return [{ replaceOne: { filter, replacement: fields, upsert: true } }]
}

function buildId(
  config: SinkConfig,
  { originalTopic, originalPartition, offset, timestamp = 0, keySchema, key }: SinkRecord,
): unknown {
  const strategy = simpleName(config['document.id.strategy'])
  const position = `${originalTopic}#${originalPartition}#${offset}`
  if (strategy === 'KafkaMetaDataStrategy') return position
  if (strategy === 'ProvidedInValueStrategy') throw new DataError('The value has no field _id')
  if (strategy === 'BsonOidStrategy') {
    // An ObjectId starts with its time in seconds.
    const bytes = hash('sha256', position, 'buffer').subarray(0, 12)
    bytes.writeUInt32BE((timestamp / 1000) >>> 0)
    return new ObjectId(bytes)
  }
  if (strategy === 'UuidStrategy') {
    // It has the form of a random UUID (RFC 9562, 5.4).
    const bytes = hash('sha256', `${position}#${timestamp}`, 'buffer').subarray(0, 16)
    bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6)
    bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8)
    const id = new UUID(bytes)
    return config['document.id.strategy.uuid.format'] === 'string' ? id.toString() : id
  }
  if (key === null) throw new DataError(`${strategy} needs a key`)
  if (strategy === 'FullKeyStrategy')
    return typeof key === 'string' && key.startsWith('{')
      ? toDocument(keySchema, key)
      : toBson(keySchema, key)
  const { _id: id } = toDocument(keySchema, key)
  if (id === undefined) throw new DataError('The key has no field _id')
  return id
}

function eventWrites({ valueSchema, value }: SinkRecord): Write[] {
  if (value === null) return []
  const { operationType, documentKey, fullDocument, updateDescription } = toDocument(
    valueSchema,
    value,
  )
  if (typeof operationType !== 'string')
    throw new DataError('A change event needs the field operationType')
  if (!['insert', 'replace', 'update', 'delete'].includes(operationType)) return []
  if (!isDocument(documentKey) || !('_id' in documentKey))
    throw new DataError('A change event needs the field documentKey._id')
  const filter = matching(documentKey)
  if (operationType === 'delete') return [{ deleteOne: { filter } }]
  if (isDocument(fullDocument))
    return [{ replaceOne: { filter, replacement: withoutOperators(fullDocument), upsert: true } }]
  if (!isDocument(updateDescription))
    throw new DataError('A change event needs the field fullDocument or updateDescription')
  const { updatedFields = {}, removedFields = [], truncatedArrays = [] } = updateDescription
  const updates: Document[] = [
    ...truncatedArrays.map(({ field, newSize }: Document) => ({
      $push: { [field]: { $each: [], $slice: newSize } },
    })),
    {
      $set: updatedFields,
      $unset: Object.fromEntries(removedFields.map((field: string) => [field, ''])),
    },
  ]
  return updates.map((update) => ({ updateOne: { filter, update } }))
}
