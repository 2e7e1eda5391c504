import assert from 'node:assert/strict'
import { test } from 'node:test'

import { allowedHostsPolicy, crossSiteError } from './cross-site.ts'

const passes = (allowed: string, host: string, origin?: string): boolean =>
  crossSiteError({ host, origin }, allowedHostsPolicy([allowed])) === undefined

test('a host is an address, localhost or a listed name, and not one that looks like it', () => {
  for (const host of ['localhost:1', '192.0.2.1', '[::1]:1', 'APP.example:1'])
    assert.ok(passes(' App.example', host), host)
  for (const host of ['localhost.evil', 'evil-localhost', '127.0.0.1.evil', 'x.app.example'])
    assert.ok(!passes('app.example', host), host)
})

test('a page is of the same host and port or listed, and * lists no page', () => {
  for (const origin of ['http://localhost:1', 'https://app.example:2'])
    assert.ok(passes('app.example', 'localhost:1', origin), origin)
  for (const origin of ['http://localhost:2', 'http://192.0.2.1', 'http://evilapp.example', 'null'])
    for (const allowed of ['app.example', '*'])
      assert.ok(!passes(allowed, 'localhost:1', origin), origin)
})
