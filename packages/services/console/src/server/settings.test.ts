import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ServiceSettings } from '@samsa/service-kit'
import { readSettings } from './settings.ts'

test('incomplete or unencrypted logins and incomplete serdes stop the start', () => {
  const ldap = {
    'ldap.url': 'ldaps://example.com',
    'ldap.base.dn': 'o=shop',
    'ldap.user.filter': '(ou=kafka)',
  }
  const oauth = {
    'oidc.issuer': 'https://example.com',
    'oidc.authorization.url': 'https://example.com/auth',
  }
  const cases: [Record<string, string>, RegExp][] = [
    [{ ...ldap, 'ldap.url': 'ldap://example.com' }, /needs ldaps/],
    [{ ...ldap, 'ldap.user.filter': '' }, /ldap.user.filter/],
    [{ ...ldap, 'ldap.bind.dn': 'cn=console' }, /ldap.bind.password/],
    [{ ...ldap, 'authentication.method': 'NONE' }, /contradicts/],
    [oauth, /oidc.token.url/],
    [{ ...oauth, 'oidc.token.url': 'http://example.com/token' }, /oidc.token.url needs https/],
    [{ 'serde.a.topics': 'a', 'serde.a.proto.dir': '.' }, /serde.a.value.message/],
    [
      { 'serde.a.topics': 'a', 'serde.a.module': 'a.js', 'serde.b.module': 'b.js' },
      /serde.b.topics/,
    ],
    [{ 'serde.a.topics': 'a', 'serde.a.proto.dir': '.', 'serde.a.module': 'a.js' }, /contradicts/],
    [{ ...ldap, roles: 'a,b', 'role.a.groups': 'a' }, /role.b.groups/],
    [{ ...ldap, 'role.a.read.only': 'true' }, /Unknown configuration role.a.read.only/],
  ]
  for (const [settings, reason] of cases)
    assert.throws(() => readSettings(new ServiceSettings(Object.entries(settings))), reason)
})
