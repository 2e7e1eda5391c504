// Each of these queries could use up the memory or the CPU of its server.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, afterEach, before, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const FOR_EVER_MS = 1_000_000_000
const TOO_MANY_RESULTS = /^The query makes more than 8388608 bytes of results at once/
const TOO_MANY_ROWS = /^More than 8388608 bytes of rows wait/

const running = new AsyncDisposableStack()
let kafka: TestKafka
let sql: RunningServer
let names = 0
let beats = 0

before(async () => {
  kafka = running.use(await startKafka())
  const settings = {
    'max.step.cpu.ms': '500',
    'max.row.bytes': '2000000',
    'memory.max.bytes': '8388608',
    'functions.modules': join(import.meta.dirname, 'costly-functions.ts'),
  }
  sql = running.use(await startServer(kafka, settings))
  await sql.run(`CREATE TABLE beats AS SELECT k, COUNT(*) FROM ${await source([])} GROUP BY k;`)
})
after(() => running.disposeAsync())

// Another query goes on.
afterEach(async () => {
  await kafka.produce('s0', { key: 'a', value: '{}' })
  await becomes(() => sql.rows('SELECT * FROM beats;'), [['a', ++beats]])
  assert.equal(await sql.metric('query_restarts_total{query="CTAS_BEATS_0"}'), 0)
})

interface Input {
  readonly k?: string
  readonly n?: number
  readonly t?: string
}

async function write(topic: string, rows: readonly Input[]): Promise<void> {
  const records = rows.map(({ k = 'a', ...row }) => ({ key: k, value: JSON.stringify(row) }))
  await Promise.all(records.map((record) => kafka.produce(topic, record)))
}

/** Resolves to the name of a new stream or table. */
async function source(rows: readonly Input[], kind = 'STREAM'): Promise<string> {
  const name = `s${names++}`
  await sql.run(`CREATE ${kind} ${name} (k STRING ${kind === 'TABLE' ? 'PRIMARY' : ''} KEY, n INT, t STRING)
    WITH (KAFKA_TOPIC='${name}', PARTITIONS=1, VALUE_FORMAT='JSON');`)
  await write(name, rows)
  return name
}

async function persist(kind: string, select: string): Promise<string> {
  const [created] = await sql.run(`CREATE ${kind} o${names++} AS ${select};`, EARLIEST)
  return created.commandStatus.queryId
}

async function assertFails(id: string, expected: RegExp): Promise<void> {
  await eventually(async () => assert.equal((await sql.explain(id)).state, 'ERROR'))
  const { queryErrors, diagnostics } = await sql.explain(id)
  assert.match(queryErrors[0].errorMessage, expected)
  assert.deepEqual(
    [queryErrors.length, queryErrors[0].type, diagnostics.unreadable],
    [1, 'USER', 0],
  )
  await sql.run(`TERMINATE ${id};`)
}

async function assertEnds(select: string, expected: RegExp): Promise<void> {
  assert.match((await sql.rows(select)).at(-1)?.message ?? '', expected, select)
}

const times = (count: number, row: Input): Input[] => Array.from({ length: count }, () => row)
const keyed = (rows: Input[]): Input[] => rows.map((row, index) => ({ ...row, k: `k${index}` }))

test('a row or a value that is too large fails its query', async () => {
  const s = await source([{ n: 1 }, { n: 10, t: 'x'.repeat(700_000) }])
  const tooLarge = /^The query makes a row or a value of more than 2000000 bytes/
  const selections = [
    't a, t b, t c',
    'LEN(t || t || t)',
    'LEN(GREATEST(t, t, t))',
    'ARRAY_LENGTH(ARRAY[t, t, t])',
    'TRANSFORM(GENERATE_SERIES(1, n), i => t)',
    'ENDLESS(k)',
  ]
  for (const columns of selections) await assertEnds(`SELECT ${columns} FROM ${s}`, tooLarge)
  assert.equal((await sql.rows(`SELECT t a, t b FROM ${s}`)).length, 2)
  const select = `SELECT k, t a, t b, t c FROM ${s} EMIT CHANGES`
  await assertEnds(select, tooLarge)
  await assertFails(
    await persist('STREAM', select),
    /max\.row\.bytes\. The record is at offset 1 of s\d+-0\.$/,
  )
})

test('a statement with too large constants is rejected', async () => {
  const columns = Array(200).fill("LPAD('', 1900000, 'x')").join()
  assert.match(await sql.failure(`SELECT ${columns} FROM s0;`, '/query'), /constants of the query/)
})

test('a group that grows too large fails its query, which names the aggregate', async () => {
  const s = await source(times(6, { t: 'x'.repeat(400_000) }))
  const select = `SELECT k, COUNT(*), ARRAY_LENGTH(COLLECT_LIST(t)) FROM ${s} GROUP BY k EMIT CHANGES`
  await assertFails(await persist('TABLE', select), /^COLLECT_LIST\(.*T.*\) makes a group larger/)
  await assertEnds(select, /max\.row\.bytes/)
})

test('an explosion with too large results fails its query', async () => {
  const s = await source([{ n: 100, t: 'x'.repeat(100_000) }])
  const select = `SELECT k, t, EXPLODE(GENERATE_SERIES(1, n)) i FROM ${s}`
  await assertFails(await persist('STREAM', select), TOO_MANY_RESULTS)
  await assertEnds(select, TOO_MANY_ROWS)
  await assertEnds(`${select} EMIT CHANGES`, TOO_MANY_ROWS)
  await assertEnds(
    `SELECT i, COUNT(t) FROM (${select}) e GROUP BY i EMIT CHANGES`,
    TOO_MANY_RESULTS,
  )
})

test('results of any size pass in small parts, but cannot all be sorted', async () => {
  const s = await source(times(100, { n: 100_000 }))
  const select = `SELECT k, LPAD('', n, 'x') t FROM ${s}`
  assert.equal((await sql.rows(select)).filter(Array.isArray).length, 100)
  assert.equal(
    (await sql.rows(`${select} EMIT CHANGES LIMIT 100`)).filter(Array.isArray).length,
    100,
  )
  const id = await persist('STREAM', select)
  await becomes(async () => (await sql.explain(id)).diagnostics.produced, 100)
  await assertEnds(`${select} ORDER BY n`, TOO_MANY_ROWS)
  assert.equal((await sql.rows(`${select} ORDER BY n LIMIT 2`)).filter(Array.isArray).length, 2)
})

test('a record with too many partners in joins fails its query', async () => {
  const many = await source(times(600, { n: 1 }))
  const others = await source(times(600, { n: 1 }))
  const one = await source([{ n: 2, t: 'x'.repeat(100_000) }])
  const pairs = `FROM ${one} a JOIN ${many} b WITHIN 1 HOUR ON a.k = b.k`
  await assertFails(await persist('STREAM', `SELECT a.k, a.t ${pairs}`), TOO_MANY_RESULTS)
  const triples = `SELECT a.k, a.n ${pairs} JOIN ${others} c WITHIN 1 HOUR ON a.k = c.k
    WHERE ARRAY_MAX(GENERATE_SERIES(b.n, 1000 * c.n)) < a.n EMIT CHANGES`
  await assertEnds(triples, /500 ms for one record, which has over \d+ partners in joins/)
})

test('a row to which too many foreign keys point fails its query', async () => {
  const one = await source([{ t: 'short' }], 'TABLE')
  const many = await source(keyed(times(100, { t: 'a' })), 'TABLE')
  const id = await persist('TABLE', `SELECT b.k, a.t FROM ${many} b JOIN ${one} a ON b.t = a.k`)
  await eventually(async () => assert.ok((await sql.explain(id)).diagnostics.produced >= 100))
  await write(one, [{ t: 'x'.repeat(100_000) }])
  await assertFails(id, TOO_MANY_RESULTS)
})

test('a cache whose rows become too large results fails its query', async () => {
  const s = await source(keyed(times(100, { n: 500_000 })))
  const [created] = await sql.run(
    `CREATE TABLE padded AS SELECT k, LPAD('', MAX(n), 'x') FROM ${s} GROUP BY k;`,
    { ...EARLIEST, 'commit.interval.ms': '1000' },
  )
  await assertFails(created.commandStatus.queryId, TOO_MANY_RESULTS)
})

test('a record in too many windows fails its query', async () => {
  const select = `SELECT k, MAX(ARRAY_MAX(GENERATE_SERIES(1, n))) FROM ${await source([{ n: 5000 }])}
    WINDOW HOPPING (SIZE 1 DAY, ADVANCE BY 1 SECOND) GROUP BY k EMIT FINAL`
  await assertEnds(select, /which has over \d+ windows/)
})

test('a function that does not return is stopped', async () => {
  const s = await source([{ n: 20 }, { n: 20 }, { n: FOR_EVER_MS }])
  const stopped = /^The query was stopped after 1500 ms.* was BUSY/
  await assertEnds(`SELECT BUSY(n) FROM ${s}`, stopped)
  await assertFails(await persist('STREAM', `SELECT k, BUSY(n) FROM ${s}`), stopped)
  await assertFails(
    await persist('TABLE', `SELECT k, BUSY_RESULT(n) FROM ${s} GROUP BY k`),
    stopped,
  )
})

test('records that only together pass the limit of time are all processed', async () => {
  const s = await source(keyed([...times(2000, { n: 0 }), ...times(40, { n: 50 })]))
  const id = await persist('TABLE', `SELECT k, BUSY_RESULT(n) FROM ${s} GROUP BY k`)
  await becomes(async () => (await sql.explain(id)).diagnostics.produced, 2040)
  assert.deepEqual((await sql.explain(id)).queryErrors, [])
})
