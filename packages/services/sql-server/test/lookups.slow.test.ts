import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const table = (name: string, partitions = 1): string =>
  `CREATE TABLE ${name} (k STRING PRIMARY KEY, n INT)
     WITH (KAFKA_TOPIC='${name}', PARTITIONS=${partitions}, VALUE_FORMAT='JSON');`
const row = (key: string, n: number | null) => ({ key, value: n === null ? null : `{"n":${n}}` })
/** The indexes of a server are numbered, so these show whether one was built again. */
const indexes = (sql: RunningServer): string[] => readdirSync(`${sql.stateDir}/indexes`).sort()
const scans = (sql: RunningServer): Promise<number> => sql.metric('pull_reads_total{from="topic"}')

describe('a lookup in an index', { concurrency: true }, () => {
  let kafka: TestKafka
  before(async () => (kafka = await startKafka({ config: { 'log.cleaner.backoff.ms': '50' } })))
  after(() => kafka.close())

  test('sees all that was committed before it, and reads each record once', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'fresh' })
    await sql.run(table('fresh', 3))
    const select = "SELECT k, n FROM fresh WHERE k IN ('a', 'b', 'c');"
    await kafka.produce('fresh', [row('a', 1), row('ab', 9), row('b', 2), { key: 'b', value: '{' }])
    for (const rows of await Promise.all([sql.rows(select), sql.rows(select)]))
      assert.equal(rows.join(' '), 'a,1 b,2')
    await using client = kafka.client()
    const producer = client.producer({ transactionalId: 'fresh' })
    await producer.initTransactions()
    for (const [key, end] of [
      ['b', 'abortTransaction'],
      ['a', 'commitTransaction'],
    ] as const) {
      producer.beginTransaction()
      await producer.send({ topic: 'fresh', ...row(key, null) })
      assert.equal((await sql.rows(select)).join(' '), 'a,1 b,2')
      await producer[end]()
    }
    await becomes(() => sql.rows(select), [['b', 2]])
    ;(await client.admin().createPartitions({ fresh: { total: 4 } })).all()
    await client.producer().send({ topic: 'fresh', ...row('c', 3), partition: 3, timestampMs: 77 })
    const [found, { hint }] = await sql.rows(
      "SELECT n, ROWPARTITION, ROWOFFSET, ROWTIME FROM fresh WHERE k = 'c';",
      { 'samsa.hints': true },
    )
    assert.deepEqual(found, [3, 3, 0, 77])
    assert.match(hint.message, /unreadable: 1 record\b/)
    await sql.run('CREATE TYPE other AS INT;')
    assert.deepEqual([indexes(sql), await scans(sql)], [['0'], 0])
  })

  test('has final windows, timestamp columns, rare commits and masks', async () => {
    const masks = { 'mask.m.topics': 'hidden', 'mask.m.fields': 'n' }
    await using sql = await startServer(kafka, { 'service.id': 'kinds', ...masks })
    const startMs = 1000 * Math.floor(Date.now() / 1000) - 60_000
    await sql.run(
      `${table('hidden')} INSERT INTO hidden VALUES ('a', 1);
       CREATE STREAM ticks (k STRING KEY, n BIGINT) WITH (VALUE_FORMAT='JSON', PARTITIONS=1);
       CREATE TABLE closed AS SELECT k, MAX(n) n FROM ticks WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY k EMIT FINAL;
       CREATE TABLE timed WITH (TIMESTAMP='n') AS SELECT k, MAX(n) n FROM ticks GROUP BY k;
       SET 'commit.interval.ms' = '60000';
       CREATE TABLE rare AS SELECT k, MAX(n) n FROM ticks GROUP BY k;`,
      EARLIEST,
    )
    await kafka.produce(
      'TICKS',
      [0, 1, 2, 3].map((n) => ({ ...row('a', n), timestampMs: startMs + 1000 * n })),
    )
    await becomes(() => sql.rows("SELECT n FROM closed WHERE k = 'a';"), [[0], [1], [2]])
    const second = `SELECT n, WINDOWEND FROM closed WHERE k = 'a' AND WINDOWSTART = ${startMs + 1000};`
    assert.deepEqual(await sql.rows(second), [[1, startMs + 2000]])
    await becomes(() => sql.rows("SELECT ROWTIME FROM timed WHERE k = 'a';"), [[3]])
    assert.deepEqual(await sql.rows("SELECT n FROM rare WHERE k = 'a';"), [])
    assert.deepEqual(await sql.rows("SELECT n FROM hidden WHERE k = 'a';"), [[null]])
    assert.deepEqual([indexes(sql).length, await scans(sql)], [4, 0])
  })

  test('has the times and the random values that a query has written', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'once' })
    await sql.run(
      `${table('once')} INSERT INTO once VALUES ('a', 1);
       CREATE TABLE stamped AS SELECT k, UUID() id, UNIX_TIMESTAMP() seen FROM once;`,
      EARLIEST,
    )
    const select = "SELECT id, seen FROM stamped WHERE k = 'a';"
    await becomes(async () => (await sql.rows(select)).length, 1)
    const written = await sql.rows('SELECT id, seen FROM stamped WHERE ROWOFFSET >= 0;')
    assert.deepEqual(await sql.rows(select), written)
    assert.deepEqual(await sql.rows('SELECT id, seen FROM stamped;'), written)
  })

  test('has the windows that are too large for one response of a store', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'hops' })
    await sql.run(`CREATE STREAM pages (k STRING KEY, body STRING) WITH (VALUE_FORMAT='JSON', PARTITIONS=1);
      CREATE TABLE hops AS SELECT k, MAX(body) body FROM pages WINDOW HOPPING (SIZE 1 SECOND, ADVANCE BY 10 MILLISECONDS) GROUP BY k;`)
    await kafka.produce('PAGES', { key: 'a', value: JSON.stringify({ body: 'x'.repeat(90_000) }) })
    await becomes(
      async () => (await sql.rows("SELECT WINDOWSTART FROM hops WHERE k = 'a';")).length,
      100,
    )
    assert.deepEqual([indexes(sql), await scans(sql)], [['0'], 0])
  })

  test('takes the newest record of a key that is in several partitions', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'moves' })
    await sql.run(table('moves', 2))
    const at = (partition: number, timestampMs: number, key: string, n: number | null) => ({
      ...row(key, n),
      partition,
      timestampMs,
    })
    await kafka.produce('moves', [
      at(0, 1, 'a', 1),
      at(1, 2, 'a', 2),
      at(1, 1, 'b', 1),
      at(0, 2, 'b', 2),
      at(1, 1, 'c', 1),
      at(0, 2, 'c', null),
      at(0, 2, 'd', 1),
      at(0, 1, 'd', 2),
    ])
    const rows = await sql.rows("SELECT * FROM moves WHERE k IN ('a', 'b', 'c', 'd');")
    assert.equal(rows.join(' '), 'a,2 b,2 d,2')
  })

  test('follows retention, a new topic of the same name, and compaction', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'lost' })
    await using client = kafka.client()
    await kafka.createTopic('lost')
    await sql.run(table('lost'))
    const keys = async () =>
      (await sql.rows("SELECT k FROM lost WHERE k IN ('a', 'b', 'c');")).join('')
    await kafka.produce('lost', [row('a', 1), row('b', 1)])
    assert.equal(await keys(), 'ab')
    ;(await client.admin().deleteRecords([{ topic: 'lost', partition: 0, beforeOffset: 1 }])).all()
    assert.equal(await keys(), 'b')
    await kafka.deleteTopic('lost')
    const eager = {
      'segment.ms': '1',
      'delete.retention.ms': '0',
      'min.cleanable.dirty.ratio': '0',
    }
    await kafka.createTopic('lost', { configs: { 'cleanup.policy': 'compact', ...eager } })
    await kafka.produce('lost', [row('a', 1), row('c', 1)])
    assert.equal(await keys(), 'ac')
    await kafka.produce('lost', row('a', null))
    await eventually(async () => {
      await kafka.produce('lost', row('z', 1))
      assert.ok((await kafka.records('lost')).every(({ key }) => key !== 'a'))
    })
    assert.equal(await keys(), 'c')
  })

  test('fails at its deadline, while the index is built further', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'large', 'lookup.timeout.ms': '50' })
    await sql.run(table('large', 2))
    const padding = 'x'.repeat(100)
    await kafka.produce(
      'large',
      Array.from({ length: 50_000 }, (_, n) => row(padding + n, n)),
    )
    const select = `SELECT n FROM large WHERE k IN ('${padding}0', '${padding}49999');`
    assert.match(await sql.failure(select, '/query'), /^503 LARGE .*timeout.ms.* index has \d\d? %/)
    await becomes(() => sql.rows(select), [[0], [49_999]])
    assert.deepEqual(indexes(sql), ['0'])
  })

  test('leaves no index of a changed or dropped table, nor more than the limit', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'few', 'max.lookup.indexes': '2' })
    await sql.run(table('t0') + table('t1') + table('t2'))
    await kafka.produce('t0', { key: 'a', value: '{"n":1,"m":2}' })
    for (const name of ['t0', 't1', 't0', 't2'])
      await sql.rows(`SELECT * FROM ${name} WHERE k = 'a';`)
    assert.deepEqual(indexes(sql), ['0', '2'])
    await sql.run('DROP TABLE t2; ALTER TABLE t0 ADD COLUMN m INT;')
    assert.deepEqual(await sql.rows("SELECT * FROM t0 WHERE k = 'a';"), [['a', 1, 2]])
    assert.deepEqual(indexes(sql), ['3'])
  })
})
