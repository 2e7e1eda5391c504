import assert from 'node:assert/strict'
import { test } from 'node:test'

import { requireHttps } from './service-url.ts'

test('each URL that gets passwords needs https, unless it is on loopback', () => {
  const safe = ['https://registry', 'http://localhost:1', 'http://127.0.0.1', 'http://[::1]:1']
  requireHttps('url', safe)
  for (const url of ['HTTP://registry', 'http://127.0.0.1.example', 'http://localhost@example'])
    assert.throws(() => requireHttps('url', [...safe, url]), /url needs https/, url)
})
