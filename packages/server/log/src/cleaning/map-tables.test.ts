import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MapTables } from './map-tables.ts'

test('a table is used again only when its pages have been discarded, and only if it is large enough', () => {
  const discards: (() => void)[] = []
  const tables = new MapTables({ freed() {}, discard: (_table, done) => void discards.push(done) })
  const first = tables.take(100)
  assert.equal(first.isUsed, false)
  tables.give(first.table)
  assert.notEqual(tables.take(100).table, first.table)
  discards.pop()?.()
  const again = tables.take(101)
  assert.equal(again.table, first.table)
  assert.equal(again.isUsed, true)
  tables.give(again.table)
  discards.pop()?.()
  const larger = tables.take(1000)
  assert.ok(larger.table.byteLength >= 24_000 && !larger.isUsed)
})

test('a table is used again at once where pages cannot be discarded', () => {
  const tables = new MapTables(undefined)
  const { table } = tables.take(100)
  tables.give(table)
  assert.equal(tables.take(100).table, table)
})
