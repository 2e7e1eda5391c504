import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Schema } from '../../data/schema.ts'
import { Struct } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'
import { toJsonText } from './writer.ts'

const fields = {
  text: Schema.string({ optional: true }),
  'größe "x"': Schema.float64(),
  id: Schema.int64({ defaultValue: 7 }),
  bytes: Schema.bytes(),
}

test('a struct has the same JSON whichever structs were written before it', async () => {
  const schema = Schema.struct(fields)
  const bytes = Buffer.alloc(1)
  const row = fc.tuple(
    fc.constantFrom<Value>(null, '', 'a', 'ü"\n😀', 'long'.repeat(100)),
    fc.constantFrom<Value>(0, -0, 1.5, NaN),
    fc.constantFrom<Value>(null, 1, 1n, 2n ** 60n),
  )
  for (const values of await fc.sample(row, { numRuns: 5000 })) {
    bytes[0]!++
    const all = [...values, bytes]
    const members = schema.fields.map(
      (field) => `${JSON.stringify(field.name)}:${toJsonText(field.schema, all[field.index]!)}`,
    )
    assert.equal(toJsonText(schema, new Struct(schema, all)), `{${members.join()}}`)
  }
  assert.throws(() => toJsonText(schema, new Struct(schema, ['a', 'b', 1, bytes])), /FLOAT64/)
})
