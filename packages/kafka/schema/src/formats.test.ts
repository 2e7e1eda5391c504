import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { test } from 'node:test'

import { Prng } from '@samsa/stdx'

import {
  editTags,
  formatSchema,
  inlineTags,
  InvalidSchemaError,
  normalizeSchema,
  parseSchema,
  parseSchemaFiles,
  protoMessages,
} from './index.ts'
import type { SchemaTags, SchemaType } from './index.ts'

const TESTDATA = new URL('../testdata/', import.meta.url)
const read = (name: string): string => readFileSync(new URL(name, TESTDATA), 'utf8')
const proto = (text: string) => parseSchema({ type: 'PROTOBUF', text })
const record = (fields: string, name = 'R'): string =>
  `{"type":"record","name":"${name}","fields":[${fields}]}`
const texts = new Map(
  globSync('*.{avsc,json,proto}', { cwd: TESTDATA }).map((name) => [name, read(name)]),
)
const samples = parseSchemaFiles(texts)

for (const [name, schema] of samples) {
  test(`${name}: the canonical and the normalised text are stable`, () => {
    const normal = normalizeSchema(schema)
    assert.equal(parseSchema(schema).text, schema.text)
    assert.equal(normalizeSchema(parseSchema(normal)).text, normal.text)
  })
}

// The files in confluent/ hold what the schema classes of Confluent's registry 8.3 return for our
// samples.
for (const name of ['account.avsc', 'invoice.json', 'proto3.proto']) {
  test(`${name}: the texts equal those of Confluent's registry`, () => {
    const schema = samples.get(name) ?? assert.fail()
    const descriptor = formatSchema(schema, 'serialized')
    const forms = [
      schema.text,
      normalizeSchema(schema).text,
      ...(schema.type === 'PROTOBUF' ? [descriptor, proto(descriptor).text] : []),
    ]
    assert.equal(`${forms.join('\n---\n')}\n`, read(`confluent/${name}.txt`))
  })
}

test('a descriptor keeps groups, editions and the options of Confluent', () => {
  const tagged =
    'message M { optional bytes a = 1 [(confluent.field_meta) = { tags: ["A", "B"], params: { key: "k", value: "v" } }]; }'
  for (const text of [
    read('edition-2024.proto').replace(/option .*/, ''),
    read('proto2.proto').replace(/option \(audit.*/g, ''),
    tagged,
  ])
    assert.equal(
      normalizeSchema(proto(formatSchema(proto(text), 'serialized'))).text,
      normalizeSchema(proto(text)).text,
    )
})

test('the parts of a custom option are merged in the normal form, and ignore_extensions removes them', () => {
  const schema = proto(read('proto2.proto'))
  assert.match(
    normalizeSchema(schema).text.replace(/\s+/g, ' '),
    /\(depot.audit\) = \{ level: 16, owners: \[ "north", "south" \] \};/,
  )
  assert.doesNotMatch(formatSchema(schema, 'ignore_extensions'), /audit|exten/)
})

test('features decide presence and encoding', () => {
  const [reading] = protoMessages(proto(read('edition-2023.proto')))
  const fields = reading?.fields.map(
    (field) =>
      `${field.cardinality}${field.packed ? ' packed' : ''}${field.delimited ? ' delimited' : ''}`,
  )
  assert.deepEqual(fields, [
    'implicit',
    'optional',
    'required',
    'repeated packed',
    'repeated',
    'optional delimited',
  ])
})

const rejections: [SchemaType, string, RegExp][] = [
  ['AVRO', '{\n  "type" "int"}', /at 2:10: expected ':'/],
  ['AVRO', record('{"name":"a","type":"B"}', 'n.R'), /Undefined schema: n.B/],
  ['AVRO', record('{"name":"a","type":"int","default":2147483648}'), /Invalid default for field a/],
  ['AVRO', record('{"name":"a","type":"int"},{"name":"a","type":"int"}'), /Duplicate field a/],
  ['AVRO', record(`{"name":"a","type":${record('')}}`), /Can't redefine: R/],
  ['AVRO', record('', 'a-b'), /Illegal character in: a-b/],
  ['AVRO', '["int",{"type":"int"}]', /Duplicate in union:int/],
  ['JSON', '{"properties":{"a":{"type":"text"}}}', /#\/properties\/a\/type must be .* not "text"/],
  [
    'AVRO',
    `{"type":"fixed","size":1,"name":"F","namespace":"${'n'.repeat(2047)}"}`,
    /more than 2048 characters/,
  ],
  ['JSON', `{"$id":"${'n'.repeat(2048)}"}`, /more than 2048 characters/],
  ['JSON', '{"minLength":1.5}', /#\/minLength must be an integer/],
  ['JSON', '{"$ref":"https://example.org/a.json"}', /not among the schema's references/],
  ['JSON', '{"items":{"$ref":"#/$defs/a"}}', /points to nothing/],
  ['JSON', '['.repeat(502), /at most 500 levels/],
  ['PROTOBUF', 'message {', /:1:9: expected a word/],
  ['PROTOBUF', 'message M { int32 a = 1; }', /because the syntax is proto2/],
  ['PROTOBUF', 'message M { optional N a = 1; }', /Could not resolve type: N/],
  ['PROTOBUF', 'message M {} enum M {}', /M is already defined/],
  ['PROTOBUF', 'message M {'.repeat(65), /at most 64 levels/],
]

test('an invalid schema is rejected with its reason', () => {
  for (const [type, text, message] of rejections)
    assert.throws(() => parseSchema({ type, text }), { name: 'InvalidSchemaError', message })
  assert.throws(
    () => protoMessages(proto('message M { optional M a = 1; optional M b = 1; }')),
    /has the field 1 twice/,
  )
})

test('a stored Avro schema may break the rules for names and defaults', () => {
  const text = record('{"name":"a-b","type":"int","default":null}')
  assert.equal(parseSchema({ type: 'AVRO', text }, { validate: false }).text, text)
})

test('a damaged schema is rejected, or its canonical text can be parsed again', () => {
  const prng = new Prng(1)
  for (const [name, { type }] of samples) {
    for (let round = 0; round < 60; round += 1) {
      const tokens: string[] = texts.get(name)?.match(/"(?:[^"\\]|\\.)*"\s*|\w+\s*|\S\s*/g) ?? []
      const text = tokens.with(prng.below(tokens.length), prng.pick(tokens) ?? '').join('')
      let canonical: string
      try {
        canonical = parseSchema({ type, text }).text
      } catch (error) {
        assert.ok(error instanceof InvalidSchemaError, `${String(error)}: ${text}`)
        continue
      }
      assert.equal(parseSchema({ type, text: canonical }).text, canonical)
    }
  }
})

test('an Avro file finds a type that it names in an object', () => {
  const files = {
    'a.avsc': record('{"name":"b","type":{"type":"B"}}', 'n.A'),
    'b.avsc': record('', 'n.B'),
  }
  assert.equal(
    parseSchemaFiles(new Map(Object.entries(files))).get('a.avsc')?.references[0]?.name,
    'n.B',
  )
})

test('files find the files that they use', () => {
  const files = {
    'a.avsc': record('{"name":"b","type":"B"}', 'n.A'),
    'b.avsc': record('', 'n.B'),
    'x/a.json': '{"items":{"$ref":"../b.json"}}',
    'b.json': '{}',
    'src/x/a.proto': 'import public "y/b.proto";',
    'src/y/b.proto': 'package y; message B {}',
  }
  const schemas = parseSchemaFiles(new Map(Object.entries(files)))
  assert.deepEqual(
    [...schemas.values()].flatMap(({ references }) => references.map(({ name }) => name)),
    ['n.B', '../b.json', 'y/b.proto'],
  )
  assert.equal(schemas.get('src/x/a.proto')?.name, 'y.B')
  const user = schemas.get('a.avsc') ?? assert.fail()
  assert.equal(formatSchema(user, 'resolved'), user.text.replace('"B"', record('', 'B')))
  const cycle = { ...files, 'b.json': '{"$ref":"x/a.json"}' }
  assert.throws(
    () => parseSchemaFiles(new Map(Object.entries(cycle))),
    /x\/a.json -> b.json -> x\/a.json/,
  )
  assert.throws(
    () => parseSchemaFiles(new Map([['a.avsc', files['a.avsc']]])),
    /a.avsc: Undefined schema: n.B/,
  )
})

for (const [name, path, field] of [
  ['account.avsc', 'bank.Account', 'limit'],
  ['invoice.json', 'object.lines.array.oneof.1.object', 'price'],
  ['proto3.proto', 'Order.Line', 'price'],
] as const) {
  test(`${name}: tags are added, listed and removed by path`, () => {
    const schema = samples.get(name) ?? assert.fail()
    const tags: SchemaTags[] = [
      { schemaEntity: { entityPath: path, entityType: 'sr_record' }, tags: ['SECRET'] },
      {
        schemaEntity: { entityPath: `${path}.${field}`, entityType: 'sr_field' },
        tags: ['PII', 'MONEY'],
      },
    ]
    const tagged = editTags(schema, tags, [])
    assert.deepEqual([inlineTags(schema), inlineTags(tagged)], [[], tags])
    assert.equal(editTags(tagged, [], tags).text, schema.text)
    assert.throws(
      () =>
        editTags(
          schema,
          [{ schemaEntity: { entityPath: 'x', entityType: 'sr_field' }, tags: [] }],
          [],
        ),
      /No matching path 'x'/,
    )
  })
}
