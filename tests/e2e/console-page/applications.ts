import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { becomes, ORDER_SCHEMA, buildRecords, topicWith } from './shop.ts'
import type { Chapter } from './stage.ts'
import type { Values } from './console-user.ts'

/** From offset 50 of 100. */
const RESETS: [Values, skipped: number, repeated: number][] = [
  [{ 'Move to': 'earliest' }, 0, 50],
  [{ 'Move to': 'latest' }, 50, 0],
  [{ 'Move to': 'time', Time: '2026-01-31T12:30' }, 0, 40],
  [{ 'Move to': 'shift', Distance: '-5' }, 0, 5],
  [{ 'Move to': 'group', 'Other group': 'shipping' }, 0, 10],
  [{ 'Move to': 'offset', Offset: '57' }, 7, 0],
]

export const groups: Chapter = async (user, { admin }) => {
  const group = 'reports/eu 100% #1?'
  const offsets = async () =>
    Array.from(
      (await admin.listConsumerGroupOffsets({ [group]: null })).one(group).values(),
      (committed) => (committed instanceof Error ? committed : committed?.offset),
    )
  await admin.alterConsumerGroupOffsets(group, [
    { topic: 'orders', partition: 0, offset: 50 },
    { topic: 'payments', partition: 0, offset: 1 },
  ])
  await user.open('/groups', group)
  await user.follow(group)
  await user.page.reload()
  await user.act('Delete offsets', { Topic: 'payments' }, 'Deleted the offsets')
  await user.press('Reset offsets')
  for (const [values, skipped, repeated] of RESETS) {
    await user.fill(values)
    await user.press('Preview')
    await user.sees(`skip ${skipped} records and read ${repeated} records again`)
  }
  assert.deepEqual(await offsets(), [50])
  await user.inspect('form reset preview')
  await user.submit('Reset the offsets')
  assert.deepEqual(await offsets(), [57])
  await user.act(`Delete ${group}`, { [`Type ${group} to confirm`]: group }, 'Deleted reports')
  assert.deepEqual(await offsets(), [])

  await user.open('/groups/popularity', 'clicks')
  await user.press('Reset offsets')
  await user.isRejected(/member/, () => user.press('Preview'))
}

export const alerts: Chapter = async (user) => {
  await user.open('/alerts', 'shipping')
  await user.act('Silence shipping', { Comment: 'Moving house' }, 'Added the silence')
  await user.sees('Silenced')
  await user.press('End silence')
  await user.button('Silence shipping').waitFor()
}

export const timeline: Chapter = async (user, { target }) => {
  await user.open('/timeline', target === 'samsa' ? 'Cause' : 'keep no history')
  await user.inspect('view /timeline')
  await user.fill({ Kind: 'Rebalance' })
  if (target === 'samsa') await user.sees('A rebalance began')
  await user.fill({ Kind: 'Alert', Group: 'shipping' })
  await user.sees('An alert began')
  await user.fill({ Group: 'nobody' })
  await user.sees('No event matches')
}

export const schemas: Chapter = async (user, { registry }) => {
  const subject = 'invoices-value'
  const withField = (field: object) => ({
    Schema: JSON.stringify({ ...ORDER_SCHEMA, fields: [...ORDER_SCHEMA.fields, field] }),
  })
  await user.open('/schemas', 'orders-value')
  await user.act(
    'Register schema',
    { Subject: subject, Schema: JSON.stringify(ORDER_SCHEMA) },
    'Registered schema',
  )
  await user.press('New version')
  await user.fill(withField({ name: 'currency', type: 'string' }))
  await user.press('Preview')
  await user.sees(/not compatible.*currency/)
  assert.equal(await user.button('Register').count(), 0)
  await user.press('Cancel')
  await user.act(
    'New version',
    withField({ name: 'currency', type: 'string', default: 'EUR' }),
    'Registered schema',
    'is compatible',
  )
  await user.follow('Compare')
  await user.sees('5 lines added, 0 lines removed')
  await user.inspect('view /schemas/compare')
  await user.act('Compatibility', { Level: 'FULL' }, 'Saved the compatibility')
  await user.act('Mode', { Mode: 'READONLY' }, 'Saved the mode')
  assert.deepEqual(
    [await registry.compatibility(subject), await registry.mode(subject)],
    ['FULL', 'READONLY'],
  )
  await registry.setMode('READWRITE', subject)

  const confirmed = { [`Type ${subject} to confirm`]: subject }
  await user.follow('Schema')
  await user.act('Delete version', confirmed, 'Deleted version 2')
  assert.deepEqual(await registry.versions(subject), [1])
  await user.act(
    'Delete subject',
    { ...confirmed, 'Delete permanently': true },
    `Deleted ${subject}`,
  )
  assert.ok(!(await registry.subjects({ deleted: true })).includes(subject))
}

export const connectors: Chapter = async (user, stage) => {
  const ask = async (path: string) =>
    JSON.parse(await stage.worker.request('GET', `/connectors${path}`))
  const file = join(stage.worker.dir, 'diary.txt')
  writeFileSync(file, 'one morning\n')
  await topicWith(stage, 'diary', [])
  await user.open('/connectors', 'no connector yet')
  const plugin = 'org.apache.kafka.connect.file.FileStreamSourceConnector'
  await user.act(
    'Create connector',
    { Name: 'diary', Plugin: plugin, file, 'topic (required)': 'diary' },
    'Saved the connector',
  )
  assert.match(String((await buildRecords(stage, 'diary', 1))[0]?.value), /one morning/)

  await user.press('Configure')
  await user.fill({ 'tasks.max': 'many' })
  await user.sees('Invalid value many')
  await user.fill({ 'tasks.max': '2' })
  await user.submit('Saved the connector')
  await becomes(async () => (await ask('/diary/config'))['tasks.max'], '2')
  for (const [tab, text] of Object.entries({
    Settings: 'diary.txt',
    Log: stage.target === 'samsa' ? /^Info$/ : 'does not serve',
    Offsets: 'position',
  })) {
    await user.follow(tab)
    await user.sees(text)
    await user.inspect(`view /connectors/diary/${tab}`)
  }
  for (const [button, state] of Object.entries({
    Pause: 'PAUSED',
    Resume: 'RUNNING',
    Stop: 'STOPPED',
  })) {
    await user.press(button)
    await becomes(async () => (await ask('/diary/status')).connector.state, state)
  }
  const confirmed = { 'Type diary to confirm': 'diary' }
  await user.act('Reset offsets', confirmed, 'Reset the offsets')
  assert.deepEqual(await ask('/diary/offsets'), { offsets: [] })
  await user.act('Delete diary', confirmed, 'Deleted diary')
  await becomes(() => ask(''), [])
}

export const failedConnector: Chapter = async (user, { worker }) => {
  const folder = join(worker.dir, 'attic')
  const converter = 'org.apache.kafka.connect.storage.StringConverter'
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'payments',
    file: join(folder, 'a'),
    'key.converter': converter,
    'value.converter': converter,
  }
  await user.open('/connectors', 'Create connector')
  await user.press('Create connector')
  await user.fill({
    'Edit as JSON': true,
    Configuration: JSON.stringify({ name: 'archive', config }),
  })
  await user.submit('Saved the connector')
  await user.open('/connectors', 'Failed')
  await user.inspect('view /connectors')
  await user.open('/', 'archive')
  await user.inspect('problems')
  await user.follow('Open archive')
  await user.sees('Task 0 has failed')
  await user.inspect('view /connectors/archive')
  mkdirSync(folder)
  await user.press('Restart failed tasks')
  await user.button('Restart failed tasks').waitFor({ state: 'detached' })
  await user.press('Restart task 0')
  await user.hears('Restarting task 0')
  await user.press('Restart')
  await user.hears('Restarting archive')
}
