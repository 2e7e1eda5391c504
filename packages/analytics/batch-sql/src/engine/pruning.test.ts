// From SQL to the records that are read: DuckDB plans each query and also says which rows it needs.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BIGINT, DuckDBInstance, INTEGER, STRUCT, TIMESTAMPTZ } from '@duckdb/node-api'
import { computeBounds } from './bounds.ts'
import { explainQuery, selectStandIn } from './plan.ts'

const DAY_MS = 86_400_000
const TIMES_MS = [DAY_MS - 1, DAY_MS, DAY_MS + 1, 2 * DAY_MS - 1, 2 * DAY_MS]
const RECORDS = [0, 1, 2].flatMap((partition) =>
  TIMES_MS.map((timeMs, offset) => ({ partition, offset, timeMs })),
)
const OPERATORS = ['<', '<=', '=', '>=', '>']
const SCAN = 'scanned'

test('pruning by the plan of a query', async (t) => {
  const database = await DuckDBInstance.create(':memory:', { disabled_optimizers: 'in_clause' })
  const connection = await database.connect()
  t.after(() => {
    connection.closeSync()
    database.closeSync()
  })
  const columns = [
    { name: '_offset', type: BIGINT },
    { name: '_partition', type: INTEGER },
    { name: '_timestamp', type: TIMESTAMPTZ },
    { name: 'part', type: STRUCT({ _offset: BIGINT }) },
  ]
  await connection.run(`create view ${SCAN} as ${selectStandIn('t', columns)}`)
  const rows = RECORDS.map(
    ({ partition, offset, timeMs }, id) =>
      `(${id}, ${partition}, ${offset}::bigint, make_timestamptz(${timeMs * 1000}))`,
  )
  await connection.run(`set TimeZone = 'UTC';
    create table records as from (values ${rows.join()}) t(id, _partition, _offset, _timestamp)`)

  const needed = async (where: string): Promise<number[]> => {
    const result = await connection.runAndReadAll(
      `select id from records where ${where} order by 1`,
    )
    return result.getRows().flat().map(Number)
  }
  const read = async (sql: string): Promise<number[]> => {
    const need = (await explainQuery(connection, sql)).needOf('t')
    return RECORDS.flatMap(({ partition, offset, timeMs }, id) => {
      const bounds = need && computeBounds(need.condition, partition)
      if (bounds === undefined || offset < bounds.minOffset || offset > bounds.maxOffset) return []
      return timeMs < bounds.minTimeMs || timeMs > bounds.maxTimeMs ? [] : [id]
    })
  }

  await t.test('reads exactly the partitions and offsets that a condition allows', async () => {
    for (const where of [
      ...OPERATORS.flatMap((operator) => [
        `_offset ${operator} 2`,
        `2 ${operator} _offset`,
        `_partition ${operator} 1`,
      ]),
      '_offset between 1 and 3',
      '_offset > 1 and _offset < 4',
      '_offset >= 1 and _offset < 4',
      '_offset in (1, 2, 3)',
      '_partition in (0, 2)',
      '(_partition = 0 and _offset < 2) or (_partition = 1 and _offset > 2)',
    ])
      assert.deepEqual(await read(`from ${SCAN} where ${where}`), await needed(where), where)
  })

  await t.test('reads all records that a time or an unknown condition allows', async () => {
    for (const where of [
      ...OPERATORS.flatMap((operator) => [
        `_timestamp ${operator} '1970-01-02'`,
        `_timestamp ${operator} '1970-01-02 00:00:00.0005'`,
        `_timestamp::date ${operator} '1970-01-02'`,
        `_timestamp::timestamp ${operator} '1970-01-02'`,
      ]),
      "_timestamp between '1970-01-02' and '1970-01-03'",
      "_timestamp < '1970-01-02' or _timestamp >= '1970-01-03'",
      '_offset <> 2',
      '_offset not in (1, 2)',
      '_offset = 0 or _offset % 2 = 1',
      '_offset > _partition',
      '_offset::boolean = true',
      "_offset::varchar > '10'",
    ]) {
      const found = await read(`from ${SCAN} where ${where}`)
      const lost = (await needed(where)).filter((id) => !found.includes(id))
      assert.deepEqual(lost, [], where)
    }
    assert.deepEqual(await read(`from ${SCAN} where _timestamp::date > '1970-01-02'`), [4, 9, 14])
  })

  await t.test('reads what each scan of a table needs', async () => {
    const sql = `from ${SCAN} where _partition = 0 union all from ${SCAN} where _partition = 2`
    assert.deepEqual(await read(sql), await needed('_partition <> 1'))
  })

  await t.test('follows a column through projections, but not through a LIMIT', async () => {
    const day = "::date > '1970-01-02'"
    const renamed = `select _offset, _timestamp as t, _timestamp + interval 1 day as u from ${SCAN}`
    assert.deepEqual(
      await read(`select u from (${renamed}) where t${day} and _offset > 0`),
      [4, 9, 14],
    )
    for (const sql of [
      `from (${renamed}) where u${day}`,
      `from (${renamed} limit 9) where t${day}`,
    ])
      assert.deepEqual(await read(sql), await needed('true'), sql)
  })

  await t.test('takes no field of a struct for the column of that name', async () => {
    assert.deepEqual(await read(`from ${SCAN} where part._offset < 2`), await needed('true'))
  })

  await t.test('names the columns of filters, joins and results', async () => {
    const columnsOf = async (sql: string): Promise<string[]> =>
      [...((await explainQuery(connection, sql)).needOf('t')?.columns ?? [])].sort()
    assert.deepEqual(await columnsOf(`select count(*) from ${SCAN}`), [])
    assert.deepEqual(await columnsOf(`select part from ${SCAN} where _offset > 1`), [
      '_offset',
      'part',
    ])
    assert.deepEqual(
      await columnsOf(`select max(a._timestamp) from ${SCAN} a join ${SCAN} b using (_partition)`),
      ['_partition', '_timestamp'],
    )
  })

  await t.test('keeps tables with the same columns apart', async () => {
    await connection.run(`create view other as ${selectStandIn('u', columns)}`)
    const sums = [SCAN, 'other'].map(
      (view) => `(select sum(_offset) from ${view} group by _partition)`,
    )
    for (const sql of [sums.join(' union all '), `from ${sums.join(' a, ')} b`]) {
      const plan = await explainQuery(connection, sql)
      assert.ok(plan.needOf('t')?.columns && plan.needOf('u')?.columns, sql)
    }
  })

  await t.test('lets a LIMIT end the scan only if each row is one of the result', async () => {
    const limitOf = async (rest: string): Promise<number> => {
      const { limit, isUnfiltered } = await explainQuery(connection, `from ${SCAN} ${rest}`)
      return isUnfiltered ? limit : Infinity
    }
    assert.equal(await limitOf('limit 3'), 3)
    for (const rest of ['where _offset > 1 limit 3', 'limit 3 offset 2', 'order by 1 limit 3', ''])
      assert.equal(await limitOf(rest), Infinity, rest)
  })
})
