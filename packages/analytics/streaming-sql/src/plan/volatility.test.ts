import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { Serdes } from '@samsa/streams'
import { builtInFunctions } from '../functions/built-in.ts'
import { LocalEngine } from '../testing/local-engine.ts'
import { LocalQuery } from '../testing/local-query.ts'
import type { ResultRow } from '../topology/runtime.ts'
import { findIncompatibility } from './compatibility.ts'
import { planQuery } from './plan-query.ts'
import { PLAN_VERSION } from './plan.ts'
import type { QueryPlan } from './plan.ts'

const on = (topic: string): string =>
  `WITH (kafka_topic='${topic}', value_format='DELIMITED', partitions=1)`
const SOURCES = `
  CREATE TABLE leases (id BIGINT PRIMARY KEY, owner BIGINT, expires BIGINT) ${on('leases')};
  CREATE TABLE owners (id BIGINT PRIMARY KEY, name STRING) ${on('owners')};
  CREATE STREAM visits (id BIGINT KEY, page STRING) ${on('visits')};`
const VALID = '(SELECT * FROM leases WHERE expires > UNIX_TIMESTAMP())'
const STAMPED = '(SELECT id, UNIX_TIMESTAMP() AS seen FROM leases)'
const LEFT_OVER =
  'SELECT * FROM (SELECT id, expires - UNIX_TIMESTAMP() AS rest FROM leases) WHERE rest > 0'

let nowMs = 0
const functions = builtInFunctions({
  clock: { nowMs: () => nowMs },
  random: createNodeWorld().random,
})
const print = ({ key, value }: ResultRow): string => `${String(key)}: ${String(value)}`

async function start(script = ''): Promise<LocalEngine> {
  const engine = new LocalEngine({ functions })
  await engine.execute(SOURCES + script)
  return engine
}

/** An input is `time topic key value`, or without a value a tombstone. It sets the clock. */
function toRecord(input: string) {
  const [time, topic = '', id, text] = input.split(' ')
  nowMs = Number(time)
  const key = Serdes.long.serialize(Number(id), { topic, isKey: true, headers: [] })
  return { topic, key, value: text ? Buffer.from(text) : null, timestamp: nowMs, headers: [] }
}

async function changes(query: string, inputs: readonly string[]): Promise<string[]> {
  using engine = await start(`CREATE TABLE o WITH (value_format='JSON') AS ${query};`)
  for (const input of inputs) await engine.produce(toRecord(input))
  return (await engine.rows('O')).map(print)
}

async function planOf(statement: string): Promise<QueryPlan> {
  using engine = await start(`CREATE ${statement};`)
  return engine.catalog.ownQuery('O')?.plan ?? assert.fail()
}

/** A plan as it was stored before filters and projections had stores. */
const asEarlier = (plan: QueryPlan): QueryPlan =>
  JSON.parse(JSON.stringify(plan).replace(/,"store":"computed-\d+"/g, ''))

test('a row leaves an aggregate if it has once passed a condition on the clock', async () => {
  const query = 'SELECT owner, COUNT(*) FROM leases WHERE expires > UNIX_TIMESTAMP() GROUP BY owner'
  const inputs = ['10 leases 1 7,20', '10 leases 2 7,20', '30 leases 1 7,40', '30 leases 2']
  assert.deepEqual(await changes(query, inputs), ['7: 1', '7: 2', '7: 2', '7: 1'])
})

test('a row leaves the group that the clock has given it', async () => {
  for (const query of [
    'SELECT UNIX_TIMESTAMP() AS seen, COUNT(*) FROM leases GROUP BY UNIX_TIMESTAMP()',
    `SELECT seen, COUNT(*) FROM ${STAMPED} GROUP BY seen`,
  ]) {
    const rows = await changes(query, ['10 leases 1 7,0', '30 leases 1 7,0', '50 leases 1'])
    assert.deepEqual(rows, ['10: 1', '10: 0', '30: 1', '30: 0'], query)
  }
})

test('an aggregate subtracts the argument that it has added', async () => {
  const rest = 'expires - UNIX_TIMESTAMP()'
  const query = `SELECT owner, SUM(${rest}), MAX(${rest}) FROM leases GROUP BY owner`
  const rows = await changes(query, ['10 leases 1 7,90', '20 leases 2 7,50', '30 leases 1'])
  assert.deepEqual(rows, ['7: 80,80', '7: 110,80', '7: 30,30'])
})

test('a group leaves a later aggregate if it has once passed HAVING', async () => {
  const valid = `SELECT owner, MAX(expires) FROM leases GROUP BY owner
    HAVING MAX(expires) > UNIX_TIMESTAMP()`
  const query = `SELECT 1 AS k, COUNT(*) FROM (${valid}) GROUP BY 1`
  assert.deepEqual(await changes(query, ['10 leases 1 7,20', '30 leases 1']), ['1: 1', '1: 0'])
})

test('a row is deleted if it has once passed a condition on a column from the clock', async () => {
  const rows = await changes(LEFT_OVER, ['10 leases 1 7,20', '30 leases 1', '30 leases 2 7,20'])
  assert.deepEqual(rows, ['1: 10', '1: null'])
})

test('a join of tables finds a row as it was computed', async () => {
  const query = `SELECT l.id, seen, name FROM ${STAMPED} l JOIN owners o ON l.id = o.id`
  const rows = await changes(query, ['10 leases 1 7,0', '20 owners 1 a', '30 owners 1 b'])
  assert.deepEqual(rows, ['1: 10,a', '1: 10,b'])
})

test('a join on a foreign key follows a row that has once passed a condition', async () => {
  const query = `SELECT l.id, name FROM ${VALID} l JOIN owners o ON l.owner = o.id`
  const inputs = ['10 owners 7 a', '10 leases 1 7,20', '30 owners 7 b', '30 leases 1']
  assert.deepEqual(await changes(query, inputs), ['1: a', '1: b', '1: null'])
})

test('a row leaves the foreign key that the clock has given it', async () => {
  const query =
    'SELECT l.id, name FROM leases l JOIN owners o ON UNIX_TIMESTAMP() - l.expires = o.id'
  const inputs = ['0 owners 7 a', '0 owners 8 b', '10 leases 1 0,3', '11 leases 1 0,3']
  assert.deepEqual(await changes(query, [...inputs, '12 leases 1 0,3']), [
    '1: a',
    '1: b',
    '1: null',
  ])
})

test('a table cannot get a key from the clock', async () => {
  const query = `SELECT * FROM visits v JOIN owners o
    ON v.id = o.id AND v.ROWTIME = o.id + UNIX_TIMESTAMP()`
  await assert.rejects(
    planOf(`STREAM o WITH (format='JSON') AS ${query}`),
    /key of a table cannot depend on the clock/,
  )
})

test('a push query deletes exactly the rows that it has sent', async () => {
  using engine = await start()
  const text = 'SELECT owner FROM leases WHERE expires > UNIX_TIMESTAMP() EMIT CHANGES'
  const statement = engine.parse({ text })
  assert.equal(statement.kind, 'query')
  const options = { ...engine.context, partitionsOf: () => 1, isPersistent: false }
  const { step } = planQuery(statement.query, options)
  const rows: ResultRow[] = []
  const runtime = { functions, report() {}, onRow: (row: ResultRow) => void rows.push(row) }
  const query = new LocalQuery({ version: PLAN_VERSION, step }, runtime, () => assert.fail())
  for (const input of ['10 leases 1 7,20', '10 leases 2 7,5', '30 leases 1', '30 leases 2'])
    await query.process(toRecord(input))
  query.driver.close()
  assert.deepEqual(rows.map(print), ['1: 7', '1: null'])
})

test('a query cannot go on with stored rows that it lacks, or would not have computed', async () => {
  const count = await planOf(`TABLE o AS SELECT owner, COUNT(*) FROM ${VALID} GROUP BY owner`)
  assert.equal(findIncompatibility(count, count), undefined)
  assert.match(findIncompatibility(asEarlier(count), count) ?? '', /from the clock/)
  const join = `STREAM o AS SELECT v.id, owner FROM visits v JOIN ${VALID} l ON v.id = l.id`
  const [old, next] = [await planOf(join), await planOf(join.replace('>', '<'))]
  assert.match(findIncompatibility(old, next) ?? '', /from the clock/)
})

test('a plan without the store still deletes a row after a column from the clock', async () => {
  const plan = asEarlier(await planOf(`TABLE o AS ${LEFT_OVER}`))
  const query = new LocalQuery(plan, { functions, report() {} }, () => assert.fail())
  await query.process(toRecord('10 leases 1 7,20'))
  const written = await query.process(toRecord('30 leases 1'))
  query.driver.close()
  assert.deepEqual(
    written.map(({ value }) => value),
    [null],
  )
})

test('a final result that fails a condition on the clock leaves no tombstone', async () => {
  const query = `SELECT id, COUNT(*) FROM visits WINDOW TUMBLING (SIZE 10 MILLISECONDS) GROUP BY id
    HAVING COUNT(*) > 1 AND UNIX_TIMESTAMP() > 0 EMIT FINAL`
  const inputs = ['1 visits 1 a', '2 visits 2 a', '3 visits 2 a', '20 visits 3 a']
  assert.deepEqual(await changes(query, inputs), ['2: 2'])
})
