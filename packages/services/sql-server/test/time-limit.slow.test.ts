// Without the limit, each of these statements would hold up the server for minutes or for ever.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const running = new AsyncDisposableStack()
let sql: RunningServer

// The limit is that of the last server that has started in this thread.
before(async () => {
  const settings = { 'restart.backoff.ms': '60000', 'max.step.cpu.ms': '500' }
  sql = running.use(await startServer(running.use(await startKafka()), settings))
  await sql.run(`CREATE STREAM s (n INT, t STRING)
      WITH (KAFKA_TOPIC='s', PARTITIONS=1, VALUE_FORMAT='JSON');
    INSERT INTO s VALUES (100000, 'a');`)
})
after(() => running.disposeAsync())

const OVER_LIMIT = /needs more than 500 ms/
const distinct = (count: string): string =>
  `ARRAY_LENGTH(ARRAY_DISTINCT(GENERATE_SERIES(1, ${count})))`
const repeated = (expression: string): string => Array(1000).fill(expression).join(', ')
const EXPLODED = `SELECT EXPLODE(GENERATE_SERIES(1, n)) AS b
  FROM (SELECT n, EXPLODE(GENERATE_SERIES(1, n)) FROM s) AS exploded`

test('a statement whose constants take too long is rejected', async () => {
  const columns = repeated(distinct('100000'))
  assert.match(await sql.failure(`SELECT ${columns} FROM s;`, '/query'), OVER_LIMIT)
  assert.match(await sql.failure(`CREATE STREAM o AS SELECT ${columns} FROM s;`), OVER_LIMIT)
  const value = `ARRAY_LENGTH(ARRAY[${columns}])`
  assert.match(await sql.failure(`INSERT INTO s (n) VALUES (${value});`), OVER_LIMIT)
})

test('a push or pull query ends without a row at a record that takes too long', async () => {
  const queries = [
    `SELECT ${repeated(distinct('n'))} FROM s EMIT CHANGES`,
    "SELECT REGEXP_EXTRACT('^(?=a)(a|aa)*$', LPAD('!', 200, t)) FROM s EMIT CHANGES",
    `SELECT MAX(ARRAY_LENGTH(ARRAY[${repeated(distinct('n'))}])) FROM s EMIT CHANGES`,
    `SELECT * FROM (${EXPLODED}) AS pairs WHERE b < 0`,
    "SELECT REGEXP_EXTRACT_ALL('a*[0-9]|a', LPAD(t, n, t)) FROM s",
    `SELECT n FROM s WHERE LPAD(t, 100 * n, t) LIKE '%${'a_'.repeat(2000)}b%'`,
  ]
  for (const query of queries) {
    const [last, ...others] = await sql.rows(query)
    assert.match(last?.message ?? '', OVER_LIMIT, query.slice(0, 80))
    assert.deepEqual(others, [])
  }
  assert.deepEqual(await sql.rows(`SELECT ${distinct('n')} FROM s;`), [[100_000]])
})

test('a persistent query fails at such a record, skips nothing, and can be terminated', async () => {
  await sql.run(`CREATE STREAM o AS SELECT * FROM (${EXPLODED}) AS pairs WHERE b < 0;`, EARLIEST)
  await eventually(async () => {
    const { queryErrors, lag, diagnostics } = await sql.explain('CSAS_O_0')
    assert.match(queryErrors[0]?.errorMessage ?? '', OVER_LIMIT)
    assert.deepEqual([lag, diagnostics.unreadable], [1, 0])
  })
  await sql.run('TERMINATE CSAS_O_0;')
})
