import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SqlError } from '../sql-error.ts'
import { LocalEngine } from '../testing/local-engine.ts'
import { printType } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import { listSteps } from './plan.ts'

const SOURCES = `
  CREATE STREAM orders (id INT KEY, shop INT, cents BIGINT, address STRUCT<city STRING>, tags ARRAY<STRING>)
    WITH (kafka_topic='orders', value_format='JSON', partitions=4);
  CREATE STREAM refunds (id INT KEY, cents BIGINT) WITH (kafka_topic='refunds', value_format='JSON', partitions=4);
  CREATE STREAM parcels (id INT KEY, grams INT) WITH (kafka_topic='parcels', format='JSON', partitions=4);
  CREATE TABLE shops (id INT PRIMARY KEY, owner INT) WITH (kafka_topic='shops', value_format='JSON', partitions=2);
  CREATE TABLE owners (id INT PRIMARY KEY, name STRING) WITH (kafka_topic='owners', value_format='JSON', partitions=4);`

async function plan(statements: string) {
  using engine = new LocalEngine()
  await engine.execute(SOURCES)
  await engine.execute(statements)
  const [query] = engine.catalog.queries.values()
  assert.ok(query?.plan.sink)
  return { step: query.plan.step, sink: query.plan.sink }
}

const print = (fields: readonly Field[]): string =>
  fields.map(({ name, type }) => `${name} ${printType(type)}`).join(', ')

test('a statement that would hold up a server is rejected', async () => {
  const list = (count: number, item: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => item(index)).join(', ')
  const cases: [string, RegExp][] = [
    [`* FROM orders WHERE id IN (${list(25_000, String)})`, /at most 50000 words/],
    [`${list(500, () => '*')} FROM orders`, /at most 2000 columns/],
    [`* FROM orders PARTITION BY ${list(65, (n) => `id + ${n}`)}`, /at most 64 columns/],
    [`id, ARRAY[${list(2001, (n) => `SUM(${n})`)}] FROM orders GROUP BY id`, /2000 aggregates/],
  ]
  for (const [query, message] of cases)
    await assert.rejects(plan(`CREATE STREAM o AS SELECT ${query};`), message)
})

test('the columns of a result have the names that ksqlDB gives them', async () => {
  const cases: [string, string][] = [
    [
      'STREAM o AS SELECT cents * 2, id AS k, address->city FROM orders',
      'K INTEGER | KSQL_COL_0 BIGINT, CITY STRING',
    ],
    ['STREAM o AS SELECT * FROM refunds PARTITION BY cents', 'CENTS BIGINT | ID INTEGER'],
    ['STREAM o AS SELECT * FROM refunds PARTITION BY NULL', ' | CENTS BIGINT, ID INTEGER'],
    [
      'STREAM o AS SELECT id, address->*, EXPLODE(tags) FROM orders',
      'ID INTEGER | CITY STRING, KSQL_COL_0 STRING',
    ],
    [
      'STREAM o AS SELECT s.id, o.id, owner FROM orders o JOIN shops s ON shop = s.id',
      'S_ID INTEGER | O_ID INTEGER, OWNER INTEGER',
    ],
    [
      'STREAM o AS SELECT * FROM refunds r FULL JOIN parcels p WITHIN 1 DAY ON r.id = p.id',
      'ROWKEY INTEGER | R_ID INTEGER, R_CENTS BIGINT, P_ID INTEGER, P_GRAMS INTEGER',
    ],
    [
      'TABLE o AS SELECT SUM(cents), shop + 1 AS s FROM orders GROUP BY shop + 1',
      'S INTEGER | KSQL_COL_0 BIGINT',
    ],
  ]
  for (const [statement, expected] of cases) {
    const { sink } = await plan(`CREATE ${statement};`)
    assert.equal(`${print(sink.keys)} | ${print(sink.values)}`, expected, statement)
  }
})

test('a join moves only what is not in the right partitions, and no table that can stay', async () => {
  const cases: [string, string[]][] = [
    ['a.id, name FROM orders a JOIN owners b ON a.id = b.id', []],
    ['b.id, name FROM orders a JOIN owners b ON a.shop = b.id', ['join-1-left 4 KAFKA']],
    ['a.id, owner FROM orders a JOIN shops b ON a.id = b.id', ['join-1-left 2 KAFKA']],
    [
      'a.id, grams FROM orders a JOIN parcels b WITHIN 1 DAY ON a.id = b.id',
      ['join-1-left 4 JSON'],
    ],
    [
      'a.id, grams FROM orders a JOIN parcels b WITHIN 1 DAY ON a.id = b.grams',
      ['join-1-right 4 KAFKA'],
    ],
    [
      'shop, grams FROM orders a JOIN parcels b WITHIN 1 DAY ON shop = grams',
      ['join-1-left 4 -', 'join-1-right 4 -'],
    ],
    [
      'a.id, name FROM orders a JOIN refunds b WITHIN 1 DAY ON a.id = b.id JOIN owners c ON b.id = c.id',
      [],
    ],
    // Without a refund, b.id is NULL although the record has a key.
    [
      'c.id, name FROM orders a LEFT JOIN refunds b WITHIN 1 DAY ON a.id = b.id JOIN owners c ON b.id = c.id',
      ['join-2-left 4 KAFKA'],
    ],
  ]
  for (const [query, expected] of cases) {
    const { step } = await plan(`CREATE STREAM o AS SELECT ${query};`)
    const moves = listSteps(step).flatMap((move) =>
      move.kind === 'repartition'
        ? `${move.name} ${move.partitions} ${move.layout?.format.name ?? '-'}`
        : [],
    )
    assert.deepEqual(moves, expected, query)
  }
})

test('a stream is read only as far as the query needs it, and a plan has no positions', async () => {
  const { step } = await plan(
    'CREATE TABLE o AS SELECT shop, MAX(ROWTIME) FROM orders WHERE cents > 0 GROUP BY shop;',
  )
  const [read] = listSteps(step)
  assert.ok(read?.kind === 'read')
  assert.deepEqual([read.extras, read.used], [['ROWTIME'], ['SHOP', 'CENTS']])
  assert.doesNotMatch(JSON.stringify(step), /"line"/)
})

test('a wrong query is rejected with its place and what to do', async () => {
  const cases: [string, RegExp][] = [
    ['STREAM o AS SELECT id,\n  cent FROM orders', /^line 2:3: .*Did you mean CENTS\?/],
    ['STREAM o AS SELECT id, address.city FROM orders', /ADDRESS->field/],
    ['STREAM o AS SELECT cents FROM orders', /Add ID\./],
    ['STREAM o AS SELECT id, id AS again FROM orders', /AS_VALUE/],
    ['STREAM o AS SELECT id, ROWTIME FROM orders', /Choose another name/],
    ['STREAM o AS SELECT id, NULL AS n FROM orders', /CAST\(NULL/],
    ['STREAM o AS SELECT id, cents FROM orders LIMIT 3', /no LIMIT/],
    ['STREAM o AS SELECT id, cents FROM orders ORDER BY cents', /no ORDER BY/],
    [
      'STREAM o AS SELECT id, owner FROM orders o JOIN shops s ON shop = s.id',
      /Write O.ID or S.ID\./,
    ],
    [
      'STREAM o AS SELECT * FROM orders o JOIN shops s ON cents = s.id',
      /CAST\(O.CENTS AS INTEGER\)/,
    ],
    ['STREAM o AS SELECT * FROM orders o JOIN shops s ON shop = owner', /whole primary key/],
    ['STREAM o AS SELECT * FROM orders o JOIN shops s ON shop = 1', /One side of ON/],
    ['STREAM o AS SELECT * FROM orders o JOIN refunds r ON o.id = r.id', /WITHIN 1 HOUR/],
    [
      'STREAM o AS SELECT * FROM orders JOIN orders WITHIN 1 DAY ON id = shop',
      /an alias of its own/,
    ],
    ['TABLE o AS SELECT * FROM shops s JOIN orders o ON shop = s.id', /Put the stream first/],
    ['TABLE o AS SELECT * FROM shops s FULL JOIN owners o ON owner = o.id', /primary keys of both/],
    [
      'TABLE o AS SELECT shop, cents, COUNT(*) FROM orders GROUP BY shop',
      /LATEST_BY_OFFSET\(CENTS\)/,
    ],
    [
      'TABLE o AS SELECT shop, COUNT(*) FROM orders WHERE COUNT(*) > 1 GROUP BY shop',
      /COUNT cannot be used in WHERE/,
    ],
    ['TABLE o AS SELECT COUNT(*) FROM orders', /needs a GROUP BY/],
    [
      'TABLE o AS SELECT owner, LATEST_BY_OFFSET(id) FROM shops GROUP BY owner',
      /cannot forget a row/,
    ],
    ['TABLE o AS SELECT shop, COUNT(*) FROM orders GROUP BY shop EMIT FINAL', /needs a WINDOW/],
    [
      'TABLE o AS SELECT shop, COUNT(*) FROM orders WINDOW TUMBLING (SIZE 2 HOURS, RETENTION 1 HOUR) GROUP BY shop',
      /RETENTION ends before/,
    ],
  ]
  for (const [statement, message] of cases)
    await assert.rejects(plan(`CREATE ${statement};`), (error) => {
      assert.ok(
        error instanceof SqlError && error.at !== undefined,
        `${statement}: ${String(error)}`,
      )
      assert.match(error.message, message)
      return true
    })
})

const KEEP = "SET 'samsa.replace' = 'keep-state';"

test('state is only kept by a change that leaves its meaning as it is', async () => {
  const sums = 'TABLE o AS SELECT shop, SUM(cents) AS total FROM orders GROUP BY shop'
  const counts = 'TABLE o AS SELECT owner, COUNT(*) AS n FROM shops GROUP BY owner'
  const pairs =
    'STREAM o AS SELECT a.id, grams FROM orders a JOIN parcels b WITHIN 1 DAY ON a.id = b.id'
  const lookups = 'STREAM o AS SELECT a.id, cents FROM orders a JOIN owners b ON a.id = b.id'
  const replace = (old: string, from: string, to: string) =>
    plan(`${KEEP} CREATE ${old}; CREATE OR REPLACE ${old.replace(from, to)};`)
  await replace(sums, 'GROUP BY', 'WHERE id > 3 GROUP BY')
  await replace(sums, 'total', 'total, SUM(cents) / 100 AS euros')
  await replace(lookups, 'cents', 'cents, shop, name')
  await assert.rejects(replace(sums, 'SUM(cents)', 'MAX(cents)'), /the aggregates/)
  await assert.rejects(replace(counts, 'GROUP BY', 'WHERE id > 3 GROUP BY'), /WHERE before/)
  await replace(pairs, 'grams', 'grams, cents')
  const byDefault = `CREATE ${pairs}; CREATE OR REPLACE ${pairs.replace('grams', 'grams, cents')};`
  await assert.rejects(plan(byDefault), /a join.*as NULL/s)
})

test('state is not kept for another window, key, join or second source', async () => {
  const hops = `TABLE o AS SELECT shop AS k, COUNT(*) AS n FROM orders
    WINDOW HOPPING (SIZE 10 SECONDS, ADVANCE BY 5 SECONDS) GROUP BY shop EMIT CHANGES`
  const sessions = hops.replace(/HOPPING \(.*\)/, 'SESSION (10 SECONDS)')
  const pairs =
    'STREAM o AS SELECT a.id, shop FROM orders a JOIN refunds b WITHIN 1 DAY ON a.id = b.id'
  const lookups = 'STREAM o AS SELECT a.id, cents FROM orders a JOIN owners b ON a.id = b.id'
  const moves = 'STREAM o AS SELECT shop + 1 AS k, cents FROM orders PARTITION BY shop + 1'
  const cases: [old: string, from: string, to: string, message: RegExp][] = [
    [sessions, '10 SECONDS', '20 SECONDS', /cannot change the window/],
    [hops, 'SIZE 10', 'SIZE 20', /window/],
    [hops, 'BY 5', 'BY 2', /cannot change the window/],
    [hops, 'CHANGES', 'FINAL', /cannot change the window/],
    [hops, 'shop', 'shop + 1', /cannot change GROUP BY/],
    [pairs, '1 DAY', '2 DAYS', /cannot change a join/],
    [lookups, 'JOIN', 'LEFT JOIN', /cannot change a join/],
    [lookups, 'owners', 'shops', /cannot change its sources/],
    [moves, '+ 1', '+ 2', /cannot change the key/],
  ]
  for (const [old, from, to, message] of cases) {
    const script = `${KEEP} CREATE ${old}; CREATE OR REPLACE ${old.replaceAll(from, to)};`
    await assert.rejects(plan(script), message)
  }
})
