import assert from 'node:assert/strict'
import { test } from 'node:test'
import { saslChoices } from './cluster.ts'

test('a password is tried with each mechanism that the brokers have, the strongest first', () => {
  assert.deepEqual(
    saslChoices({ user: 'a', password: 'b' }, ['PLAIN', 'GSSAPI', 'SCRAM-SHA-256']),
    [
      { mechanism: 'SCRAM-SHA-256', username: 'a', password: 'b' },
      { mechanism: 'PLAIN', username: 'a', password: 'b' },
    ],
  )
})
