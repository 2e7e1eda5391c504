import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ResourceType } from '../image/keys.ts'
import { configRecord } from '../records/make-record.ts'
import { ClearSecrets } from './clear-secrets.ts'

test('the old metadata can be erased when its last secret in clear is encrypted or deleted', () => {
  const secrets = new ClearSecrets((_key, value) => value === 'clear')
  const after = (key: string, value: string | null, type: number = ResourceType.BROKER) => {
    secrets.replay(configRecord({ type, name: '' }, key, value))
    return secrets.canBeErased
  }
  assert.equal(after('a', 'encrypted'), false)
  assert.deepEqual([after('a', 'clear'), after('b', 'clear')], [false, false])
  assert.equal(after('a', 'encrypted'), false)
  assert.equal(after('b', null, ResourceType.TOPIC), false)
  assert.equal(after('b', null), true)
  secrets.erased()
  assert.equal(secrets.canBeErased, false)
  after('a', 'clear')
  secrets.startSnapshot()
  assert.equal(secrets.canBeErased, true, 'a snapshot without the secret replaces the image')
})
