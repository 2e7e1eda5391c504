// Debezium and Samsa capture the same changes of MongoDB, and must write the same records.
import {
  Binary,
  BSONRegExp,
  BSONSymbol,
  Code,
  Decimal128,
  Double,
  Long,
  MaxKey,
  MinKey,
  MongoClient,
  ObjectId,
  Timestamp,
  UUID,
} from 'mongodb'
import type { Db, Document } from 'mongodb'
import type { Properties } from '../../../harness/connect-worker.ts'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import { MongoServer } from '../../../harness/servers/mongodb.ts'
import type { Suite } from '../../../harness/suite.ts'
import { formatLines } from '../events.ts'
import { allRecords, sendSignal, startBroker, topicNames } from '../setup.ts'
import { mongoConfig, startMongoWorker } from './setup.ts'

const OID = new ObjectId('5f1e2d3c4b5a697887960a1b')
const GUID = new UUID('01234567-89ab-cdef-0123-456789abcdef')

/** The types for which ExtractNewDocumentState has a field. */
const COMMON_TYPES = {
  text: 'a"b\\c/\n\t\u0001\u007f\u00ad é ř e\u0301 ー 漢 € \u2028 😀',
  int: -7,
  long: Long.fromString('9007199254740993'),
  smallLong: Long.fromNumber(1),
  doubles: [3, -0, 0.1, 1e7, 1e21, 1.5e-7, Number.NaN, -Infinity].map((value) => new Double(value)),
  decimals: ['-1.50', '1E+30', 'NaN'].map((text) => Decimal128.fromString(text)),
  dates: [1_700_000_000_123, 1_700_000_000_100, 1_700_000_040_000, 0, -5, 3e14].map(
    (ms) => new Date(ms),
  ),
  oid: OID,
  bytes: [GUID, new Binary(Buffer.of(0, 255)), new Binary(Buffer.of(1), 0x8a)],
  stamp: new Timestamp({ t: 1_700_000_000, i: 2 }),
  pattern: new BSONRegExp('^a"', 'ix'),
  code: new Code('x + 1'),
  nothing: null,
  flag: true,
  empty: { list: [], document: {} },
  numbered: new Map<string, unknown>([
    ['b', 1],
    ['10', 2],
    ['2', 3],
  ]),
  lines: [
    { sku: 'a', count: 1 },
    { sku: 'b', note: 'x' },
  ],
  matrix: [[1, 2], [3]],
}

const RARE_TYPES = {
  mixed: [1, 'a', null, { a: [] }],
  ends: [new MinKey(), new MaxKey()],
  symbol: new BSONSymbol('s'),
  scoped: new Code('x', { x: 1 }),
  reference: { $ref: 'people', $id: 1 },
}

const IDS = [
  5,
  Long.fromNumber(6),
  new Double(7),
  'a"é',
  { a: 1, b: [Long.ONE] },
  GUID,
  OID,
  new Date(1000),
]

type Stored = Document & { _id: number }

const person = (id: number): Stored => ({
  _id: id,
  name: `person ${id}`,
  secret: 's',
  address: { zip: '1', phone: 'p', 'care-of': 'c' },
  tags: ['a', 'b', 'c'].map((tag) => tag.repeat(40)),
  pets: [{ kind: 'cat', chip: 1 }],
})

const unwrap = (settings: Properties, collections = 'people'): Properties => ({
  'collection.include.list': `shop.(marks|${collections})`,
  transforms: 'unwrap',
  'transforms.unwrap.type': 'io.debezium.connector.mongodb.transforms.ExtractNewDocumentState',
  ...Object.fromEntries(
    Object.entries(settings).map(([key, value]) => [`transforms.unwrap.${key}`, value]),
  ),
})

/** Each is applied to a collection of its own, with the changes of `people`. */
const CONDITIONS = [
  "value.op == 'c' || value.op == 'u'",
  "value.op == 'u' && value.updateDescription?.updatedFields != '{}' && value.updateDescription?.removedFields != null",
  "!topic.matches('__debezium-heartbeat.(.*)') && value.source.collection.matches('(if2)') && key.id != '2'",
  `value.op in ['r', "d"] || value.after?.contains('"name": "Bo"') == true`,
  "valueSchema.field('op') != null && value.getString('op').toUpperCase().equals('D')",
  "return value.after ==~ /.*person [12].*/ && key.get('id').toInteger() % 2 == 0;",
  "(value.after ?: 'none').startsWith('none') || !value.updateDescription?.removedFields && value.source.ord > -1",
  "header['__debezium.context.connectorName'].value == 'mongodb' && !(['c', 'u'].contains(value.op))",
]

const scripts: Properties = Object.fromEntries([
  ['collection.include.list', 'shop.(marks|if\\d+)'],
  ['transforms', [...CONDITIONS.keys(), 'route'].join()],
  ...CONDITIONS.flatMap((condition, index) => [
    [`transforms.${index}.type`, 'io.debezium.transforms.Filter'],
    [`transforms.${index}.language`, 'jsr223.groovy'],
    [`transforms.${index}.topic.regex`, `.*if${index}`],
    [`transforms.${index}.condition`, condition],
    [`transforms.${index}.null.handling.mode`, index % 2 === 0 ? 'keep' : 'drop'],
  ]),
  ['transforms.route.type', 'io.debezium.transforms.ContentBasedRouter'],
  ['transforms.route.language', 'jsr223.groovy'],
  ['transforms.route.topic.expression', "value.op == 'u' ? topic + '.' + value.op : null"],
])

/** Each connector gets topics of its own. */
const outbox = (name: string, settings: Properties): Properties => ({
  'collection.include.list': 'shop.(marks|outbox)',
  transforms: 'box',
  predicates: 'isOutbox',
  'predicates.isOutbox.type': 'org.apache.kafka.connect.transforms.predicates.TopicNameMatches',
  'predicates.isOutbox.pattern': '.*outbox',
  ...Object.fromEntries(
    Object.entries({
      type: 'io.debezium.connector.mongodb.transforms.outbox.MongoEventRouter',
      predicate: 'isOutbox',
      'route.topic.replacement': `${name}.\${routedByValue}`,
      ...settings,
    }).map(([key, value]) => [`transforms.box.${key}`, value]),
  ),
})

const PEOPLE = { 'collection.include.list': 'shop.people,shop.marks' }

const CONNECTORS: Readonly<Record<string, Properties>> = {
  plain: { 'collection.exclude.list': 'shop.if.*', 'provide.transaction.metadata': 'true' },
  partial: {
    ...PEOPLE,
    'capture.mode': 'change_streams_with_pre_image',
    'filters.match.mode': 'literal',
    'tombstones.on.delete': 'false',
    'snapshot.collection.filter.overrides': 'shop.people',
    'snapshot.collection.filter.overrides.shop.people': "{ _id: { '$gt': 4 } }",
    'cursor.pipeline': `[{ "$match": { "documentKey._id": { "$ne": 2 } } }]`,
  },
  fields: {
    ...PEOPLE,
    'capture.mode': 'change_streams_update_full_with_pre_image',
    'capture.mode.full.update.type': 'post_image',
    'capture.scope': 'database',
    'capture.target': 'shop',
    'skipped.operations': 'd',
    'field.exclude.list': 'shop.people.secret,*.peo*.address.phone,shop.people.pets.chip',
    'field.renames': 'shop.people.address.zip:code,shop.people.name:title',
  },
  told: {
    ...PEOPLE,
    'snapshot.include.collection.list': 'shop.marks',
    'skipped.operations': 'u,d',
    'signal.enabled.channels': 'source,kafka',
    'signal.data.collection': 'shop.signals',
    'signal.kafka.topic': 'told-signal',
    'signal.poll.interval.ms': '100',
    'incremental.snapshot.chunk.size': '2',
  },
  state: unwrap({}, 'people|types|ids'),
  rewritten: {
    ...unwrap({
      'delete.tombstone.handling.mode': 'rewrite-with-tombstone',
      'delete.tombstone.handling.mode.rewrite-with-id': 'true',
      'add.fields': 'op,collection,source.db:base',
      'add.headers': 'op,db',
      'field.name.adjustment.mode': 'avro',
    }),
    'capture.mode': 'change_streams',
  },
  flat: unwrap({
    'flatten.struct': 'true',
    'array.encoding': 'document',
    'delete.tombstone.handling.mode': 'drop',
  }),
  scripts,
  box: outbox('box', {}),
  expanded: outbox('expanded', {
    'collection.expand.json.payload': 'true',
    'collection.field.event.timestamp': 'at',
    'collection.fields.additional.placement': 'type:header:eventType,type:envelope',
    'route.tombstone.on.empty.payload': 'true',
  }),
}

const PEOPLE_COLLECTIONS = ['people', ...CONDITIONS.map((_, index) => `if${index}`)]
const collection = (db: Db, name: string) => db.collection<Stored>(name)

/** No document changes twice, because the result of a lookup would depend on its time. */
async function changePeople(db: Db, name: string): Promise<void> {
  const people = collection(db, name)
  await people.insertOne(person(7))
  await people.updateOne(
    { _id: 1 },
    { $set: { name: 'Bo', 'address.zip': '2', 'address.phone': 'q' } },
  )
  await people.updateOne({ _id: 2 }, { $unset: { secret: 1, name: 1 } })
  await people.updateOne({ _id: 3 }, [{ $set: { tags: { $slice: ['$tags', 2] } } }])
  await people.updateOne(
    { _id: 4 },
    { $set: { 'pets.0.chip': 2, address: { zip: '3', phone: 'r' } } },
  )
  await people.replaceOne({ _id: 5 }, { name: 'new' })
  await people.deleteOne({ _id: 6 })
}

async function fillOutbox(db: Db): Promise<void> {
  const { text, long, oid, lines, empty } = COMMON_TYPES
  const payloads = [{ text, long, oid, lines, empty, marks: '{[,]}' }, '{"a": 1}', null]
  const fields = { aggregatetype: 'order', aggregateid: OID, type: 'created', at: Long.ONE }
  const outgoing = collection(db, 'outbox')
  await outgoing.insertMany(payloads.map((payload, _id) => ({ _id, ...fields, payload })))
  await outgoing.updateOne({ _id: 0 }, { $set: { type: 'changed' } })
  await outgoing.deleteOne({ _id: 1 })
}

async function change(client: MongoClient): Promise<void> {
  const db = client.db('shop')
  for (const name of PEOPLE_COLLECTIONS) await changePeople(db, name)
  await collection(db, 'types').insertOne({ _id: 2, ...COMMON_TYPES })
  await collection(db, 'rare').updateOne({ _id: 2 }, { $set: { ...COMMON_TYPES, ...RARE_TYPES } })
  await collection(db, 'ids').deleteMany()
  await fillOutbox(db)
  await client.withSession((session) =>
    session.withTransaction(async () => {
      await collection(db, 'people').insertMany([person(8), person(9)], { session })
      await collection(db, 'rare').deleteOne({ _id: 1 }, { session })
    }),
  )
}

/** Replaces the times, sessions and versions. */
const stable = (line: string): string =>
  line
    .replaceAll(/"(wallTime|ord|txnNumber)":\d+/g, '"$1":"~"')
    .replaceAll(/\{\\"id\\": \{\\"\$binary.*?\\"uid.*?\}\}(:\d+)?/g, 'session')

export const mongoEvents: Suite = {
  name: 'cdc-mongodb-events',
  title: "Change events of MongoDB, their transforms and signals, beside Debezium's",
  ownNode: true,
  async run({ target, node, log }) {
    await startBroker(node, 'samsa')
    await using server = await new MongoServer(await freePort()).start()
    await using client = new MongoClient(server.uri)
    await using worker = await startMongoWorker(target, node.bootstrap)
    const db = client.db('shop')
    const hasRecords = (topic: string, count: number): Promise<void> =>
      eventually(`${topic} has ${count} records`, async () => {
        const failure = (await worker.states(topic.split('.')[0]!)).find(({ trace }) => trace)
        if (failure?.state === 'FAILED') return void log.check(topic, false, failure.trace)
        const exists = (await topicNames(node.bootstrap)).includes(topic)
        const found = exists ? (await allRecords(node.bootstrap, topic)).length : 0
        return found >= count ? undefined : `${found}. ${worker.output.slice(-2000)}`
      })
    let marks = 0
    const reachMark = async (): Promise<void> => {
      await collection(db, 'marks').insertOne({ _id: 100 + ++marks })
      for (const name in CONNECTORS) await hasRecords(`${name}.shop.marks`, marks + 1)
    }

    await db.createCollection('people', { changeStreamPreAndPostImages: { enabled: true } })
    await db.createCollection('signals')
    for (const name of PEOPLE_COLLECTIONS)
      await collection(db, name).insertMany([1, 2, 3, 4, 5, 6].map(person))
    await collection(db, 'types').insertOne({ _id: 1, ...COMMON_TYPES })
    await collection(db, 'rare').insertMany([{ _id: 1, ...RARE_TYPES }, { _id: 2 }])
    await db.command({ insert: 'ids', documents: IDS.map((_id) => ({ _id })) })
    await collection(db, 'marks').insertOne({ _id: 100 }, { writeConcern: { j: true } })
    await sendSignal(node.bootstrap, 'told', '{"type": "log", "data": {"message": "Hello"}}')
    for (const [name, settings] of Object.entries(CONNECTORS)) {
      const cluster = name === 'told' ? { 'signal.kafka.bootstrap.servers': node.bootstrap } : {}
      await worker.put(name, { ...mongoConfig(server.uri, name), ...cluster, ...settings })
      await hasRecords(`${name}.shop.marks`, 1)
    }
    await reachMark()
    await change(client)
    await reachMark()
    const data = { 'data-collections': ['shop.people'] }
    await sendSignal(node.bootstrap, 'told', JSON.stringify({ type: 'execute-snapshot', data }))
    await hasRecords('told.shop.people', 3 + 8)
    const conditions = [{ 'data-collection': 'shop.people', filter: '{"_id": {"$gt": 7}}' }]
    await db.collection('signals').insertOne({
      type: 'execute-snapshot',
      data: { ...data, type: 'blocking', 'additional-conditions': conditions },
    })
    await hasRecords('told.shop.people', 3 + 8 + 2)

    for (const topic of await topicNames(node.bootstrap))
      if (!/^connect-|signals?$/.test(topic)) {
        const lines = formatLines(await allRecords(node.bootstrap, topic)).map(stable)
        // Debezium writes a chunk of an incremental snapshot in the order of a hash table.
        await log.step(topic, () => (topic.startsWith('told.') ? lines.sort() : lines).join('\n'))
      }
  },
}
