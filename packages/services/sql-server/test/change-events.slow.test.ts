// What the suite cdc-sql cannot get from a healthy PostgreSQL.
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { HIDDEN } from '@samsa/masks'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import type { RunningServer } from './running-server.ts'

const OMITTED = '__debezium_unavailable_value'
const TRUNCATE = { value: '{"op":"t"}' }
const event = (id: number, op: string, row: object | null = null) => ({
  key: JSON.stringify({ id }),
  value: JSON.stringify({ op, after: row && { id, ...row } }),
})
const table = (
  name: string,
  columns = '(id INT PRIMARY KEY, n BIGINT, note STRING)',
  more = '',
): string =>
  `CREATE TABLE ${name} ${columns} WITH (KAFKA_TOPIC='${name}', VALUE_FORMAT='DEBEZIUM' ${more});`

describe('the format DEBEZIUM', { concurrency: true }, () => {
  const running = new AsyncDisposableStack()
  let kafka: TestKafka
  let sql: RunningServer
  const fill = async (topic: string, ...records: { key?: string; value: string | null }[]) => {
    await kafka.createTopic(topic, { partitions: 1 })
    await kafka.produce(topic, records)
  }
  /** From a scan and from a lookup. */
  const hasRows = async (name: string, expected: unknown[]): Promise<void> => {
    for (const where of ['', 'WHERE id IN (1, 2, 3)'])
      await becomes(() => sql.rows(`SELECT * FROM ${name} ${where} ORDER BY id;`), expected)
  }

  before(async () => {
    kafka = running.use(await startKafka({ registry: true }))
    const masks = {
      'mask.a.topics': 'by_note',
      'mask.a.fields': 'note',
      'mask.b.topics': 'by_after',
      'mask.b.fields': 'after',
    }
    sql = running.use(
      await startServer(kafka, { ...masks, 'schema.registry.url': kafka.registryUrl }),
    )
  })
  after(() => running.disposeAsync())

  test('deletes, truncates and keeps large values, in every kind of query', async () => {
    const row = (n: number, note: string) => ({ n, note })
    await fill(
      'lives',
      event(3, 'r', row(9, 'c')),
      TRUNCATE,
      event(1, 'c', row(1, 'a')),
      event(2, 'c', row(5, 'b')),
      event(2, 'd'),
      { ...event(2, 'd'), value: null },
      event(1, 'u', row(2, OMITTED)),
    )
    await sql.run(`${table('lives', undefined, ", TIMESTAMP='n'")} ${table('lives').replace('TABLE lives', 'SOURCE TABLE kept')}
      CREATE TABLE top AS SELECT 1 id, MAX(n) n, MAX(note) note FROM kept GROUP BY 1;`)
    for (const name of ['lives', 'kept', 'top']) await hasRows(name, [[1, 2, 'a']])
    const changes = await sql.rows('SELECT id, note FROM lives EMIT CHANGES LIMIT 6;', {
      'samsa.tombstones': true,
    })
    assert.deepEqual(changes, [
      [3, 'c'],
      { tombstone: [3, null] },
      [1, 'a'],
      [2, 'b'],
      { tombstone: [2, null] },
      [1, 'a'],
    ])
  })

  test('other servers go on with the large values and the extremes of the first', async () => {
    const start = () => startServer(kafka, { 'service.id': 'moved' })
    const ids = Array.from({ length: 20 }, (_, id) => id)
    const select = 'SELECT * FROM ranges WHERE odd IN (0, 1) ORDER BY odd;'
    {
      await using first = await start()
      await first.run(`${table('moved', undefined, ', PARTITIONS=3')}
        CREATE TABLE ranges AS SELECT id % 2 odd, MIN(n), MAX(note) FROM moved GROUP BY id % 2;`)
      await kafka.produce(
        'moved',
        ids.map((id) => event(id, 'c', { n: id, note: `${100 + id}` })),
      )
      await becomes(
        () => first.rows(select),
        [
          [0, 0, '118'],
          [1, 1, '119'],
        ],
      )
    }
    await using one = await start()
    await using other = await start()
    await kafka.produce('moved', [
      event(0, 'd'),
      event(19, 'd'),
      event(18, 'u', { n: 3, note: OMITTED }),
    ])
    for (const server of [one, other])
      await becomes(
        () => server.rows(select),
        [
          [0, 2, '118'],
          [1, 1, '117'],
        ],
      )
  })

  test('a TRUNCATE in a topic with several partitions fails each query', async () => {
    await sql.run(table('wide', undefined, ', PARTITIONS=2'))
    const [{ commandStatus }] = await sql.run('CREATE TABLE wide_copy AS SELECT * FROM wide;')
    await kafka.produce('wide', TRUNCATE)
    for (const rest of ['', 'WHERE id = 1', 'EMIT CHANGES'])
      assert.match(
        (await sql.send('/query', { ksql: `SELECT * FROM wide ${rest};` })).text,
        /WIDE was truncated/,
      )
    await eventually(async () =>
      assert.match(
        (await sql.explain(commandStatus.queryId)).queryErrors[0].errorMessage,
        /WIDE was truncated/,
      ),
    )
  })

  test('a large value that no event has is an error, and never its placeholder', async () => {
    await fill('gaps', event(1, 'u', { n: 1, note: OMITTED }))
    const [, { commandStatus }] = await sql.run(
      `${table('gaps')} CREATE TABLE filled AS SELECT * FROM gaps;`,
    )
    await hasRows('filled', [[1, 1, null]])
    const problem = /lacks the large value of NOTE.*reselect=always/
    assert.match((await sql.explain(commandStatus.queryId)).diagnostics.lastError, problem)
    assert.match((await sql.rows('SELECT note FROM gaps WHERE id = 1;'))[0].message, problem)
    assert.deepEqual(await sql.rows('SELECT n FROM gaps WHERE id = 1;'), [[1]])
  })

  test('masks hold for its columns and for after, and hide no delete', async () => {
    const row = { n: 1, note: 'secret' }
    for (const [name, n] of [
      ['by_note', 1],
      ['by_after', null],
    ] as const) {
      await fill(
        name,
        event(3, 'c', row),
        TRUNCATE,
        event(1, 'c', row),
        event(2, 'c', row),
        event(2, 'd'),
      )
      await sql.run(table(name))
      await hasRows(name, [[1, n, HIDDEN]])
    }
  })

  test('other records are rejected by CREATE, or else when they arrive', async () => {
    const document = {
      op: 'c',
      after: '{}',
      updateDescription: null,
      source: { connector: 'mongodb' },
    }
    const cases = {
      mongo: [
        { key: '{"id":"1"}', value: JSON.stringify(document) },
        /MongoDB.*ExtractNewDocumentState/,
      ],
      unwrapped: [{ key: '{"id":1}', value: '{"id":1}' }, /no change event/],
      pairs: [
        { ...event(1, 'c', {}), key: '{"id":1,"line":2}' },
        /\(id, line\)|line is none of ID/,
      ],
      keyless: [{ value: event(1, 'c', {}).value }, /have no key|NULL key/],
    } as const
    for (const [name, [record, problem]] of Object.entries(cases)) {
      await sql.run(table(name, undefined, ', PARTITIONS=1'))
      await kafka.produce(name, record)
      const [{ hint }] = await sql.rows(`SELECT * FROM ${name};`, { 'samsa.hints': true })
      assert.match(hint.message, problem)
      assert.match(await sql.failure(`DROP TABLE ${name}; ${table(name)}`), problem)
    }
  })

  test('a key in Avro with more fields than the primary key is not read', async () => {
    await sql.run(`${table('lines', undefined, ', PARTITIONS=1')}
      CREATE STREAM writer (id INT KEY, line INT KEY, \`op\` STRING, \`after\` STRUCT<n INT>) WITH (KAFKA_TOPIC='lines', FORMAT='AVRO');
      INSERT INTO writer VALUES (1, 2, 'c', STRUCT(n := 3));`)
    const [{ hint }] = await sql.rows('SELECT * FROM lines;', { 'samsa.hints': true })
    assert.match(hint.message, /other fields than the PRIMARY KEY/)
    await sql.run(`DROP TABLE lines; ${table('lines', '')}`)
    assert.deepEqual(await sql.rows('SELECT id, line, n FROM lines;'), [[1, 2, 3]])
  })

  test('is only for reading tables', async () => {
    await fill('plain', event(1, 'c', { n: 1 }))
    const cases: [string, RegExp][] = [
      [table('plain', ''), /no event with a schema/],
      [table('plain', '(n INT)').replace('TABLE', 'STREAM'), /is for tables/],
      [table('plain', undefined, ", KEY_FORMAT='JSON'"), /both the key and the value/],
      [`${table('plain')} INSERT INTO plain (id) VALUES (1);`, /cannot be written. Change/],
      [
        `${table('plain')} CREATE TABLE o WITH (FORMAT='DEBEZIUM') AS SELECT * FROM plain;`,
        /cannot be written/,
      ],
    ]
    for (const [statement, problem] of cases) assert.match(await sql.failure(statement), problem)
  })
})
