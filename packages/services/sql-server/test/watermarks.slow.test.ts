import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'
import type { Json, SqlRequests } from './sql-requests.ts'

const START_MS = 60_000 * Math.floor(Date.now() / 60_000) - 7_200_000
const MINUTES = 'WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 0 SECONDS)'

const visits = (count: number) =>
  Array.from({ length: count }, (_, n) => ({
    key: `user-${n}`,
    value: { page: `page-${n % 7}`, time: START_MS + 5000 * n },
    timestampMs: START_MS + 5000 * n,
  }))

async function create(sql: SqlRequests, statement: string): Promise<string> {
  return (await sql.run(statement, EARLIEST)).at(-1).commandStatus.queryId
}

describe('event time in queries', { concurrency: 2 }, () => {
  let kafka: TestKafka
  before(async () => (kafka = await startKafka({ registry: true })))
  after(() => kafka.close())

  /** The sum of N over the last record of each window. */
  async function total(topic: string): Promise<number> {
    const rows = (await kafka.records(topic)).map(({ value }) => JSON.parse(value ?? '{}'))
    const counts = new Map(rows.map(({ P, W, N }) => [`${P} ${W}`, N]))
    return counts.values().reduce((sum, count) => sum + count, 0)
  }

  const countInto = (name: string, from: string): string =>
    `CREATE TABLE ${name} AS SELECT page, AS_VALUE(page) p, WINDOWSTART w, COUNT(*) n FROM ${from} ${MINUTES} GROUP BY page;`

  test('the results of one query are in time for the next', async () => {
    const settings = { 'service.id': 'chains', 'schema.registry.url': kafka.registryUrl }
    await using sql = await startServer(kafka, settings)
    await sql.run(
      "CREATE STREAM visits (page STRING, time BIGINT) WITH (FORMAT='JSON', PARTITIONS=4);",
    )
    await kafka.produce('VISITS', visits(400))
    const middles = {
      KEYLESS: 'AS SELECT * FROM visits WHERE time > 0',
      NARROW: 'WITH (PARTITIONS=2) AS SELECT * FROM visits',
      REKEYED: "WITH (FORMAT='AVRO') AS SELECT * FROM visits PARTITION BY page",
    }
    for (const [name, definition] of Object.entries(middles)) {
      await create(sql, `CREATE STREAM ${name} ${definition};`)
      await create(sql, countInto(`${name}_COUNTS WITH (FORMAT='JSON')`, name))
    }
    for (const name of Object.keys(middles)) await becomes(() => total(`${name}_COUNTS`), 400)
    assert.deepEqual((await kafka.records('NARROW'))[0]?.headers, {})
  })

  test('joins wait for the query that writes their table, and say so', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'waits' })
    await sql.run(`CREATE STREAM signups (id INT, name STRING) WITH (FORMAT='JSON', PARTITIONS=2);
      CREATE STREAM orders (customer INT) WITH (FORMAT='JSON', PARTITIONS=2);`)
    const writer = await create(
      sql,
      'CREATE TABLE names AS SELECT id, LATEST_BY_OFFSET(name) name FROM signups GROUP BY id;',
    )
    const join = 'SELECT customer, name FROM orders LEFT JOIN names ON customer = id'
    const reader = await create(sql, `CREATE STREAM named AS ${join};`)
    await sql.run(
      `PAUSE ${writer}; INSERT INTO signups VALUES (1, 'Ada'); INSERT INTO orders VALUES (1);`,
    )
    using push = await sql.open(`${join} EMIT CHANGES;`, EARLIEST)
    await eventually(async () => {
      const { waitsFor, diagnostics } = await sql.explain(reader)
      const hints = diagnostics.hints.map(({ message }: Json) => message).join()
      assert.match(hints, new RegExp(`of the topic NAMES.* ${writer} writes it, and is paused`))
      const labels = `query="${reader}",topic="NAMES",partition="${waitsFor.partition}"`
      assert.ok((await sql.metric(`query_wait_seconds{${labels}}`)) >= 3)
    })
    await sql.run(`RESUME ${writer};`)
    assert.deepEqual(await push.next(), [1, 'Ada'])
    await becomes(() => sql.rows('SELECT * FROM named;'), [[1, 'Ada']])
    assert.equal((await sql.explain(reader)).waitsFor, null)
  })

  test('queries that feed each other do not wait for each other', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'loop' })
    await create(
      sql,
      `CREATE STREAM ping (k INT KEY, n INT) WITH (FORMAT='JSON', PARTITIONS=2);
      CREATE STREAM pong AS SELECT n + 1 AS k, n + 2 AS n FROM ping WHERE n < 4 PARTITION BY n + 1;
      INSERT INTO ping SELECT * FROM pong;`,
    )
    await sql.run('INSERT INTO ping VALUES (0, 0);')
    await becomes(async () => (await sql.rows('SELECT n FROM pong;')).flat().sort(), [2, 4])
  })

  test('a time far in the future costs only its own record', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'future' })
    await sql.run(
      "CREATE STREAM dated (page STRING, time BIGINT) WITH (FORMAT='JSON', PARTITIONS=2, TIMESTAMP='time');",
    )
    await kafka.produce('DATED', [
      { value: { page: 'page-1', time: 2 * START_MS } },
      ...visits(100),
    ])
    const id = await create(sql, countInto('dated_counts', 'dated'))
    await create(sql, 'CREATE STREAM dated_copy AS SELECT * FROM dated;')
    await becomes(() => total('DATED_COUNTS'), 100)
    await becomes(async () => (await kafka.records('DATED_COPY')).length, 100)
    const { deadLetterTopic, lastError } = (await sql.explain(id)).diagnostics
    assert.match(lastError, /watermark.max.ahead.ms/)
    assert.match((await kafka.records(deadLetterTopic))[0]?.value ?? '', /"page-1"/)
    const push = `SELECT WINDOWSTART, COUNT(*) FROM dated ${MINUTES} GROUP BY page EMIT CHANGES LIMIT 100;`
    assert.ok((await sql.rows(push)).every(([startMs]) => startMs < Date.now()))
  })

  test('a record that one query filters out closes the windows of the next', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'hidden' })
    await sql.run("CREATE STREAM mixed (page STRING) WITH (FORMAT='JSON', PARTITIONS=1);")
    await kafka.produce('MIXED', [...visits(7), { value: { page: 'tick' } }])
    await create(sql, "CREATE STREAM pages AS SELECT * FROM mixed WHERE page <> 'tick';")
    await create(sql, countInto('closed', 'pages').replace(';', ' EMIT FINAL;'))
    await becomes(() => total('CLOSED'), 7)
    const push = `SELECT COUNT(*) FROM pages ${MINUTES} GROUP BY page EMIT FINAL LIMIT 7;`
    assert.equal((await sql.rows(push)).length, 7)
  })

  test('a later record of any key closes all windows, once the other partitions are quiet', async () => {
    await using sql = await startServer(kafka, {
      'service.id': 'final',
      'watermark.idle.ms': '100',
    })
    await sql.run("CREATE STREAM rare (page STRING) WITH (FORMAT='JSON', PARTITIONS=3);")
    await kafka.produce('RARE', [...visits(7), { value: { page: 'later' } }])
    const select = `SELECT page, COUNT(*) n FROM rare ${MINUTES} GROUP BY page EMIT FINAL`
    await create(sql, `CREATE TABLE finals AS ${select};`)
    assert.equal((await sql.rows(`${select} LIMIT 7;`)).length, 7)
    await becomes(async () => (await kafka.records('FINALS')).length, 7)
  })
})
