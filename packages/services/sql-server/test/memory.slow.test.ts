// The budget is so small that one query at a time reads a backlog, and a batch exceeds any share.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { Cluster, Kafka, SharedPrefetch } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import { TopicReader } from '../src/transient/topic-reader.ts'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const MIB = 1024 * 1024
const NUMBERS = Array.from({ length: 1000 }, (_, n) => n)

const running = new AsyncDisposableStack()
let cluster: Cluster
let sql: RunningServer

before(async () => {
  const kafka = running.use(await startKafka())
  sql = running.use(await startServer(kafka, { 'memory.max.bytes': String(8 * MIB) }))
  cluster = running.use(
    new Cluster({ world: createNodeWorld(), bootstrapServers: kafka.bootstrapServers }),
  )
  const topic = "WITH (KAFKA_TOPIC='s', PARTITIONS=3, VALUE_FORMAT='JSON')"
  await sql.run(`CREATE STREAM s (k STRING KEY, n INT, t STRING) ${topic};
    CREATE TABLE latest (k STRING PRIMARY KEY, n INT, t STRING) ${topic};`)
  await using clients = new Kafka({ bootstrapServers: kafka.bootstrapServers })
  const t = 'x'.repeat(3000)
  const records = NUMBERS.map((n) => ({ key: `k${n}`, value: JSON.stringify({ n, t }) }))
  await clients.producer({ batchSize: 900_000 }).sendBatch('s', records)
})
after(() => running.disposeAsync())

async function assertAllNumbers(select: string): Promise<void> {
  const numbers = (await sql.rows(select)).map(([n]) => n).sort((a, b) => a - b)
  assert.deepEqual(numbers, NUMBERS, select)
}

test('a reader that stalls loses its turn and its responses, but no record', async ({ signal }) => {
  const prefetch = new SharedPrefetch(cluster.world.clock, MIB)
  using stalled = new TopicReader(cluster, signal, prefetch)
  using other = new TopicReader(cluster, signal, prefetch)
  const [cursor = assert.fail()] = await stalled.open('s')
  await stalled.fetch([cursor])
  const fetchedEnd = cursor.offset
  const records = [cursor.take()]
  await other.readToEnd(await other.open('s'), () => {})
  assert.ok(cursor.offset < fetchedEnd)
  for (let record = cursor.take(); record !== undefined; record = cursor.take()) {
    assert.ok((record.value?.buffer.byteLength ?? 0) < MIB / 8)
    records.push(record)
  }
  await stalled.readToEnd([cursor], (record) => void records.push(record))
  assert.deepEqual(
    records.map((record) => record?.offset),
    NUMBERS.slice(0, cursor.range.end),
  )
})

test('queries of all kinds take turns, also those that wait for each other', async () => {
  await sql.run(
    `CREATE TABLE grouped AS SELECT n, LATEST_BY_OFFSET(t) t FROM s GROUP BY n;
    CREATE STREAM joined AS SELECT s.n AS n, LEN(g.t) FROM s JOIN grouped g ON s.n = g.n;`,
    EARLIEST,
  )
  await Promise.all([
    assertAllNumbers('SELECT n FROM latest;'),
    assertAllNumbers(`SELECT n FROM joined EMIT CHANGES LIMIT ${NUMBERS.length};`),
    becomes(() => sql.rows("SELECT n FROM latest WHERE k = 'k7';"), [[7]]),
  ])
  await assertAllNumbers('SELECT n FROM grouped;')
  const buffered = await sql.metric('memory_bytes{use="write_buffers"}')
  assert.ok(buffered > 0 && buffered <= 2 * MIB, `${buffered}`)
  await becomes(() => sql.metric('memory_bytes{use="rows"}'), 0)
  await becomes(() => sql.metric('waiting_readers'), 0)
})
