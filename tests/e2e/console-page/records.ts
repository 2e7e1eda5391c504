// Columns, saved filters, UTC, and the ways in which records are copied.
import assert from 'node:assert/strict'
import { becomes, buildRecords, topicWith } from './shop.ts'
import type { Chapter } from './stage.ts'

export const columnsAndSavedFilters: Chapter = async (user) => {
  await user.open('/topics/orders?order=oldest', '100 messages')
  await user.fill({ Filter: 'value.total * 2 > 590' })
  await user.press('Search')
  await user.sees('5 messages')
  await user.press('Columns')
  await user.fill({ 'value.item': true, 'value.total': true })
  await user.inspect('form columns')
  await user.press('Done')
  await user.button(/value\.item lamp value\.total 296\.5/).waitFor()
  assert.match(String(await user.download('Save CSV')), /"lamp","296.5"\r\n/)
  await user.press('Save this filter')
  await user.fill({ Name: 'Large orders' })
  await user.press('Save')

  await user.open('/topics/orders', '100 messages')
  await user.press('Large orders')
  await user.sees('5 messages')
  await user.button(/value\.total 296\.5/).waitFor()
  await user.inspect('columns and a saved filter')
  await user.press('Remove the filter Large orders')
  await user.page.reload()
  await user.sees('5 messages')
  assert.equal(await user.button('Large orders').count(), 0)
}

export const utc: Chapter = async (user) => {
  await user.open('/topics/orders?order=oldest', '2026-01-31 12:00:00.000')
  await user.page.getByLabel('Times', { exact: true }).selectOption('utc')
  await user.sees('2026-01-31 11:00:00.000')
  await user.front.getByText('Key, time, offset').click()
  await user.fill({ 'To time (UTC)': '2026-01-31T11:02' })
  await user.press('Search')
  await user.sees(/^3 messages/)
  await user.page.getByLabel('Times', { exact: true }).selectOption('local')
  await user.sees('2026-01-31 12:02:00.000')
}

export const copies: Chapter = async (user, stage) => {
  const odd = {
    key: Buffer.from([0xff, 0]),
    value: Buffer.from('first\r\nsecond'),
    headers: [
      { key: 'trace', value: Buffer.from([0, 0x80]) },
      { key: 'none', value: null },
    ],
  }
  const stored = async (topic: string, count: number) =>
    (await buildRecords(stage, topic, count)).map(({ key, value, headers }) => ({
      key,
      value,
      headers: [...headers],
    }))
  for (const topic of ['odd', 'odd-again']) await topicWith(stage, topic, [])
  await stage.producer.send({ topic: 'odd', ...odd })
  await stage.producer.send({ topic: 'odd', value: 'other' })

  await user.open('/topics/odd?text=second', '1 message')
  const buffer = await user.download('Export')
  await user.act('Replay', { 'To topic': 'odd-again' }, 'Replayed 1 record', 'up to 2 records')
  await user.press(/second/)
  await user.act('Produce a copy', { Topic: 'odd-again' }, 'Wrote offset 1')

  await user.open('/topics/odd-again', '2 messages')
  await user.press('Import into odd-again')
  await user.field('File').setInputFiles({ name: 'odd.jsonl', mimeType: 'text/plain', buffer })
  await user.press('Preview')
  await user.sees('This writes 1 record to odd-again')
  await user.inspect('form import')
  await user.submit('Imported 1 record')
  await becomes(() => stored('odd-again', 3), [odd, odd, odd])
}
