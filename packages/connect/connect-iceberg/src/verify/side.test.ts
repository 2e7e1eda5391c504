import assert from 'node:assert/strict'
import { renameSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Properties, Reading, RowReader, RowSelection, Side } from '@samsa/connect'
import { pathOf } from '@samsa/iceberg'
import type { Type } from '@samsa/iceberg'
import { Lake, PLACE, recordAt, world } from '../../test/lake.ts'
import { cellPrinter } from './cells.ts'
import { describeTables } from './sink-tables.ts'

const UPSERTS = { 'iceberg.tables.upsert-mode-enabled': 'true' }
const ORDERS = ['kafka', 'orders']

function open(warehouse: string, more: Properties = {}, isOwn = false): Promise<Side> {
  const sink = describeTables({ name: 'export', 'iceberg.catalog.warehouse': warehouse, ...more })
  return sink.open({ url: sink.url, user: null, password: null, isOwn, world })
}

function select(side: Side): RowReader {
  const field = (name: string) =>
    ({ name, column: undefined, reading: { family: 'text' } }) as const
  const selection: RowSelection = {
    tables: [{ name: ORDERS, isView: false }],
    keys: [field('id')],
    values: [field('v')],
    compared: ([id = null, v]) => ({ selection, key: [id], id: String(id), cells: [String(v)] }),
    keyOf: ({ key }) => key,
  }
  return side.select(selection)
}

/** Commits these values by id. Null deletes. */
async function write(lake: Lake, offset: number, values: Record<number, string | null>) {
  const task = lake.task({ more: UPSERTS })
  await task.put(
    Object.entries(values).map(([text, v], index) => {
      const id = Number(text)
      return { ...recordAt(offset + index, v === null ? null : { id, v }), key: { id } }
    }),
  )
  await task.close([PLACE])
}

test('a reader follows the commits of a table, and reads each data file once', async () => {
  using lake = new Lake()
  await using side = await open(lake.folder.path, {}, true)
  const reader = select(side)
  const rows = async (): Promise<string[]> => {
    await reader.refresh?.()
    const all = (await Array.fromAsync(reader.ranges(2, 'rows'))).flat()
    assert.deepEqual(await reader.find(all.slice(1), 'rows'), all.slice(1))
    return all.map(({ id, cells }) => `${id}${cells[0]}`)
  }
  assert.deepEqual(await rows(), [])
  await write(lake, 0, { 1: 'a', 2: 'b', 3: 'c', 4: 'd' })
  assert.deepEqual(await rows(), ['1a', '2b', '3c', '4d'])
  const first = pathOf((await lake.table()).files[0]!.file_path)
  await write(lake, 10, { 2: null, 3: 'x', 5: 'e' })
  await using later = await open(lake.folder.path)
  const fresh = select(later)
  await fresh.refresh?.()
  assert.equal((await Array.fromAsync(fresh.ranges(9, 'keys'))).flat().length, 4)
  renameSync(first, `${first}.away`)
  assert.deepEqual(await rows(), ['1a', '3x', '4d', '5e'])
})

test("a worker's connector gets neither other local files nor the caller's credentials", async () => {
  using lake = new Lake()
  await write(lake, 0, { 1: 'a' })
  const read = async (...args: Parameters<typeof open>): Promise<void> => {
    await using side = await open(...args)
    await select(side).refresh?.()
  }
  const { path } = lake.folder
  await assert.rejects(read(path, { name: 'other' }), /has not written.*as a file/)
  await read(path, { name: 'other' }, true)
  const file = pathOf((await lake.table()).files[0]!.file_path)
  renameSync(file, join(path, 'private'))
  if (process.platform !== 'win32') {
    symlinkSync(join(path, 'private'), file)
    await assert.rejects(read(path), /is outside the table/)
  }
  const endpoint = { 'iceberg.catalog.s3.endpoint': 'http://127.0.0.1:1' }
  await assert.rejects(read('s3://bucket/lake', endpoint), /yours is not sent/)
})

test('the tables of a source follow the routing of the sink', async () => {
  await using side = await open('/lake')
  const origin = {
    table: ['public', 'Orders'],
    database: 'shop',
    topic: 'a.b',
    hasChangeEvents: true,
  }
  const tablesOf = (more: Properties): string[] =>
    describeTables({ ...UPSERTS, ...more })
      .tablesOf(origin, side)
      .map((name) => name.join('.'))
  const field = 'iceberg.tables.route-field'
  assert.deepEqual(tablesOf({}), ['kafka.a_b'])
  const listed = { 'iceberg.tables': 'x.a, x.b', 'iceberg.table.x.b.route-regex': 'Ord.*' }
  assert.deepEqual(tablesOf(listed), ['x.a', 'x.b'])
  assert.deepEqual(tablesOf({ ...listed, [field]: 'source.table' }), ['x.b'])
  const dynamic = { 'iceberg.tables.dynamic-enabled': 'true', [field]: '_cdc.target' }
  const pattern = { 'transforms.t.cdc.target.pattern': 'lake.{db}_{table}' }
  assert.deepEqual(tablesOf({ ...dynamic, ...pattern }), ['lake.public_orders'])
  assert.throws(() => tablesOf({ ...listed, [field]: 'country' }), /for each row by country/)
})

test('cells are printed as a database prints them', () => {
  const list = (element: Type): Type => ({
    type: 'list',
    'element-id': 1,
    'element-required': false,
    element,
  })
  const examples: [Type, Reading, unknown, string][] = [
    ['decimal(38, 3)', { family: 'number' }, -(10n ** 30n) - 1n, `-1${'0'.repeat(27)}.001`],
    ['timestamp', { family: 'timestamp' }, -1n, '1969-12-31 23:59:59.999999'],
    ['date', { family: 'timestamp' }, -719_529, '0002-12-31 00:00:00.000000 BC'],
    ['long', { family: 'timestamp', digits: 3 }, 1500n, '1970-01-01 00:00:01.500000'],
    ['long', { family: 'interval' }, -360_000_000_001n, '-100:00:00.000001'],
    ['binary', { family: 'bits' }, Buffer.of(1, 2), '1000000001'],
    [list('double'), { family: 'json', items: 'number' }, [1.5, NaN, null], '[1.5,"NaN",null]'],
    [list('string'), { family: 'json', items: 'json' }, ['{"a": 1}'], '[{"a": 1}]'],
  ]
  for (const [type, reading, cell, text] of examples)
    assert.equal(cellPrinter(type, reading)(cell), text)
})
