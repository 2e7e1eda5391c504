import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SaslSettings } from '@samsa/auth'
import type { World } from '@samsa/ports'
import { nodeGssapiClient } from './gssapi.ts'

test("a node knows its own user by the rules, also without its principal's realm", () => {
  const world = { kerberos: () => ({ defaultRealm: () => 'HOME' }) } as World
  const userOf = (principal: string): string | undefined => {
    const given: Record<string, string> = {
      'sasl.kerberos.service.name': 'kafka',
      'sasl.kerberos.principal': principal,
      'sasl.kerberos.principal.to.local.rules': 'DEFAULT',
    }
    const settings = new SaslSettings({
      mechanism: 'GSSAPI',
      textOf: (key) => given[key],
      sections: [],
      disk: world.disk,
    })
    return nodeGssapiClient(world, settings).username()
  }
  assert.deepEqual(['node/a@HOME', 'node/a', 'node/a@AWAY'].map(userOf), [
    'node',
    'node',
    undefined,
  ])
})
