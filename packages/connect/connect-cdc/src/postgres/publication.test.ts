import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings } from '@samsa/connect'

import { required, testContext } from '../../test/context.ts'
import type { ListedTable } from './listing.ts'
import { checkPublication, warnOfRootRules } from './publication.ts'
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

test('a rule that hides a column of a root, but not of its streamed partition, has a warning', async () => {
  const warningsOf = async (rules: Record<string, string>, leaf = STREAMED): Promise<string> => {
    const warnings: string[] = []
    const config = parseSettings(postgresSettings, { ...required, ...rules })
    const root = table('t', 'captured', table('p', leaf))
    const columnsOf = () => Promise.resolve(['id', 'card'])
    await warnOfRootRules(config, testContext(rules, warnings), [root, ...root.children], columnsOf)
    return warnings.join()
  }
  const mask = 'column.mask.with.3.chars'
  for (const key of [mask, 'column.truncate.to.3.chars', 'column.exclude.list']) {
    assert.match(await warningsOf({ [key]: 'db.t.card' }), /db.t.card .* db.p.card\b/)
    assert.equal(await warningsOf({ [key]: 'db.t.card' }, 'captured'), '')
    assert.equal(await warningsOf({ [key]: '.*card' }), '')
  }
  assert.equal(await warningsOf({ [mask]: 'db.t.card', 'column.exclude.list': 'db.p.card' }), '')
})
