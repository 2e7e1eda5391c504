// The engine of data contracts, with executors of the test's own and a real registry.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import {
  avro,
  jsonSchema,
  parseRuleSettings,
  protobuf,
  RuleError,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerde,
  schemaSerializer,
  TypedKafka,
} from '../src/index.ts'
import type {
  Rule,
  RuleExecutor,
  SchemaDefinition,
  SchemaInfo,
  SerializerOptions,
} from '../src/index.ts'
import { matchesWildcards } from '../src/rules/field-walk.ts'

const broker = await startKafka({ registry: true })
after(() => broker.close())
const registry = new SchemaRegistryClient({ url: broker.registryUrl })

const executors: Record<string, RuleExecutor> = {
  /** Appends its expression and its direction to strings. */
  MARK: {
    compile: ({ rule, mode }) => ({
      field: (value, { type }) =>
        type.name === 'STRING' ? `${String(value)} ${rule.expr}${mode[0]}` : value,
    }),
  },
  NOT: { compile: ({ rule }) => ({ field: (value) => value !== rule.expr }) },
  /** Renames the member that its expression names first. */
  RENAME: {
    compile: ({ rule, mode }) => ({
      message(json) {
        const names = rule.expr?.split(' ') ?? []
        const [from = '', to = ''] = mode === 'UPGRADE' ? names : names.toReversed()
        const { [from]: moved, ...others } = json as Record<string, unknown>
        return { ...others, [to]: moved }
      },
    }),
  },
  REVERSE: { compile: () => ({ message: (payload) => Buffer.from(payload as Buffer).reverse() }) },
  ENCRYPT: {
    compile: () => ({ field: (value) => Buffer.from(String(value)).reverse().toString() }),
  },
}
const OPTIONS = { rules: { executors } }

const record = (...fields: object[]) => avro({ type: 'record', name: 'a.R', fields })
const NOTE = record({ name: 'text', type: 'string' })
const contextOf = (topic: string) => ({ topic, isKey: false, headers: [] })
const mark = (name: string, more: Partial<Rule> = {}): Rule => ({
  name,
  type: 'MARK',
  expr: name,
  ...more,
})
const not = (expr: string, more: Partial<Rule> = {}): Rule => ({
  name: 'check',
  kind: 'CONDITION',
  mode: 'WRITE',
  type: 'NOT',
  expr,
  ...more,
})

async function register(
  topic: string,
  { type, schema }: SchemaDefinition,
  contract: Partial<SchemaInfo> = {},
) {
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  await registry.setCompatibility('NONE', `${topic}-value`)
  await registry.register(`${topic}-value`, { schemaType: type, schema: text, ...contract })
}

async function write(
  topic: string,
  schema: SchemaDefinition,
  value: unknown,
  options?: SerializerOptions,
) {
  return await schemaSerializer(registry, schema, { ...OPTIONS, ...options })(
    value,
    contextOf(topic),
  )
}

async function read(
  topic: string,
  bytes: Buffer | null,
  schema?: SchemaDefinition,
  options?: SerializerOptions,
) {
  return await schemaDeserializer(registry, schema, { ...OPTIONS, ...options }).read(
    bytes,
    contextOf(topic),
  )
}

test('a schema with rules is written in their order and read in the reverse, each in its mode', async () => {
  const domainRules = [
    mark('a'),
    mark('b', { mode: 'WRITE' }),
    mark('c', { mode: 'READ' }),
    mark('d', { disabled: true }),
    mark('e'),
  ]
  await register('order', NOTE)
  await register('order', NOTE, {
    ruleSet: { domainRules, encodingRules: [{ name: 'r', type: 'REVERSE' }] },
  })
  const serialize = schemaSerializer(registry, NOTE, OPTIONS)
  const first = await serialize(Object.freeze({ text: '' }), contextOf('order'))
  assert.deepEqual(serialize({ text: '' }, contextOf('order')), first)
  assert.equal(first?.toString('latin1', 5), 'We Wb Wa \x12')
  assert.deepEqual(await read('order', first), { text: ' aW bW eW eR cR aR' })
  const rules = {
    executors,
    ...parseRuleSettings({
      'rule.executors._MARK_.disabled': 'true',
      'rule.executors.d.disabled': 'false',
    }),
  }
  assert.deepEqual(await read('order', first, NOTE, { rules }), { text: ' aW bW eW dR' })
  assert.throws(() => parseRuleSettings({ 'rule.executors.d.class': 'x' }), /Unknown setting/)
})

test('a rule without an executor is an error, whatever its onFailure says', async () => {
  await register('unknown', NOTE, {
    ruleSet: { domainRules: [{ name: 'odd', type: 'WASM', onFailure: 'NONE' }] },
  })
  await assert.rejects(write('unknown', NOTE, { text: '' }), /odd has the type WASM/)
  const bytes = await write('unknown', NOTE, { text: '' }, { ignoreRules: true })
  await assert.rejects(read('unknown', bytes), /odd has the type WASM/)
})

const PII = { 'confluent:tags': ['PII'] }
const TEXT = { type: 'string' }
const TAGGED = {
  avro: record(
    { name: 'plain', type: 'string' },
    { name: 'list', type: { type: 'array', items: 'string' }, ...PII },
    {
      name: 'inner',
      type: [
        'null',
        { type: 'record', name: 'Inner', fields: [{ name: 'ssn', type: ['null', 'string'] }] },
      ],
    },
  ),
  protobuf: protobuf(
    `syntax = "proto3"; package a; import "confluent/meta.proto";
    message Inner { optional string ssn = 1; }
    message R { string plain = 1; repeated string list = 2 [(confluent.field_meta).tags = "PII"]; Inner inner = 3; }`,
    { message: 'R' },
  ),
  json: jsonSchema({
    properties: {
      plain: TEXT,
      list: { type: 'array', items: TEXT, ...PII },
      inner: { oneOf: [{ type: 'null' }, { $ref: '#/definitions/inner' }] },
    },
    definitions: { inner: { type: 'object', properties: { ssn: TEXT } } },
  }),
}

for (const [format, schema] of Object.entries(TAGGED))
  test(`${format}: a field rule sees the fields with its tags, and each of their items`, async () => {
    const tags = ['PII']
    const domainRules = [
      not('bad', { tags }),
      mark('x', { mode: 'WRITE', tags }),
      mark('shadowed', { mode: 'WRITE', tags }),
    ]
    await register(format, schema, {
      ruleSet: { domainRules },
      metadata: { tags: { '**.ssn': tags } },
    })
    const value = { plain: 'bad', list: ['a', 'b'], inner: { ssn: 'c' } }
    const given = structuredClone(value)
    const bytes = await write(format, schema, given, { useLatestVersion: true })
    assert.deepEqual(given, value)
    assert.deepEqual(await read(format, bytes), {
      plain: 'bad',
      list: ['a xW', 'b xW'],
      inner: { ssn: 'c xW' },
    })
    await assert.rejects(
      write(format, schema, { ...value, list: ['a', 'bad'] }, { useLatestVersion: true }),
      (error) => error instanceof RuleError && error.rule === 'check' && error.path === '$.list[1]',
    )
  })

test('wildcards in the names of tagged fields', () => {
  const matching = ['a*.bob.e*', 'a**', 'alice.bob**', '**.eve', '**.*', 'alice.???.eve', '*.*.*']
  const others = ['a*', 'alice.bob*', 'alice?bob.eve', '*.eve', 'alice.bob.ev']
  const found = [...matching, ...others].filter((pattern) =>
    matchesWildcards('alice.bob.eve', pattern),
  )
  assert.deepEqual(found, matching)
})

test('NONE goes on with the value as it was, and DLQ sends it without what would be encrypted', async () => {
  const schema = record({ name: 'text', type: 'string' }, { name: 'ssn', type: 'string', ...PII })
  const domainRules: Rule[] = [
    not('soft', { name: 'soft', mode: 'WRITEREAD', onFailure: 'NONE,ERROR' }),
    not('bad', { onFailure: 'DLQ', params: { 'dlq.topic': 'rejected' } }),
    { name: 'hide', type: 'ENCRYPT', tags: ['PII'] },
  ]
  await register('actions', schema, { ruleSet: { domainRules } })
  await assert.rejects(
    read('actions', await write('actions', schema, { text: 'soft', ssn: '' })),
    /rule soft failed/,
  )
  const value = { text: 'bad', ssn: '123' }
  await assert.rejects(write('actions', schema, value), /No dead letter was sent/)
  const kafka = broker.client()
  const producer = new TypedKafka(
    kafka,
    registry,
    { actions: { value: schema } },
    OPTIONS,
  ).producer()
  await assert.rejects(producer.send({ topic: 'actions', value }), /rule check failed/)
  await kafka.close()
  const [letter] = await broker.records('rejected')
  assert.equal(letter?.value, '{"text":"bad","ssn":"<REDACTED>"}')
  assert.equal(letter.headers['__rule.name'], 'check')
})

test('migrations run up and down a chain, to the version that the reader has or selects', async () => {
  const names = ['size', 'height', 'length']
  const versions = names.map((name) => record({ name, type: 'long' }))
  const written: (Buffer | null)[] = []
  for (const [index, schema] of versions.entries()) {
    const expr = `${names[index - 1]} ${names[index]}`
    const migrationRules: Rule[] =
      index === 0 ? [] : [{ name: names[index]!, mode: 'UPDOWN', type: 'RENAME', expr }]
    await register('chain', schema, {
      ruleSet: { migrationRules },
      metadata: { properties: { major: String(index) } },
    })
    written.push(
      await write('chain', schema, { [names[index]!]: 2n ** 60n + 1n }, { useLatestVersion: true }),
    )
  }
  for (const bytes of written)
    for (const [index, name] of names.entries()) {
      const expected = { [name]: 2n ** 60n + 1n }
      assert.deepEqual(
        await read('chain', bytes, undefined, { useLatestWithMetadata: { major: String(index) } }),
        expected,
      )
      assert.deepEqual(await read('chain', bytes, versions[index]), expected)
      assert.deepEqual(
        await read('chain', bytes, versions[index], { useLatestVersion: true }),
        expected,
      )
    }
  await assert.rejects(
    read('chain', written[0]!, NOTE),
    /no version of chain-value.*height, length/,
  )
  await assert.rejects(
    write(
      'chain',
      versions[0]!,
      { size: 1 },
      { useLatestVersion: true, latestCompatibilityStrict: false },
    ),
    /height, length, which only readers execute/,
  )
})

test("a reader that selects a version runs its rules, but decrypts by the writer's", async () => {
  const hide = { name: 'hide', type: 'ENCRYPT' }
  await register('selected', NOTE)
  const clear = await write('selected', NOTE, { text: 'ab' })
  await register('selected', NOTE, { ruleSet: { domainRules: [hide] } })
  const hidden = await write('selected', NOTE, { text: 'ab' })
  await register('selected', NOTE, {
    ruleSet: { domainRules: [mark('x', { mode: 'READ' }), hide] },
  })
  for (const bytes of [clear, hidden]) {
    assert.deepEqual(await read('selected', bytes), { text: 'ab' })
    assert.deepEqual(await read('selected', bytes, NOTE, { useLatestVersion: true }), {
      text: 'ab xR',
    })
  }
})

test('a consumer waits for what a rule loads', async () => {
  const loaded = new Set<unknown>()
  const LOAD: RuleExecutor = {
    compile: () => ({
      mayWait: true,
      field: (value, _field, call) =>
        loaded.has(value)
          ? `${String(value)}!`
          : call.wait(Promise.resolve().then(() => loaded.add(value))),
    }),
  }
  await register('waits', NOTE, {
    ruleSet: { domainRules: [{ name: 'load', mode: 'READ', type: 'LOAD' }] },
  })
  const typed = new TypedKafka(
    broker.client(),
    registry,
    { waits: { value: NOTE } },
    { rules: { executors: { LOAD } } },
  )
  await typed
    .producer()
    .sendAll(['a', 'b', 'a'].map((text) => ({ topic: 'waits', partition: 0, value: { text } })))
  await using consumer = typed.consumer(['waits'])
  consumer.assign([{ topic: 'waits', partition: 0, offset: 0 }])
  const values = await Array.fromAsync(consumer.records({ untilEnd: true }), ({ value }) => value)
  assert.deepEqual(values, [{ text: 'a!' }, { text: 'b!' }, { text: 'a!' }])
})

test('a store that is filled from a topic does not run its rules again', async () => {
  await register('table', NOTE, { ruleSet: { domainRules: [mark('x')] } })
  const serde = schemaSerde(registry, NOTE, OPTIONS)
  await serde.prepareTopic('table', false, { kind: 'internal', source: 'table' })
  const pass = (context: ReturnType<typeof contextOf>) =>
    serde.deserialize(serde.serialize({ text: '' }, context), context)
  const ofStore = { ...contextOf('table'), isInternal: true }
  assert.deepEqual([pass(contextOf('table')), pass(ofStore)], [{ text: ' xW xR' }, { text: '' }])
})

test("the registry puts a version's rules between the default and the overriding ones", async () => {
  const body = {
    defaultRuleSet: { domainRules: [mark('a'), mark('b', { expr: 'default' })] },
    overrideRuleSet: { domainRules: [mark('c', { expr: 'override' })] },
  }
  await registry.request('PUT', '/config/merged-value', { body })
  await register('merged', NOTE, { ruleSet: { domainRules: [mark('c'), mark('b')] } })
  const bytes = await write('merged', NOTE, { text: '' })
  assert.equal(bytes?.toString('utf8', 6), ' aW bW overrideW')
  const later = record({ name: 'other', type: 'string' })
  assert.deepEqual((await write('merged', later, { other: '' }))?.subarray(5), bytes.subarray(5))
})

test('a migration runs between versions that differ only in their references', async () => {
  const root = { type: 'record', name: 'Root', fields: [{ name: 'part', type: 'Part' }] }
  const part = (name: string) => ({
    type: 'record',
    name: 'Part',
    fields: [{ name, type: 'string', default: '' }],
  })
  const using = (name: string) => avro(root, { references: [{ name: 'Part', schema: part(name) }] })
  const context = contextOf('parts')
  const bytes = await schemaSerializer(registry, using('old'))({ part: { old: 'a' } }, context)
  await registry.register('Part', { schema: JSON.stringify(part('new')) })
  await registry.register('parts-value', {
    schema: JSON.stringify(root),
    references: [{ name: 'Part', subject: 'Part', version: 2 }],
    ruleSet: { migrationRules: [{ name: 'up', type: 'UP', mode: 'UPGRADE' }] },
  })
  const UP: RuleExecutor = { compile: () => ({ message: () => ({ part: { new: 'moved' } }) }) }
  const options = { rules: { executors: { UP } }, unknownFields: 'drop' } as const
  const read = schemaDeserializer(registry, using('new'), options).read(bytes, context)
  assert.deepEqual(await read, { part: { new: 'moved' } })
  const latest = schemaSerializer(registry, using('old'), { ...options, useLatestVersion: true })
  await assert.rejects(async () => latest({ part: { old: 'a' } }, context), /migration rules up/)
})
