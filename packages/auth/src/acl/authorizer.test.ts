import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AclCode, operationCodes, resourceCodes } from './acl.ts'
import type { Acl, Operation } from './acl.ts'
import { Authorizer, ruleText } from './authorizer.ts'
import { Requester } from './requester.ts'

const ann = new Requester('User:ann', 'fd00::1', ['sales'])
const settings = { superUsers: new Set(['User:admin']), allowsIfNoAcl: false }

/** An ACL of a topic; `pay…` is a prefix. */
function acl(permission: 'ALLOW' | 'DENY', operation: Operation, name: string, other: Partial<Acl> = {}): Acl {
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
  const authorizer = new Authorizer(settings, [acl('ALLOW', 'Read', 'pay'), acl('DENY', 'Read', 'p…', { principal: 'User:*' })])
  const decision = authorizer.decide(ann, 'Read', 'Topic', 'pay')
  assert.deepEqual([decision.isAllowed, ruleText(decision)], [false, 'DENY User:* Read on Topic:PREFIXED:p from *'])
  assert.ok(authorizer.decide(new Requester('User:admin', '::1'), 'Read', 'Topic', 'pay').isAllowed)
})

test('only ALLOW entries imply Describe', () => {
  assert.ok(allows('Describe', 't', acl('ALLOW', 'Read', 't'), acl('DENY', 'Read', 't')))
  assert.ok(allows('DescribeConfigs', 't', acl('ALLOW', 'AlterConfigs', 't')))
  assert.ok(!allows('Describe', 't', acl('ALLOW', 'Create', 't')))
})

test('an IPv6 host matches in its long form or as a range', () => {
  const hosts = ['fd00::1', 'fd00:0:0:0:0:0:0:1', 'fd00::/16', '0.0.0.0/0']
  assert.deepEqual(
    hosts.map((host) => allows('Read', 't', acl('ALLOW', 'Read', 't', { host }))),
    [false, true, true, false],
  )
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
    new Authorizer(settings, [acl('ALLOW', 'Write', allowed), acl('DENY', 'Write', denied)]).allowsAny(ann, 'Write', 'Topic')
  assert.deepEqual([any('pay', 'pay'), any('pay…', 'p…'), any('pay', '*')], [false, false, false])
  assert.deepEqual([any('pay…', 'pay'), any('p…', 'pay…'), any('*', 'h…')], [true, true, true])
})
