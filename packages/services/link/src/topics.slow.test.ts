import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { Links } from './links.ts'
import { copyTopics, describe } from './topics.ts'

test('more partitions than the controller creates at once become mirrors in one round', async () => {
  await using theirs = await startKafka()
  await using ours = await startKafka()
  const [source, target] = [theirs.client().admin(), ours.client().admin()]
  const counts = { large: 4100, a: 2000, b: 2000, c: 2000 }
  for (const [name, partitions] of Object.entries(counts))
    (await source.createTopics([{ name, partitions }])).all()
  const all = { topics: ['*'], excludedTopics: [], groups: [], excludedGroups: [] }
  const settings = { source: '', ...all, acls: 'none' } as const
  await new Links(target).update('old', settings, { source: { properties: {}, files: {} } })
  const state = { link: 'old', settings, stored: new Map(), mirrors: new Map(), reserved: [] }
  const reports = { async confirm() {}, note() {}, lose() {}, fail: assert.fail }
  await copyTopics({ ...state, ...reports, source, target }, 0)
  const mirrors = await describe(target, Object.keys(counts))
  assert.deepEqual(
    Object.fromEntries(Array.from(mirrors, ([name, { partitions }]) => [name, partitions.length])),
    counts,
  )
})
