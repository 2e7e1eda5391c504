import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseListenAddress, regExp, someOf, topicName, url, urls } from './formats.ts'
import { boolean, int, list, nonEmpty, number, oneOf, secret, string } from './key.ts'
import type { Key } from './key.ts'
import { readKeys, readProperty, readValue } from './reading.ts'

/** A key, texts with their values, and invalid texts. */
const KINDS: [Key<unknown, never>, Record<string, unknown>, string[]][] = [
  [int(2, { min: 1, max: 3 }, ''), { ' 1 ': 1, '+3': 3 }, ['', '0', '4', '1.5', '0x2']],
  [int(undefined, {}, ''), { '': undefined, '-1': -1 }, ['9007199254740993']],
  [number(1, { min: 0.5, max: 1 }, ''), { '0.5': 0.5, '1': 1 }, ['0.4', '1.1', 'NaN']],
  [number(1, {}, ''), { '-1e3': -1000 }, ['', 'Infinity', '-Infinity']],
  [number(1, { min: 0, max: Infinity }, ''), { Infinity }, ['-1']],
  [boolean(true, ''), { FALSE: false, True: true }, ['', 'yes', '0']],
  [oneOf(undefined, ['Aa', 'B'], ''), { aA: 'Aa', b: 'B', '': undefined }, ['A']],
  [string(undefined, ''), { '': '', ' a ': 'a' }, []],
  [nonEmpty(''), { ' ': undefined }, []],
  [list(['x'], ''), { 'a, b,': ['a', 'b'], '': [] }, []],
  [someOf(['a'], ['a', 'b'], ''), { 'b, a': ['b', 'a'], '': [] }, ['a,c']],
  [topicName('t', ''), { 'a.b': 'a.b' }, ['', '..', 'a b']],
  [regExp(RegExp, ''), { 'a+': /a+/, '': undefined }, ['(']],
  [url('smtp', ''), { 'smtps://a': 'smtps://a' }, ['http://a', 'smtp:25', 'smtp://a:b']],
  [urls(''), { 'http://a, https://b': ['http://a', 'https://b'], '': [] }, ['http://a,b:80']],
]

test('each kind of key reads its values, and rejects the others', () => {
  for (const [key, valid, invalid] of KINDS) {
    assert.equal(readProperty('k', key, undefined), key.initial)
    for (const [text, value] of Object.entries(valid))
      assert.deepEqual(readProperty('k', key, text), value, text)
    for (const text of invalid)
      assert.throws(() => readProperty('k', key, text), { name: 'ConfigError', key: 'k' }, text)
  }
})

test('an error does not show a URL, which can have a password', () => {
  for (const key of [url('http', ''), urls('')])
    assert.throws(() => readProperty<unknown>('k', key, 'htp://a:hush@b'), /value \[hidden\] for/)
})

test('a port without a host is on loopback', () => {
  assert.deepEqual(['65535', '[::1]:0', ':1', '65536', 'https://a:1'].map(parseListenAddress), [
    { host: '127.0.0.1', port: 65_535 },
    { host: '::1', port: 0 },
    { host: '', port: 1 },
    undefined,
    undefined,
  ])
})

test('an error shows no secret, and null is no value', () => {
  assert.throws(() => readValue('k', secret(''), 4711), /value \[hidden\] for/)
  assert.throws(() => readValue('k', nonEmpty(''), null), /value null for/)
})

test('a table with a prefix reads only its own keys', () => {
  const keys = { 'read.only': boolean(true, ''), 'max.ms': int(1, {}, '') }
  const given = { 'read.only': 'false', 'b.read.only': 'false', 'a.max.ms': '0' }
  assert.deepEqual(readKeys(keys, new Map(Object.entries(given)), 'a.'), {
    readOnly: true,
    maxMs: 0,
  })
})
