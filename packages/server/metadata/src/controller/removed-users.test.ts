import assert from 'node:assert/strict'
import { test } from 'node:test'
import { removedUserConfig, removedUsersIn, withRemoval } from '@samsa/auth'
import * as protocol from '@samsa/protocol'
import { digests } from '@samsa/wire'
import { filled } from '../../test/messages.ts'
import { configKey, ResourceType } from '../image/keys.ts'
import { ScriptedController } from '../testing/scripted-controller.ts'

const as = (user: string) => ({ nowMs: 0, wallMs: 5000, apiVersion: 3, principal: `User:${user}` })

class Site extends ScriptedController {
  constructor(removesUsersWithoutPassword = true) {
    super({
      digests,
      removesUsersWithoutPassword,
      delegationTokens: {
        secretKey: 'key',
        maxLifetimeMs: 1000,
        renewPeriodMs: 100,
        sweepIntervalMs: 50,
      },
      configValidator: {
        validate: () => undefined,
        ownerKeyOf: (key) => (key === 'link' ? 'link.owner' : undefined),
      },
    })
    this.begin(33, false)
  }

  /** The configs of all brokers. */
  get configs(): ReadonlyMap<string, string> {
    const key = configKey({ type: ResourceType.BROKER, name: '' })
    return this.controller.image.configs.get(key)?.values ?? new Map()
  }

  configure(user: string, name: string, value: string | null): void {
    const configs = [{ name, value, configOperation: value === null ? 1 : 0 }]
    const resources = [{ resourceType: ResourceType.BROKER, resourceName: '', configs }]
    const request = filled(protocol.IncrementalAlterConfigsRequest, { resources })
    this.apply(this.controller.incrementalAlterConfigs(as(user), request))
  }

  password(name: string, mechanism: number, change: 'upsertions' | 'deletions'): void {
    const secret = { iterations: 4096, salt: new Uint8Array(1), saltedPassword: new Uint8Array(1) }
    const request = filled(protocol.AlterUserScramCredentialsRequest, {
      [change]: [{ name, mechanism, ...secret }],
    })
    this.apply(this.controller.alterUserScramCredentials(as('admin'), request))
  }

  addToken(owner: string, renewer: string): void {
    const renewers = [{ principalType: 'User', principalName: renewer }]
    const request = { ownerPrincipalType: null, ownerPrincipalName: '', maxLifetimeMs: 0, renewers }
    this.apply(this.controller.createDelegationToken(as(owner), request))
  }

  tokenOwners(): string[] {
    return Array.from(this.controller.image.delegationTokens.values(), ({ owner }) => owner)
  }
}

test('a user ends with the last password, with all tokens that the user can read', () => {
  for (const removesUsers of [true, false]) {
    const site = new Site(removesUsers)
    for (const mechanism of [1, 2]) site.password('alice', mechanism, 'upsertions')
    site.addToken('alice', 'bob')
    site.addToken('bob', 'alice')
    site.addToken('carol', 'bob')
    site.password('alice', 1, 'deletions')
    assert.equal(site.tokenOwners().length, 3)
    site.password('alice', 2, 'deletions')
    assert.equal(site.tokenOwners().length, removesUsers ? 1 : 3)
    assert.equal(removedUsersIn(site.configs).has('User:alice'), removesUsers)
  }
})

test('a user whom an administrator removes loses the tokens, and returns with a new password', () => {
  const site = new Site()
  site.addToken('alice', 'carol')
  site.addToken('bob', 'carol')
  const removal = { ...withRemoval(undefined, 5000), isBlocked: true } as const
  site.configure('admin', ...removedUserConfig('User:alice', removal))
  assert.deepEqual(site.tokenOwners(), ['User:bob'])
  site.password('alice', 1, 'upsertions')
  assert.equal(removedUsersIn(site.configs).get('User:alice')?.isBlocked, undefined)
})

test('the user who defines a link owns it until it is deleted, and an anonymous one does not', () => {
  const site = new Site()
  site.configure('ANONYMOUS', 'link', 'a')
  site.configure('alice', 'other', 'a')
  assert.deepEqual([...site.configs.keys()], ['link', 'other'])
  site.configure('alice', 'link', 'b')
  assert.match(site.configs.get('link.owner') ?? '', /"User:alice"/)
  site.configure('bob', 'link', null)
  assert.deepEqual([...site.configs.keys()], ['other'])
})
