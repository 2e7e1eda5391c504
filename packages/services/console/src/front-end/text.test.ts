// The page's functions on text. The interop suite `console` tests the rest of the page in a
// browser.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import * as fc from 'fast-check'

import { isSetOn } from '../api/config-source.ts'
import { parseConfig } from '../../web/text/connector-config.ts'
import { Entries } from '../../web/text/entries.ts'
import { csvLine, messagesAsJsonLines } from '../../web/text/exports.ts'
import {
  bytes,
  counted,
  duration,
  exactTime,
  numberRanges,
  sumIfKnown,
} from '../../web/text/figures.ts'
import { indented, tokenize } from '../../web/text/json.ts'
import { fieldsOf } from '../../web/text/message-fields.ts'
import { inChunks, parseExport, parseValues } from '../../web/text/record-files.ts'
import { buildDraft } from '../../web/views/messages/formats.ts'
import type { Payload } from '../api/api.ts'

const json = (text: string): Payload => ({
  format: 'json',
  text,
  isJson: true,
  sizeBytes: text.length,
})

test('JSON is indented as by JSON.stringify, and keeps large integers', async () => {
  await fc.assert(
    fc.property(
      fc.jsonValue({ maxDepth: 5 }),
      (value) => indented(JSON.stringify(value)) === JSON.stringify(value, null, 2),
    ),
  )
  assert.equal(indented('[9007199254740993]'), '[\n  9007199254740993\n]')
})

test('the tokens of a text that is cut off lose nothing', () => {
  const whole = '{"a\\"": [1, "x,\\\\"], "b": null}'
  for (let length = 0; length <= whole.length; length++) {
    const start = whole.slice(0, length)
    assert.equal(
      tokenize(start)
        .map(({ text }) => text)
        .join(''),
      start,
    )
  }
})

test('figures have units, and unknown ones are not shown as 0', () => {
  assert.deepEqual([0, 1023, 1536, 2 ** 40, null].map(bytes), [
    '0 B',
    '1023 B',
    '1.5 KiB',
    '1.0 TiB',
    '–',
  ])
  assert.deepEqual([0, 999, 90_000, 604_800_000].map(duration), ['0 s', '999 ms', '1.5 min', '7 d'])
  assert.deepEqual(
    [[1], [1, 2], [1, null]].map((counts) => counted(sumIfKnown(counts), 'record')),
    ['1 record', '3 records', 'an unknown number of records'],
  )
  assert.deepEqual([new Date(2026, 0, 31, 12).getTime(), -1, 9e15].map(exactTime), [
    '2026-01-31 12:00:00.000',
    '–',
    '9000000000000000',
  ])
})

test('consecutive numbers are one range', () => {
  assert.equal(numberRanges([10, 2, 0, 1, 7, 9]), '0–2, 7, 9–10')
})

test('malformed fields are errors that quote the text', () => {
  const form = new Entries(
    new URLSearchParams({ zero: '0', empty: ' ', list: '1, x', pairs: 'a = b=c\n\nd=' }),
  )
  assert.deepEqual(
    [form.number('zero'), form.number('empty'), form.numbers('empty')],
    [0, undefined, undefined],
  )
  assert.deepEqual(form.pairs('pairs'), { a: 'b=c', d: '' })
  assert.throws(() => form.numbers('list'), /"x" in list is not a number/)
  assert.throws(() => form.pairs('list'), /"1, x" must have the form name=value/)
})

test('CSV quotes text and contains no formula', () => {
  assert.equal(csvLine(['a,"b"', '=1+1', -1, null]), `"a,""b""","'=1+1",-1,\r\n`)
})

test('saved JSON keeps large integers and marks shortened messages', () => {
  const message = {
    partition: 0,
    offset: 1,
    timestampMs: 2,
    headers: [],
    key: json('[\n9007199254740993]'),
    value: { ...json('[1,'), isShortened: true },
  }
  assert.deepEqual(messagesAsJsonLines([message]), [
    '{"partition":0,"offset":1,"timestampMs":2,"headers":[],"isShortened":true,"key":[9007199254740993],"value":"[1,"}\n',
  ])
})

test('a masked or shortened payload is never written back', () => {
  const payloads = [
    json('1'),
    null,
    { ...json('1'), isMasked: true },
    { ...json('1'), isShortened: true },
  ]
  assert.deepEqual(payloads.map(buildDraft), [
    { format: 'json', text: '1' },
    null,
    undefined,
    undefined,
  ])
})

test('the fields of a message have paths, and keep their digits', () => {
  const value = json(
    '{"id" : 9007199254740993, "to": {"a\\"b": "x:y", "tags": [{"n": [1]}, []]}, "z": {}}',
  )
  const headers = [{ key: 'trace', value: null }]
  const fields = fieldsOf({
    partition: 0,
    offset: 0,
    timestampMs: 0,
    key: json('7'),
    value,
    headers,
  })
  assert.deepEqual(Object.fromEntries(fields), {
    'value.id': '9007199254740993',
    'value.to.a"b': 'x:y',
    'value.to.tags': '[{"n":[1]},[]]',
    'value.z': '{}',
    'headers.trace': 'null',
  })
})

test('a file keeps the bytes of its lines, and one that is no export is rejected', () => {
  const records = parseValues(Uint8Array.of(0xff, 13, 10, 10, 0x61, 13))
  assert.deepEqual(
    records.map(({ valueBase64 }) => valueBase64),
    ['/w==', 'YQ0='],
  )
  const lines = records.map((record) => `${JSON.stringify(record)}\n`).join('')
  assert.deepEqual(parseExport(Buffer.from(lines)), records)
  assert.throws(() => parseExport(Buffer.from(`${lines}{"key":"a","value":"b"}`)), /Line 3/)
  const many = Array.from({ length: 5001 }, () => ({ keyBase64: null, valueBase64: null }))
  assert.deepEqual(
    Array.from(inChunks(many), ({ length }) => length),
    [5000, 1],
  )
})

test("a connector's configuration keeps its numbers as they are typed, and has no null", () => {
  const config = `{ "id": 202201180000000014, "version" : 1.10, "on": true, "text": "{\\"a\\": 1,",
    "schema": { "default": [9223372036854775807, null] } }`
  const expected = {
    id: '202201180000000014',
    version: '1.10',
    on: 'true',
    text: '{"a": 1,',
    schema: '{"default":[9223372036854775807,null]}',
  }
  assert.deepEqual(parseConfig(config), expected)
  assert.deepEqual(parseConfig(`{"name":"a","config":${config}}`), { name: 'a', ...expected })
  assert.deepEqual(parseConfig('{ }'), {})
  assert.throws(() => parseConfig('{"password":null}'), /password is null/)
  for (const text of ['[]', '5', '{"a":']) assert.throws(() => parseConfig(text))
})

test('a default of all brokers can be removed from the cluster, and not from a broker', () => {
  const shared = { source: 'DYNAMIC_DEFAULT_BROKER_CONFIG' }
  assert.ok(isSetOn({ type: 'BROKER', name: '' }, shared))
  assert.ok(!isSetOn({ type: 'BROKER', name: '1' }, shared))
  assert.ok(isSetOn({ type: 'BROKER', name: '1' }, { source: 'DYNAMIC_BROKER_CONFIG' }))
})
