import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readKeys } from '@samsa/settings'
import { buildHttpLimits, defaultHttpLimits, httpLimitKeys } from './http-limits.ts'

test('each key sets its own limit, within the file descriptors', () => {
  const keys = httpLimitKeys()
  const values = readKeys(keys, new Map(Object.keys(keys).map((key, at) => [key, `${at + 10}`])))
  assert.deepEqual(Object.values(buildHttpLimits(values, 40)), [10, 11, 12, 13, 14, 15, 16, 17])
  assert.throws(() => buildHttpLimits(values, 39), /allows 9.*ulimit -n to 40/)
  assert.equal(defaultHttpLimits(7).maxConnections, 7)
  assert.equal(defaultHttpLimits().maxConnections, 8192)
})
