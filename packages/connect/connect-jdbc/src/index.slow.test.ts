// The suites `jdbc-*` run the same checks on PostgreSQL, MariaDB and MySQL.
import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { test } from 'node:test'
import { parseSettings, testConnect } from '@samsa/connect'
import { startKafka } from '@samsa/testing'
import { constraintChecks } from '../test/constraint-checks.ts'
import { migrationChecks } from '../test/migration-checks.ts'
import { Rig } from '../test/rig.ts'
import { sinkChecks } from '../test/sink-checks.ts'
import { sourceChecks } from '../test/source-checks.ts'
import { parseAddress } from './databases/address.ts'
import { openSqlite } from './databases/sqlite.ts'
import { jdbcSink, jdbcSource } from './index.ts'

for (const [name, check] of Object.entries({
  ...sinkChecks,
  ...constraintChecks,
  ...migrationChecks,
  ...sourceChecks,
}))
  test(`SQLite: ${name}`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-jdbc-'))
    await using rig = new Rig(`jdbc:sqlite:${folder.path}/test.db`)
    await check(rig)
  })

test('a query for SQLite cannot name another file', async () => {
  const database = openSqlite(':memory:', true)
  const run = (sql: string) => Array.fromAsync(database.pages(sql, 10), ({ rows }) => rows)
  assert.deepEqual(await run("-- a\n/* b */ select 1; ATTACH ':memory:' AS other"), [[[1n]]])
  assert.deepEqual(await run('SELECT name FROM pragma_database_list'), [[['main']]])
  for (const sql of [
    "ATTACH ':memory:' AS other",
    "/* a */ VACUUM INTO ':memory:'; /* b */ SELECT 1",
    ';PRAGMA temp_store_directory',
  ])
    await assert.rejects(run(sql), /must begin with SELECT/)
  await database.close()
})

test('a JDBC URL gives the address, and its errors hide the password', () => {
  const parse = (url: string) => parseAddress({ url, user: 'given', password: null })
  assert.partialDeepStrictEqual(
    parse(
      'jdbc:mysql://[::1]/my%20shop?user=u&password=p%26&sslMode=VERIFY_CA&cachePrepStmts=true',
    ),
    {
      target: { host: '::1', port: 3306, database: 'my shop', user: 'given', password: 'p&' },
      tlsMode: 'verify-ca',
    },
  )
  assert.partialDeepStrictEqual(parse('jdbc:postgresql://db:1/a?ssl'), { tlsMode: 'verify-full' })
  assert.partialDeepStrictEqual(parse('jdbc:postgresql://a:1,[::1],c:3/d'), {
    target: { host: 'a', port: 1, database: 'd' },
    otherHosts: [
      { host: '::1', port: 5432 },
      { host: 'c', port: 3 },
    ],
  })
  for (const start of [
    'jdbc:oracle://a/b?',
    'jdbc:postgresql://a,/c?',
    'jdbc:postgresql://a/b?sslmode=maybe&',
    'jdbc:mysql://a/b?trustStore=x&',
  ])
    assert.throws(() => parse(`${start}password=hidden`), {
      name: 'ConfigException',
      message: /^(?!.*hidden).*connection\.url/,
    })
})

test('validation names the keys that do not fit together', async () => {
  const context = new Rig('jdbc:sqlite:unused').context({
    'insert.mode': 'upsert',
    'delete.enabled': 'true',
    mode: 'timestamp+incrementing',
    query: 'SELECT 1',
  })
  assert.deepEqual(
    Object.keys(
      await jdbcSink.validate!(parseSettings(jdbcSink.settings, context.properties), context),
    ),
    ['insert.mode', 'delete.enabled'],
  )
  assert.deepEqual(
    Object.keys(
      await jdbcSource.validate!(parseSettings(jdbcSource.settings, context.properties), context),
    ),
    ['topic.prefix', 'timestamp.column.name', 'incrementing.column.name'],
  )
})

test('a sink that fails in the background commits what it has written, and no more', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-jdbc-'))
  await using rig = new Rig(`jdbc:sqlite:${folder.path}/test.db`)
  await using kafka = await startKafka({ topics: ['rows'] })
  await using connect = await testConnect(kafka, {
    plugins: [jdbcSink],
    properties: { 'offset.flush.interval.ms': '600000' },
  })
  await rig.sql('CREATE TABLE $t (id INT CHECK (id <> 1400))')
  const schema = { type: 'struct', fields: [{ field: 'id', type: 'int32' }] }
  const config = {
    'connector.class': 'JdbcSink',
    'connection.url': rig.url,
    topics: 'rows',
    'collection.name.format': rig.table,
    'batch.size': 300,
    'value.converter': 'JsonConverter',
    'consumer.override.max.poll.records': 500,
  }
  await connect.run('copy', config)
  await kafka.produce(
    'rows',
    Array.from({ length: 2000 }, (_, id) => ({
      value: JSON.stringify({ schema, payload: { id } }),
    })),
  )
  assert.match(await connect.failure('copy'), /rows-0 at offset 1400/)
  await connect.run('copy', { ...config, 'errors.tolerance': 'all', 'errors.log.enable': true })
  await connect.until(async () => (await rig.sql('SELECT max(id) FROM $t')).includes('1999'))
  assert.deepEqual(await rig.sql('SELECT count(*), count(DISTINCT id) FROM $t'), ['1999|1999'])
})

test('a partition that waits for a parent row continues after a rebalance', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-jdbc-'))
  const url = `jdbc:sqlite:${folder.path}/test.db`
  using database = new DatabaseSync(`${folder.path}/test.db`, { timeout: 10_000 })
  database.exec(`CREATE TABLE parent (id INT PRIMARY KEY, p INT);
    CREATE TABLE child (id INT PRIMARY KEY, p INT REFERENCES parent (id))`)
  const fields = ['id', 'p'].map((field) => ({ field, type: 'int32' }))
  const row = (id: number): string =>
    JSON.stringify({ schema: { type: 'struct', fields }, payload: { id, p: 1 } })
  // More than the sink holds before it pauses the partition.
  const children = Array.from({ length: 12_000 }, (_, id) => row(id))
  await using kafka = await startKafka({ topics: ['parent', 'child'] })
  await kafka.produce('child', children)
  await using connect = await testConnect(kafka, { plugins: [jdbcSink] })
  await connect.run('family', {
    'connector.class': jdbcSink.className,
    topics: 'parent,child',
    'connection.url': url,
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_value',
    'primary.key.fields': 'id',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'true',
    'constraint.wait.ms': '600000',
    'consumer.override.metadata.max.age.ms': '100',
  })
  const read = async (): Promise<number> => {
    const metrics = await (await connect.request('GET', '/metrics')).text()
    return Number(/_sink_record_send_total\{.*\} (\d+)/.exec(metrics)?.[1])
  }
  await connect.until(async () => (await read()) >= 10_000)
  await using client = kafka.client()
  ;(await client.admin().createPartitions({ parent: { total: 2 } })).all()
  await client.producer().send({ topic: 'parent', partition: 1, value: row(1) })
  const written = database.prepare('SELECT count(*) AS count FROM child')
  await connect.until(() => written.get()?.['count'] === children.length)
})
