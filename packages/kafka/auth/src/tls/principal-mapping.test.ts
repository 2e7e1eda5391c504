import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parsePrincipalMapping } from './principal-mapping.ts'

const CASES: readonly (readonly [rules: string, subject: string, user: string | undefined])[] = [
  ['DEFAULT', 'CN=Ann,OU=shop', 'CN=Ann,OU=shop'],
  ['', 'CN=Ann', undefined],
  ['RULE:CN=(.*),OU=(.*)/$1@$2/U', 'CN=Ann,OU=shop', 'ANN@SHOP'],
  ['RULE:CN=(.*),OU=bank/$1/, RULE:CN=(.*),OU=shop/$1/L , DEFAULT', 'CN=Ann,OU=shop', 'ann'],
  ['RULE:CN=Ann|CN=Bob/admin/,,DEFAULT,', 'CN=Anne', 'CN=Anne'],
  ['RULE:CN=Ann/admin/', 'CN=Ann,OU=shop', undefined],
  [String.raw`RULE:(?i)cn\=(?<name>\w+)\/.*/\$\/` + '${name}/', 'CN=Ann/shop', '$/Ann'],
  ['RULE:CN=(.*)/$0 $12 $2/', 'CN=Ann', 'CN=Ann Ann2 $2'],
  [String.raw`RULE:^(?i:cn)=\s*+([\p{Alpha}&&[^x]]+),\QO=a.b\E$/$1/`, 'CN=Ann,O=a.b', 'Ann'],
  ['RULE:(?i)CN=kafka/admin/', 'CN=\u212aafka', undefined],
  [String.raw`RULE:CN=(\p{Alpha}+)/$1/`, 'CN=Änn', undefined],
]

test('the first rule that matches the whole subject gives the user', () => {
  for (const [rules, subject, user] of CASES)
    assert.equal(parsePrincipalMapping(rules)(subject), user, rules)
})

test('a rule that is incomplete, or would mean something else than in Java, is rejected', () => {
  for (const rules of [
    'default',
    'RULE:CN=(.*)/$1',
    'RULE:a/b/X',
    'RULE:(/b/',
    String.raw`RULE:\Ga/b/`,
    'RULE:(?:CN=(a)|,)+/$1/',
  ]) {
    assert.throws(
      () => parsePrincipalMapping(rules),
      /Invalid rule in ssl.principal.mapping.rules/,
      rules,
    )
  }
})
