// Two servers on three brokers.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const KEYS = 7000
const running = new AsyncDisposableStack()
let kafka: TestKafka
let one: RunningServer
let other: RunningServer

const reads = (server: RunningServer): Promise<number[]> =>
  Promise.all(
    ['store', 'peer', 'topic'].map((from) => server.metric(`pull_reads_total{from="${from}"}`)),
  )

/** Waits until the stores of both servers, and not the topic, give this many rows. */
async function fromStores(select: string, count: number, places = [1, 1, 0]): Promise<unknown[]> {
  return await eventually(async () => {
    const earlier = await reads(one)
    const rows = await one.rows(select)
    const used = (await reads(one)).map((total, index) => total - (earlier[index] ?? 0))
    assert.deepEqual([rows.length, used], [count, places])
    return rows
  })
}

before(async () => {
  kafka = running.use(await startKafka({ brokers: 3 }))
  one = running.use(await startServer(kafka, {}))
  other = running.use(await startServer(kafka, {}))
  // Retention would delete the records of 1970 at its first check.
  await kafka.createTopic('events', { partitions: 4, configs: { 'retention.ms': '-1' } })
  await one.run(
    `CREATE STREAM events (k INT) WITH (KAFKA_TOPIC='events', PARTITIONS=4, FORMAT='JSON');`,
  )
  const records = Array.from({ length: KEYS }, (_, k) => ({
    value: `{"k":${k}}`,
    timestampMs: 1000,
  }))
  await kafka.produce('events', records)
})
after(() => running.disposeAsync())

test('a scan gets each row once, in pages from both servers', async () => {
  await other.run('CREATE TABLE counts AS SELECT k, COUNT(*) n FROM events GROUP BY k;', EARLIEST)
  const rows = await fromStores('SELECT k FROM counts ORDER BY k;', KEYS)
  assert.deepEqual(
    rows,
    Array.from({ length: KEYS }, (_, k) => [k]),
  )
  const [{ queries }] = await one.run('SHOW QUERIES;')
  assert.deepEqual(queries[0].statusCount, { RUNNING: 2 })
  const { clusterStatus } = (await one.send('/clusterStatus')).json
  assert.equal(clusterStatus[new URL(other.url).host].hostAlive, true)
})

test('a key is looked up on the one server that has it', async () => {
  const earlier = await reads(one)
  for (let k = 0; k < 20; k++)
    assert.deepEqual(await one.rows(`SELECT * FROM counts WHERE k = ${k};`), [[k, 1]])
  const [store = 0, peer = 0, topic] = (await reads(one)).map((n, at) => n - (earlier[at] ?? 0))
  assert.deepEqual([store > 0, peer > 0, store + peer, topic], [true, true, 20, 0])
})

test('windows, sessions and source tables come from the stores too', async () => {
  const grouped = (window: string): string =>
    `SELECT k, COUNT(*) n FROM events WINDOW ${window} WHERE k < 50 GROUP BY k HAVING k > 9;`
  await one.run(
    `CREATE TABLE hops AS ${grouped('HOPPING (SIZE 2 SECONDS, ADVANCE BY 1 SECOND)')}
     CREATE TABLE visits AS ${grouped('SESSION (1 SECOND)')}
     CREATE SOURCE TABLE copy (k INT PRIMARY KEY, n BIGINT) WITH (KAFKA_TOPIC='COUNTS', FORMAT='JSON');`,
    EARLIEST,
  )
  await fromStores('SELECT * FROM hops;', 80)
  await fromStores('SELECT * FROM hops WHERE WINDOWSTART = 1000;', 40)
  await fromStores('SELECT * FROM visits;', 40)
  assert.deepEqual(await fromStores('SELECT * FROM copy WHERE k = 5;', 1), [[5, 1]])
  assert.deepEqual(await other.rows('SELECT * FROM visits WHERE k = 10;'), [[10, 1000, 1000, 1]])
})

test('a pull query never shows what is not committed', async () => {
  await one.run(
    `CREATE STREAM slow (k INT) WITH (KAFKA_TOPIC='slow', PARTITIONS=1, FORMAT='JSON');
     CREATE TABLE held AS SELECT k, COUNT(*) n FROM slow GROUP BY k;`,
    { 'commit.interval.ms': 1500 },
  )
  const read = (): Promise<unknown[]> => one.rows('SELECT n FROM held WHERE k = 1;')
  await eventually(async () => {
    const [, , earlier] = await reads(one)
    await read()
    assert.equal((await reads(one))[2], earlier, 'a store responds')
  })
  for (let n = 1; n <= 2; n++) {
    await one.run('INSERT INTO slow VALUES (1);')
    await becomes(read, [[n]])
    // The record cache holds a result back until the commit.
    const records = await kafka.records('HELD', { isolation: 'read_uncommitted' })
    assert.equal(records.at(-1)?.value, `{"N":${n}}`)
  }
})

test('the loss of a broker stops neither statements nor queries', async () => {
  const leader = await kafka.leaderOf('_samsa-sql-default_commands')
  using push = await one.open('SELECT * FROM slow EMIT CHANGES;')
  await leader.stop()
  await eventually(() => other.run('CREATE TYPE IF NOT EXISTS t AS INT;'))
  await leader.start()
  await eventually(() => other.run('INSERT INTO slow VALUES (2);'))
  assert.deepEqual(await push.next(), [2])
  await becomes(() => one.rows('SELECT n FROM held WHERE k = 2;'), [[1]])
})

test('a query whose topic is gone shows its error, and goes on when it is back', async () => {
  const id = (await one.run('DESCRIBE held;'))[0].sourceDescription.writeQueries[0].id
  await kafka.deleteTopic('slow')
  await eventually(async () =>
    assert.match((await one.explain(id)).queryErrors[0].errorMessage, /slow/),
  )
  assert.deepEqual(await one.rows('SELECT n FROM held WHERE k = 2;'), [[1]])
  await kafka.createTopic('slow', { partitions: 1 })
  await kafka.produce('slow', { value: '{"k":3}' })
  await becomes(() => one.rows('SELECT n FROM held WHERE k = 3;'), [[1]])
})
