import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Decimal, Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { Capture, UPSERTS, WARN } from '../test/capture.ts'
import { recordAt } from '../test/lake.ts'

const [int, text] = [Schema.int32(), Schema.string()]
const COLUMNS = { id: int, tenant: int, n: int }
const debezium = (name: string) => ({ name: `io.debezium.time.${name}` })
const stop = (problem: string) => new RegExp(`ConnectError: .*${problem}.*on-inexact-change=warn`)

/** Two rows under the key (id), and then changes of other tenants under (tenant, id). */
function growKey(partitions = 1): Capture {
  return new Capture(COLUMNS, ['id'], partitions)
    .send('c', { id: 1, tenant: 1, n: 0 })
    .send('c', { id: 2, tenant: 1, n: 0 })
    .alter(COLUMNS, ['tenant', 'id'])
    .send('c', { id: 1, tenant: 2, n: 0 })
    .send('c', { id: 2, tenant: 2, n: 0 })
    .send('d', { id: 2, tenant: 2, n: 0 })
    .send('u', { id: 1, tenant: 1, n: 1 })
}
const GROWN = ['1 1 1', '1 2 0', '2 1 0']

test('the id follows a key that gains, loses and swaps columns, also across restarts', async () => {
  for (const batchSize of [1, Infinity]) {
    using capture = growKey()
    await capture.sink({}, capture.records, batchSize)
    assert.deepEqual([await capture.rows(), await capture.columns()], [GROWN, 'id* tenant* n'])
    capture.send('d', { id: 1, tenant: 2 }).alter({ id: int, n: int }, ['id'])
    await capture
      .send('u', { id: 2, n: 5 })
      .send('u', { id: 1, n: 6 })
      .sink({}, capture.records, batchSize)
    assert.deepEqual(
      [await capture.rows(), await capture.columns()],
      [['1 - 6', '2 - 5'], 'id* tenant n'],
    )
    await capture.alter({ id: int, n: int }, ['n']).send('d', { id: 0, n: 5 }).sink()
    assert.deepEqual([await capture.rows(), await capture.columns()], [['1 - 6'], 'id tenant n*'])
    assert.deepEqual([...capture.lake.warnings, ...capture.lake.rejected], [])
  }
})

test('configured id columns that are no longer the key stop the task, until they are changed', async () => {
  const ids = (names: string) => ({ 'iceberg.tables.default-id-columns': names })
  using capture = growKey()
  await assert.rejects(capture.sink(ids('id')), stop('key \\(tenant, id\\)\\. Change or remove'))
  assert.deepEqual(await capture.rows(), ['1 1 0', '2 1 0'])
  await capture.sink(ids('tenant,id'))
  assert.deepEqual([await capture.rows(), await capture.columns()], [GROWN, 'id* tenant* n'])
  // A delete no longer has the tenant.
  capture.alter(COLUMNS, ['id']).send('d', { id: 2, tenant: 0 })
  await assert.rejects(capture.sink(ids('tenant,id')), stop('Change or remove'))

  using partial = new Capture(COLUMNS, ['tenant', 'id']).send('c', { id: 1, tenant: 1, n: 0 })
  await assert.rejects(partial.sink(ids('id')), stop('Change or remove'))
  await partial.sink({ ...ids('id'), ...WARN })
  await partial.send('u', { id: 1, tenant: 1, n: 1 }).sink(ids('id'))
  assert.deepEqual(await partial.rows(), ['1 1 1'])
})

test('id columns that never were the key do not change with it', async () => {
  using capture = new Capture(COLUMNS, ['id']).send('c', { id: 1, tenant: 1, n: 7 })
  capture.alter(COLUMNS, ['tenant', 'id']).send('u', { id: 1, tenant: 1, n: 7 })
  await capture.sink({ 'iceberg.tables.default-id-columns': 'n' })
  assert.deepEqual([await capture.rows(), await capture.columns()], [['1 1 7'], 'id tenant n*'])
})

test('a table that loses its key stops the task', async () => {
  using capture = new Capture(COLUMNS, ['id']).send('c', { id: 1, tenant: 1, n: 0 })
  capture.alter(COLUMNS, []).send('c', { id: 1, tenant: 2, n: 0 })
  await assert.rejects(capture.sink(), stop('the record has no key'))
  assert.deepEqual(await capture.rows(), ['1 1 0'])
})

test('a key column that old rows lack stops the task, and the way out makes room for the snapshot', async () => {
  using capture = new Capture({ id: int }, ['id']).send('c', { id: 1 }).send('c', { id: 2 })
  capture.alter({ id: int, tenant: int }, ['tenant', 'id']).send('d', { id: 2, tenant: 1 })
  capture.send('r', { id: 1, tenant: 1 })
  await assert.rejects(capture.sink(), stop('its rows lack tenant'))
  assert.deepEqual(
    await capture.rows(),
    ['1', '2'].map((id) => `${id} -`),
  )
  await capture.sink(WARN)
  assert.deepEqual([await capture.rows(), await capture.columns()], [['1 1'], 'id* tenant*'])
})

test('a key column that only deleted rows lack is followed, but not declared', async () => {
  using capture = new Capture({ id: int }, ['id']).send('c', { id: 1 })
  const columns = { id: int, tenant: Schema.int32({ optional: true }) }
  capture.alter(columns, ['id']).send('u', { id: 1 }).send('u', { id: 1, tenant: 1 })
  await capture
    .alter(columns, ['tenant', 'id'])
    .send('c', { id: 1, tenant: 2 })
    .sink({ 'iceberg.tables.merge-files-enabled': 'false' })
  await capture.send('d', { id: 1, tenant: 1 }).sink()
  assert.deepEqual([await capture.rows(), await capture.columns()], [['1 2'], 'id tenant'])
})

test('with several partitions a new key stops the task, and a late record never changes it back', async () => {
  using capture = new Capture(COLUMNS, ['id'], 2).send('c', { id: 1, tenant: 1, n: 0 })
  capture.send('u', { id: 1, tenant: 1, n: 1 }, 1).alter(COLUMNS, ['tenant', 'id'])
  capture.send('u', { id: 1, tenant: 1, n: 2 }).send('c', { id: 1, tenant: 2, n: 0 })
  const [early, late] = [0, 1].map((own) => capture.records.filter((one) => one.partition === own))
  await assert.rejects(capture.sink({}, early), stop('orders has several partitions'))
  // This task has a row under the old key when the other one migrates the table.
  const sought: number[] = []
  const other = capture.lake.task({ more: UPSERTS, partitions: 2, seek: (at) => sought.push(at) })
  await other.put(late!)
  await capture.sink(WARN, early)
  await other.put([])
  assert.deepEqual(sought, [0])
  await assert.rejects(other.put(late!), stop('older than those of other partitions'))
  await capture.sink(WARN, late)
  assert.deepEqual(
    [await capture.rows(), await capture.columns()],
    [['1 1 2', '1 2 0'], 'id* tenant* n'],
  )
})

test('a key of a wider type is only followed within one partition', async () => {
  for (const partitions of [1, 2]) {
    using capture = new Capture({ id: int, n: int }, ['id'], partitions).send('c', { id: 1, n: 0 })
    capture.alter({ id: Schema.int64(), n: int }, ['id']).send('u', { id: 1n, n: 1 })
    if (partitions === 1) await capture.sink()
    else await assert.rejects(capture.sink(), stop('from \\(id int32\\) to \\(id int64\\)'))
    assert.deepEqual(await capture.rows(), [partitions === 1 ? '1 1' : '1 0'])
  }
})

test('a replaced task does not change the key back', async () => {
  using capture = growKey()
  const zombie = capture.lake.task({ more: UPSERTS })
  await zombie.put(capture.records.slice(0, 2))
  await zombie.put([])
  capture
    .send('d', { id: 1, tenant: 2 })
    .alter(COLUMNS, ['id'])
    .send('u', { id: 1, tenant: 1, n: 2 })
  await capture.sink()
  await zombie.put(capture.records.slice(2))
  assert.deepEqual(
    [await capture.rows(), await capture.columns()],
    [['1 1 2', '2 1 0'], 'id* tenant n'],
  )
})

test('a column follows a type that it holds, and stops the task at any other', async () => {
  const decimal = (precision: number, scale: number): Schema => ({
    ...Schema.decimal(scale),
    parameters: { scale: String(scale), 'connect.decimal.precision': String(precision) },
  })
  const one = Decimal.parse('1')
  type Version = readonly [Schema, Value, cell: string]
  const changes: [Version, Version, isFollowed: boolean][] = [
    [[int, 1, '1'], [Schema.int64(), 2n ** 40n, '1099511627776'], true],
    [[Schema.int64(), 1n, '1'], [int, 2, '2'], true],
    [[decimal(4, 2), one, '100'], [decimal(30, 2), one, '100'], true],
    [[decimal(4, 2), one, '100'], [decimal(3, 1), one, '100'], true],
    [
      [Schema.int64(debezium('Timestamp')), 1n, '1000'],
      [Schema.int64(debezium('MicroTimestamp')), 1n, '1'],
      true,
    ],
    [[decimal(4, 2), one, '100'], [decimal(6, 4), one, '10000'], false],
    [[int, 1, '1'], [text, 'a', 'a'], false],
    [[int, 1, '1'], [Schema.int32(debezium('Date')), 2, '2'], false],
    [[text, 'a', 'a'], [Schema.int32(debezium('Date')), 2, '2'], false],
    [
      [Schema.int64(debezium('MicroTimestamp')), 1n, '1'],
      [Schema.string(debezium('ZonedTimestamp')), '1970-01-01T00:00:00Z', '0'],
      false,
    ],
  ]
  for (const [[from, first, firstCell], [to, second, secondCell], isFollowed] of changes) {
    using capture = new Capture({ id: int, c: from }, ['id']).send('c', { id: 1, c: first })
    capture.alter({ id: int, c: to }, ['id']).send('c', { id: 2, c: second })
    if (isFollowed) await capture.sink()
    else {
      await assert.rejects(capture.sink(), stop('The column c of kafka.orders has changed'))
      assert.deepEqual(await capture.rows(), [`1 ${firstCell}`])
      await capture.sink(WARN)
      assert.equal(await capture.columns(), 'id* c c_2')
    }
    const rows = isFollowed ? [firstCell, secondCell] : [`- ${firstCell}`, `${secondCell} -`]
    assert.deepEqual(await capture.rows(), [`1 ${rows[0]}`, `2 ${rows[1]}`])
    assert.deepEqual(capture.lake.rejected, [])
  }
})

test('the way out of a retyped id column empties the table', async () => {
  using capture = new Capture({ id: int }, ['id']).send('c', { id: 1 })
  await assert.rejects(
    capture.alter({ id: text }, ['id']).send('r', { id: '1' }).sink(),
    stop('its rows lack id'),
  )
  await capture.sink(WARN)
  assert.deepEqual([await capture.rows(), await capture.columns()], [['1 -'], 'id* id_1'])
})

test("a user's column of another type keeps converting, and a dropped column is not required", async () => {
  using capture = new Capture({ id: int, c: int }, ['id'])
  const fields = [
    { id: 1, name: 'id', required: true, type: 'long' },
    { id: 2, name: 'c', required: true, type: 'string' },
  ]
  await capture.lake.catalog.create('kafka.orders', {
    schema: { type: 'struct', 'schema-id': 0, fields },
    spec: { 'spec-id': 0, fields: [] },
    properties: {},
  })
  // A tombstone has only the key, and so does not tell the types of the other fields.
  const [deletion] = capture.send('d', { id: 0, c: 0 }).records
  capture.records[0] = { ...deletion!, value: null, valueSchema: null }
  await capture.send('c', { id: 1, c: 5 }).sink()
  await capture.send('c', { id: 2, c: 6 }).alter({ id: int }, ['id']).send('c', { id: 3 }).sink()
  assert.deepEqual(await capture.rows(), ['1 5', '2 6', '3 -'])
})

test('a value that its column cannot hold is no dead letter, and infinity is the largest number', async () => {
  const [time, day] = [Schema.int64(debezium('MicroTime')), Schema.int32(debezium('Date'))]
  using capture = new Capture({ id: int, time, day }, ['id'])
  capture.send('c', { id: 1, time: 1n, day: 2_146_033_979 }).send('u', { id: 1, time: -1n, day: 0 })
  await assert.rejects(capture.sink(), stop('at offset 1. The value of time'))
  await capture.sink(WARN)
  assert.deepEqual([await capture.rows(), capture.lake.rejected], [['1 1 2147483647'], []])
})

test('an unwrapped row without a schema that does not fit is no dead letter, but a document is', async () => {
  for (const connector of ['postgresql', 'mongodb']) {
    using capture = new Capture({ id: int }, ['id'])
    const headers = [{ key: '__debezium.context.connectorName', schema: text, value: connector }]
    const records = [1, 'a'].map((c, offset) => ({
      ...recordAt(offset, { id: 1, c }, null),
      key: { id: 1 },
      headers,
    }))
    await capture.sink({}, records.slice(0, 1))
    if (connector === 'mongodb') await capture.sink({}, records)
    else await assert.rejects(capture.sink({}, records), stop('at offset 1. The value of c'))
    assert.equal(capture.lake.rejected.length, connector === 'mongodb' ? 1 : 0)
  }
})

test('a truncation deletes the earlier rows, if their order is known', async () => {
  const fill = (partitions: number, table?: string): Capture =>
    new Capture({ id: int }, ['id'], partitions)
      .send('c', { id: 1 })
      .send('c', { id: 2 })
      .send('c', { id: 3 })
      .send('t', {}, 0, table)
      .send('c', { id: 2 })
  for (const batchSize of [1, 2, Infinity]) {
    using capture = fill(1)
    await capture.sink({}, capture.records, batchSize)
    assert.deepEqual(await capture.rows(), ['2'])
    await capture.send('t').sink()
    assert.deepEqual(await capture.rows(), [])
  }
  using spread = fill(2)
  await assert.rejects(spread.sink(), stop('truncated, but orders has several partitions'))
  await spread.sink(WARN)
  assert.deepEqual(await spread.rows(), ['1', '2', '3'])
  using routed = fill(1, 'orders_2')
  await assert.rejects(routed.sink(), stop('rows of other tables'))
  using shared = fill(1)
  const other = shared.lake.task({ more: UPSERTS, connectorName: 'other' })
  await other.put(shared.records.slice(0, 1))
  await other.put([])
  await assert.rejects(shared.sink(), stop('other topics or connectors'))
})

test('heartbeats are no rows', async () => {
  using capture = new Capture({ id: int }, ['id']).send('c', { id: 1 })
  const schema = Schema.struct({ ts_ms: int }, { name: 'io.debezium.connector.common.Heartbeat' })
  await capture.sink({}, [...capture.records, recordAt(1, new Struct(schema, [1]), schema)])
  assert.deepEqual([await capture.columns(), capture.lake.rejected], ['id*', []])
})
