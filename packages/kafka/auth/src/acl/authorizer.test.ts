import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AclCode, operationCodes, resourceCodes } from './acl.ts'
import type { Acl, Operation } from './acl.ts'
import { Authorizer, ruleText } from './authorizer.ts'
import { Requester } from './requester.ts'
import { ALWAYS_RESERVED, servicePrincipal } from './services.ts'

const ann = new Requester('User:ann', 'fd00::1', ['sales'])
const settings = { superUsers: new Set(['User:admin']), allowsIfNoAcl: false }

/** An ACL of a topic; `pay…` is a prefix. */
function acl(
  permission: 'ALLOW' | 'DENY',
  operation: Operation,
  name: string,
  other: Partial<Acl> = {},
): Acl {
  return {
    resourceType: resourceCodes.Topic,
    resourceName: name.replace('…', ''),
    patternType: name.endsWith('…') ? AclCode.PREFIXED : AclCode.LITERAL,
    principal: 'User:ann',
    host: '*',
    operation: operationCodes[operation],
    permissionType: AclCode[permission],
    ...other,
  }
}

function allows(operation: Operation, name: string, ...acls: Acl[]): boolean {
  return new Authorizer(settings, acls).decide(ann, operation, 'Topic', name).isAllowed
}

test('a pattern matches by name, prefix or wildcard', () => {
  const patterns = ['pay', 'pa', 'pa…', 'pay…', 'pays…', '*', '*…']
  assert.deepEqual(
    patterns.filter((name) => allows('Read', 'pay', acl('ALLOW', 'Read', name))),
    ['pay', 'pa…', 'pay…', '*'],
  )
})

test('a DENY entry wins over a more specific ALLOW entry, but not over super.users', () => {
  const authorizer = new Authorizer(settings, [
    acl('ALLOW', 'Read', 'pay'),
    acl('DENY', 'Read', 'p…', { principal: 'User:*' }),
  ])
  const decision = authorizer.decide(ann, 'Read', 'Topic', 'pay')
  assert.deepEqual(
    [decision.isAllowed, ruleText(decision)],
    [false, 'DENY User:* Read on Topic:PREFIXED:p from *'],
  )
  assert.ok(authorizer.decide(new Requester('User:admin', '::1'), 'Read', 'Topic', 'pay').isAllowed)
})

test('only ALLOW entries imply Describe', () => {
  assert.ok(allows('Describe', 't', acl('ALLOW', 'Read', 't'), acl('DENY', 'Read', 't')))
  assert.ok(allows('DescribeConfigs', 't', acl('ALLOW', 'AlterConfigs', 't')))
  assert.ok(!allows('Describe', 't', acl('ALLOW', 'Create', 't')))
})

test('an IPv6 host is allowed in its long form or as a range', () => {
  const hosts = ['fd00::1', 'fd00:0:0:0:0:0:0:1', 'fd00::/16', '0.0.0.0/0']
  assert.deepEqual(
    hosts.map((host) => allows('Read', 't', acl('ALLOW', 'Read', 't', { host }))),
    [false, true, true, false],
  )
})

test('a host is denied in any form of its address', () => {
  const denied = (address: string, ...hosts: string[]): boolean[] =>
    hosts.map((host) => {
      const acls = [acl('ALLOW', 'Read', 't'), acl('DENY', 'Read', 't', { host })]
      const authorizer = new Authorizer(settings, acls)
      const requester = new Requester('User:ann', address)
      const { isAllowed } = authorizer.decide(requester, 'Read', 'Topic', 't')
      assert.equal(authorizer.allowsAny(requester, 'Read', 'Topic'), isAllowed)
      return !isAllowed
    })
  assert.deepEqual(denied('fd00::1', 'fd00::1', 'FD00:0::0001', 'fd00::1%eth0'), [true, true, true])
  assert.deepEqual(denied('10.0.0.1', '::ffff:10.0.0.1', '010.0.0.1'), [true, true])
  assert.deepEqual(denied('fd00::1', 'fd00::', 'fd00::2', 'localhost'), [false, false, false])
})

test('a group can be allowed but not denied', () => {
  const group = { principal: 'Group:sales' }
  assert.ok(allows('Read', 't', acl('ALLOW', 'Read', 't', group), acl('DENY', 'Read', 't', group)))
  assert.ok(!allows('Read', 't', acl('ALLOW', 'Read', 't', group), acl('DENY', 'Read', 't')))
})

test('allow.everyone.if.no.acl.found applies while a resource has no ACL for any principal', () => {
  const authorizer = new Authorizer({ ...settings, allowsIfNoAcl: true })
  const isOpen = (): boolean => authorizer.decide(ann, 'Read', 'Topic', 'pay').isAllowed
  authorizer.set('id', acl('ALLOW', 'Write', 'p…', { principal: 'User:bob' }))
  assert.ok(!isOpen())
  authorizer.set('id', undefined)
  assert.ok(isOpen())
})

test('an operation is allowed on some topic unless DENY entries cover each ALLOW entry', () => {
  const any = (allowed: string, denied: string): boolean =>
    new Authorizer(settings, [
      acl('ALLOW', 'Write', allowed),
      acl('DENY', 'Write', denied),
    ]).allowsAny(ann, 'Write', 'Topic')
  assert.deepEqual([any('pay', 'pay'), any('pay…', 'p…'), any('pay', '*')], [false, false, false])
  assert.deepEqual([any('pay…', 'pay'), any('p…', 'pay…'), any('*', 'h…')], [true, true, true])
})

function withReserved(acls: Acl[] = [], allowsIfNoAcl = false): Authorizer {
  return Object.assign(new Authorizer({ ...settings, allowsIfNoAcl }, acls), {
    reserved: ALWAYS_RESERVED,
  })
}

test('only an ALLOW entry with its name opens a reserved resource, and any DENY entry closes it', () => {
  const reads = (name: string, ...acls: Acl[]): boolean =>
    withReserved(acls).decide(ann, 'Read', 'Topic', name).isAllowed
  const patterns = ['*', '_…', '_samsa-…', '_samsa-monitor…', '_samsa-monitor']
  const opening = (name: string): string[] =>
    patterns.filter((pattern) => reads(name, acl('ALLOW', 'Read', pattern)))
  assert.deepEqual(opening('_samsa-monitor'), ['_samsa-monitor…', '_samsa-monitor'])
  assert.deepEqual(opening('_samsa-monitor2'), ['*', '_…', '_samsa-…', '_samsa-monitor…'])
  assert.ok(
    !reads('_samsa-monitor', acl('ALLOW', 'Read', '_samsa-monitor'), acl('DENY', 'Read', '*')),
  )
  assert.ok(!withReserved([], true).decide(ann, 'Read', 'Topic', '_samsa-monitor').isAllowed)
  assert.ok(withReserved([], true).decide(ann, 'Read', 'Group', '_samsa-monitor').isAllowed)
})

test('a service has its own state and its built-in permissions, whatever all users may do', () => {
  const everyone = { principal: 'User:*' }
  const authorizer = withReserved([
    acl('ALLOW', 'Write', '*', everyone),
    acl('DENY', 'Read', 'pay', everyone),
  ])
  authorizer.topicsByQueue = new Map([
    ['later.delayed', 'later'],
    ['_console-audit.delayed', '_console-audit'],
  ])
  const services = ['connect', 'registry', 'console', 'monitor', 'delays', 'gateway', 'balance']
  const who = (operation: Operation, topic: string): string[] =>
    services.filter(
      (name) =>
        authorizer.decide(new Requester(servicePrincipal(name), '::1'), operation, 'Topic', topic)
          .isAllowed,
    )
  assert.deepEqual(who('Read', 'pay'), ['monitor'])
  assert.deepEqual(who('Write', 'pay'), [])
  assert.deepEqual(who('Write', 'later'), ['delays'])
  assert.deepEqual(who('Delete', 'later'), [])
  assert.deepEqual(who('Delete', 'later.delayed'), ['delays'])
  assert.deepEqual(who('Read', '_samsa-connect-configs'), ['connect'])
  assert.deepEqual(who('Describe', '_samsa-connect-configs'), [
    'connect',
    'console',
    'monitor',
    'gateway',
    'balance',
  ])
  assert.deepEqual(who('Write', '_console-audit'), ['console'])
})

test('a link hands delays over and removes ended queries, but writes no state of a service', () => {
  const may = (service: string, ...request: [Operation, 'Topic' | 'Group', string]): boolean =>
    withReserved().decide(new Requester(servicePrincipal(service), '::1'), ...request).isAllowed
  const readers = ['link', 'delays', 'monitor', 'sql'].filter((service) =>
    may(service, 'Read', 'Group', '_samsa-delays-handover'),
  )
  assert.deepEqual(readers, ['link', 'delays'])
  assert.ok(may('link', 'Delete', 'Topic', '_samsa-sql-default_query_Q_1-a-changelog'))
  assert.ok(!may('link', 'Delete', 'Topic', 'orders'))
  for (const { type, name } of ALWAYS_RESERVED)
    assert.ok(type !== 'Topic' || !may('link', 'Write', type, name), name)
})

test('an impersonated super user does not reach reserved resources', () => {
  const impersonated = new Requester('User:admin', '::1', [], { principal: 'User:admin' })
  const writes = (requester: Requester, topic: string): boolean =>
    withReserved().decide(requester, 'Write', 'Topic', topic).isAllowed
  assert.deepEqual(
    [writes(impersonated, 'pay'), writes(impersonated, '_console-audit')],
    [true, false],
  )
  assert.ok(writes(new Requester('User:admin', '::1'), '_console-audit'))
})

test('the prefix in a connector’s grant opens no reserved resource', () => {
  const authorizer = Object.assign(new Authorizer(settings), { reserved: ALWAYS_RESERVED })
  const grants = [
    { type: 'TransactionalId', name: 'connect-cluster-', isPrefix: true, operations: ['Write'] },
  ] as const
  const connector = new Requester('User:ops', '127.0.0.1', [], { principal: 'User:ops', grants })
  const mayWrite = (id: string): boolean =>
    authorizer.decide(connector, 'Write', 'TransactionalId', id).isAllowed
  assert.deepEqual(['connect-cluster-0', 'connect-cluster-_samsa-connect'].map(mayWrite), [
    true,
    false,
  ])
})

test('a reserved family is opened only by an ACL or a grant within its prefix', () => {
  const topic = '_samsa-sql-a_query_Q_1-dlt'
  const patterns = ['*', '_samsa-…', '_samsa-sql-…', '_samsa-sql-a_query_Q…', topic]
  const reads = (pattern: string, name = topic): boolean =>
    withReserved([acl('ALLOW', 'Read', pattern)]).decide(ann, 'Read', 'Topic', name).isAllowed
  assert.deepEqual(
    patterns.filter((pattern) => reads(pattern)),
    patterns.slice(2),
  )
  assert.ok(!reads('_samsa-sql-…', '_samsa-sql-default_commands'))
  const queryReads = (name: string): boolean => {
    const grants = [{ type: 'Topic', name, isPrefix: true, operations: ['Read'] }] as const
    const query = new Requester('User:ann', '::1', [], { principal: 'User:ann', grants })
    return withReserved().decide(query, 'Read', 'Topic', topic).isAllowed
  }
  assert.deepEqual(['_samsa-sql-a_query_Q_1-', '_samsa-'].map(queryReads), [true, false])
})

test('a stored reservation keeps the rights of its users, and gives them none', () => {
  const workers = new Set(['User:worker', 'User:other'])
  const authorizer = new Authorizer({ ...settings, workers }, [acl('ALLOW', 'Read', '*')])
  const users = ['User:ann', 'User:bob', 'User:worker']
  authorizer.reserved = [...ALWAYS_RESERVED, { type: 'Topic', name: 'state', users }]
  const readers = (topic: string): string[] =>
    [...users, 'User:other', servicePrincipal('monitor')].filter(
      (principal) =>
        authorizer.decide(new Requester(principal, '127.0.0.1'), 'Read', 'Topic', topic).isAllowed,
    )
  assert.deepEqual(readers('state'), ['User:ann', 'User:worker'])
  assert.deepEqual(readers('pay'), ['User:ann', ...workers, servicePrincipal('monitor')])
  assert.deepEqual(readers('_samsa-connect-configs'), [])
  const grants = [{ type: 'Topic', name: 'state', operations: ['Read'] }] as const
  const connector = new Requester('User:ann', '127.0.0.1', [], { principal: 'User:ann', grants })
  assert.ok(!authorizer.decide(connector, 'Read', 'Topic', 'state').isAllowed)
})
