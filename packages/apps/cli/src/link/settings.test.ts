import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LinkSettings } from '@samsa/config'
import { settingsOf } from './settings.ts'

const LISTS = { topics: ['a'], excludedTopics: [], groups: ['*'], excludedGroups: [] }
const STORED: LinkSettings = { source: 'old:9092', acls: 'none', ...LISTS }

test('options that contradict each other, or the stored ones, are refused', () => {
  for (const [before, options, message] of [
    [{}, { without: ['sql'], trustSql: true }, /--without sql contradicts --trust-sql/],
    [{ without: ['quotas'] }, { quotas: true }, /--without quotas contradicts --quotas/],
    [{ copiesConnectors: true }, { without: ['connectors'] }, /add --connect ''/],
    [{ copiesSchemas: true }, { without: ['schemas'] }, /add --source-registry ''/],
    [
      {},
      { topics: ['a', 'b'], excludeTopics: ['b'] },
      /b is in both --topics and --exclude-topics/,
    ],
  ] satisfies [Partial<LinkSettings>, object, RegExp][])
    assert.throws(() => settingsOf({ ...STORED, ...before }, options), message)
  const changed = { without: ['sql'], trustSql: false, excludeTopics: ['a'] }
  assert.deepEqual(settingsOf({ ...STORED, trustsSql: true }, changed).without, ['sql'])
})
