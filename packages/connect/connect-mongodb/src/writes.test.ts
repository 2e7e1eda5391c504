import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DataError, parseSettings, Schema, Struct } from '@samsa/connect'
import type { Properties, Value } from '@samsa/connect'
import { BSON, Decimal128, Double, Int32, Long, ObjectId } from 'mongodb'
import { readDocument } from './bson/reader.ts'
import {
  forDriver,
  toDefaultJson,
  toDocument,
  toExtendedJson,
  toSimplifiedJson,
} from './documents.ts'
import { overrideProblems, parseTopicConfig, sinkProblems, sinkSettings } from './settings.ts'
import { mapNamespace, parseNamespaceMap } from './topics.ts'
import { buildWrites } from './writes.ts'

const parseConfig = (more: Properties) =>
  parseSettings(sinkSettings, { 'connection.uri': 'mongodb://host', database: 'd', ...more })
const toBytes = (document: unknown) => Buffer.from(BSON.serialize(document as object))
const read = (document: object) => readDocument(toBytes(document))
/** As the server gets them. */
const writes = (more: Properties, value: Value, key: Value = null, offset = 7) =>
  buildWrites(parseConfig(more), {
    topic: 't',
    partition: 0,
    originalTopic: 't',
    originalPartition: 0,
    offset,
    key,
    value,
    keySchema: null,
    valueSchema: null,
    headers: [],
  }).map((write) => BSON.deserialize(toBytes(write)))
const filter = { _id: { $eq: 1 } }

test('both forms of JSON keep the types of BSON', () => {
  const doubles = [3, -0, 1e21, 1e-7, Number.NaN].map((value) => new Double(value))
  const document = {
    id: new ObjectId(),
    int: new Int32(1),
    long: Long.MAX_VALUE,
    doubles,
    price: Decimal128.fromString('1.50'),
    at: new Date(-5),
    text: '{"$numberInt": "1"}',
    years: new Map([
      ['z', 1],
      ['2027', 2],
      ['9', 3],
    ]),
    file: { $ref: 'fs.files', $id: Long.fromNumber(7) },
    marked: new Map([['_bsontype', 'ObjectId']]),
    query: { $regex: '^a', $options: 'i', since: { $gt: new Date(5) } },
  }
  for (const print of [toExtendedJson, toDefaultJson])
    assert.deepEqual(toBytes(forDriver(toDocument(null, print(read(document))))), toBytes(document))
  assert.equal(
    toDefaultJson(read({ a: new Int32(1), b: new Double(2), c: new Date(3) })),
    '{"a": 1, "b": 2.0, "c": {"$date": 3}}',
  )
})

test('a placeholder within a change event does not replace a document', () => {
  const after = { a: '__debezium_unavailable_value' }
  const event = { op: 'u', after, source: { connector: 'postgresql' } }
  const byKey = { 'document.id.strategy': 'FullKeyStrategy' }
  assert.throws(() => writes(byKey, event, 1), /field a.*reselect/)
  assert.equal(writes(byKey, { ...event, op: 'c' }, 1).length, 1)
  assert.equal(writes({}, event, 1).length, 1)
})

test('a record without an id gets the same one each time', () => {
  assert.deepEqual(writes({}, { a: 1 }), writes({}, { a: 1 }))
  assert.notDeepEqual(writes({}, { a: 1 }), writes({}, { a: 1 }, null, 8))
})

test('structs whose optional _id is not set do not replace each other', () => {
  const row = new Struct(Schema.struct({ _id: Schema.string({ optional: true }) }), [null])
  const idOf = (...args: Parameters<typeof writes>) =>
    writes(...args)[0]!['replaceOne'].filter._id.$eq
  assert.deepEqual(idOf({}, row), idOf({}, {}))
  assert.equal(idOf({ 'document.id.strategy': 'FullKeyStrategy' }, row, 1), 1)
  // Null is also a valid id.
  assert.equal(idOf({ 'document.id.strategy': 'ProvidedInValueStrategy' }, row), null)
  assert.equal(idOf({}, '{"_id":null}'), null)
})

test('keys address documents', () => {
  const byKey = {
    'document.id.strategy':
      'com.mongodb.kafka.connect.sink.processor.id.strategy.ProvidedInKeyStrategy',
    'delete.on.null.values': 'true',
  }
  assert.deepEqual(writes(byKey, '{"a":2}', '{"_id":1}'), [
    { replaceOne: { filter, replacement: { a: 2 }, upsert: true } },
  ])
  assert.deepEqual(writes(byKey, null, { _id: 1 }), [{ deleteOne: { filter } }])
  assert.equal(writes(byKey, '{"_id":1.0}', '{"_id":1}').length, 1)
  assert.throws(() => writes(byKey, '{"_id":2}', '{"_id":1}'), /tombstone would not delete/)
  assert.deepEqual(
    writes(
      {
        'document.id.strategy': 'FullKeyStrategy',
        'writemodel.strategy': 'UpdateOneDefaultStrategy',
      },
      { a: 2 },
      1,
    ),
    [{ updateOne: { filter, update: { $set: { a: 2 } }, upsert: true } }],
  )
  assert.deepEqual(Object.keys(sinkProblems(parseConfig({ 'delete.on.null.values': 'true' }))), [
    'document.id.strategy',
  ])
})

test('an update event truncates arrays before it sets fields', () => {
  const updateDescription = {
    updatedFields: { 'a.0': 5 },
    removedFields: ['b'],
    truncatedArrays: [{ field: 'a', newSize: 1 }],
  }
  assert.deepEqual(
    writes(
      { 'change.data.capture.handler': 'ChangeStreamHandler' },
      { operationType: 'update', documentKey: { _id: 1 }, updateDescription },
    ),
    [
      { updateOne: { filter, update: { $push: { a: { $each: [], $slice: 1 } } } } },
      { updateOne: { filter, update: { $set: { 'a.0': 5 }, $unset: { b: '' } } } },
    ],
  )
})

test('what is not a document is an error of its record', () => {
  for (const value of [
    'text',
    '[1]',
    5,
    Buffer.of(1),
    { a: { $oid: 'short' } },
    { a: 1, $price: 2 },
    { a: { $date: '31.12.2024' } },
    { a: { $date: '01/02/2024' } },
    { a: { $numberInt: '1.5' } },
    { a: { $numberInt: '' } },
    { a: { $date: 2n ** 62n } },
    { a: { $numberInt: '3000000000' } },
    { a: { $numberLong: String(2n ** 63n) } },
    { a: { $numberDouble: 'x' } },
    { a: { $binary: { base64: 'hello world', subType: '00' } } },
    { a: { $binary: { base64: 'AQ==', subType: 'text' } } },
    `${'{"a":'.repeat(190)}1${'}'.repeat(190)}`,
  ])
    assert.throws(() => writes({}, value), DataError)
})

test('lenient extended JSON is taken if it has only one meaning', () => {
  const day = '{"$date":"2024-01-01T00:00:00Z"}'
  for (const [lenient, strict] of Object.entries({
    '{"$binary":{"base64":"AQ=="}}': '{"$binary":{"base64":"AQ==","subType":"00"}}',
    '{"$regularExpression":{"pattern":"a"}}': '{"$regex":"a","$options":""}',
    '{"$numberDouble":1.5}': '1.5',
    '{"$numberInt":"2.0"}': '2',
    '{"$numberInt":1e3}': '1000',
    '{"$date":"Mon, 01 Jan 2024 02:00:00 +0200"}': day,
    '{"$date":"Sun Dec 31 19:00:00 EST 2023"}': day,
    '{"$date":"January 1, 2024"}': day,
    '{"$date":"2024/1/1 00:00"}': day,
    '{"$date":"2024-01"}': day,
  }))
    assert.deepEqual(writes({}, `{"a":${lenient}}`), writes({}, `{"a":${strict}}`), lenient)
  const empty = { a: { $date: null }, b: { $oid: null } }
  assert.deepEqual(writes({}, empty)[0]?.['replaceOne'].replacement, empty)
})

test('simplified JSON keeps each digit, and leaves strings alone', () => {
  const document = {
    id: new ObjectId('a'.repeat(24)),
    long: Long.MAX_VALUE,
    price: Decimal128.fromString('1.50'),
    at: new Date(5),
    bytes: new BSON.Binary(Buffer.of(1)),
    text: '{"$oid": "a"}',
  }
  assert.equal(
    toSimplifiedJson(read(document)).replaceAll(' ', ''),
    `{"id":"${'a'.repeat(24)}","long":9223372036854775807,"price":"1.50",` +
      String.raw`"at":"1970-01-01T00:00:00.005Z","bytes":"AQ==","text":"{\"$oid\":\"a\"}"}`,
  )
})

test('a UUID depends only on the position of its record', () => {
  const at = (offset: number): string =>
    JSON.stringify(writes({ 'document.id.strategy': 'UuidStrategy' }, { a: 1 }, null, offset))
  assert.match(at(1), /"[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}"/)
  assert.deepEqual([at(1) === at(1), at(1) === at(2)], [true, false])
})

test('topics and namespaces can have settings and names of their own', () => {
  const given = {
    'connection.uri': 'mongodb://host',
    database: 'd',
    'topic.override.a.b.collection': 'c',
  }
  assert.deepEqual(
    ['a.b', 'a'].map((topic) => parseTopicConfig(given, topic).collection),
    ['c', ''],
  )
  const invalid = 'topic.override.x.delete.on.null.values'
  assert.deepEqual(Object.keys(overrideProblems({ ...given, [invalid]: 'true' })), [invalid])

  const names = parseNamespaceMap('{"d.c": "one", "d": "two", "*": "three"}')
  assert.deepEqual(
    [mapNamespace(names, 'd', 'c'), mapNamespace(names, 'd', 'x'), mapNamespace(names, 'x', 'c')],
    [['one'], ['two', 'x'], ['three']],
  )
  assert.throws(() => parseNamespaceMap('{"/d.*": "a"}'), /RegexRouter/)
})
