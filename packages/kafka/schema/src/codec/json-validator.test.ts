import assert from 'node:assert/strict'
import { test } from 'node:test'
import { compileEncoder, compileKeyOrder, jsonValidator, parseSchema } from '../index.ts'
import type { Schema } from '../index.ts'

const json = (schema: object, references: Record<string, Schema> = {}): Schema =>
  parseSchema({
    type: 'JSON',
    text: JSON.stringify(schema),
    references: Object.entries(references).map(([name, target]) => ({ name, schema: target })),
  })

test('each copy of a repeated $id validates by its own content, and so do its references', () => {
  const node = (type: string) => ({
    $id: '/fragment/node/1.0.0',
    definitions: { label: { $id: '#label', type } },
    properties: {
      label: { $ref: '#/definitions/label' },
      next: { $ref: '/fragment/node/1.0.0' },
    },
  })
  const schema = json(
    { properties: { a: node('string'), b: node('number'), c: { $ref: 'other.json' } } },
    { 'other.json': json({ items: node('boolean') }) },
  )
  const { encode } = compileEncoder(schema)
  encode({ a: { next: { label: 'x' } }, b: { next: { label: 1 } }, c: [{ label: true }] })
  assert.throws(() => encode({ a: { label: 1 } }), /\$\.a\.label: must be string/)
  assert.throws(() => encode({ b: { next: { label: 'x' } } }), /next\.label: must be number/)
  assert.throws(() => encode({ c: [{ label: 1 }] }), /label: must be boolean/)
})

test('a format is asserted only if the schema declares a draft that allows it', () => {
  const write = ($schema: string | undefined, format: string, value: string) =>
    compileEncoder(json({ $schema, format })).encode(value)
  const draft7 = 'http://json-schema.org/draft-07/schema#'
  for (const draft of [undefined, 'https://json-schema.org/draft/2019-09/schema'])
    write(draft, 'date-time', '2030-05-01T12:00:00')
  assert.throws(() => write(draft7, 'date-time', '2030-05-01T12:00:00'), /must match format/)
  write(draft7, 'duration', 'PT0.5S')
  write(draft7, 'uri', 'https://example.org/?a[]=1')
  assert.throws(() => write(draft7, 'uri', 'no uri'), /must match format/)
})

test("a schema without a draft may have prefixItems and Python's patterns", () => {
  const prefixItems = [{ pattern: String.raw`\A(?P<digit>\d)\\A\Z` }]
  const { encode } = compileEncoder(json({ prefixItems, items: { type: 'number' } }))
  encode([String.raw`1\A`, 2])
  assert.throws(() => encode([String.raw`11\A`]), /must match pattern/)
})

test("the properties of a key are in the schema's order, and the others sorted", () => {
  const place = { properties: { b: {}, a: {} } }
  const order = compileKeyOrder(json({ properties: { place, a: {}, b: {} } }))
  assert.equal(
    JSON.stringify(order({ z: 1, y: undefined, x: 1, b: 1, a: 1, place: [{ a: 1, b: 1 }] })),
    '{"place":[{"b":1,"a":1}],"a":1,"b":1,"x":1,"z":1}',
  )
})

test('the classes of a pattern match all scripts only in a schema of pydantic', () => {
  const accepts = (root: object, pattern: string, name: string): boolean => {
    const properties = { name: { title: 'Name', type: 'string', pattern } }
    const schema = json({ ...root, properties })
    return schema.type === 'JSON' && jsonValidator(schema, false)({ name }) === undefined
  }
  const model = { title: 'Person' }
  assert.ok(accepts(model, String.raw`^\w+ [\d-]+\W$`, 'Žofie ٣-4!'))
  assert.ok(!accepts(model, String.raw`^\W$`, 'Ž'))
  assert.ok(accepts(model, String.raw`^\w\_$`, 'a_'))
  assert.ok(!accepts({}, String.raw`^\w$`, 'Ž'))
  const declared = { ...model, $schema: 'https://json-schema.org/draft/2020-12/schema' }
  assert.ok(!accepts(declared, String.raw`^\w$`, 'Ž'))
})
