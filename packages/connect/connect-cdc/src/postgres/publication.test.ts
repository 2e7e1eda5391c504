import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'

import { required, testContext } from '../../test/context.ts'
import type { ListedTable } from './listing.ts'
import { checkPublication } from './publication.ts'
import { postgresSettings } from './settings.ts'

/** `traits` has the words captured, published and unlogged. */
function table(name: string, traits: string, ...children: ListedTable[]): ListedTable {
  const listed = {
    namespace: 'db',
    name,
    isCaptured: traits.includes('captured'),
    isPublished: traits.includes('published'),
    isLogged: !traits.includes('unlogged'),
    isPartitioned: children.length > 0,
    children,
  } as ListedTable
  for (const child of children) child.root = listed
  return listed
}

const STREAMED = 'captured published'

/** Returns the warnings. */
function check(second: ListedTable, omits: string[] = []): string {
  const warnings: string[] = []
  const config = parseSettings(postgresSettings, { ...required, 'skipped.operations': 't' })
  const publication = { version: '', hasAllTables: false, viaRoot: false, isOwned: true, omits }
  const tables = [table('first', STREAMED), second, ...second.children]
  checkPublication(config, testContext({}, warnings), publication, tables, [])
  return warnings.join()
}

test('changes that a publication would not deliver are an error or a warning', () => {
  const split = (root: string, leaf: string) => table('t', root, table('p', ''), table('q', leaf))
  assert.equal(check(split(STREAMED, '')), '')
  assert.throws(() => check(split('published', 'captured')), /db.q as those of db.t/)
  assert.throws(() => check(split('captured', 'published')), /as those of its partitions/)
  assert.throws(() => check(split(STREAMED, 'unlogged')), /unlogged partitions db.q/)
  assert.match(check(split('captured', STREAMED)), /rows of db.p have no events/)
  assert.match(check(table('t', 'captured')), /has no changes of db.t,/)
  assert.match(check(table('t', STREAMED), ['d', 't']), /omits deletes\./)
})
