// The capture of MongoDB through kills, after Debezium, after a gap, and with TLS and a password.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { testConnect } from '@samsa/connect'
import { mongodbConnector } from '@samsa/connect-cdc'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { startKafka } from '@samsa/testing'
import { MongoClient } from 'mongodb'
import { sleep } from '../../../harness/children.ts'
import type { ConnectWorker } from '../../../harness/connect-worker.ts'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import { MongoServer } from '../../../harness/servers/mongodb.ts'
import type { Suite } from '../../../harness/suite.ts'
import {
  endOffset,
  EXACTLY_ONCE,
  PLAIN_JSON,
  sendSignal,
  startBroker,
  whileStopped,
} from '../setup.ts'
import { DURABLE, readEvents, TOPIC, untilCopied, untilMore } from './copy.ts'
import type { Event, Item } from './copy.ts'
import { mongoConfig, startMongoWorker } from './setup.ts'

const DOCUMENTS = 6000

const summary = (events: readonly Event[]): string => events.map(({ op, id }) => op + id).join()

async function untilFailed(worker: ConnectWorker): Promise<string> {
  let trace = ''
  await eventually('the task fails', async () => {
    const failed = (await worker.states('m')).find(({ state }) => state === 'FAILED')
    trace = failed?.trace ?? ''
    return failed ? undefined : 'it runs'
  })
  return trace
}

/** Ends the cursor of the stream, as the server does after a long pause of the connector. */
async function expireStream(worker: ConnectWorker, client: MongoClient): Promise<void> {
  const admin = client.db('admin')
  const idle = [{ $currentOp: { idleCursors: true } }, { $match: { type: 'idleCursor' } }]
  await worker.request('PUT', '/connectors/m/pause')
  await eventually('the cursor of the stream is killed', async () => {
    const found = await admin.aggregate(idle, { useBigInt64: true }).toArray()
    const cursors = found.map(({ cursor }) => cursor.cursorId)
    if (cursors.length === 0) return 'no cursor is idle'
    await admin.command({ killCursors: '$cmd.aggregate', cursors })
    return undefined
  })
  await worker.request('PUT', '/connectors/m/resume')
}

export const mongoRecovery: Suite = {
  name: 'cdc-mongodb-recovery',
  title: 'Each change of MongoDB once, while worker and database are killed; a gap in the oplog',
  ownNode: true,
  async run({ node, log }) {
    await startBroker(node)
    await using server = new MongoServer(await freePort())
    server.flags = ['--oplogSize=10']
    await server.start()
    await using client = new MongoClient(server.uri, DURABLE)
    await using worker = await startMongoWorker('samsa', node.bootstrap, EXACTLY_ONCE)
    const items = client.db('shop').collection<Item>('items')
    // A snapshot must continue from ids of one type to those of the next.
    const idOf = (index: number): Item['_id'] => (index % 2 === 0 ? index : `s${index}`)
    await items.insertMany(
      Array.from({ length: DOCUMENTS }, (_, at) => ({ _id: idOf(at), version: 0 })),
    )
    const config = {
      ...mongoConfig(server.uri, 'm'),
      ...PLAIN_JSON,
      'max.batch.size': '20',
      'incremental.snapshot.chunk.size': '50',
      'signal.enabled.channels': 'kafka',
      'retriable.restart.connector.wait.ms': '500',
    }
    let changes = 0
    const change = async (count: number): Promise<void> => {
      for (let left = count; left > 0; left--) {
        const turn = changes++
        const _id = idOf((turn * 37) % DOCUMENTS)
        if (turn % 3 === 0) await items.deleteOne({ _id })
        else if (turn % 3 === 1) await items.updateOne({ _id }, { $inc: { version: 1 } })
        else await items.insertOne({ _id: DOCUMENTS + turn, version: 0 })
      }
    }
    const killAfter = async (records: number, victim: ConnectWorker | MongoServer) => {
      await untilMore(node.bootstrap, records)
      await victim.kill()
      log.note(`killed at offset ${await endOffset(node.bootstrap, TOPIC)}`)
      if (victim === worker) await change(30)
      await victim.start()
    }
    await using admin = new Kafka({ bootstrapServers: node.bootstrap }).admin()
    ;(await admin.createTopics([{ name: TOPIC, partitions: 1 }])).all()
    await sendSignal(node.bootstrap, 'm', '{"type": "log"}')
    await worker.put('m', config)
    for (const victim of [worker, server]) await killAfter(200, victim)
    await untilCopied(node.bootstrap, items)
    await Promise.all([change(300), killAfter(50, worker)])
    const data = { 'data-collections': ['shop.items'] }
    await untilCopied(node.bootstrap, items)
    await sendSignal(node.bootstrap, 'm', JSON.stringify({ type: 'execute-snapshot', data }))
    for (const victim of [worker, server]) await killAfter(200, victim)
    await change(90)
    await eventually('the incremental snapshot ends', async () => {
      const offsets = await worker.request('GET', '/connectors/m/offsets')
      return offsets.includes('incremental') ? offsets : undefined
    })
    await expireStream(worker, client)
    await change(3)
    const events = await untilCopied(node.bootstrap, items)
    const streamed = events.filter(({ op }) => op !== 'r')
    log.equal(
      'changes',
      [streamed.length, new Set(streamed.map(({ place }) => place)).size],
      [changes, changes],
    )
    const reads = events.filter(({ op }) => op === 'r')
    const distinct = new Set(reads.map(({ id, snapshot }) => `${id} ${snapshot === 'incremental'}`))
    log.equal('no snapshot repeats a document', reads.length, distinct.size)
    const again = new Set(
      reads.filter(({ snapshot }) => snapshot === 'incremental').map(({ id }) => id),
    )
    const changed = new Set(streamed.map(({ id }) => id))
    const missed = (await items.distinct('_id')).filter((id) => !again.has(id) && !changed.has(id))
    log.equal('the incremental snapshot misses nothing', missed, [])

    await whileStopped(worker, 'm', async () => {
      await overflowOplog(client)
      await items.insertOne({ _id: 'in the gap', version: 0 })
    })
    log.check('a gap fails the task', /Changes are missing/.test(await untilFailed(worker)))
    await worker.put('m', { ...config, 'max.batch.size': '2048', 'snapshot.mode': 'when_needed' })
    await untilCopied(node.bootstrap, items)
  },
}

/** Writes until the oplog has lost all that it has now. */
async function overflowOplog(client: MongoClient): Promise<void> {
  const oplog = client.db('local').collection('oplog.rs')
  const timeAt = async ($natural: 1 | -1) =>
    (await oplog.findOne({}, { sort: { $natural } }))?.['ts']
  const filler = client.db('other').collection('filler')
  await filler.insertOne({})
  const now = await timeAt(-1)
  await eventually('the oplog has moved on', async () => {
    await filler.insertMany(Array.from({ length: 10 }, () => ({ text: 'x'.repeat(200_000) })))
    await client.db('admin').command({ fsync: 1 })
    return (await timeAt(1)).greaterThan(now) ? undefined : 'not yet'
  })
}

export const mongoTakeover: Suite = {
  name: 'cdc-mongodb-takeover',
  title: "Samsa continues Debezium's capture of MongoDB, and Debezium continues Samsa's",
  ownNode: true,
  async run({ node, log }) {
    await startBroker(node)
    await using server = await new MongoServer(await freePort()).start()
    await using client = new MongoClient(server.uri, DURABLE)
    const items = client.db('shop').collection<Item>('items')
    let count = 0
    for (const target of ['kafka', 'samsa', 'kafka'] as const) {
      await items.insertOne({ _id: ++count, version: 0 })
      await using worker = await startMongoWorker(target, node.bootstrap)
      if (count === 1) await worker.put('m', { ...mongoConfig(server.uri, 'm'), ...PLAIN_JSON })
      await untilCopied(node.bootstrap, items)
      await items.insertOne({ _id: ++count, version: 0 })
      await untilCopied(node.bootstrap, items)
      await sleep(2500) // The worker stores offsets each second.
      await worker.kill('SIGTERM')
    }
    log.equal('events', summary(await readEvents(node.bootstrap)), 'r1,c2,c3,c4,c5,c6')
  },
}

export const mongoSecurity: Suite = {
  name: 'cdc-mongodb-security',
  title: 'The capture of one collection with TLS and a user who may only read it, through a drop',
  ownNode: true,
  async run({ log }) {
    await using server = new MongoServer(await freePort())
    const validity = { nowMs: Date.now(), days: 1 }
    const ca = await createCa({ subject: 'CN=ca', ...validity })
    const own = await issueCertificate(ca, { subject: 'CN=db', hosts: ['127.0.0.1'], ...validity })
    const [caFile, keyFile] = [join(server.dir, 'ca.pem'), join(server.dir, 'server.pem')]
    writeFileSync(caFile, ca.certificate)
    writeFileSync(keyFile, own.certificate + own.key)
    server.flags = [
      '--tlsMode=allowTLS',
      `--tlsCertificateKeyFile=${keyFile}`,
      `--tlsCAFile=${caFile}`,
    ].concat('--tlsAllowConnectionsWithoutCertificates')
    await server.start()
    await using setup = new MongoClient(server.uri, DURABLE)
    for (const [user, role] of [
      ['reader', 'read'],
      ['writer', 'dbOwner'],
    ])
      await setup.db('shop').command({ createUser: user, pwd: 'secret', roles: [role] })
    await server.kill()
    writeFileSync(join(server.dir, 'key'), 'sharedkey', { mode: 0o600 })
    server.flags = [...server.flags, `--keyFile=${join(server.dir, 'key')}`]
    await server.start()
    const auth = { username: 'writer', password: 'secret' }
    await using client = new MongoClient(server.uri, { ...DURABLE, auth, authSource: 'shop' })
    const items = client.db('shop').collection<Item>('items')
    await items.insertOne({ _id: 1, version: 0 })

    await using kafka = await startKafka()
    await using connect = await testConnect(kafka, { plugins: [mongodbConnector] })
    const config = {
      'connector.class': 'MongoDbConnector',
      'key.converter': 'JsonConverter',
      'key.converter.schemas.enable': 'true',
      ...PLAIN_JSON,
      'mongodb.name': 'm',
      'mongodb.hosts': `rs/127.0.0.1:${server.port}`,
      'mongodb.user': 'reader',
      'mongodb.password': 'secret',
      'mongodb.authsource': 'shop',
      'mongodb.ssl.enabled': 'true',
      'mongodb.ssl.truststore': caFile,
      'mongodb.ssl.truststore.type': 'PEM',
      'capture.scope': 'collection',
      'capture.target': 'shop.items',
    }
    const wrong = [
      [{ 'mongodb.password': 'wrong' }, /Authentication failed/],
      [{ 'mongodb.ssl.truststore': '' }, /certificate/],
    ] as const
    for (const [settings, message] of wrong) {
      const outcome = String(await connect.run('m', { ...config, ...settings }).catch(String))
      log.check(`rejected with ${message}`, message.test(outcome), outcome)
    }
    await connect.run('m', { ...config, 'row.removal.accept.list': 'shop.items' })
    await untilCopied(kafka.bootstrapServers, items)
    await items.drop()
    await items.insertOne({ _id: 1, version: 1 })
    log.equal('events', summary(await untilCopied(kafka.bootstrapServers, items)), 'r1,c1')
  },
}
