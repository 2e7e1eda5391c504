import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { integerText } from './integer-text.ts'

test('an integer has the text of String', async () => {
  const examples = [-0, 999, 1000, 1_000_001, 9_007_199_254_739_999].map((n): [number] => [n])
  await fc.assert(
    fc.property(fc.maxSafeInteger(), (value) => assert.equal(integerText(value), String(value))),
    { examples },
  )
})
