import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'
import { sourceSettings } from './settings.ts'
import { selectTables } from './tables.ts'

function select(properties: Record<string, string>, names = 'a_b.one axb.two axb.view c.three') {
  const config = parseSettings(sourceSettings, {
    'connection.url': 'jdbc:postgresql://host/shop',
    mode: 'bulk',
    ...properties,
  })
  const all = names
    .split(' ')
    .map((name) => ({ name: name.split('.'), isView: name.endsWith('view') }))
  return selectTables(config, all)
    .map((name) => name.at(-1))
    .join(' ')
}

test('each setting narrows the tables', () => {
  assert.equal(select({ 'catalog.pattern': 'shop' }), 'one two three')
  assert.equal(select({ 'connection.url': 'jdbc:mysql://host/c', 'catalog.pattern': 'c' }), 'three')
  assert.equal(select({ 'table.types': 'VIEW' }), 'view')
  assert.equal(select({ 'schema.pattern': 'a_b' }), 'one two')
  assert.equal(select({ 'schema.pattern': 'a\\_%' }), 'one')
  assert.equal(select({ 'schema.pattern': 'a.b' }), '')
  assert.equal(select({ 'table.whitelist': 'one,"c"."three"' }), 'one three')
  assert.equal(select({ 'table.blacklist': 'one,c.three' }), 'two')
  assert.equal(
    select({ 'table.include.list': 'shop.c.*,a.*', 'table.exclude.list': 'one,.*two' }),
    'one three',
  )
})

test('a name may start with the database, and both patterns apply to a schema of MySQL', () => {
  assert.equal(select({ 'table.blacklist': 'shop.c.three,other.axb.two' }), 'one two')
  assert.equal(select({ 'table.whitelist': '"shop"."c"."three"' }), 'three')
  const patterns = { 'catalog.pattern': 'c', 'schema.pattern': '%' }
  assert.equal(select({ 'connection.url': 'jdbc:mysql://host', ...patterns }), 'three')
})

test('two tables must not share a topic', () => {
  assert.throws(() => select({}, 'a.one a.two b.two'), /a.two and b.two would share a topic/)
})
