import assert from 'node:assert/strict'
import { Socket } from 'node:net'
import { test } from 'node:test'

import { TLS_FAILED } from '@samsa/ports'

import { networkError } from './network-error.ts'

test('only the reason for which a server was not trusted counts as a failure of TLS', () => {
  const socket = Object.assign(new Socket(), { authorizationError: 'DEPTH_ZERO_SELF_SIGNED_CERT' })
  const codeOf = (code: string): string => networkError(Object.assign(new Error('failed'), { code }), socket).code
  assert.deepEqual(['DEPTH_ZERO_SELF_SIGNED_CERT', 'ETIMEDOUT'].map(codeOf), [TLS_FAILED, 'ETIMEDOUT'])
})
