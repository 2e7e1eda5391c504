import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseEngine, splitScript } from './engines.ts'
import type { Names } from './engines.ts'

const NAMES: Names = {
  sources: async () => [
    { name: 'ORDERS', type: 'STREAM' },
    { name: 'BIG', type: 'STREAM' },
    { name: 'TOTALS', type: 'TABLE' },
  ],
  topics: async () => ['orders', 'BIG', 'TOTALS', 'totals', 'clicks'],
}
const NOT_ASKED: Names = { sources: () => assert.fail('asked'), topics: () => assert.fail('asked') }

async function check(names: Names, streaming: string[], duckdb: string[]): Promise<void> {
  for (const text of streaming) assert.equal(await chooseEngine(text, names), 'streaming', text)
  for (const text of duckdb) assert.equal(await chooseEngine(text, names), 'duckdb', text)
}

test('the text alone decides for most statements', async () => {
  const streaming = [
    'create stream s as select * from orders;',
    'select * from clicks emit changes',
    'select * from (select * from orders) o emit /* all */ final limit 1',
    'select * from `ORDERS`',
    'select * from ${source}',
    'show queries',
    'explain CSAS_BIG_1',
    'describe orders extended',
    'describe function ucase',
  ]
  const duckdb = [
    "select 'emit changes' -- emit changes",
    'from totals',
    'with t as (select 1) select * from t',
    'summarize totals',
    'delete from totals',
    "select * from 'prices.csv'",
    'select * from shop.totals',
    'select * from range(3)',
    'select * from (select * from totals)',
    'describe select 1',
    'explain analyze select * from totals',
  ]
  await check(NOT_ASKED, streaming, duckdb)
})

test('a name is a table, or else a topic, or else a stream', async () => {
  const streaming = [
    'select * from totals',
    'SELECT * FROM TOTALS WHERE id = 1;',
    'select extract(year from clicks), a is distinct from clicks from totals',
    'select * from big',
    'explain select * from totals',
    'describe orders',
    'show tables',
  ]
  const duckdb = [
    'select count(*) from orders',
    'select * from "totals"',
    'select * from BIG',
    'select * from clicks join totals using (id)',
    'select * from unknown',
    'describe clicks',
  ]
  await check(NAMES, streaming, duckdb)
  await check({ ...NAMES, sources: async () => [] }, [], ['show tables;', 'select * from totals'])
})

test('a script is split at the semicolons outside of quotes and comments', () => {
  const script = `-- a;\nselect ';', "a;""b", \`;\` /* ; */;; select e'\\';', $$;$$;\n select 'open;`
  assert.deepEqual(
    splitScript(script).map(({ text, offset }) => [text, script.startsWith(text, offset)]),
    [
      ['select \';\', "a;""b", `;` /* ; */;', true],
      ["select e'\\';', $$;$$;", true],
      ["select 'open;", true],
    ],
  )
})
