import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compileDecoder, compileEncoder, parseSchema } from '../index.ts'

const properties = {
  a: {},
  ab: { type: 'string' },
  7: { type: 'number' },
  'long name': {},
  list: { items: { anyOf: [{ $ref: '#' }, {}] } },
  count: { type: 'integer' },
}
const schema = parseSchema({ type: 'JSON', text: JSON.stringify({ properties }) })

test('a record that fails, or is written by a getter of another, leaves nothing in the next payload', () => {
  const { encode } = compileEncoder(schema)
  // All encoders share one writer.
  assert.throws(
    () => compileEncoder(schema).encode({ a: 'first', ab: 1 }, Buffer.from('id')),
    /must be string/,
  )
  const outer = {
    a: 1,
    get ab() {
      return encode({ a: 2 }).toString()
    },
  }
  assert.equal(encode(outer).toString(), JSON.stringify({ a: 1, ab: '{"a":2}' }))
})

test('a record of any size gets its room', () => {
  for (const count of [10, 300, 5000]) {
    const list = Array.from({ length: count }, (_, index) => ({ ab: 'é'.repeat(index % 150) }))
    const value = { list, a: '😀'.repeat(9 * count) }
    const bytes = compileEncoder(schema).encode(value, Buffer.from('id'))
    assert.equal(bytes.toString(), `id${JSON.stringify(value)}`)
  }
})

test('values are written and read as by JSON.stringify and JSON.parse, and validated', () => {
  const inherits = Object.create({ a: 1 })
  const converts = Object.assign([1], { toJSON: () => [2] })
  const values = [
    { a: 1, other: 2 },
    { a: new Date(0) },
    { a: undefined },
    { a: 1e21 },
    { a: 'x'.repeat(20_000) },
    inherits,
    { list: converts },
  ]
  for (const value of values) {
    const text = JSON.stringify(value)
    assert.equal(
      compileEncoder(schema, { validate: false }).encode(value, Buffer.from('id')).toString(),
      `id${text}`,
    )
    assert.deepEqual(
      compileDecoder(schema, { validate: false })(Buffer.from(`id${text}`), 2),
      JSON.parse(text),
    )
  }
  assert.throws(() => compileEncoder(schema).encode({ a: NaN }), /\$\.a: expected a finite number/)
  assert.throws(() => compileEncoder(schema).encode({ a: new Date(NaN) }), /\$\.a: .*invalid Date/)
  assert.throws(() => compileEncoder(schema).encode({ count: 0.5 }), /\$\.count: must be integer/)
  assert.throws(
    () => compileDecoder(schema)(Buffer.from('{"count":0.5}'), 0),
    /\$\.count: must be integer/,
  )
  const numbers = parseSchema({ type: 'JSON', text: '{"type":"number"}' })
  assert.throws(() => compileDecoder(numbers)(Buffer.from('9'.repeat(400)), 0), /must be number/)
  assert.throws(() => compileDecoder(schema)(Buffer.from('{}1'), 0), /not JSON/)
  assert.throws(
    () => compileDecoder(schema, { strict: true })(Buffer.from('{"a":"é"}', 'latin1'), 0),
    /UTF-8/,
  )
})

test('two versions with the same text differ if their references do', () => {
  const using = (part: object) =>
    parseSchema({
      type: 'JSON',
      text: '{"properties":{"part":{"$ref":"part.json"}}}',
      references: [
        { name: 'part.json', schema: parseSchema({ type: 'JSON', text: JSON.stringify(part) }) },
      ],
    })
  const [old, next] = [using({}), using({ properties: { unit: { default: 'EUR' } } })]
  const decode = compileDecoder(old, { reader: next })
  assert.deepEqual(decode(Buffer.from('{"part":{}}'), 0), { part: { unit: 'EUR' } })
  const { encode } = compileEncoder(next, { target: old })
  assert.equal(encode({ part: {} }).toString(), '{"part":{"unit":"EUR"}}')
})
