import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { resultSections } from '@samsa/sql-client/results'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'
import type { Json, SqlRequests } from './sql-requests.ts'

/** Each fetch of a changelog has one batch, and takes half a second. */
const SLOW_RESTORE = {
  'streams.restore.consumer.fetch.min.bytes': '10000000',
  'streams.restore.consumer.fetch.max.wait.ms': '500',
  'streams.restore.consumer.max.partition.fetch.bytes': '1',
}

const show = async (sql: SqlRequests): Promise<Json> => (await sql.run('SHOW QUERIES;'))[0]
const lags = async (sql: SqlRequests): Promise<unknown[]> =>
  (await show(sql)).queries.map(({ lag }: Json) => lag)

describe('the progress of queries', { concurrency: true }, () => {
  let kafka: TestKafka
  before(async () => (kafka = await startKafka()))
  after(() => kafka.close())

  test('the lag has every source and internal topic, on each server and in the metrics', async () => {
    await using one = await startServer(kafka, { 'service.id': 'lag' })
    await using other = await startServer(kafka, { 'service.id': 'lag' })
    await one.run(`
      CREATE TABLE pets (id INT PRIMARY KEY, owner INT) WITH (FORMAT='JSON', PARTITIONS=2);
      CREATE TABLE owners (id INT PRIMARY KEY, town STRING) WITH (FORMAT='JSON', PARTITIONS=1);
      INSERT INTO owners VALUES (1, 'Oslo'); INSERT INTO pets VALUES (1, 1);
      CREATE TABLE copy AS SELECT * FROM pets;
      CREATE TABLE towns AS SELECT town, COUNT(*) n FROM pets JOIN owners ON owner = owners.id GROUP BY town;`)
    await becomes(() => lags(other), [0, 0])
    assert.deepEqual(await one.rows('SELECT * FROM towns;'), [['Oslo', 1]])
    await one.run('PAUSE ALL;')
    const { consumerGroupId: group, id } = await other.explain('CTAS_TOWNS_1')
    await using client = kafka.client()
    const internal = (await client.admin().listTopics())
      .map(({ name }) => name)
      .filter((name) => name.startsWith(group) && /-(repartition|topic)$/.test(name))
    assert.equal(internal.length, 3)
    for (const topic of [...internal, 'PETS', 'OWNERS'])
      await kafka.produce(topic, { key: '2', value: '{}' })
    for (const server of [one, other]) {
      const [ofCopy, ofTowns] = await lags(server)
      assert.equal(ofCopy, 1)
      assert.ok(Number(ofTowns) >= 5)
      assert.ok((await server.metric(`query_lag{query="${id}"}`)) >= 5)
    }
    await kafka.deleteTopic('OWNERS')
    await becomes(() => lags(one), [1, null])
    assert.equal(await one.metric(`query_lag{query="${id}"}`), NaN)
  })

  test('a server that does not respond is shown, and its keys are not reported as missing', async () => {
    const { network } = createNodeWorld()
    const cutOff: typeof network = {
      listen: (address, handlers) => network.listen(address, handlers),
      tlsContext: (settings) => network.tlsContext(settings),
      connect: (address, handler) => network.connect({ ...address, port: 1 }, handler),
    }
    await using one = await startServer(
      kafka,
      { 'service.id': 'cut', 'lookup.timeout.ms': '200' },
      { network: cutOff },
    )
    await using other = await startServer(kafka, { 'service.id': 'cut' })
    await one.run(
      "CREATE SOURCE TABLE cut (k INT PRIMARY KEY, v INT) WITH (FORMAT='JSON', PARTITIONS=2);",
    )
    await becomes(async () => (await show(one)).queries[0].state, 'UNRESPONSIVE')
    await becomes(async () => (await show(other)).queries[0].state, 'RUNNING')
    assert.match(
      await one.failure('SELECT * FROM cut WHERE k = 1;', '/query'),
      /^503 CUT is not ready/,
    )
  })

  test('a query is RESTORING until its stores are back, also on a server without tasks', async () => {
    const settings = { 'service.id': 'restore', ...SLOW_RESTORE }
    {
      await using first = await startServer(kafka, settings)
      await first.run(
        `CREATE STREAM hits (k INT KEY, v INT) WITH (FORMAT='JSON', PARTITIONS=1);
         CREATE TABLE counts AS SELECT k, COUNT(*) n FROM hits GROUP BY k;`,
        EARLIEST,
      )
      assert.equal((await show(first)).queries[0].state, 'RUNNING')
      for (let round = 0; round < 8; round++) {
        await first.run('INSERT INTO hits VALUES (1, 1);')
        await becomes(() => lags(first), [0])
      }
    }
    await using one = await startServer(kafka, settings)
    assert.equal((await show(one)).queries[0].state, 'RESTORING')
    const select = 'SELECT n FROM counts WHERE k = 1;'
    const waiting = one.rows(select)
    await using other = await startServer(kafka, { ...settings, 'lookup.timeout.ms': '50' })
    assert.match(await other.failure(select, '/query'), /^503 COUNTS is not ready .* RESTORING/)
    for (const server of [one, other])
      await eventually(async () => {
        const result = await show(server)
        const [{ state, restore, statusCount }] = result.queries
        assert.deepEqual([state, statusCount], ['RESTORING', { RUNNING: 2 }])
        assert.ok(restore.restored > 0 && restore.restored < restore.total)
        assert.match(result.warnings[0].message, /CTAS_COUNTS_0 is restoring/)
        assert.match(JSON.stringify(resultSections(result)), /"RESTORING [1-9]\d? %",0/)
      })
    assert.equal(await other.metric('query_restoring{query="CTAS_COUNTS_0"}'), 1)
    for (const server of [one, other])
      await becomes(async () => (await show(server)).queries[0].state, 'RUNNING')
    assert.deepEqual(await waiting, [[8]])
    for (const from of ['topic', 'index'])
      assert.equal(await one.metric(`pull_reads_total{from="${from}"}`), 0)
    assert.equal(await other.metric('open_queries{kind="pull"}'), 0)
    assert.equal(await other.metric('query_restore_lag{query="CTAS_COUNTS_0"}'), 0)
  })
})
