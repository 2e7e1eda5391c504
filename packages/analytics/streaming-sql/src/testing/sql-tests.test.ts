import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runSqlTests } from './sql-tests.ts'

const FILES: Record<string, string> = {
  'app.sql': `CREATE STREAM sales (shop STRING KEY, n INT) WITH (VALUE_FORMAT='JSON');
    CREATE TABLE totals AS SELECT shop, SUM(n) total FROM sales GROUP BY shop HAVING SUM(n) > 0;`,
  'loop.sql': "RUN SCRIPT 'loop.sql';",
}
const options = { readScript: (path: string) => FILES[path] ?? '' }
const sell = (n: number): string => `INSERT INTO sales VALUES ('a', ${n});`

/** Each test is on line 3, after the application. */
async function errorOf(statements: string): Promise<string | undefined> {
  const results = await runSqlTests(`RUN SCRIPT 'app.sql';\n--@test: t\n${statements}`, options)
  assert.equal(results.length, 1)
  return results[0]?.error
}

test('assertions that hold', async () => {
  const cases = [
    `${sell(2)} ${sell(-2)} ASSERT VALUES totals (total) VALUES (2);
      ASSERT NULL VALUES totals KEY ('a');`,
    "ASSERT TABLE totals (shop STRING PRIMARY KEY, total INT) WITH (VALUE_FORMAT='json');",
    `CREATE TABLE w AS SELECT shop, COUNT(*) n FROM sales
      WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY shop;
      INSERT INTO sales (rowtime, shop) VALUES (1500, 'a');
      ASSERT VALUES w (rowtime, windowstart, windowend, n) VALUES (1500, 1000, 2000, 1);`,
    `${sell(1)} CREATE STREAM late AS SELECT * FROM sales; SET 'auto.offset.reset'='earliest';
      CREATE STREAM early AS SELECT * FROM sales; ${sell(2)}
      ASSERT VALUES late (n) VALUES (2); ASSERT VALUES early (n) VALUES (1);`,
    `${sell(1)} CREATE OR REPLACE TABLE totals AS
      SELECT shop, SUM(n) total FROM sales WHERE n < 5 GROUP BY shop HAVING SUM(n) > 0;
      ${sell(9)} ${sell(2)} ASSERT VALUES totals VALUES ('a', 1);
      ASSERT VALUES totals VALUES ('a', 3);`,
    '--@expected.error: any\nDROP STREAM sales;',
    '--@expected.message: in use\nDROP STREAM sales;',
  ]
  for (const statements of cases) assert.equal(await errorOf(statements), undefined)
})

test('assertions that do not hold', async () => {
  const cases = [
    [
      `${sell(2)} ASSERT VALUES totals VALUES ('a', 3);`,
      /^line 3:36: .* is \(SHOP="a", TOTAL=2\), but should be \(SHOP="a", TOTAL=3\)/,
    ],
    [`${sell(2)} ASSERT NULL VALUES totals KEY ('a');`, /should be a tombstone/],
    [
      `${sell(2)} ASSERT VALUES sales (n) VALUES (2); ASSERT VALUES sales (n) VALUES (2);`,
      /no further record/,
    ],
    ['ASSERT STREAM totals;', /kind of TOTALS is TABLE/],
    ['ASSERT STREAM sales (shop STRING KEY, n BIGINT);', /value of SALES/],
    ["ASSERT TABLE totals WITH (KAFKA_TOPIC='totals');", /is TOTALS, but should be totals/],
    ['--@expected.error: any\nASSERT STREAM sales;', /all its statements succeeded/],
    ['--@expected.message: other\nDROP STREAM sales;', /with "other", but got/],
    ["RUN SCRIPT 'loop.sql';", /runs itself/],
  ] as const
  for (const [statements, expected] of cases)
    assert.match((await errorOf(statements)) ?? '', expected)
})

test('each test has its own catalog, and a misspelt directive is an error', async () => {
  const one = "--@test: one\nRUN SCRIPT 'app.sql';\n"
  assert.deepEqual(await runSqlTests(one + one, options), [
    { name: 'one', line: 1 },
    { name: 'one', line: 3 },
  ])
  await assert.rejects(runSqlTests(`${one}--@expect.error: x`, options), /line 3:1: Unexpected/)
})
