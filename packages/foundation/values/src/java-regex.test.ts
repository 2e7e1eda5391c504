import assert from 'node:assert/strict'
import { test } from 'node:test'
import { wholeMatch } from './java-regex.ts'

test('a closing bracket or brace that closes nothing stands for itself', () => {
  assert.ok(wholeMatch('\\[dbo]\\.[a-z]+]').test('[dbo].orders]'))
  assert.ok(wholeMatch('\\{a{2}}').test('{aa}'))
  // In Java these brackets belong to a class.
  for (const pattern of ['[a[b]]', '[]a]', '[^]a]'])
    assert.throws(() => wholeMatch(pattern), SyntaxError)
})
