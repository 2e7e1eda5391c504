import assert from 'node:assert/strict'
import { test } from 'node:test'

import { incompatibilities, parseSchema } from './index.ts'
import type { ResolvedReference, Schema } from './index.ts'

const avro = (schema: unknown): Schema =>
  parseSchema({ type: 'AVRO', text: JSON.stringify(schema) })
const json = (schema: unknown, ...references: ResolvedReference[]): Schema =>
  parseSchema({ type: 'JSON', text: JSON.stringify(schema), references })
const proto = (text: string, ...references: ResolvedReference[]): Schema =>
  parseSchema({ type: 'PROTOBUF', text, references })
const record = (...fields: object[]): object => ({ type: 'record', name: 'R', fields })

function problems(previous: Schema, next: Schema, lenient = false): string {
  return incompatibilities(next, previous, 'BACKWARD', { lenient })
    .map(({ type, path }) => `${type} ${path}`)
    .join(', ')
}

/** The reverse change is compatible unless the row names its problems. */
function changes<T>(
  format: string,
  parse: (source: T) => Schema,
  rows: [previous: T, next: T, backward: string, reverse?: string][],
): void {
  for (const [previous, next, backward, reverse = ''] of rows) {
    test(`${format}: ${JSON.stringify(previous)} becomes ${JSON.stringify(next)}`, () => {
      assert.deepEqual(
        [problems(parse(previous), parse(next)), problems(parse(next), parse(previous))],
        [backward, reverse],
      )
    })
  }
}

const letters = { type: 'enum', name: 'E', symbols: ['A', 'B'] }
const hash = { type: 'fixed', name: 'a.Hash', size: 4 }
const x = { name: 'x', type: 'int' }
const next = { name: 'next', type: ['null', 'R'] }

changes('Avro', avro, [
  ['long', 'int', 'TYPE_MISMATCH /'],
  ['string', 'bytes', ''],
  [{ type: 'array', items: 'double' }, { type: 'array', items: 'float' }, 'TYPE_MISMATCH /items'],
  [{ type: 'map', values: 'float' }, { type: 'map', values: 'long' }, 'TYPE_MISMATCH /values'],
  [['null', 'int'], 'int', 'TYPE_MISMATCH /0'],
  [['null', 'int', 'string'], ['int', 'null'], 'MISSING_UNION_BRANCH /2'],
  [letters, { ...letters, symbols: ['A'] }, 'MISSING_ENUM_SYMBOLS /symbols'],
  [letters, { ...letters, symbols: ['A'], default: 'A' }, ''],
  [hash, { ...hash, name: 'b.Hash' }, ''],
  [hash, { ...hash, name: 'a.Sum', aliases: ['Hash'] }, '', 'NAME_MISMATCH /name'],
  [hash, { ...hash, size: 8 }, 'FIXED_SIZE_MISMATCH /size', 'FIXED_SIZE_MISMATCH /size'],
  [record(next), record(next, x), 'READER_FIELD_MISSING_DEFAULT_VALUE /fields/1'],
  [record(), record({ ...next, default: null }), ''],
  [
    record(x),
    record({ ...x, name: 'y', aliases: ['x'] }),
    '',
    'READER_FIELD_MISSING_DEFAULT_VALUE /fields/0',
  ],
  [
    record(x, { ...x, name: 'y', default: 0 }),
    record({ ...x, aliases: ['y'] }),
    'AMBIGUOUS_FIELD_ALIAS /fields/0',
  ],
])

const [string, integer, number, object, array] = [
  'string',
  'integer',
  'number',
  'object',
  'array',
].map((type) => ({ type }))
const closed = { ...object, additionalProperties: false }
const withA = { properties: { a: string } }
const modern = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const sealed = { ...modern, unevaluatedProperties: false }
const REMOVED_A = 'PROPERTY_REMOVED_FROM_CLOSED_CONTENT_MODEL #/properties/a'

changes('JSON Schema', json, [
  [true, string, 'TYPE_CHANGED #/'],
  [number, integer, 'TYPE_NARROWED #/'],
  [
    string,
    { ...string, maxLength: 3, pattern: 'a' },
    'MAX_LENGTH_ADDED #/maxLength, PATTERN_ADDED #/pattern',
  ],
  [
    { minimum: 1, maximum: 9 },
    { minimum: 2, maximum: 8 },
    'MAXIMUM_DECREASED #/maximum, MINIMUM_INCREASED #/minimum',
  ],
  [{ multipleOf: 0.1 }, { multipleOf: 0.3 }, 'MULTIPLE_OF_EXPANDED #/multipleOf'],
  [{ enum: [1, 2] }, { enum: [1] }, 'ENUM_ARRAY_NARROWED #/enum'],
  [{ not: integer }, { not: number }, 'NOT_TYPE_EXTENDED #/not'],
  [{ type: ['string', 'null'] }, string, 'TYPE_CHANGED #/'],
  [{ oneOf: [string, number] }, { oneOf: [number] }, 'SUM_TYPE_NARROWED #/'],
  [{ anyOf: [string, number] }, { oneOf: [string, number] }, 'COMBINED_TYPE_CHANGED #/'],
  [{ allOf: [string] }, { allOf: [string, { const: 'a' }] }, 'PRODUCT_TYPE_EXTENDED #/'],
  [{ anyOf: [integer, number] }, { anyOf: [number, integer] }, ''],
  [
    { ...string, enum: ['a', 'b'] },
    { ...string, enum: ['a'] },
    'COMBINED_TYPE_SUBSCHEMAS_CHANGED #/',
  ],
  [object, withA, 'OPTIONAL_PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL #/properties/a'],
  [object, closed, 'ADDITIONAL_PROPERTIES_REMOVED #/additionalProperties'],
  [withA, { ...withA, required: ['a'] }, 'REQUIRED_ATTRIBUTE_ADDED #/required/a'],
  [withA, { properties: { a: { ...string, default: '' } }, required: ['a'] }, ''],
  [
    closed,
    { ...closed, ...withA, required: ['a'] },
    'REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL #/properties/a',
    REMOVED_A,
  ],
  [{ ...sealed, ...withA }, sealed, REMOVED_A],
  [{ ...closed, ...withA }, { ...closed, patternProperties: { '^a': string } }, ''],
  [{ ...closed, ...withA }, { ...closed, patternProperties: { '^(?!a)': string } }, REMOVED_A],
  [
    { ...closed, ...withA },
    { ...closed, patternProperties: { [`^a|b{1000}${'c'.repeat(500)}`]: string } },
    REMOVED_A,
  ],
  [
    { dependencies: { a: ['b'] } },
    { ...modern, dependentRequired: { a: ['b', 'c'] } },
    'DEPENDENCY_ARRAY_EXTENDED #/dependencies/a',
  ],
  [
    array,
    { items: string, uniqueItems: true },
    'SCHEMA_ADDED #/items, UNIQUE_ITEMS_ADDED #/uniqueItems',
  ],
  [{ items: string }, { items: string, additionalItems: false }, ''],
  [
    { items: [string] },
    { ...modern, prefixItems: [string, string] },
    'ITEM_ADDED_TO_OPEN_CONTENT_MODEL #/items/1',
  ],
  [
    number,
    { ...modern, $ref: '#whole', $defs: { a: { $anchor: 'whole', ...integer } } },
    'TYPE_NARROWED #/',
  ],
])

const both = (problem: string): [string, string] => [problem, problem]
const ENTRY =
  'repeated AEntry a = 1; message AEntry { option map_entry = true; string key = 1; int64 value = 2; }'

changes(
  'proto3',
  (body: string) =>
    proto(`syntax = "proto3"; message M { ${body} } message N {} enum E { Z = 0; }`),
  [
    ['int32 a = 1; string b = 2; M c = 3;', 'E renamed = 1; repeated bytes b = 2;', ''],
    ['int32 a = 1;', 'sint32 a = 1;', ...both('FIELD_SCALAR_KIND_CHANGED #/M/1')],
    ['bytes a = 1;', 'N a = 1;', ...both('FIELD_KIND_CHANGED #/M/1')],
    ['M a = 1;', 'N a = 1;', ...both('FIELD_NAMED_TYPE_CHANGED #/M/1')],
    [
      'optional int32 a = 1;',
      'repeated int32 a = 1;',
      ...both('FIELD_NUMERIC_LABEL_CHANGED #/M/1'),
    ],
    ['map<string, int32> a = 1;', ENTRY, ''],
    ['map<bool, int32> a = 1;', ENTRY, ...both('FIELD_SCALAR_KIND_CHANGED #/M/1')],
    ['message Inner {}', '', 'MESSAGE_REMOVED #/M/Inner'],
    ['N a = 1; N b = 2;', 'oneof o { N a = 1; N b = 2; }', 'MULTIPLE_FIELDS_MOVED_TO_ONEOF #/M/o'],
    [
      'oneof o { N a = 1; } N b = 2;',
      'oneof o { N a = 1; N b = 2; }',
      'FIELD_MOVED_TO_EXISTING_ONEOF #/M/o',
    ],
    ['oneof o { N a = 1; N b = 2; }', 'N a = 1;', 'ONEOF_FIELD_REMOVED #/M/o/2'],
    ['oneof o { N a = 1; N b = 2; }', '', ''],
  ],
)

const edition = (feature: string): string =>
  `edition = "2023"; message M { M a = 1 [features.${feature}]; }`

changes('Protobuf', proto, [
  ['package a;', 'package b;', ...both('PACKAGE_CHANGED #/')],
  [
    'message M {}',
    edition('field_presence = LEGACY_REQUIRED'),
    'REQUIRED_FIELD_ADDED #/M/1',
    'REQUIRED_FIELD_REMOVED #/M/1',
  ],
  [
    'message M { optional M a = 1; }',
    edition('message_encoding = DELIMITED'),
    ...both('FIELD_KIND_CHANGED #/M/1'),
  ],
])

test('a change in a reference breaks the schema that uses it', () => {
  const order = (type: string): Schema =>
    proto('import "p.proto"; message M { optional P p = 1; }', {
      name: 'p.proto',
      schema: proto(`message P { optional ${type} a = 2; }`),
    })
  assert.equal(
    problems(order('int32'), order('float')),
    'FIELD_SCALAR_KIND_CHANGED #/P/2, FIELD_NAMED_TYPE_CHANGED #/M/1',
  )
  const list = (a: unknown): Schema =>
    json(
      { $id: 'https://example.org/v1/list', items: { $ref: './p.json#/$defs/a' } },
      { name: 'p.json', schema: json({ definitions: { a } }) },
    )
  assert.equal(problems(list(number), list(integer)), 'TYPE_NARROWED #/items')
})

test('a result that relied on a failed recursive comparison is not reused', () => {
  const [a, b] = [{ $ref: '#/definitions/a' }, { $ref: '#/definitions/b' }]
  const version = (first: unknown, value: unknown): Schema =>
    json({
      properties: { first, second: b },
      definitions: { a: { properties: { b, value } }, b: { items: a } },
    })
  assert.equal(
    problems(version(a, number), version({ anyOf: [a, object] }, integer)),
    'TYPE_NARROWED #/properties/second/items/properties/value',
  )
})

test('the lenient policy allows optional properties to come and go', () => {
  assert.equal(problems(json(object), json({ ...closed, ...withA }), true), '')
  assert.equal(problems(json({ ...closed, ...withA }), json(closed), true), '')
  assert.match(
    problems(json(object), json({ ...withA, required: ['a'] }), true),
    /^REQUIRED_PROPERTY_ADDED/,
  )
})

test('the messages name the new and the old schema in each direction', () => {
  const [backward] = incompatibilities(avro(record(x)), avro(record()), 'BACKWARD')
  assert.equal(
    backward?.description,
    'R.x: the field has no default in the new schema, and old records do not have it',
  )
  const [forward] = incompatibilities(json(number), json(integer), 'FORWARD')
  assert.equal(
    forward?.message,
    `{errorType:"TYPE_NARROWED", description:"A type at path '#/' is different between the old schema and the new schema'}`,
  )
  assert.equal(problems(avro('string'), json(string)), 'SCHEMA_TYPE_CHANGED /')
})

test('the work and the result of a comparison are bounded', () => {
  const fields = Array.from({ length: 720 }, (_, index) => ({ ...x, name: `x${index}` }))
  assert.equal(incompatibilities(avro(record(...fields)), avro(record()), 'BACKWARD').length, 100)
  const members = Object.fromEntries(fields.map(({ name }) => [name, true]))
  assert.throws(
    () => problems(json({ properties: members }), json({ patternProperties: members })),
    /too complex to compare/,
  )
})

test("the branches of a writer's union and the aliases of a field count as steps", () => {
  const names = Array.from({ length: 720 }, (_, index) => `n${index}`)
  const variants = (...fields: object[]) =>
    avro(names.map((namespace) => ({ ...record(...fields), namespace })))
  const fixed = { type: 'fixed', name: 'F', size: 1 }
  const wide = avro(
    record({ name: 'f', type: names.map((namespace) => ({ ...fixed, namespace })) }),
  )
  assert.throws(
    () => problems(wide, variants({ name: 'f', type: fixed }, x)),
    /too complex to compare/,
  )
  assert.throws(
    () => problems(variants(x), avro(record({ ...x, aliases: names }))),
    /too complex to compare/,
  )
})
