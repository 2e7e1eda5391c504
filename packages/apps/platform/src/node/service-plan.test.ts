import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readConfiguration } from '../setup/configuration.ts'
import { planServices, serviceWarnings } from './service-plan.ts'
import type { PlanOptions } from './service-plan.ts'

function describePlan(options: PlanOptions, ...overrides: string[]): string {
  const { config, warnings } = readConfiguration(undefined, overrides)
  assert.ok(config !== undefined && warnings.length === 0)
  return planServices(config, options)
    .map(({ name, port, rejection }) => `${name}:${rejection === undefined ? port : 'rejected'}`)
    .join(' ')
}

test('a node without a file has all parts, and one with a file only those that it asks for', () => {
  assert.equal(
    describePlan({}),
    'console:8080 registry:8081 connect:8083 monitor:8000 gateway:8084 sql:8088',
  )
  assert.equal(
    describePlan({ without: ['console,connect,gateway,sql'] }, 'registry.listener='),
    'monitor:8000',
  )
  assert.equal(describePlan({ without: ['all'] }, 'console.listener=9000'), '')
  assert.equal(
    describePlan({ config: 'file', with: ['monitor'] }, 'console.listener=9000'),
    'console:9000 registry:8081 monitor:8000',
  )
  assert.throws(
    () => describePlan({ without: ['lag'] }),
    /--without takes console, registry, connect, monitor, gateway, sql or all, not lag/,
  )
})

test('OpenID Connect and LDAP count as authentication only for the console', () => {
  const listeners = ['console.listener=0.0.0.0:8080', 'registry.listener=0.0.0.0:8081']
  for (const login of [
    'console.oidc.issuer=https://id.example.com',
    'console.ldap.url=ldaps://ldap.example.com',
  ])
    assert.equal(
      describePlan({ config: 'file' }, ...listeners, login),
      'console:8080 registry:rejected',
    )
})

test('a service leaves loopback only with authentication or by request', () => {
  const wide = (...overrides: string[]): string =>
    describePlan({ config: 'file' }, 'registry.listener=0.0.0.0:8081', ...overrides)
  const tls = [
    'listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name=PLAINTEXT',
  ]
  assert.deepEqual([wide(), wide(...tls)], ['registry:rejected', 'registry:rejected'])
  assert.deepEqual(
    [wide('registry.authentication.method=NONE'), wide(...tls, 'ssl.client.auth=required')],
    ['registry:8081', 'registry:8081'],
  )
})

test('the keys of a service that does not run are reported, unless a setting turns it off', () => {
  const { config } = readConfiguration(undefined, [
    'registry.mode.mutability=false',
    'console.mask.a.topics=a',
    'console.read.only=true',
    'sql.listener=',
    'sql.service.id=a',
    'balance.tolerance=0.2',
  ])
  assert.ok(config !== undefined)
  assert.deepEqual(serviceWarnings(config, planServices(config, { config: 'file' })), [
    'The configuration console.read.only has no effect without console.listener',
    'The configuration balance.tolerance has no effect without balance.enable',
  ])
})

test('a node that the authorizer cannot tell from a client says that its services will fail', () => {
  const warningsWith = (...overrides: string[]): string => {
    const { config } = readConfiguration(undefined, [
      'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found=true',
      'inter.broker.listener.name=PLAINTEXT',
      ...overrides,
    ])
    assert.ok(config !== undefined)
    return serviceWarnings(config, planServices(config, { config: 'file' })).join()
  }
  const tls = 'listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:PLAINTEXT'
  assert.match(warningsWith('balance.enable=true'), /\(registry, balance\).*samsa secure/)
  assert.match(warningsWith(tls), /PLAINTEXT does not authenticate/)
  assert.equal(warningsWith(tls, 'ssl.client.auth=required'), '')
  assert.equal(warningsWith('authorizer.node.principals=User:ANONYMOUS'), '')
  assert.equal(warningsWith('super.users=User:ANONYMOUS'), '')
  assert.equal(warningsWith('registry.listener='), '')
})
