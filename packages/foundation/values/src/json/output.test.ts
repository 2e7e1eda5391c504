import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { JsonOutput, quoteAsJackson } from './output.ts'

test('only the escapes with letters and surrogates differ from those of JSON.stringify', () => {
  for (let code = 0; code < 0x100; code++) {
    const text = `"${String.fromCharCode(code)}`
    const expected = JSON.stringify(text).replace(/(?<=\\u)\w+/, (hex) => hex.toUpperCase())
    assert.equal(quoteAsJackson(text), expected)
  }
  assert.equal(quoteAsJackson('😀'), '"\\uD83D\\uDE00"')
})

test('integers and strings have the bytes of their text, while the buffer grows and shrinks', async () => {
  const output = new JsonOutput(quoteAsJackson)
  const check = (values: readonly (number | string)[]): void => {
    output.clear()
    for (const value of values) {
      if (typeof value === 'string') output.string(value)
      else output.integer(value)
    }
    assert.equal(
      String(output.view()),
      values.map((value) => (typeof value === 'string' ? quoteAsJackson(value) : value)).join(''),
    )
  }
  check([
    -0,
    Number.MAX_SAFE_INTEGER,
    Number.MIN_SAFE_INTEGER,
    9_007_199_199_999_999,
    '\ud800',
    '€'.repeat(400_000),
    'end',
  ])
  check(
    Array.from({ length: 16 }, (_, exponent) => [
      10 ** exponent - 1,
      10 ** exponent,
      -(10 ** exponent) - 1,
    ]).flat(),
  )
  const value = fc.oneof(
    fc.maxSafeInteger(),
    fc.integer(),
    fc.string({ unit: 'binary-ascii' }),
    fc.string({ unit: 'binary', size: 'medium' }),
  )
  await fc.assert(fc.property(fc.array(value), check))
})
