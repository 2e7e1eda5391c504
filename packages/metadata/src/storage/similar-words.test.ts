import assert from 'node:assert/strict'
import { test } from 'node:test'

import { similarWords } from './similar-words.ts'

test('a word is suggested if at most six letters are missing', () => {
  const words = [{ body: 'standalone', text: '--standalone' }]
  assert.equal(similarWords('lone', words), '\n\nDid you mean:\n\t--standalone')
  assert.equal(similarWords('one', words), '')
})
