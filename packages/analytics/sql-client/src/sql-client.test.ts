import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { Decimal, sql, SqlClient, sqlList, sqlName, SqlSource } from './index.ts'
import { SqlInsertError, SqlServerError } from './index.ts'
import type { RowOf } from './index.ts'

const kafka = await startKafka({ sql: true })
after(() => kafka.close())
const client = new SqlClient({ url: kafka.sqlUrl })
const properties = { 'auto.offset.reset': 'earliest' }

async function create(kind: string, { name, columns }: SqlSource, key = ''): Promise<void> {
  const list = Object.entries(columns).map(
    ([column, type], at) => `${String(sqlName(column))} ${type} ${at === 0 ? key : ''}`,
  )
  const options = `WITH (kafka_topic = '${name}', value_format = 'JSON', partitions = 1)`
  await client.execute(`CREATE ${kind} ${String(sqlName(name))} (${list.join(', ')}) ${options}`)
}

test('a value of each type comes back as it was given, by an insert and as a parameter', async () => {
  const source = new SqlSource('every-type', {
    ID: 'BIGINT',
    price: 'DECIMAL(30, 2)',
    RATIO: 'DOUBLE',
    NOTE: 'STRING',
    RAW: 'BYTES',
    SEEN: 'TIMESTAMP',
    PARTS: 'ARRAY<STRUCT<`name` STRING, OK BOOLEAN>>',
    COUNTS: 'MAP<STRING, INT>',
  })
  const row: RowOf<typeof source.columns> = {
    ID: 2n ** 63n - 1n,
    price: Decimal.parse('1234567890123456789012345678.90'),
    RATIO: -0.1,
    NOTE: "'); DROP STREAM `x`; -- ${v} $${v} \n\\ é",
    RAW: Buffer.of(0, 255),
    SEEN: new Date('2026-01-31T12:00:00.123Z'),
    PARTS: [{ name: 'a', OK: true }],
    COUNTS: new Map([['__proto__', -1]]),
  }
  await create('STREAM', source)
  await client.insert(source, [row])
  await client.execute(sql`INSERT INTO ${source} VALUES (${sqlList(Object.values(row))})`)
  const { columns } = source
  const query = sql`SELECT * FROM ${source} WHERE note = ${row.NOTE}`
  assert.deepEqual(await Array.fromAsync(client.query(query, { columns })), [row, row])

  await assert.rejects(client.query(query, { columns: { ID: 'INT', Note: 'STRING' } }).next(), {
    name: 'SqlColumnsError',
    message: /ID is BIGINT, not INT; there is no column Note, but NOTE/,
  })
  const outdated = new SqlSource(source.name, { RATIO: 'BIGINT' })
  await assert.rejects(client.insert(outdated, [{ RATIO: 1n }]), /RATIO is DOUBLE, not BIGINT/)
})

test('an insert stops at its first invalid row, and a table reports its deletions', async () => {
  const stock = new SqlSource('STOCK', { ITEM: 'STRING', N: 'INT' })
  await create('TABLE', stock, 'PRIMARY KEY')
  const isAt = (index: number) => (error: unknown) =>
    error instanceof SqlInsertError && error.index === index
  // The client rejects the first of these rows, and the server the one without a key.
  for (const invalid of [{ ITEM: 'x', N: 0.5 }, { N: 1 }])
    await assert.rejects(
      client.insert(stock, [{ ITEM: 'a', N: 1 }, invalid, { ITEM: 'y' }]),
      isAt(1),
    )
  const records = await kafka.records('STOCK')
  assert.deepEqual(
    records.map(({ key }) => key),
    ['a', 'a'],
  )

  const options = { columns: stock.columns, properties }
  for await (const { row, isDeleted } of client.changes(
    'SELECT * FROM stock EMIT CHANGES',
    options,
  )) {
    assert.deepEqual(row, { ITEM: 'a', N: isDeleted ? null : 1 })
    if (isDeleted) break
    await kafka.produce('STOCK', { key: 'a', value: null })
  }
})

test('an empty result says why, a signal ends it, and an error has its place', async () => {
  const quiet = new SqlSource('QUIET', { N: 'INT' })
  await create('STREAM', quiet)
  await client.insert(quiet, [{ N: 1 }])
  const stop = new AbortController()
  const rows = client.query('SELECT * FROM quiet EMIT CHANGES', {
    signal: stop.signal,
    onHint: ({ reason }) => stop.abort(new Error(reason)),
  })
  await assert.rejects(rows.next(), { message: 'offset' })

  const error = await client.execute('SHOW\n  TYPOS').catch((thrown: unknown) => thrown)
  assert.ok(error instanceof SqlServerError)
  assert.deepEqual([error.code, error.position], [40_001, { line: 2, column: 3 }])
  await assert.rejects(
    new SqlClient({ url: 'http://me:secret@127.0.0.1:1' }).execute('SHOW TYPES'),
    {
      name: 'SqlUnavailableError',
      message: /server http:\/\/127.0.0.1:1 has failed/,
    },
  )
})
