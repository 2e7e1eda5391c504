import assert from 'node:assert/strict'
import { isUtf8 } from 'node:buffer'
import { test } from 'node:test'
import fc from 'fast-check'
import { damagedObjects, numbers, objects } from '../../test/json-samples.ts'
import { fieldReader } from './cells.ts'
import { JsonFields, shortNumber } from './json-fields.ts'
import { parseJson } from './json.ts'

const NAMES = ['n', 'N', 'é', '', '__proto__', 'constructor']

test('what is accepted has the fields that JSON.parse finds, whatever bytes follow it', () => {
  const fields = new JsonFields(NAMES)
  let accepted = 0
  const following = fc.constantFrom('', '}', '"}', '1}', ' ')
  const property = fc.property(fc.oneof(objects, damagedObjects), following, (value, rest) => {
    const bytes = Buffer.concat([Buffer.from('{'), value, Buffer.from(rest)])
    if (!fields.find(bytes, 1, 1 + value.length)) return
    accepted++
    assert.ok(isUtf8(value))
    const expected = parseJson(value.toString()) as Record<string, unknown>
    for (const [index, name] of NAMES.entries()) {
      const start = fields.starts[index]!
      const text = start < 0 ? undefined : bytes.toString('utf8', start, fields.ends[index])
      assert.deepEqual(text && parseJson(text), fieldReader(name)(expected))
      if (text !== undefined) assert.equal(fields.escapes[index] === 1, text.includes('\\'))
    }
  })
  fc.assert(property, { numRuns: 3000 })
  assert.ok(accepted > 600, `only ${accepted} were accepted`)
})

test('a record that differs in one byte from the one before is checked again', () => {
  const fields = new JsonFields(['id', 'total', 'totaL'])
  const usual = Buffer.from(`{"id":1, "total" : 2,"":3,"${'long'.repeat(20)}":4}`)
  const outcome = (finder: JsonFields, bytes: Buffer): unknown =>
    finder.find(bytes, 0, bytes.length) && [...finder.starts]
  for (let at = 0; at < usual.length; at++)
    for (const byte of Buffer.from('L ",:{\n')) {
      assert.deepEqual(outcome(fields, usual), [6, 19, -1])
      for (const other of [Buffer.from(usual).fill(byte, at, at + 1), usual.subarray(0, at)])
        assert.deepEqual(
          outcome(fields, other),
          outcome(new JsonFields(['id', 'total', 'totaL']), other),
        )
    }
})

test('a string is accepted exactly if it is UTF-8 without a control character', () => {
  const fields = new JsonFields([])
  const seconds = [0x1f, 0x20, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0]
  for (let first = 0; first < 256; first++)
    for (const second of seconds)
      for (const rest of [[], [0x80], [0xbf, 0x80], [0x80, 0x41]]) {
        const text = Buffer.of(first, second, ...rest)
        const bytes = Buffer.from(
          `{"a":"${'x'.repeat(first % 4)}${text.toString('latin1')}"}`,
          'latin1',
        )
        const isPlain = text.every((byte) => byte >= 0x20 && byte !== 0x22 && byte !== 0x5c)
        assert.equal(fields.find(bytes, 0, bytes.length), isPlain && isUtf8(text))
      }
})

test('deep nesting is declined, and half a surrogate pair is not the replacement character', () => {
  const fields = new JsonFields(['\ud800'])
  const find = (text: string): boolean => fields.find(Buffer.from(text), 0, Buffer.byteLength(text))
  assert.equal(find(`{"a":${'['.repeat(50_000)}${']'.repeat(50_000)}}`), false)
  assert.deepEqual([find('{"\ufffd":1}'), fields.starts[0]], [true, -1])
})

test('a short number is the double that JSON.parse returns', () => {
  const read = (text: string): number => shortNumber(Buffer.from(text), 0, text.length)
  assert.deepEqual(['-12.5', '-0', '1e3', 'true', '"1"'].map(read), [-12.5, -0, NaN, NaN, NaN])
  const isSame = (text: string): boolean =>
    Number.isNaN(read(text)) || Object.is(read(text), JSON.parse(text))
  fc.assert(fc.property(numbers, isSame), { numRuns: 3000 })
})
