import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { ServiceSettings } from '@samsa/service-kit'

import { checkClusters } from './cluster-checks.ts'
import type { ConsoleCluster, ConsoleOptions } from './options.ts'
import { readSettings } from './settings.ts'

test('a second cluster, a role or the wizard cannot be open by mistake', () => {
  const own = { world: createNodeWorld(), bootstrapServers: 'localhost:1' }
  const open = { name: 'open', own }
  const secured = { name: 'secured', own, login: { ...own, mechanisms: ['PLAIN'] } }
  const url = 'https://console'
  const wizard = { 'setup.admins': '*' }
  const oidc = { url, 'oidc.issuer': 'https://id', 'oidc.client.id': 'c' }
  const roles = { ...oidc, roles: 'ops', 'role.ops.groups': 'a' }
  const cases: [ConsoleCluster[], Record<string, string>, isLoopback: boolean, RegExp][] = [
    [[secured, open], {}, false, /open open to the network/],
    [[secured, open], oidc, true, /set oidc.allowed.users or roles/],
    [[], wizard, false, /first set-up has no login/],
    [[], { ...wizard, url }, true, /first set-up has no login/],
    [[open, secured], { ...wizard, url }, true, /needs logins to open/],
    [[secured], { ...wizard, 'authentication.method': 'NONE' }, false, /needs logins to secured/],
    [[secured], roles, true, /roles have no effect/],
    [
      [open, { ...open, roles: new Map([['opps', { own, web: own.world.web ?? assert.fail() }]]) }],
      roles,
      true,
      /roles lacks opps/,
    ],
  ]
  for (const [clusters, given, isLoopback, message] of cases) {
    const settings = readSettings(new ServiceSettings(Object.entries(given)))
    const options = { isLoopback, store: {} } as ConsoleOptions
    assert.throws(() => checkClusters(clusters, settings, options), message)
  }
})
