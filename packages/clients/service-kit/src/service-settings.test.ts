import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ServiceSettings } from './service-settings.ts'
import { boolean, int } from './settings.ts'

const keys = { 'max.rows': int(5, { min: 1 }, ''), open: boolean(false, '') }
const settingsOf = (given: Record<string, string>) =>
  new ServiceSettings(Object.entries(given), 'sql.')

test('every key that nobody has read is reported as the user has written it', () => {
  const settings = settingsOf({ open: 'TRUE', 'max.row': '2', 'mask.b': '2', maxRows: '3' })
  assert.deepEqual(settings.read(keys), { maxRows: 5, open: true })
  assert.deepEqual([...settings.rest((key) => key.startsWith('mask.'))], [['mask.b', '2']])
  const warnings: string[] = []
  settings.warnOfUnread({ warn: (message) => void warnings.push(message) })
  assert.deepEqual(warnings, [
    'The configuration sql.max.row has no effect; did you mean sql.max.rows?',
    'The configuration sql.maxRows has no effect; did you mean sql.max.rows?',
  ])
  assert.throws(() => settings.rejectUnread(), { name: 'ConfigError', key: 'sql.max.row' })
})

test('each name of a family has its own values', () => {
  const settings = settingsOf({
    'x.a.max.rows': '1',
    'x.a.open': 'true',
    'x.b.max.rows': '0',
    'x.c': '',
  })
  assert.deepEqual(settings.namesAfter('x.'), ['a', 'b'])
  assert.deepEqual(settings.read(keys, 'x.a.'), { maxRows: 1, open: true })
  assert.deepEqual(settings.unread, ['x.b.max.rows', 'x.c'])
  assert.throws(() => settings.read(keys, 'x.b.'), {
    message: "Invalid value '0' for configuration sql.x.b.max.rows: expected an integer, 1 or more",
  })
})

test("a host's default replaces that of the table, but not the user's value", () => {
  const settings = settingsOf({ open: 'false' })
  settings.setDefault('open', 'true')
  settings.setDefault('max.rows', '9')
  settings.setDefault('other', '9')
  assert.deepEqual(settings.read(keys), { maxRows: 9, open: false })
  assert.deepEqual(settings.unread, [])
})
