import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Links } from '@samsa/link'
import { startKafka } from '@samsa/testing'
import { visit } from './running-console.ts'

test('a topic shows that it is a mirror, and the overview that its link does not work', async () => {
  await using broker = await startKafka({ topics: ['orders', 'own'] })
  await using page = await visit(broker)
  const admin = broker.client().admin()
  const all = { topics: ['*'], excludedTopics: [], groups: [], excludedGroups: [] }
  const secrets = { source: { properties: {}, files: {} } }
  await new Links(admin).update('old', { source: '', ...all, acls: 'none' }, secrets)
  const value = JSON.stringify({ link: 'old', state: 'creating' })
  const configs = [{ name: 'link.mirror.orders', operation: 'SET', value }] as const
  ;(await admin.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  while ((await new Links(admin).stored('old')).mirrors.size === 0);
  assert.equal((await page.call('topic', { topic: 'orders' })).mirrorOf, 'old')
  assert.equal((await page.call('topic', { topic: 'own' })).mirrorOf, null)
  let problems: string
  do problems = JSON.stringify((await page.call('overview', {})).problems)
  while (problems.includes('still running'))
  assert.match(problems, /The link old has 1 problem. No broker has completed a round/)
})
