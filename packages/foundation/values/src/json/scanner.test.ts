import assert from 'node:assert/strict'
import { isUtf8 } from 'node:buffer'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { jsonLabel } from './label.ts'
import { MemberNames } from './member-names.ts'
import { JsonScanner } from './scanner.ts'
import type { JsonDialect } from './scanner.ts'
import { parseJsonNode, printJsonNode, readJsonNode } from './tree.ts'

const INVALID = Symbol('invalid')
const RUNS = { numRuns: 3000 }

function outcome(read: () => unknown): unknown {
  try {
    return read()
  } catch (error) {
    assert.ok(error instanceof SyntaxError)
    return INVALID
  }
}

/** The text is in the middle of other bytes, as a record is in its batch. */
function readAll(text: Buffer, read: (json: JsonScanner) => unknown, rest = ''): unknown {
  const bytes = Buffer.concat([Buffer.from('["'), text, Buffer.from(rest)])
  const json = new JsonScanner(bytes, {}, 2, 2 + text.length)
  return outcome(() => {
    const value = read(json)
    json.finish()
    return value
  })
}

const isValid = (text: Buffer, rest?: string): boolean =>
  readAll(text, (json) => json.skip(), rest) !== INVALID
const reprint = (text: string, dialect?: JsonDialect): string =>
  printJsonNode(parseJsonNode(text, dialect))
const following = fc.constantFrom('', '}', '"}', '1]', 'e', 'l', '.5', ' ')

test('it accepts the texts that JSON.parse accepts, and finds the same values', async () => {
  const edits = fc.constantFrom(
    '',
    '\\u00e',
    '\\uD83d',
    ...'"\\/,:{}[]0.eE+-ug \n\r\t\f\0é'.split(''),
  )
  const values = fc.oneof(fc.jsonValue(), fc.jsonValue({ stringUnit: 'binary' }))
  const texts = fc
    .tuple(values, fc.nat(1), fc.nat(), edits, fc.constantFrom(0, 0, 1, Infinity))
    .map(([value, indent, place, edit, removed]) => {
      const bytes = Buffer.from(JSON.stringify(value, null, indent))
      const at = place % (bytes.length + 1)
      return Buffer.concat([bytes.subarray(0, at), Buffer.from(edit), bytes.subarray(at + removed)])
    })
  const normalize = (text: string): string => JSON.stringify(JSON.parse(text))
  const property = fc.property(texts, following, (text, rest) => {
    const expected = isUtf8(text) ? outcome(() => normalize(String(text))) : INVALID
    assert.equal(isValid(text, rest), expected !== INVALID)
    const printed = readAll(text, (json) => printJsonNode(readJsonNode(json)), rest)
    assert.equal(typeof printed === 'string' ? normalize(printed) : printed, expected)
  })
  await fc.assert(property, RUNS)
})

test('a string must be UTF-8 with valid escapes and without control characters', () => {
  const check = (content: string): void => {
    const text = Buffer.from(`"${content}"`, 'latin1')
    const expected = isUtf8(text) ? outcome(() => JSON.parse(String(text))) : INVALID
    assert.equal(isValid(text), expected !== INVALID)
    if (expected !== INVALID) assert.equal(readAll(text, readJsonNode), expected)
  }
  for (let code = 0; code < 256; code++) {
    const first = String.fromCharCode(code)
    for (const escape of [`\\${first}0000`, `\\u${first}000`, `\\u000${first}`]) check(escape)
    for (const second of '\x1f\x20\x7f\x80\x8f\x90\x9f\xa0\xbf\xc0')
      for (const rest of ['', '\x80', '\xbf\x80', '\x80A'])
        check('x'.repeat(code % 4) + first + second + rest)
  }
})

test('a short number is the double that JSON.parse returns', async () => {
  const read = (text: string, allowsFraction?: boolean): number =>
    JsonScanner.of(text).shortNumber(allowsFraction)
  const texts = ['-12.5', '-0', '1e3', '1E3', '01', '1.', '-', '9007199254740993']
  assert.deepEqual(
    texts.map((text) => read(text)),
    [-12.5, -0, NaN, NaN, NaN, NaN, NaN, NaN],
  )
  assert.deepEqual([read('1.0', false), read('10', false)], [NaN, 10])
  const numbers = fc.stringMatching(/^-?\d{0,12}\.?\d{1,8}$/)
  const property = fc.property(numbers, following, (text, rest) => {
    const value = readAll(Buffer.from(text), (json) => json.shortNumber(), rest)
    if (value !== INVALID) assert.equal(value, JSON.parse(text))
  })
  await fc.assert(property, RUNS)
})

test('a tree keeps digits, the order of names, and half a surrogate pair', () => {
  const text = '{"b":[1.50,-0.0,1E+400,9007199254740993],"2":null,"__proto__":true}'
  assert.equal(reprint(text), text)
  assert.equal(reprint('{"a":1,"a":-0}'), '{"a":0}')
  assert.equal(parseJsonNode('"\ud800😀\\n"'), '\ud800😀\n')
  assert.throws(() => parseJsonNode('"\\\ud800"'), /valid escapes/)
})

test('strings are right at any distance, also after a step back', () => {
  const strings = Array.from({ length: 200 }, (_, index) => String(index).repeat(index))
  const json = JsonScanner.of(JSON.stringify(strings))
  assert.deepEqual(readJsonNode(json), strings)
  json.at = 0
  assert.deepEqual(readJsonNode(json), strings)
})

test('after a reset, nothing is left of the text before', () => {
  const json = JsonScanner.of('"old"')
  json.string()
  json.reset(Buffer.from('"new"'), 0, 5)
  assert.equal(json.string(), 'new')
})

test('comments and leading zeros need their dialect', () => {
  const commented = '/**/[1, // a\n"//" /*/ * */]//'
  assert.equal(reprint(commented, { comments: true }), '[1,"//"]')
  assert.throws(() => reprint(commented), /at byte 0: expected a value/)
  for (const text of ['1 /* a', '1 /*/', '1 / */'])
    assert.throws(() => reprint(text, { comments: true }), /comment/)
  assert.equal(reprint('-007.5', { leadingZeros: true }), '-007.5')
  assert.throws(() => reprint('[007]'), /at byte 2: expected ',' or '\]'/)
})

test('the limits hold for values that are read and for those that are skipped', () => {
  const limits: [JsonDialect, number, (size: number) => string][] = [
    [{}, 500, (size) => '['.repeat(size) + ']'.repeat(size)],
    [{ maxDepth: 3 }, 3, (size) => `${'{"a":'.repeat(size)}1${'}'.repeat(size)}`],
    [{ maxDigits: 20 }, 20, (size) => '1'.repeat(size)],
    [{ maxDigits: 20 }, 20, (size) => `0.${'1'.repeat(size)}`],
    [{ maxDigits: 20 }, 20, (size) => `1e${'1'.repeat(size)}`],
    [{ maxExponentDigits: 4 }, 4, (size) => `1e-${'1'.repeat(size)}`],
  ]
  for (const [dialect, limit, write] of limits)
    for (const read of [readJsonNode, (json: JsonScanner) => json.skip()]) {
      read(JsonScanner.of(write(limit), dialect))
      assert.throws(() => read(JsonScanner.of(write(limit + 1), dialect)), RegExp(`most ${limit} `))
    }
})

test('a label is compared in each byte, and not beyond the end', () => {
  for (const text of ['"a":', '"é":', '"total":', '"customer":']) {
    const accepts = (bytes: Buffer, end?: number): boolean =>
      new JsonScanner(bytes, {}, 0, end).accept(jsonLabel(text))
    assert.ok(accepts(Buffer.from(text)))
    for (let at = 0; at < Buffer.byteLength(text); at++) {
      assert.ok(!accepts(Buffer.from(text).fill('x', at, at + 1)))
      assert.ok(!accepts(Buffer.from(text), at))
    }
  }
})

test('names are looked up once, unless they are too long or too many', () => {
  let lookups = 0
  const names = new MemberNames((name) => {
    lookups++
    return name
  })
  const all = ['', 'x'.repeat(201), ...Array.from({ length: 1001 }, (_, index) => `n${index}`)]
  for (const order of [all, all, all.toReversed(), []])
    for (const indent of [0, 1]) {
      const json = JsonScanner.of(
        JSON.stringify(Object.fromEntries(order.map((name) => [name, 1])), null, indent),
      )
      const found: string[] = []
      for (let name = names.first(json); name !== undefined; name = names.next(json)) {
        found.push(name)
        json.skip()
      }
      json.finish()
      assert.deepEqual(found, order)
    }
  assert.equal(lookups, 1000 + 6 * 3)
})
