import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Decimal, javaDouble } from '@samsa/values/decimal'
import type { Field } from '../types/sql-type.ts'
import { readType } from '../types/type-pattern.ts'
import type { Row } from '../types/value.ts'
import { checkFormat, resolveFormat, withWrapping } from './features.ts'
import type { FormatProperties } from './features.ts'
import type { RecordPart } from './format.ts'
import { rowSerde, writesNull } from './row-serde.ts'

const CONTEXT = { topic: 't', isKey: false, headers: [] }

function define(name: string, part: RecordPart, list: string, properties: FormatProperties = {}) {
  const columns = (readType(`STRUCT<${list}>`) as { fields: readonly Field[] }).fields
  const format = withWrapping(resolveFormat(name, properties, part), columns.length, part)
  checkFormat(format, columns, part)
  return { format, serde: rowSerde(format, columns, { part }) }
}

const hex = (text: string): Buffer => Buffer.from(text, 'hex')

const RECORDS: readonly (readonly [string, RecordPart, string, Row, string | Buffer])[] = [
  ['KAFKA', 'key', 'K INTEGER', [-2], hex('fffffffe')],
  ['KAFKA', 'key', 'K BIGINT', [3], hex('0000000000000003')],
  ['KAFKA', 'key', 'K BIGINT', [2n ** 62n], hex('4000000000000000')],
  ['KAFKA', 'value', 'V DOUBLE', [1], hex('3ff0000000000000')],
  ['KAFKA', 'key', 'K STRING', ['a\udcff'], hex('61ff')],
  ['KAFKA', 'key', 'K STRING', ['abc'.repeat(30)], 'abc'.repeat(30)],
  ['json', 'key', 'K STRING', ['a'], '"a"'],
  ['JSON', 'key', 'A STRING, B INTEGER', ['a', null], '{"A":"a","B":null}'],
  ['JSON', 'value', 'V ARRAY<DOUBLE>', [[1, 1e7, -Infinity]], '{"V":[1.0,1.0E7,"-Infinity"]}'],
  [
    'JSON',
    'value',
    'A BIGINT, B BIGINT, C BIGINT',
    [0, 2 ** 32 - 1, -10],
    '{"A":0,"B":4294967295,"C":-10}',
  ],
  [
    'DELIMITED',
    'value',
    'A STRING, B STRING, C BOOLEAN',
    ['x,"y"\n', null, true],
    '"x,""y""\n",,true',
  ],
  ['DELIMITED', 'value', 'A DECIMAL(4, 2), B DATE', [new Decimal(-50n, 2), -1], '"-0.50",-1'],
  ['DELIMITED', 'value', 'A STRING', [null], ''],
  ['PROTOBUF_NOSR', 'value', 'A INTEGER, B ARRAY<STRING>', [1, ['x']], hex('0801120178')],
]

test('rows have the bytes of their format', () => {
  for (const [name, part, list, row, bytes] of RECORDS) {
    const { serde } = define(name, part, list)
    assert.deepEqual(serde.serialize(row, CONTEXT), Buffer.from(bytes), `${name} ${list}`)
    assert.deepEqual(serde.deserialize(Buffer.from(bytes), CONTEXT), row, `${name} ${list}`)
    const direct = serde.serializeInto?.(row, { take: (length) => Buffer.alloc(length) }, CONTEXT)
    if (direct === undefined) continue
    assert.deepEqual(direct, Buffer.from(bytes))
    const padded = Buffer.concat([hex('00'), direct, hex('ff')])
    assert.deepEqual(serde.deserializeRange?.(padded, 1, padded.length - 1, CONTEXT), row)
  }
})

test('a DOUBLE in JSON has the spelling of CAST', () => {
  const { serde } = define('JSON', 'key', 'K DOUBLE')
  const amounts = Array.from({ length: 2000 }, (_, index) => (index * 499_999) / 100)
  for (const value of [...amounts, 0.01, 0.1, 0.1 + 0.2, 1.005, 9_999_999.99, -0, -1.5, 5e-324])
    assert.equal(serde.serialize([value], CONTEXT).toString(), javaDouble(value))
})

test('a record that does not fit its columns is rejected', () => {
  for (const [name, list, text, message] of [
    ['KAFKA', 'A INTEGER', 'abc', /needs 4 bytes/],
    ['JSON', 'A INTEGER', 'null', /expected a record/],
    ['JSON', 'A INTEGER', '\0\0\0\0\x01{}', /starts with a schema id/],
    ['DELIMITED', 'A INTEGER, B INTEGER', '1,2,3', /3 fields for 2 columns/],
    ['DELIMITED', 'A INTEGER, B BOOLEAN', '1,yes', /\$\.B: expected true or false/],
    ['DELIMITED', 'A STRING', 'a\nb', /more than one line/],
    ['DELIMITED', 'A STRING', '"a', /quote is not closed/],
  ] as const)
    assert.throws(
      () => define(name, 'value', list).serde.deserialize(Buffer.from(text), CONTEXT),
      message,
    )
})

test('Protobuf only keeps NULL with a nullable representation', () => {
  const written = (nullableRepresentation?: string): Row => {
    const { serde } = define('PROTOBUF_NOSR', 'value', 'A INTEGER, B STRING', {
      nullableRepresentation,
    })
    return serde.deserialize(serde.serialize([0, null], CONTEXT), CONTEXT)
  }
  assert.deepEqual(written(), [0, ''])
  assert.deepEqual(written('optional'), [0, null])
  assert.deepEqual(written('WRAPPER'), [0, null])
  const { serde } = define('PROTOBUF_NOSR', 'value', 'A ARRAY<INTEGER>')
  assert.throws(() => serde.serialize([[1, null]], CONTEXT), /\$\.A\[1\]/)
})

test('a single NULL that is not wrapped is no key at all', () => {
  assert.equal(writesNull(define('JSON', 'key', 'K STRING').format, [null]), true)
  assert.equal(writesNull(define('JSON', 'value', 'V STRING').format, [null]), false)
  assert.equal(writesNull(define('DELIMITED', 'key', 'K STRING').format, [null]), false)
})

test('a format rejects the columns and properties that it cannot have', () => {
  for (const [name, part, list, message, properties] of [
    ['JSONN', 'value', 'A INTEGER', /no format JSONN. Did you mean JSON\?/],
    ['JSON', 'value', 'A INTEGER', /VALUE_DELIMITER does not apply/, { delimiter: ';' }],
    ['DELIMITED', 'key', 'A INTEGER', /';;' cannot be a delimiter/, { delimiter: ';;' }],
    ['NONE', 'key', 'A INTEGER', /holds no columns/],
    ['KAFKA', 'key', 'A INTEGER, B INTEGER', /holds one column/],
    ['KAFKA', 'key', 'A BOOLEAN', /cannot hold the BOOLEAN of A/],
    ['DELIMITED', 'value', 'A ARRAY<INTEGER>', /cannot hold/],
    ['JSON', 'key', 'A ARRAY<MAP<STRING, INTEGER>>', /has a map/],
    ['JSON', 'value', 'A MAP<INTEGER, INTEGER>', /cannot hold/],
    ['PROTOBUF_NOSR', 'value', 'A ARRAY<ARRAY<INTEGER>>', /cannot hold/],
    ['AVRO', 'value', 'A STRUCT<`1st` INTEGER>', /does not allow the name `1st`/],
    ['AVRO', 'value', 'A INTEGER', /needs a schema registry/],
  ] as const)
    assert.throws(() => define(name, part, list, properties), message)
  const kafka = resolveFormat('KAFKA', {}, 'value')
  assert.throws(() => withWrapping(kafka, 1, 'value', { explicit: true }), /does not allow/)
  assert.throws(() => withWrapping(kafka, 2, 'value', { explicit: false }), /one column/)
})
