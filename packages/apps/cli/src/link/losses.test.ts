import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseAcceptance, requireAccepted } from './losses.ts'
import type { AcceptOptions } from './losses.ts'

const LOSSES = [
  { kind: 'stale', text: 'Silence.' },
  { kind: 'users', text: 'No ann.' },
] as const

const check = (options: AcceptOptions) => () =>
  requireAccepted(LOSSES, parseAcceptance(options), 'Advice:')

test('a flag accepts only its kinds, and the refusal names the flags for all', () => {
  assert.throws(
    check({ acceptStale: true }),
    /behind:\n {2}! No ann. \[users]\nAdvice: --accept-stale --accept users accepts/,
  )
  assert.throws(check({ accept: ['users'] }), /behind:\n {2}! Silence. \[stale]\nAdvice/)
  assert.doesNotThrow(check({ acceptStale: true, accept: ['users'] }))
  assert.doesNotThrow(check({ acceptLoss: true }))
  assert.throws(check({ accept: ['user'] }), /--accept takes stale, .*, not user\./)
})
