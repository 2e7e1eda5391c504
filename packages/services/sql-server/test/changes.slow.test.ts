// Replaced queries, new partitions and INSERT. The simulator's `query-changes` adds the faults.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { partitionForKey } from '@samsa/client'
import type { Admin, KeyPartitioner } from '@samsa/client'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const KEYS = Array.from({ length: 24 }, (_, index) => `key-${index + 10}`)
const running = new AsyncDisposableStack()
let kafka: TestKafka
let admin: Admin
let sql: RunningServer

const on = (topic: string, format = "VALUE_FORMAT='JSON'"): string =>
  `WITH (KAFKA_TOPIC='${topic}', PARTITIONS=2, ${format})`
const hashed = (key: string, count: number, hash?: KeyPartitioner): number =>
  partitionForKey(Buffer.from(key), count, hash)

/** Resolves to the id of the last statement's query. */
async function create(script: string, properties = {}, server = sql): Promise<string> {
  return (await server.run(script, properties)).at(-1).commandStatus.queryId
}

async function settles(id: string, server = sql): Promise<void> {
  await eventually(async () => {
    const { state, lag, queryErrors } = await server.explain(id)
    assert.deepEqual([state, lag, queryErrors], ['RUNNING', 0, []])
  })
}

before(async () => {
  kafka = running.use(await startKafka({ registry: true }))
  admin = running.use(kafka.client()).admin()
  const settings = { 'schema.registry.url': kafka.registryUrl, 'access.check.ms': '500' }
  sql = running.use(await startServer(kafka, settings))
})
after(() => running.disposeAsync())

test('the old table is served until the swap, and its dependent sees only the new rows', async () => {
  const totals = (more: string, filter = ''): string =>
    `CREATE OR REPLACE TABLE totals AS SELECT shop, ${more} FROM sales ${filter} GROUP BY shop;`
  const first = totals('STRUCT(total := SUM(cents)) AS s')
  const second = totals(
    'STRUCT(n := COUNT(*), total := SUM(CAST(cents AS BIGINT))) AS s, MAX(cents) AS most',
    'WHERE cents > 1',
  )
  const id =
    await create(`CREATE STREAM sales (k INT KEY, shop STRING, cents INT) ${on('sales', "FORMAT='AVRO'")};
    INSERT INTO sales VALUES (0, 'a', 100); ${first}`)
  await sql.run(`CREATE TABLE dependent AS SELECT shop, s->total FROM totals;
    INSERT INTO sales VALUES (1, 'a', 2); INSERT INTO sales VALUES (2, 'a', 3); INSERT INTO sales VALUES (3, 'b', 1);`)
  await settles(id)
  const { consumerGroupId: old } = await sql.explain(id)
  await sql.run(`PAUSE ${id}; ${second}`)
  assert.deepEqual((await sql.explain(id)).rebuild, { phase: 'building', percent: 0 })
  assert.deepEqual(await sql.rows("SELECT * FROM totals WHERE shop = 'b';"), [
    ['b', { N: null, TOTAL: 1 }, null],
  ])
  const written = (await kafka.records('TOTALS')).length
  await sql.run(`RESUME ${id};`)
  assert.equal((await sql.explain(id)).state, 'REBUILDING')
  await settles(id)
  assert.equal((await kafka.records('TOTALS')).length, written + 2)
  assert.deepEqual(await sql.rows('SELECT * FROM totals;'), [['a', { N: 2, TOTAL: 5 }, 3]])
  await sql.run("INSERT INTO sales VALUES (4, 'a', 4);")
  await becomes(() => sql.rows('SELECT * FROM dependent;'), [['a', 9]])
  const isLeftOver = ({ name }: { name: string }): boolean =>
    name.startsWith(old) || name.endsWith('-staged')
  await becomes(async () => (await admin.listTopics()).filter(isLeftOver), [])
  assert.doesNotMatch(await (await fetch(`${kafka.registryUrl}/subjects`)).text(), /staged/)
})

test('input that is gone stops a rebuild, before it begins or before its swap', async () => {
  const first = 'CREATE OR REPLACE TABLE hits AS SELECT page, COUNT(*) n FROM visits GROUP BY page;'
  const second = first.replace(' n ', ' n, MAX(page) most ')
  const visit = () => kafka.produce('visits', { partition: 1, value: '{"page":"a"}' })
  const trim = async (beforeOffset: number) =>
    (await admin.deleteRecords([{ topic: 'visits', partition: 1, beforeOffset }])).all()
  await sql.run(`CREATE STREAM visits (page STRING) ${on('visits')};`)
  await visit()
  const id = await create(first)
  await Promise.all([visit(), visit()])
  await settles(id)
  // The query has never read the first record.
  await trim(1)
  await sql.run(`PAUSE ${id}; ${second}`)
  await trim(2)
  await sql.run(`RESUME ${id};`)
  await eventually(async () =>
    assert.match((await sql.explain(id)).queryErrors[0].errorMessage, /input is gone/),
  )
  await visit()
  await becomes(() => sql.rows('SELECT * FROM hits;'), [['a', 3, null]])
  assert.match((await sql.run(first))[0].commandStatus.message, /cancelled/)
  await settles(id)
  assert.deepEqual(await sql.rows('SELECT * FROM hits;'), [['a', 3]])
  assert.match(await sql.failure(second), /^400.*1 offsets of the topic 'visits' were deleted/)
  assert.equal((await sql.send('/plan', { sql: second })).json.isValid, false)
  await sql.run(second, { 'samsa.replace': 'rebuild-from-remaining' })
  await settles(id)
  assert.deepEqual(await sql.rows('SELECT * FROM hits;'), [['a', 2, 'a']])
  await kafka.deleteTopic('visits')
  await kafka.createTopic('visits', { partitions: 2 })
  assert.match(await sql.failure(second.replace('MAX', 'MIN')), /deleted and created again/)
  await sql.run('DROP TABLE hits;')
})

test('compaction keeps the input of a table, but not that of a stream', async () => {
  const sum = (from: string, more = ''): string =>
    `CREATE OR REPLACE TABLE of_${from} AS SELECT k, SUM(n) total ${more} FROM ${from} GROUP BY k;`
  await sql.run(`CREATE TABLE stock (k INT PRIMARY KEY, n INT) ${on('stock')};
    CREATE STREAM moves (k INT KEY, n INT) ${on('stock')};
    ${sum('stock')} ${sum('moves')} INSERT INTO stock VALUES (1, 1); ${sum('stock', ', COUNT(*)')}`)
  assert.match(await sql.failure(sum('moves', ', COUNT(*)')), /'stock' is compacted/)
  await sql.run('DROP TABLE of_stock; DROP TABLE of_moves;')
  await becomes(
    async () => (await admin.listTopics()).filter(({ name }) => name.includes('CTAS_OF')),
    [],
  )
})

test('a swap of windows waits for an open transaction in the topic', async () => {
  const windows = (filter: string): string => `CREATE TABLE hourly AS
    SELECT k, COUNT(*) n FROM ticks WINDOW TUMBLING (SIZE 1 HOUR) ${filter} GROUP BY k;`
  const first = await create(
    `CREATE STREAM ticks (k STRING KEY, n INT) ${on('ticks')}; ${windows('')}`,
  )
  await kafka.produce(
    'ticks',
    KEYS.map((key, n) => ({ key, value: `{"n":${n}}` })),
  )
  await settles(first)
  await using client = kafka.client()
  const producer = client.producer({ transactionalId: 'late' })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'HOURLY', key: `late${'\0'.repeat(8)}`, value: '{"N":1}' })
  const id = await create(`DROP TABLE hourly; ${windows('WHERE n < 3')}`, EARLIEST)
  await becomes(async () => (await sql.explain(id)).rebuild?.phase, 'swapping')
  await assert.rejects(eventually(async () => assert.equal((await sql.explain(id)).lag, 0), 1500))
  await producer.commitTransaction()
  await settles(id)
  const inTopic = await sql.rows('SELECT k FROM hourly WHERE ROWOFFSET >= 0 ORDER BY k;')
  assert.deepEqual(inTopic.flat(), KEYS.slice(0, 3))
})

test('state outlives new partitions without its input, also that of an older release', async () => {
  const write = (count: number) =>
    kafka.produce(
      'pings',
      KEYS.map((key) => ({
        key,
        value: `{"g":"${key}"}`,
        partition: hashed(key, count, 'librdkafka'),
      })),
    )
  const counts = (column: string, more = ''): string =>
    `CREATE OR REPLACE TABLE by_${column} AS SELECT ${column}, COUNT(*) n ${more} FROM pings GROUP BY ${column};`
  const reach = async (server: RunningServer, count: number): Promise<void> => {
    for (const column of ['k', 'g'])
      await becomes(
        () => server.rows(`SELECT n FROM by_${column};`),
        KEYS.map(() => [count]),
      )
  }
  {
    await using first = await startServer(kafka, { 'service.id': 'first' })
    await first.run(
      `CREATE STREAM pings (k STRING KEY, g STRING) ${on('pings')}; ${counts('k')} ${counts('g')}`,
    )
    await write(2)
    await reach(first, 1)
  }
  const commands = (await kafka.records('_samsa-sql-firstcommands')).map(({ value }) => ({
    value: JSON.stringify(JSON.parse(value ?? ''), (key, part) =>
      key === 'starts' ? undefined : part,
    ),
  }))
  await kafka.createTopic('_samsa-sql-oldercommands', { partitions: 1 })
  await kafka.produce('_samsa-sql-oldercommands', commands)
  await using older = await startServer(kafka, { 'service.id': 'older' })
  await write(2)
  await reach(older, 2)
  ;(await admin.deleteRecords([{ topic: 'pings', partition: 0, beforeOffset: 2 }])).all()
  ;(await admin.createPartitions({ pings: { total: 3 } })).all()
  await write(3)
  await reach(older, 3)
  await settles('CTAS_BY_K_0', older)
  assert.match(await older.failure(counts('k', ', MAX(g)')), /input is gone/)
})

test('a stream without state or keys reads new partitions', async () => {
  await settles(
    await create(
      `CREATE STREAM lines (n INT) ${on('lines')}; CREATE STREAM copy AS SELECT * FROM lines;`,
    ),
  )
  ;(await admin.createPartitions({ lines: { total: 4 } })).all()
  await kafka.produce('lines', { partition: 3, value: '{"n":1}' })
  await becomes(() => sql.rows('SELECT n FROM copy;'), [[1]])
})

test('INSERT gives a key the partition and the bytes that it has from other writers', async () => {
  const writers: Record<
    string,
    (key: string, index: number) => { key: string; partition: number }
  > = {
    crc: (key) => ({ key, partition: hashed(key, 5, 'librdkafka') }),
    custom: (key, index) => ({ key, partition: index % 5 }),
    grown: (key) => ({ key, partition: hashed(key, 3) }),
    spelled: (key) => ({ key: ` ${key}`, partition: hashed(` ${key}`, 5) }),
  }
  for (const [name, place] of Object.entries(writers)) {
    await kafka.createTopic(name, { partitions: 5 })
    await kafka.produce(
      name,
      KEYS.map((key, index) => ({ ...place(`"${key}"`, index), value: '{}' })),
    )
    await sql.run(`CREATE TABLE ${name} (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='${name}', FORMAT='JSON');
      ${KEYS.slice(0, 6)
        .map((key) => `INSERT INTO ${name} VALUES ('${key}', 1);`)
        .join('')}`)
    const lines = [{ target: name }, ...KEYS.map((k) => ({ k, n: 2 }))]
    await sql.send('/inserts-stream', lines.map((line) => JSON.stringify(line)).join('\n'))
    const places = (await kafka.records(name)).map(({ key, partition }) => `${key} ${partition}`)
    assert.deepEqual(
      [places.length, new Set(places).size],
      [2 * KEYS.length + 6, KEYS.length],
      name,
    )
  }
  const stream = (topic: string): string =>
    `CREATE STREAM ${topic}_log (k STRING KEY, n INT) WITH (KAFKA_TOPIC='${topic}', FORMAT='JSON');`
  await sql.run(KEYS.map((key) => `INSERT INTO crc VALUES ('new ${key}', 1);`).join(''))
  await settles(
    await create(
      `${stream('crc')} ${stream('grown')} INSERT INTO crc_log SELECT * FROM grown_log;`,
      EARLIEST,
    ),
  )
  for (const { key, partition } of await kafka.records('crc'))
    assert.equal(partition, hashed(key ?? '', 5, 'librdkafka'))
})

test('INSERT is rejected if the row of its key may be anywhere', async () => {
  await kafka.createTopic('large', { partitions: 40 })
  await kafka.produce(
    'large',
    Array.from({ length: 5001 }, (_, n) => ({ key: `${n}`, partition: 39, value: '{}' })),
  )
  await sql.run(`CREATE TABLE large (k STRING PRIMARY KEY, n INT) WITH (KAFKA_TOPIC='large', VALUE_FORMAT='JSON');
    INSERT INTO large VALUES ('1', 1);`)
  assert.match(
    await sql.failure("INSERT INTO large VALUES ('0', 1);"),
    /^400.*partition of the key is not known/,
  )
})
