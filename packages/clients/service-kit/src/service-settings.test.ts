import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ServiceSettings } from './service-settings.ts'

test('the rest of the settings are those that nobody has read', () => {
  const settings = new ServiceSettings(Object.entries({ a: 'TRUE', 'mask.b': '2', c: '3' }))
  assert.equal(settings.flag('a'), true)
  assert.deepEqual([...settings.rest((key) => key.startsWith('mask.'))], [['mask.b', '2']])
  assert.deepEqual([...settings.rest()], [['c', '3']])
  assert.deepEqual(settings.unread, [])
})

test('an error names the key as the user has written it', () => {
  const settings = new ServiceSettings([['limit', '0']], 'gateway.')
  assert.throws(() => settings.positive('limit'), {
    name: 'SetupError',
    message: 'Invalid value 0 for configuration gateway.limit: expected a positive whole number',
  })
})
