// What a proxy responds in place of the registry, and the other names of a subject, must neither
// turn rules off nor make a record unreadable.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { toolkit } from '@samsa/client'
import { createNodeWorld, nodeWeb } from '@samsa/node-runtime'
import type { WebRequest } from '@samsa/ports'
import { startKafka } from '@samsa/testing'
import {
  avro,
  protobuf,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerializer,
} from '../src/index.ts'
import type { RuleExecutor, SchemaInfo } from '../src/index.ts'

const broker = await startKafka({ registry: true })
after(() => broker.close())
const registry = new SchemaRegistryClient({ url: broker.registryUrl })

const executors: Record<string, RuleExecutor> = {
  HIDE: { compile: () => ({ field: () => 'hidden' }) },
  UP: { compile: () => ({ message: () => ({ text: '', added: 'migrated' }) }) },
}
const rules = { executors }
const TEXT = { name: 'text', type: 'string' }
const V1 = { type: 'record', name: 'R', fields: [TEXT] }
const V2 = { ...V1, fields: [TEXT, { name: 'added', type: 'string', default: '' }] }
const of = (topic: string) => ({ topic, isKey: false, headers: [] })

async function register(subject: string): Promise<void> {
  const add = (schema: object, ruleSet?: SchemaInfo['ruleSet']) =>
    registry.register(subject, { schema: JSON.stringify(schema), ...(ruleSet && { ruleSet }) })
  await add(V1)
  await add(V1, { domainRules: [{ name: 'hide', type: 'HIDE', mode: 'WRITE' }] })
  await add(V2, { migrationRules: [{ name: 'up', type: 'UP', mode: 'UPGRADE' }] })
}

/** The proxy responds to the requests that match, for as long as `times` lasts. */
function proxied(pattern: RegExp, [status, body]: readonly [number, string], times = 1) {
  const request = async (given: WebRequest) =>
    pattern.test(given.url) && times-- > 0
      ? { status, body, headers: {} }
      : await nodeWeb.request(given)
  const world = { ...createNodeWorld(), web: { request } }
  return new SchemaRegistryClient({ url: broker.registryUrl, maxRetries: 0, world })
}

const FAULTS = [
  [401, 'Unauthorized'],
  [404, 'no backend'],
  [200, '<p>Maintenance</p>'],
  [200, '{"status":"maintenance"}'],
] as const
await register('t-value')

for (const fault of FAULTS) {
  test(`${fault.join(' ')} fails a write, and is not the fault of a record`, async () => {
    for (const pattern of [/\/schemas\?/, /./]) {
      const serialize = schemaSerializer(proxied(pattern, fault), avro(V1), { rules })
      await assert.rejects(
        async () => await serialize({ text: 'a' }, of('t')),
        toolkit.failsAnyRecord,
      )
    }
    for (const schemaIdLocation of ['prefix', 'header'] as const) {
      const context = of('t')
      const serialize = schemaSerializer(registry, avro(V1), { rules, schemaIdLocation })
      const bytes = await serialize({ text: 'a' }, context)
      for (const client of [proxied(/\/schemas\?/, fault), proxied(/./, fault, 2)])
        await assert.rejects(
          schemaDeserializer(client, avro(V2), { rules }).read(bytes, context),
          toolkit.failsAnyRecord,
        )
    }
  })
}

test('a registry without the search or guids works, and does not hold up its readers', async () => {
  const old = proxied(/\/schemas(\?|\/guids)/, [404, 'unknown'], Infinity)
  const context = of('plain')
  const bytes = await schemaSerializer(old, avro(V1), { schemaIdLocation: 'header' })(
    { text: 'a' },
    context,
  )
  await assert.rejects(schemaDeserializer(old).read(bytes, context), { name: 'UnknownSchemaError' })
})

test('the rules apply under every name of a subject', async () => {
  await registry.request('PUT', '/config/alias-value', { body: { alias: 't-value' } })
  await register(':.b:other-value')
  const inContext = new SchemaRegistryClient({ url: `${broker.registryUrl}/contexts/.b` })
  for (const [client, topic, context] of [
    [registry, 'alias', undefined],
    [registry, 't', '.'],
    [inContext, 'other', undefined],
  ] as const) {
    const bytes = await schemaSerializer(client, avro(V1), { rules, context })(
      { text: 'a' },
      of(topic),
    )
    assert.match(String(bytes), /hidden/)
    for (const reader of [client, registry]) {
      const value = await schemaDeserializer(reader, avro(V2), { rules, context }).read(
        bytes,
        of(topic),
      )
      assert.deepEqual(value, { text: '', added: 'migrated' })
    }
  }
})

test('a reader of the latest version takes the schema of the writer if there is no subject', async () => {
  const bytes = await schemaSerializer(registry, avro(V1))({ text: 'a' }, of('written'))
  const deserialize = schemaDeserializer(registry, undefined, { useLatestVersion: true })
  assert.deepEqual(await deserialize.read(bytes, of('copied')), { text: 'a' })
})

const NESTED = 'message Outer { message Inner { int32 n = 1; } }'

test('a writer does not need a follower to know the id that it has just got', async () => {
  const lagging = proxied(/schemas\/ids/, [404, '{"error_code":40403}'], Infinity)
  const nested = protobuf(`syntax = "proto3"; ${NESTED}`, { message: 'Outer.Inner' })
  assert.ok(await schemaSerializer(lagging, nested)({ n: 1 }, of('nested')))
  const root = { type: 'record', name: 'Root', fields: [{ name: 'r', type: 'R' }] }
  const referring = avro(root, { references: [{ name: 'R', schema: V1 }] })
  assert.ok(await schemaSerializer(lagging, referring)({ r: { text: 'a' } }, of('referring')))
})

test('a writer needs no right to the subject of a well-known import', async () => {
  const [schemaType, name] = ['PROTOBUF', 'google/protobuf/empty.proto'] as const
  const empty = 'syntax = "proto3"; package google.protobuf; message Empty {}'
  await registry.register('empty', { schemaType, schema: empty })
  const schema = `syntax = "proto3"; import "${name}"; ${NESTED}`
  const references = [{ name, subject: 'empty', version: 1 }]
  const { id } = await registry.register('known-value', { schemaType, schema, references })
  const limited = proxied(/subjects\/empty/, [403, '{"error_code":40301}'], Infinity)
  const serialize = schemaSerializer(limited, protobuf(schema, { message: 'Outer.Inner' }))
  assert.equal((await serialize({ n: 1 }, of('known')))?.readInt32BE(1), id)
})
