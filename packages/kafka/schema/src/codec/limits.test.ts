import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DecodeLimitError } from '@samsa/values'
import { compileDecoder, compileEncoder, formatDecimal, parseSchema } from '../index.ts'
import type { SchemaType } from '../index.ts'

const isOverLimit = (error: unknown): boolean => DecodeLimitError.in(error) !== undefined
const avroList = (items: unknown): string => JSON.stringify({ type: 'array', items })
const proto = (field: string): string =>
  `syntax = "proto3"; message M { repeated ${field}; message Empty {} }`
const LONG_NAME = 'n'.repeat(8 * 64)

/** The schema, an item, and the elements that the item counts for. */
const lists: Record<string, [SchemaType, string, unknown, number]> = {
  'Avro items without bytes': ['AVRO', avroList('null'), null, 1],
  'long names': [
    'AVRO',
    avroList({ type: 'record', name: 'R', fields: [{ name: LONG_NAME, type: 'null' }] }),
    { [LONG_NAME]: null },
    10,
  ],
  'long decimals': [
    'AVRO',
    avroList({ type: 'bytes', logicalType: 'decimal', precision: 600, scale: 600 }),
    '0',
    10,
  ],
  'packed numbers': ['PROTOBUF', proto('int64 items = 1'), 1n, 1],
  'repeated bytes': ['PROTOBUF', proto('bytes items = 1'), Buffer.alloc(0), 1],
  'empty messages': ['PROTOBUF', proto('Empty items = 1'), {}, 1],
  'JSON, but not the signs in its strings': ['JSON', '{}', '",[{', 1],
}

for (const [name, [type, text, item, weight]] of Object.entries(lists))
  test(`maxElements counts ${name}`, () => {
    const schema = parseSchema({ type, text })
    const { encode, indexes } = compileEncoder(schema)
    const decode = compileDecoder(schema, { maxElements: 20_000 })
    const read = (elements: number): unknown => {
      const items = Array.from({ length: elements / weight }, () => item)
      return decode(encode(type === 'PROTOBUF' ? { items } : items, indexes), 0)
    }
    assert.throws(() => read(20_010), isOverLimit)
    read(19_990)
  })

test('numbers have a limited length', () => {
  assert.throws(() => formatDecimal(Buffer.alloc(65_537), 0), isOverLimit)
  const decode = compileDecoder(parseSchema({ type: 'JSON', text: '{}' }), { bigints: true })
  assert.throws(() => decode(Buffer.alloc(150_001, '1'), 0), isOverLimit)
})
