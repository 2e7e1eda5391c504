import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { Resources } from '@samsa/resources'
import { messageOf } from '@samsa/stdx'
import { readResourceFile } from './resource-file.ts'

function read(text: string): Resources {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-yaml-'))
  writeFileSync(join(folder.path, 'f'), text)
  try {
    return readResourceFile(join(folder.path, 'f'), { PASSWORD: 'sesame' })
  } catch (error) {
    throw new Error(messageOf(error).replaceAll(`${folder.path}/`, ''), { cause: error })
  }
}

test('values stay as they are written, and own keys replace merged ones', () => {
  const { topics, users } = read(`owner: o
x-base: &base { a: 9223372036854775807, b: 1 }
topics:
  t: { configs: { b: 0.50, <<: *base, c: [x, y], d: null, e: 'null', f: [] } }
users: { ann: { password: { env: PASSWORD } } }`)
  assert.deepEqual(topics?.[0]?.configs, {
    a: '9223372036854775807',
    b: '0.50',
    c: 'x,y',
    d: null,
    e: 'null',
    f: '',
  })
  assert.equal(users?.[0]?.password, 'sesame')
})

test('each mistake is reported with its line, and without its value', () => {
  const text = `owner: o
topics:
  a: { partition: 1 }
  b: { partitions: many }
  c: { configs: { retention.ms: } }
schemas: { s: missing.avsc }
users:
  ann: { password: sesame }
  bob: { password: { env: UNSET } }
acls:
  - { principal: ann, role: king, topic: a }
  - { principal: ann, allow: read }
quotas: [{ user: ann }]`
  const expected = [
    'f:3: unknown key partition; a can have partitions, replicationFactor, configs',
    'f:4: partitions must be a whole number above 0',
    'f:5: retention.ms has no value',
    'f:6: Cannot read missing.avsc: ENOENT: no such file or directory',
    'f:8: password must be { env: NAME } or { file: PATH }',
    'f:9: the variable UNSET is not set',
    "f:11: Unknown role 'king': use one of viewer, reader, writer, owner, connector, monitor, admin, node",
    'f:12: an ACL needs one of topic, group, transactionalId, delegationToken, user, cluster',
    'f:13: a quota needs one of producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate, connection_creation_rate',
  ]
  assert.throws(() => read(text), { message: expected.join('\n') })
})

test('a file that is empty, ambiguous or endless is rejected', () => {
  assert.throws(() => read(''), /f:1: the file needs an owner/)
  assert.throws(() => read('owner: o\ntopic:\n  a:'), /f:2: unknown key topic/)
  assert.throws(() => read('owner: o\ntopics:\n  a:\n  a:'), /f:4: a is already at f:3/)
  assert.throws(() => read('owner: o\n---\nowner: p'), /f:2: the file must have only one document/)
  assert.throws(() => read('owner: o\ntopics: &t { <<: *t }'), /merges itself/)
  assert.throws(() => read('owner: o\ntopics: *none'), /f:2: the anchor none is not defined/)
})

test('the host of an ACL is one that clients can have', () => {
  const withHost = (host: string) =>
    read(`owner: o\nacls:\n  - { principal: bob, deny: read, topic: t, host: '${host}' }`).acls?.[0]
      ?.host
  assert.equal(withHost('fd00::1'), 'fd00:0:0:0:0:0:0:1')
  for (const host of ['localhost', '10.0.0.0/33']) assert.throws(() => withHost(host), /IP address/)
})

test('a list that was left blank is an error, and removes no ACL or user', () => {
  const text = `owner: o
users:
  ann: { mechanisms: }
  bob: { mechanisms: [] }
acls:
  - { principal: ann, allow: read, deny: , topic: a }
  - { principal: ann, deny: read, topic: , group: a }`
  const expected = [
    'f:3: mechanisms has no value',
    'f:4: a user needs a mechanism',
    'f:6: deny has no value',
    'f:7: topic has no value',
  ]
  assert.throws(() => read(text), { message: expected.join('\n') })
  assert.deepEqual(read('owner: o\nacls:\nquotas:').acls, [])
})
