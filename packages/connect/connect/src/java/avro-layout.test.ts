import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSchema } from '@samsa/schema'
import { avroNames } from '@samsa/schema/types'
import { avroReader } from '../converters/registry/from-avro.ts'
import { Schema } from '../data/schema.ts'
import { incomingLayout, outgoingLayout } from './avro-layout.ts'

const PLAIN = { nullIndex: -1, parts: [] }

/** That of the one field of a record, whose value is `byteCount` zeros. */
function fieldLayout(type: unknown, byteCount = 1) {
  const text = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'f', type }] })
  const { schema } = avroReader(parseSchema({ type: 'AVRO', text }))(Buffer.alloc(byteCount), 0)
  return schema === null ? undefined : incomingLayout(schema)?.parts[0]
}

test('a layout has the place of null, and the parts of a value', () => {
  const schema = Schema.struct({
    first: Schema.string({ optional: true }),
    last: Schema.string({ optional: true, defaultValue: 'a' }),
    entries: Schema.map(Schema.int8(), Schema.timestamp({ optional: true })),
  })
  assert.deepEqual(outgoingLayout(schema)?.parts, [
    { ...PLAIN, nullIndex: 0 },
    { ...PLAIN, nullIndex: 1 },
    { ...PLAIN, parts: [PLAIN, { ...PLAIN, nullIndex: 0 }] },
  ])
  assert.deepEqual(fieldLayout(['long', 'null'], 2), { ...PLAIN, nullIndex: 1 })
  const symbols = ['A', 'B']
  assert.deepEqual(fieldLayout({ type: 'enum', name: 'E', symbols }), { ...PLAIN, symbols })
})

test('types whose bytes a Connect schema does not determine have no layout', () => {
  const fixed = { type: 'fixed', name: 'F', size: 1 }
  for (const type of [fixed, ['null'], ['null', 'int', 'string'], ['null', fixed]])
    assert.equal(fieldLayout(type), undefined)
  const branch = Schema.struct({ a: Schema.int32() }, { optional: true })
  const union = Schema.struct({ branch }, { name: avroNames.union, optional: true })
  for (const schema of [Schema.bytes(), Schema.struct({ union })])
    assert.equal(outgoingLayout(schema), undefined)
})
