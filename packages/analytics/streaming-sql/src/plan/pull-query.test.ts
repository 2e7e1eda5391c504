import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SourceRecord } from '../catalog/source.ts'
import { LocalEngine } from '../testing/local-engine.ts'
import { planPullQuery } from './pull-query.ts'

async function pull(text: string, keyType = 'INT') {
  using engine = new LocalEngine()
  await engine.execute(`
    CREATE TABLE stock (shop ${keyType} PRIMARY KEY, item STRING PRIMARY KEY, n INT)
      WITH (kafka_topic='stock', format='JSON', partitions=1, window_type='TUMBLING', window_size='1 SECOND');`)
  const statement = engine.parse({ text })
  assert.ok(statement.kind === 'query')
  return planPullQuery(statement.query, engine.context)
}

const record = (shop: number, n: number | null): SourceRecord => ({
  key: [shop, 'tea'],
  value: [n],
  timestamp: 5,
  window: { start: 0, end: 1000 },
})

test('only the keys that WHERE can match are looked up', async () => {
  const cases: [string, unknown][] = [
    ["shop = 1 AND 'tea' = item AND n > 0", [[1, 'tea']]],
    [
      "shop IN (1, 1 + 1, 2) AND item = 'tea'",
      [
        [1, 'tea'],
        [2, 'tea'],
      ],
    ],
    [
      "(shop = 1 OR shop = 2) AND item = 'tea'",
      [
        [1, 'tea'],
        [2, 'tea'],
      ],
    ],
    ["(shop = 1 OR n = 2) AND item = 'tea'", undefined],
    ["shop = n AND item = 'tea'", undefined],
    ["shop = 1.0 AND item = 'tea'", [[1, 'tea']]],
    ["NOT shop = 1 AND item = 'tea'", undefined],
    ['shop = 1', undefined],
  ]
  for (const [where, keys] of cases)
    assert.deepEqual((await pull(`SELECT * FROM stock WHERE ${where};`)).keys, keys, where)
  const { windowRange } = await pull(
    "SELECT * FROM stock WHERE WINDOWSTART >= '1970-01-01T00:00:02Z' AND 9000 > WINDOWSTART;",
  )
  assert.deepEqual(windowRange, { from: 2000, to: 9000 })
})

test('a key is found by its fields, by a number of another type, and through a subquery', async () => {
  const cases: [string, string, string[] | undefined][] = [
    ['DOUBLE', 'stock WHERE shop IN (0, 1.5)', ['0', '0', '1.5']],
    ['DECIMAL(4, 1)', 'stock WHERE shop IN (7, 1.50, 123456)', ['7.0', '1.5']],
    ['BIGINT', 'stock WHERE shop = 1e18', undefined],
    ['STRUCT<a INT, b INT>', 'stock WHERE shop->b IN (2, 3) AND shop->a = 1', ['1,2', '1,3']],
    ['STRUCT<a INT, b INT>', 'stock WHERE shop->a = 1', undefined],
    ['INT', '(SELECT shop AS s, item FROM stock WHERE n > 0) WHERE s = 4', ['4']],
    ['INT', '(SELECT n AS shop, item FROM stock) WHERE shop = 4', undefined],
    ['INT', '(SELECT shop + 1 AS shop, item FROM stock) WHERE shop = 4', undefined],
  ]
  for (const [type, from, expected] of cases) {
    const { keys } = await pull(`SELECT * FROM ${from} AND item = 'tea';`, type)
    assert.deepEqual(
      keys?.map(([shop]) => String(shop)),
      expected,
      from,
    )
  }
})

test('ORDER BY sorts by aliases, positions and other columns, with NULL last', async () => {
  const records = [record(1, 5), record(2, null), record(3, 7), record(4, 5)]
  const cases: [string, unknown][] = [
    ['SELECT shop FROM stock ORDER BY n DESC, shop DESC', [[3], [4], [1], [2]]],
    ['SELECT -shop AS n FROM stock ORDER BY n LIMIT 2', [[-4], [-3]]],
    [
      'SELECT n, shop FROM stock WHERE shop > 1 ORDER BY 1',
      [
        [5, 4],
        [7, 3],
        [null, 2],
      ],
    ],
    ['SELECT * FROM stock LIMIT 1', [[1, 'tea', 0, 1000, 5]]],
    ['SELECT m FROM (SELECT n * 2 AS m FROM stock) WHERE m > 10', [[14]]],
  ]
  for (const [text, rows] of cases)
    assert.deepEqual(await Array.fromAsync((await pull(`${text};`)).run(records)), rows, text)
})

test('the first rows of many are found without keeping all', async () => {
  const query = await pull('SELECT n FROM stock ORDER BY n DESC LIMIT 2;')
  const records = Array.from({ length: 5000 }, (_item, index) => record(index, (index * 7) % 5000))
  assert.deepEqual(await Array.fromAsync(query.run(records)), [[4999], [4998]])
})

test('a query without EMIT that would need state says what to do', async () => {
  await assert.rejects(pull('SELECT shop, SUM(n) FROM stock GROUP BY shop;'), /Add EMIT CHANGES/)
})
