import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LocalEngine } from '../testing/local-engine.ts'
import { hasHarmfulCycle } from './cycles.ts'
import { listSteps } from './plan.ts'

const SOURCES = `
  CREATE STREAM visits (id INT KEY, ms INT) WITH (kafka_topic='visits', format='JSON', partitions=4);
  CREATE TABLE shops (id INT PRIMARY KEY, owner INT) WITH (kafka_topic='shops', format='JSON', partitions=4);
  CREATE TABLE owners (id INT PRIMARY KEY, age INT) WITH (kafka_topic='owners', format='JSON', partitions=4);`

const OWNED = 'shops s JOIN owners o ON s.owner = o.id'
const visitsOf = (table: string): string =>
  `(SELECT v.id AS id, COUNT(*) AS n FROM visits v JOIN ${table} t ON v.id = t.id GROUP BY v.id) c`

async function countRepartitions(from: string): Promise<number> {
  using engine = new LocalEngine()
  await engine.execute(`${SOURCES} CREATE TABLE result AS SELECT * FROM ${from};`)
  const [query] = engine.catalog.queries.values()
  assert.ok(query)
  assert.equal(hasHarmfulCycle(query.plan.step), false, from)
  return listSteps(query.plan.step).filter(({ kind }) => kind === 'repartition').length
}

test("a stream's join is kept off the cycle of a foreign-key join", async () => {
  assert.equal(await countRepartitions(`${OWNED} JOIN ${visitsOf('shops')} ON s.id = c.id`), 6)
  assert.equal(await countRepartitions(`${OWNED} JOIN ${visitsOf('owners')} ON s.id = c.id`), 6)
  assert.equal(await countRepartitions(`${visitsOf('shops')} JOIN owners o ON c.id + 1 = o.id`), 4)
  assert.equal(await countRepartitions(`shops s JOIN ${visitsOf('owners')} ON s.owner = c.id`), 4)
})

test('joins stay in place if no cycle touches a stream', async () => {
  assert.equal(await countRepartitions(OWNED), 0)
  assert.equal(await countRepartitions(`shops s JOIN ${visitsOf('shops')} ON s.id = c.id`), 0)
})
