import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { LineBuffer } from './line-buffer.ts'

test('lines and their positions do not depend on the chunks', async () => {
  await fc.assert(
    fc.property(
      fc.string({ unit: fc.constantFrom('a', 'ü', '😀', '\r', '\n'), size: 'medium' }),
      fc.integer({ min: 1, max: 9 }),
      (text, size) => {
        const bytes = Buffer.from(text)
        const lines = new LineBuffer(0)
        const found: unknown[] = []
        while (lines.end < bytes.length) {
          lines.push(bytes.subarray(lines.end, lines.end + size))
          for (let line = lines.next(); line !== undefined; line = lines.next())
            found.push([line, lines.position])
        }
        const complete = text.matchAll(/(.*)(?:\r\n|\n|\r(?!$))/gy)
        assert.deepEqual(
          found,
          Array.from(complete, ({ 0: whole, 1: line, index }) => [
            line,
            Buffer.byteLength(text.slice(0, index) + whole),
          ]),
        )
      },
    ),
  )
})

test('a line that is not UTF-8 is an error with its position', () => {
  const lines = new LineBuffer(10)
  lines.push(Buffer.from('a\nM\xfcller\r\nb\n', 'latin1'))
  assert.equal(lines.next(), 'a')
  for (const _attempt of [1, 2]) assert.throws(() => lines.next(), /at byte 12 .* position to 20/)
})
