import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Catalog } from '../catalog/catalog.ts'
import { BUILT_IN_FUNCTIONS } from '../functions/built-in.ts'
import { complete } from './completion.ts'

const names = { catalog: Catalog.EMPTY, functions: BUILT_IN_FUNCTIONS, topics: ['web-clicks'] }
const EARLIER = `CREATE TYPE item AS STRUCT<sku STRING, size STRUCT<w INT, h INT>>;
  CREATE STREAM orders (id INT KEY, items ARRAY<item>, \`from\` STRING);
  CREATE TABLE users (uid INT PRIMARY KEY, favorite item);`

/** `|` marks the cursor. */
function labels(text: string, kind?: string): string[] {
  const script = EARLIER + text
  const { items } = complete(script.replace('|', ''), script.indexOf('|'), names)
  return items.filter((item) => (kind ?? item.kind) === item.kind).map(({ label }) => label)
}

test('only what can follow is offered', () => {
  const cases = {
    'cre|': ['CREATE'],
    'CREATE OR |': ['REPLACE'],
    'SELECT * FROM |': ['ORDERS', 'USERS'],
    'SELECT * FROM orders W|': ['WINDOW', 'WHERE'],
    'SELECT * FROM orders WHERE id = 1 W|': [],
    'SELECT * FROM orders EMIT |': ['CHANGES', 'FINAL'],
    'SELECT u.| FROM orders o JOIN users AS u ON id = uid': ['UID', 'FAVORITE'],
    'SELECT fr| FROM orders; SELECT * FROM users': [
      '`from`',
      'FROM_BYTES',
      'FROM_DAYS',
      'FROM_UNIXTIME',
    ],
    'SELECT favorite->| FROM users': ['SKU', 'SIZE'],
    'SELECT o.items[items[1]->size->w]->size->| FROM orders o': ['W', 'H'],
    'INSERT INTO users (|': ['UID', 'FAVORITE'],
    'CREATE STREAM s (a i|': ['INT', 'INTEGER', 'ITEM'],
    'CREATE STREAM s WITH (partitions=1, p|': [],
    'CREATE STREAM s WITH (win|': ['WINDOW_TYPE', 'WINDOW_SIZE'],
    'CREATE STREAM s WITH (win|) AS SELECT * FROM orders': [],
    "CREATE STREAM s WITH (format='js|')": ['JSON', 'JSON_SR'],
    "SET 'auto.o|": ['auto.offset.reset'],
    'PRINT w|': ["'web-clicks'"],
    "SELECT 'i|' FROM orders": [],
    'SELECT -- i|\n id FROM orders': [],
    'SELECT ) i| FROM orders': [],
  }
  for (const [text, expected] of Object.entries(cases)) {
    assert.deepEqual(labels(text).sort(), expected.sort(), text)
  }
})

test('columns come from the sources of the statement alone', () => {
  assert.deepEqual(labels('SELECT | FROM users; SELECT * FROM orders', 'column'), [
    'UID',
    'FAVORITE',
    'ROWTIME',
    'ROWOFFSET',
    'ROWPARTITION',
  ])
})

test('an item replaces the word before the cursor', () => {
  assert.deepEqual(complete('SHOW quer', 9, names), {
    from: 5,
    items: [{ label: 'QUERIES', kind: 'keyword' }],
  })
})
