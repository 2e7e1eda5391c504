import assert from 'node:assert/strict'
import { test } from 'node:test'
import { column, columnTable, fitted, tabbedTable } from './table.ts'

test('a table can have more rows than a call can have arguments', () => {
  const rows = Array.from({ length: 200_000 }, (_, at) => [String(at), 'x'])
  assert.ok(tabbedTable(['a', 'b'], rows).startsWith('a     \tb\t\n0     \tx\t\n'))
})

test('only a fitted column grows, and only a missing value is a dash', () => {
  const rows = [{ name: 'a', lag: 0 }, { name: 'orders', lag: 12_345 }, { name: '' }]
  const table = columnTable(rows, [
    fitted('ID', 3, (row) => row.name),
    false,
    column('LAG', 4, (row) => row.lag),
    fitted('X', 2, () => 'x'),
  ])
  assert.deepEqual(table.split('\n'), [
    'ID     LAG  X ',
    'a      0    x ',
    'orders 12345 x ',
    '       -    x ',
    '',
  ])
})
