import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalEngine } from '../testing/local-engine.ts'

const SOURCES = `
  CREATE STREAM sales (id INT KEY, shop INT, item STRING) WITH (format='JSON', partitions=2);
  CREATE TABLE shops (k STRUCT<id INT> PRIMARY KEY, town STRING) WITH (format='JSON', partitions=3);
  CREATE TABLE rents (k STRUCT<shop INT> PRIMARY KEY, rent INT) WITH (format='JSON', partitions=2);
  CREATE TABLE prices (shop INT PRIMARY KEY, item STRING PRIMARY KEY, cents INT) WITH (format='JSON', partitions=2);
  CREATE TABLE stock (k STRUCT<shop INT, item STRING> PRIMARY KEY, n INT) WITH (format='JSON', partitions=2);`

async function run(statement: string): Promise<string> {
  using engine = new LocalEngine()
  await engine.execute(`${SOURCES} CREATE ${statement};
    INSERT INTO shops VALUES (STRUCT(id := 1), 'Oslo');
    INSERT INTO rents VALUES (STRUCT(shop := 1), 900);
    INSERT INTO prices VALUES (1, 'tea', 5); INSERT INTO prices VALUES (1, NULL, 6);
    INSERT INTO stock VALUES (STRUCT(shop := 1, item := 'tea'), 40);
    INSERT INTO sales VALUES (7, 1, 'tea'); INSERT INTO sales VALUES (8, 1, NULL);`)
  await engine.insert('SHOPS', { key: [[1]], value: null })
  await engine.insert('PRICES', { key: [1, 'tea'], value: null })
  await engine.execute("INSERT INTO sales VALUES (9, 1, 'tea');")
  return (await engine.rows('O'))
    .map(({ key, value }) => `${String(key)}:${String(value)}`)
    .join(' ')
}

test('a table is joined by the fields or columns of its key, also for its deletes', async () => {
  const cases = {
    'STREAM o AS SELECT shop, id, town FROM sales JOIN shops ON shop = k->id': '1:7,Oslo 1:8,Oslo',
    'STREAM o AS SELECT id, cents FROM sales s JOIN prices p ON p.item = s.item AND s.shop = p.shop PARTITION BY id':
      '7:5',
    'STREAM o AS SELECT id, n FROM sales JOIN stock ON STRUCT(a := shop, b := item) = STRUCT(a := k->shop, b := k->item) PARTITION BY id':
      '7:40 9:40',
    'TABLE o AS SELECT s.k, town FROM stock s JOIN shops ON s.k->shop = shops.k->id':
      '1,tea:Oslo 1,tea:null',
    'TABLE o AS SELECT k, n * cents FROM stock JOIN prices ON k->shop = shop AND k->item = item':
      '1,tea:200 1,tea:null',
    'TABLE o AS SELECT ROWKEY, town, rent FROM shops s FULL JOIN rents r ON s.k->id = r.k->shop':
      '1:Oslo, 1:Oslo,900 1:,900',
  }
  for (const [statement, rows] of Object.entries(cases))
    assert.equal(await run(statement), rows, statement)
})

test('a join is rejected if it could match several rows, or could not follow a delete', async () => {
  const rejects = (from: string, message: RegExp) =>
    assert.rejects(run(`STREAM o AS SELECT * FROM sales s JOIN ${from}`), message, from)
  await rejects('stock ON shop = k->shop', /whole primary key/)
  await rejects('prices p ON s.shop = p.shop', /whole primary key/)
  await rejects('shops ON shop = ABS(k->id)', /whole primary key/)
  await rejects('shops ON shop = k->id AND item = town', /whole primary key/)
  await rejects('stock ON shop = k->shop AND id = k->item', /S.ID is INT/)
})
