// What can be translated is compared with Java in ../../test.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { finder, replacer, splitAt, wholeMatch } from './java-regex.ts'

test('what would get another meaning is refused by name', () => {
  const refusals = {
    '\\G': ['\\Ga'],
    '\\X': ['\\X'],
    '\\N': ['\\N{DIGIT ONE}'],
    '\\b{g}': ['\\b{g}'],
    'The flag c': ['(?c)a'],
    'The property {InGreek}': ['\\p{InGreek}'],
    '&& without a right side': ['[a&&]'],
    '&& without a left side': ['[&&a]'],
    'A possessive or atomic part in a lookbehind': ['(?<=a?+)b', '(?<!(?>a))b'],
    'A back reference to a group that a match can skip': [
      '(a)?\\1',
      '(a)|\\1',
      '(?:b|(a))\\1',
      '(?!(a))\\1',
      '\\1(a)',
      '(a*)+\\1',
    ],
    'Nesting deeper than 300': ['('.repeat(301), '['.repeat(302)],
  }
  for (const [what, patterns] of Object.entries(refusals))
    for (const pattern of patterns)
      assert.throws(
        () => wholeMatch(pattern),
        (error) => String(error).startsWith(`SyntaxError: ${what} is not supported`),
        pattern,
      )
  assert.ok(wholeMatch('(a)'.repeat(301)).test('a'.repeat(301)))
})

test('a replacement cannot use a group that Java would keep from an earlier round', () => {
  const pattern = '(x)(?:(?<first>a)|b)+'
  for (const replacement of ['$1$2', '${first}', '$20'])
    assert.throws(() => replacer(pattern, replacement), /is not supported/)
  assert.equal(replacer(pattern, '$1\\$2')('xab'), 'x$2')
})

test('a search keeps its limit and whole characters, and starts anew for each text', () => {
  assert.deepEqual(
    ['aa', 'aa'].map((text) => replacer('a', 'b', 1)(text)),
    ['ba', 'ba'],
  )
  const find = finder('(,)?')
  assert.equal(find(',,', 1).length, 1)
  assert.deepEqual(splitAt('a😀b', find('a😀b')), ['a', '😀', 'b'])
})
