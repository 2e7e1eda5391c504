// Runs each query twice: on batches, which are read directly where that is possible, and on records
// that the host has "rewritten" unchanged, which are all decoded whole. Rows, warnings and errors
// must be equal. SEED selects other records.
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { Cluster } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { encodeSchemaId, SCHEMA_ID_HEADERS } from '@samsa/protocol'
import { SchemaRegistryClient } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import * as fc from 'fast-check'
import { runQuery } from '../src/index.ts'
import type { QueryOptions, QuerySources } from '../src/index.ts'
import { damagedObjects, integers, numbers, objects, strings, times } from './json-samples.ts'

const seed = Number(process.env['SEED'] ?? 1)
const RECORDS = 3000
/** Of a topic, without its aborted transaction. */
const ROWS = 2 + (5 * RECORDS) / 6
const COLUMNS = 'n, x, s, b, t, o, l, _key, _partition, _offset, _timestamp, _headers'

const typed = fc
  .tuple(integers, numbers, strings, fc.boolean(), times, strings, integers)
  .map(
    ([n, x, s, b, t, inner, item]) =>
      `{"n":${n},"x":${x},"s":${s},"b":${b},"t":${t},"o":{"s":${inner}},"l":[${item},null]}`,
  )
  .map((text) => Buffer.from(text))
const fitting = fc.oneof({ arbitrary: typed, weight: 9 }, fc.constantFrom(null, Buffer.from('{}')))
const anything = fc.oneof(fitting, objects, damagedObjects)
const keys = fc.option(fc.oneof(fc.string(), fc.string({ unit: 'grapheme' })))
const FIRST = Buffer.from(
  '{"n":1,"x":0.5,"s":"a","b":true,"t":"2026-01-31T12:00:00Z","o":{"s":"a"},"l":[1]}',
)

let kafka: TestKafka
let cluster: Cluster
let registry: SchemaRegistryClient

before(async () => {
  kafka = await startKafka({ registry: true })
  cluster = new Cluster({ world: createNodeWorld(), bootstrapServers: kafka.bootstrapServers })
  registry = new SchemaRegistryClient({ url: kafka.registryUrl })
})
after(async () => {
  await cluster.close()
  await kafka.close()
})

/** Three compressed transactions, of which the second is aborted, between two plain records. */
async function fill(
  topic: string,
  values: fc.Arbitrary<Buffer | null>,
  schemaId?: Buffer,
): Promise<void> {
  const framed = (value: Buffer | null): Buffer | null =>
    value && schemaId ? Buffer.concat([schemaId, value]) : value
  const samples = await fc.sample(fc.tuple(keys, values), { seed, numRuns: RECORDS })
  const records = samples.map(([key, value], at) => {
    if (schemaId !== undefined && at % 7 === 0)
      return { key, value, headers: [{ key: SCHEMA_ID_HEADERS.value, value: schemaId }] }
    return {
      key,
      value: framed(value),
      headers: at % 5 === 0 ? [{ key: 'trace', value: `${at}` }] : [],
    }
  })
  await kafka.createTopic(topic, { partitions: 1 })
  await using plain = kafka.client().producer()
  await plain.sendBatch(topic, [{ value: framed(FIRST) }, ...records.splice(0, RECORDS / 2)])
  for (const compressionType of ['gzip', 'lz4', 'zstd'] as const) {
    await using producer = kafka.client().producer({ transactionalId: topic, compressionType })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.sendBatch(topic, records.splice(0, RECORDS / 6))
    await (compressionType === 'lz4' ? producer.abortTransaction() : producer.commitTransaction())
  }
  await kafka.produce(topic, [{ value: framed(FIRST) }])
}

async function outcome(
  sql: string,
  options: Partial<QueryOptions>,
  rewrite?: QuerySources['rewrite'],
): Promise<string[]> {
  const sources = { cluster, registry: () => Promise.resolve(registry), rewrite }
  const all = { cells: 'json', sample: 2, ...options } as const
  const lines: string[] = []
  try {
    for await (const event of runQuery(sql, sources, all, new AbortController().signal))
      if (event.kind === 'rows') lines.push(...event.rows.map((row) => JSON.stringify(row)))
      else lines.push(JSON.stringify({ ...event, bytes: undefined }))
  } catch (error) {
    lines.push(messageOf(error))
  }
  return lines
}

async function compare(sql: string, options: Partial<QueryOptions> = {}): Promise<string[]> {
  const [direct, decoded] = await Promise.all([
    outcome(sql, options),
    outcome(sql, options, (_topic, _partition, record) => Promise.resolve(record)),
  ])
  // A record that is decoded whole also causes this warning for fields that the query leaves out.
  const isCompared = (line: string): boolean => !line.includes('that a DOUBLE rounds')
  assert.deepEqual(direct.filter(isCompared), decoded.filter(isCompared), `SEED=${seed} ${sql}`)
  return direct
}

test('values that fit their columns', async () => {
  await fill('fitting', fitting)
  const lines = await compare(`select ${COLUMNS} from fitting`)
  assert.equal(lines.filter((line) => line.startsWith('[')).length, ROWS)
  assert.ok(lines.some((line) => /x.. of fitting-value .* DOUBLE rounds/.test(line)))
  await compare('select s, count(*) from fitting where _offset > 77 group by 1 order by 1')
})

test('values that widen their columns or cannot be read', async () => {
  await fill('anything', anything)
  const lines = await compare(`select ${COLUMNS} from anything`, { lenient: true })
  assert.equal(lines.filter((line) => line.startsWith('[')).length, ROWS, lines.at(-1))
  await compare(`select ${COLUMNS} from anything`, { lenient: true, cells: 'text' })
  assert.match((await compare('select n, s from anything')).at(-1) ?? '', /cannot be read/)
  await compare('from anything', { lenient: true, sample: 500, uncommitted: true })
})

test('JSON with a schema id before it or in a header', async () => {
  const properties = { n: { type: 'integer' }, x: { type: 'number' }, s: { type: 'string' } }
  const schema = JSON.stringify({ type: 'object', properties })
  const { id } = await registry.register('framed-value', { schemaType: 'JSON', schema })
  await fill('framed', anything, encodeSchemaId(id))
  assert.ok((await compare('select n, x, s from framed', { lenient: true })).length > 2000)
  assert.match((await compare('select x from framed')).at(-1) ?? '', /cannot be read/)
})
