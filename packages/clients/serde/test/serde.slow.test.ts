// Serializers, typed clients and the broker's validation, with one real broker and registry.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { stripTypeScriptTypes } from 'node:module'
import { after, test } from 'node:test'
import { format } from 'node:util'
import { RecordDeserializationError } from '@samsa/client'
import { createNodeWorld, nodeWeb } from '@samsa/node-runtime'
import type { WebRequest } from '@samsa/ports'
import { encodeSchemaId } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'
import { z } from 'zod'
import {
  avro,
  jsonSchema,
  protobuf,
  schemaDeserializer,
  schemaIdOf,
  SchemaRegistryClient,
  schemaSerializer,
  standard,
  TypedKafka,
  UnknownSchemaError,
} from '../src/index.ts'
import type { SchemaSource, SerializerOptions } from '../src/index.ts'

const broker = await startKafka({ registry: true })
after(() => broker.close())
const kafka = broker.client()
const producer = kafka.producer()
const registry = new SchemaRegistryClient({ url: broker.registryUrl })

const record = (name: string, ...more: object[]) => ({
  type: 'record',
  name,
  fields: [{ name: 'n', type: 'int' }, ...more],
})
const V1 = record('a.R')
const V2 = record('a.R', { name: 'added', type: 'int', default: 7 })
const valueContext = (topic: string) => ({
  topic,
  isKey: false,
  headers: [] as { key: string; value: Buffer }[],
})

async function serialized(
  topic: string,
  schema: SchemaSource | undefined,
  options?: SerializerOptions,
  value: unknown = { n: 1 },
) {
  const context = valueContext(topic)
  return {
    topic,
    value: await schemaSerializer(registry, schema, options)(value, context),
    headers: context.headers,
  }
}

async function read(
  written: Awaited<ReturnType<typeof serialized>>,
  schema?: SchemaSource,
  options?: SerializerOptions,
): Promise<unknown> {
  return await schemaDeserializer(registry, schema, options).read(written.value, {
    ...written,
    isKey: false,
  })
}

/** A client of the registry whose network and time the test controls. */
function controlledRegistry() {
  const { clock, random } = createNodeWorld()
  const link = { isDown: false, requests: 0, nowMs: 0 }
  const request = async (given: WebRequest) => {
    link.requests++
    if (link.isDown) throw new Error('the network is down')
    return await nodeWeb.request(given)
  }
  const world = { clock: { ...clock, monotonicMs: () => link.nowMs }, random, web: { request } }
  return {
    link,
    client: new SchemaRegistryClient({ url: broker.registryUrl, maxRetries: 0, world }),
  }
}

async function configure(name: string, value: string): Promise<void> {
  const configs = [{ name: `schema.validation.${name}`, operation: 'SET', value }] as const
  ;(await kafka.admin().incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
}

async function followGuide(
  name: string,
  { bootstrapServers, registryUrl }: typeof broker,
): Promise<void> {
  const page = readFileSync(new URL(`../../../../docs/develop/${name}`, import.meta.url), 'utf8')
  const snippets = [...page.matchAll(/^```ts\n([^]*?)^```$/gm)].map(([, code]) => code).join('\n')
  const source = snippets
    .replaceAll(/^import (.*) from (.*)$/gm, 'const $1 = await load($2)')
    .replaceAll('localhost:9092', bootstrapServers)
    .replaceAll('http://localhost:8081', registryUrl)
  const guide = new Function(
    `${stripTypeScriptTypes(`async function guide(load, console) {\n${source}\n}`)}; return guide`,
  )()
  const printed: string[] = []
  await guide((module: string) => import(module), {
    log: (...words: unknown[]) => printed.push(format(...words)),
  })
  assert.ok(printed.length > 1)
  assert.deepEqual(
    printed,
    [...snippets.matchAll(/\/\/ prints (.*)$/gm)].map(([, text]) => text),
  )
}

test('the snippets of docs/develop/schemas.md print the documented output', () =>
  followGuide('schemas.md', broker))

test('the snippets of docs/develop/data-contracts.md print the documented output', async () => {
  await using empty = await startKafka({ registry: true })
  await followGuide('data-contracts.md', empty)
})

test('the id is before the payload, or the guid in a header, with the indexes of a nested message', async () => {
  const schema = protobuf(
    'syntax = "proto3"; message A {} message B { message C { int32 n = 1; } }',
    { message: 'B.C' },
  )
  const prefixed = await serialized('wire', schema)
  const inHeader = await serialized('wire', schema, { schemaIdLocation: 'header' })
  const { id, guid } = await registry.version('wire-value')
  assert.deepEqual(prefixed.value, Buffer.of(0, 0, 0, 0, id, 4, 2, 0, 8, 1))
  assert.deepEqual(inHeader.headers, [
    { key: '__value_schema_id', value: Buffer.from(`01${guid?.replaceAll('-', '')}040200`, 'hex') },
  ])
  assert.deepEqual([await read(prefixed), await read(inHeader)], [{ n: 1 }, { n: 1 }])
  await assert.rejects(read(prefixed, { ...schema, message: 'A' }), /is a B.C, not a A/)
  await schemaSerializer(registry, schema)({ n: 1 }, { ...inHeader, isKey: false })
  assert.deepEqual(inHeader.headers, [], 'a copied header would hide the prefix')
})

test('options select the subject and the version', async () => {
  await assert.rejects(
    serialized('t', avro(V1), { autoRegisterSchemas: false }),
    /no version of the subject t-value/,
  )
  const astray = new SchemaRegistryClient({ url: `${broker.registryUrl}/wrong` })
  await assert.rejects(
    async () =>
      await schemaSerializer(astray, avro(V1), { autoRegisterSchemas: false })(
        { n: 1 },
        valueContext('t'),
      ),
    {
      errorCode: 404,
    },
  )
  const first = await serialized('t', avro(V1))
  assert.deepEqual(await serialized('t', avro(V1), { autoRegisterSchemas: false }), first)
  const { id } = await registry.register('t-value', {
    schema: JSON.stringify(V2),
    metadata: { properties: { major: '2' } },
  })
  const { guid } = await registry.schemaById(id)
  for (const options of [
    { useLatestVersion: true },
    { useSchemaId: id },
    { useSchemaGuid: guid },
    { useLatestWithMetadata: { major: '2' } },
  ])
    assert.deepEqual(
      (await serialized('t', avro(V1), options)).value,
      Buffer.of(0, 0, 0, 0, id, 2, 14),
    )
  assert.deepEqual(await read(first, undefined, { useLatestVersion: true }), { n: 1, added: 7 })
  await assert.rejects(
    serialized('t', avro(record('Other')), { useLatestVersion: true }),
    /cannot read the data/,
  )
  for (const subjectNameStrategy of ['record', 'topic-record'] as const) {
    const written = await serialized('t', avro(V2), { subjectNameStrategy, context: '.other' })
    assert.deepEqual(await read(written, undefined, { context: '.other' }), { n: 1, added: 7 })
  }
  assert.deepEqual(await registry.subjects({ subjectPrefix: ':.other:' }), [
    ':.other:a.R',
    ':.other:t-a.R',
  ])
  assert.throws(
    // @ts-expect-error: Confluent's spelling
    () => schemaSerializer(registry, avro(V1), { 'use.latest.version': true }),
    /did you mean useLatestVersion/,
  )
})

test('a reader of the latest version warns once of a missing subject', async (t) => {
  const warn = t.mock.method(process, 'emitWarning', () => {})
  const deserialize = schemaDeserializer(registry, undefined, { useLatestVersion: true })
  for (const schema of [V1, V2]) {
    const { value } = await serialized('present', avro(schema))
    for (const topic of ['present', 'absent']) await deserialize.read(value, valueContext(topic))
  }
  assert.equal(warn.mock.callCount(), 1)
  assert.match(
    String(warn.mock.calls[0]?.arguments[0]),
    /no subject absent-value.*useLatestVersion/,
  )
})

test('a consumed schema header is only sent with its own payload', async () => {
  await producer.send(await serialized('traced', avro(V1), { schemaIdLocation: 'header' }))
  await using consumer = kafka.consumer({})
  consumer.assign([{ topic: 'traced', partition: 0, offset: 0 }])
  const topic = 'forwarded'
  const json = kafka.producer<null, object>({ valueSerializer: 'json' })
  for await (const { headers, value } of consumer.records({ untilEnd: true })) {
    const copies = headers.map((header) => ({ ...header, value: Buffer.from(header.value ?? '') }))
    await producer.send({ topic, headers, value: Buffer.from(value ?? '') })
    await producer.send({ topic, headers: copies, value: Buffer.of(4) })
    await producer.send({ topic, headers, value: '{}' })
    await producer.sendBatch(topic, [{ headers, value: Buffer.from('{}') }])
    await json.send({ topic, headers, value: {} })
    await json.send({ topic, headers: copies, value: {} })
  }
  const counts = (await broker.records(topic)).map(({ headers }) => Object.keys(headers).length)
  assert.deepEqual(counts, [1, 1, 0, 0, 0, 0])
})

test('a serializer asks once, continues without the registry, and finds the latest version afterwards', async () => {
  const { link, client } = controlledRegistry()
  const { value: old } = await serialized('cached', avro(V1))
  const serializer = schemaSerializer(client, avro(V1), {
    useLatestVersion: true,
    latestCacheTtlMs: 5000,
  })
  const write = (topic = 'cached') => serializer({ n: 1 }, valueContext(topic))
  assert.deepEqual([await Promise.all([write(), write()]), link.requests], [[old, old], 1])
  const { value: latest } = await serialized('cached', avro(V2))
  Object.assign(link, { isDown: true, nowMs: 5000 })
  assert.deepEqual(write(), old)
  await assert.rejects(async () => await write('new'), { name: 'RegistryUnavailableError' })
  assert.deepEqual(write(), old)
  Object.assign(link, { isDown: false, nowMs: 6000 })
  for (let attempt = 0; attempt < 100 && String(await write()) === String(old); attempt++)
    await registry.subjects()
  assert.deepEqual(write(), latest)
})

test('without the registry a consumer waits at the first new schema, and reads other partitions', async () => {
  const { link, client } = controlledRegistry()
  await kafka.admin().createTopics([{ name: 'away', partitions: 2 }])
  const [known, added] = [await serialized('away', avro(V1)), await serialized('away', avro(V2))]
  const unknown = { ...known, value: Buffer.of(0, 0, 0, 9, 9, 2) }
  await producer.sendBatch(
    'away',
    [known, added, unknown].map(({ value }) => ({ value, partition: 0 })),
  )
  const valueDeserializer = schemaDeserializer(client)
  await valueDeserializer.prepare(known.value, valueContext('away'))
  link.isDown = true
  await using consumer = kafka.consumer({ valueDeserializer })
  consumer.assign([0, 1].map((partition) => ({ topic: 'away', partition, offset: 0 })))
  const poll = async () => [...(await consumer.poll({ timeoutMs: 60_000 }))]
  assert.deepEqual(
    (await poll()).map(({ value }) => value),
    [{ n: 1 }],
  )
  await producer.send({ ...known, partition: 1 })
  assert.deepEqual(
    (await poll()).map(({ partition }) => partition),
    [1],
  )
  assert.equal(consumer.status().partitions[0]?.position, 1)
  assert.match(
    consumer.status().partitions[0]?.waitsFor ?? '',
    /its deserializer .* the network is down/,
  )
  link.isDown = false
  assert.deepEqual(
    (await poll()).map(({ value }) => value),
    [{ n: 1, added: 7 }],
  )
  const [last] = await poll()
  assert.throws(
    () => last?.value,
    (error) =>
      error instanceof RecordDeserializationError &&
      error.offset === 2 &&
      error.cause instanceof UnknownSchemaError,
  )
})

test('the client tries the next URL, and a wrong URL is not the fault of a record', async () => {
  const client = new SchemaRegistryClient({
    url: `http://user:secret@127.0.0.1:1,${broker.registryUrl}/wrong`,
    maxRetries: 0,
  })
  await assert.rejects(
    schemaDeserializer(client).read(Buffer.of(0, 0, 0, 0, 1), valueContext('t')),
    {
      name: 'RegistryError',
      errorCode: 404,
    },
  )
})

test('a topic map types producers and handlers', async () => {
  const typed = new TypedKafka(kafka, registry, {
    counts: {
      key: avro<bigint, number>('"long"'),
      value: avro<{ n: number }>(V1),
      tombstones: true,
    },
    words: {
      value: standard(
        z
          .string()
          .min(2)
          .transform((word) => ({ word })),
        avro('"string"'),
      ),
    },
  })
  const writer = typed.producer()
  await writer.prepare('counts')
  writer.enqueue({ topic: 'counts', key: 1, value: null })
  await writer.sendBatch('words', [{ value: 'hello' }])
  await assert.rejects(writer.send({ topic: 'words', value: 'x' }), /Too small/)
  await assert.rejects(
    // @ts-expect-error: the value of another topic
    writer.send({ topic: 'counts', key: 1, value: 'hello' }),
    /expected an object/,
  )
  // @ts-expect-error: no key
  await assert.rejects(writer.send({ topic: 'counts', value: { n: 1 } }), /the key is missing/)
  // @ts-expect-error: no tombstones
  await assert.rejects(writer.send({ topic: 'words', value: null }), /tombstones/)
  // @ts-expect-error: no such topic
  assert.throws(() => typed.consumer(['other']), /no topic other/)

  const seen = new Set<unknown>()
  await using consumer = typed.consumer(['counts', 'words'], {
    groupId: 'typed',
    autoOffsetReset: 'earliest',
  })
  const run = consumer.run({
    async eachRecord(record) {
      if (record.topic === 'words') seen.add(record.value.word satisfies string)
      else seen.add(record.key satisfies bigint).add(record.value satisfies { n: number } | null)
      // @ts-expect-error: only one of the topics has it
      void record.value?.word
      if (seen.size === 3) await run.stop()
    },
  })
  await run.finished
  assert.deepEqual(seen, new Set(['hello', 1n, null]))
})

test('send writes the value as it was at the call, before and after the id is known', async () => {
  const writer = new TypedKafka(kafka, registry, { reused: { value: avro(V1) } }).producer()
  const value = { n: 0 }
  const send = (n: number) => writer.send({ topic: 'reused', value: Object.assign(value, { n }) })
  await Promise.all([1, 2].map(send))
  await Promise.all([3, 4].map(send))
  const zigzags = (await broker.records('reused')).map((stored) =>
    Buffer.from(stored.value ?? '').at(-1),
  )
  assert.deepEqual(zigzags, [2, 4, 6, 8])
})

test('a web page cannot register a schema', async () => {
  const request = {
    method: 'POST',
    headers: { origin: 'https://example.org' },
    body: Buffer.from(JSON.stringify({ schema: '"int"' })),
  }
  assert.equal((await fetch(`${broker.registryUrl}/subjects/web/versions`, request)).status, 415)
})

test('the broker rejects a batch with an id that is not of the subject', async () => {
  await assert.rejects(configure('value.ids', 'yes'), /expected none, id or payload/)
  await configure('value.ids', 'id')
  const [valid, foreign] = [
    await serialized('ids', avro(V1)),
    await serialized('elsewhere', avro(V2)),
  ]
  const send = (value: Buffer | null) =>
    producer.sendBatch('ids', [{ value: valid.value }, { value }])
  await assert.rejects(send(Buffer.from('text')), {
    errorName: 'INVALID_RECORD',
    message: /has no schema id/,
  })
  await assert.rejects(send(Buffer.of(0, 0, 0, 9, 9)), /2313, which the registry does not have/)
  await assert.rejects(send(Buffer.of(0, 0x80, 0, 0, 0)), /has no schema id/)
  for (const unknown of [
    Buffer.alloc(5),
    Buffer.of(0, 0x7f, 0xff, 0xff, 0xff),
    Buffer.alloc(17, 1),
  ]) {
    await assert.rejects(send(unknown), /which the registry does not have/)
    await assert.rejects(read({ ...valid, value: unknown }), UnknownSchemaError)
  }
  await assert.rejects(send(foreign.value), /no version of the subject ids-value/)
  await assert.rejects(
    producer.send({ ...valid, headers: [{ key: '__value_schema_id', value: foreign.value }] }),
    /no version/,
  )
  assert.deepEqual(await broker.records('ids'), [])
  await serialized('ids', avro(V2))
  await send(foreign.value)
  await send(null)
  await configure('value.ids', 'none')
  await send(Buffer.from('text'))
})

test('the broker validates compressed payloads, keys and record names, and names the invalid record', async () => {
  await configure('value.deep', 'payload:topic-record')
  await configure('key.deep', 'id')
  const references = [{ name: 'n.json', schema: { minimum: 0 } }]
  const schema = jsonSchema({ title: 'T', properties: { n: { $ref: 'n.json' } } }, { references })
  const options = {
    subjectNameStrategy: 'topic-record',
    schemaIdLocation: 'header',
    validate: false,
  } as const
  const [valid, invalid] = [
    await serialized('deep', schema, options),
    await serialized('deep', schema, options, { n: -1 }),
  ]
  const gzip = kafka.producer({ compressionType: 'gzip' })
  const outcomes = await Promise.all(
    [valid, invalid, valid].map((value) =>
      gzip.send(value).then(
        ({ offset }) => offset,
        ({ message }) => message,
      ),
    ),
  )
  assert.deepEqual(outcomes, [
    0,
    `The value does not match the schema ${schemaIdOf(invalid.value, { ...invalid, isKey: false })}: $.n: must be >= 0`,
    1,
  ])
  await assert.rejects(
    gzip.send(await serialized('deep', avro(V1))),
    /no version of the subject deep-a.R/,
  )
  await assert.rejects(gzip.send({ ...valid, key: 'text' }), /The key has no schema id/)
  const large = kafka.producer({ compressionType: 'gzip', maxRequestSize: 2 ** 24 })
  await assert.rejects(
    large.send({ ...valid, value: '{}'.padEnd(2 ** 23 + 1) }),
    /validates at most 8388608 bytes/,
  )
})

test('the broker resolves a nested reference in the context of the subject that has it', async () => {
  await configure('value.shared', 'payload')
  const schemaType = 'JSON'
  const refer = (subject: string, used: string) =>
    registry.register(subject, {
      schemaType,
      schema: JSON.stringify({ $ref: `${used.replace(':.lib:', '')}.json` }),
      references: [{ name: `${used.replace(':.lib:', '')}.json`, subject: used, version: 1 }],
    })
  await registry.register('leaf', { schemaType, schema: '{"type":"string"}' })
  await registry.register(':.lib:leaf', { schemaType, schema: '{"type":"integer"}' })
  await refer(':.lib:part', 'leaf')
  const prefix = encodeSchemaId((await refer('shared-value', ':.lib:part')).id)
  const send = (json: string) =>
    producer.send({ topic: 'shared', value: Buffer.concat([prefix, Buffer.from(json)]) })
  await assert.rejects(send('"text"'), /must be integer/)
  await send('1')
})

test('without the registry the broker accepts cached schemas, and lets producers retry the others', async () => {
  let isDown = false
  await using proxy = createServer(({ url, headers }, response) => {
    if (isDown || headers.authorization !== `Basic ${btoa('broker:p@ss')}`)
      return void response.writeHead(503).end()
    void nodeWeb
      .request({ url: broker.registryUrl + url, headers: {}, timeoutMs: 60_000 })
      .then(({ status, body }) => response.writeHead(status).end(body))
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  await configure(
    'registry.url',
    `http://broker:p%40ss@127.0.0.1:${(proxy.address() as AddressInfo).port}`,
  )
  await configure('value.outage', 'id')
  const [cached, other] = [
    await serialized('outage', avro(V1)),
    await serialized('outage', avro(V2)),
  ]
  await producer.send(cached)
  isDown = true
  await broker.clock.advance({ seconds: 31 })
  await producer.send(cached)
  await assert.rejects(kafka.producer({ retries: 0, enableIdempotence: false }).send(other), {
    errorName: 'REQUEST_TIMED_OUT',
  })
  await producer.send(cached)
  proxy.once('request', () => (isDown = false))
  assert.equal((await producer.send(other)).offset, 3)
})
