// node bench/src/serializers.ts [ROUNDS]: records per second of our serializers, of @confluentinc/schemaregistry and of Java's Avro, with warm caches.
// The sides take short turns in one run. JSON is validated on both sides.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { schemaDeserializer, SchemaRegistryClient, schemaSerializer } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { avroValuesClassPath, confluentRequire } from '../../interop/src/harness/artifacts.ts'
import { start } from '../../interop/src/harness/children.ts'
import { readOrder, writeOrder } from './schemas/order-json-floor.ts'
import { order, orderSchemas } from './schemas/order.ts'
import { figure, median } from './table.ts'

type Side = 'samsa' | 'confluent' | 'java' | 'tunedJava' | 'javaJson'

const TURN_MS = 20
const WARM_UP_ROUNDS = 12
/** The JVM needs more time to reach its speed. */
const JAVA_WARM_UP_TURNS = 100
const rounds = Number(process.argv[2] ?? 35)
const results = Array.from<unknown>({ length: 100 })

async function rate(work: () => unknown): Promise<number> {
  const began = performance.now()
  let count = 0
  for (; performance.now() - began < TURN_MS; count += results.length) {
    for (let index = 0; index < results.length; index++) {
      const result = work()
      results[index] = result instanceof Promise ? await result : result
    }
  }
  return (count * 1000) / (performance.now() - began)
}

/**
 * The plain setup does the work of a serializer: it converts text from and to UTF-8, and has a new stream for each record. The tuned one reuses its
 * streams, and leaves text as bytes (`Utf8`) for the program to convert. The third uses Avro's JSON encoding, with one encoder and decoder.
 */
async function startJava(payload: Buffer, setup: 'plain' | 'tuned' | 'json') {
  const [text, streams] = ({ plain: ['String', 'new'], tuned: ['Utf8', 'reused'], json: ['String', 'json'] } as const)[setup]
  const schema = JSON.stringify(orderSchemas.Avro.schema).replaceAll('"string"', `{"type":"string","avro.java.string":"${text}"}`)
  const args = [schema, payload.toString('hex'), String(TURN_MS), streams]
  const child = start('java', ['-Xmx256m', '-cp', await avroValuesClassPath('Speed'), 'Speed', ...args])
  const lines = createInterface(child.stdout)
  const turn = async (operation: string): Promise<number> => {
    child.stdin.write(`${operation}\n`)
    return Number(await once(lines, 'line', { signal: AbortSignal.timeout(60_000) }))
  }
  for (let count = 0; count < JAVA_WARM_UP_TURNS; count++) for (const operation of ['serialize', 'deserialize']) await turn(operation)
  return { turn, [Symbol.dispose]: () => void child.stdin.end() }
}

const confluent = (await confluentRequire())('@confluentinc/schemaregistry')
await using kafka = await startKafka({ registry: true })
const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
const client = new confluent.SchemaRegistryClient({ baseURLs: [kafka.registryUrl] })
const avro = await schemaSerializer(registry, orderSchemas.Avro)(order, { topic: 'Avro', isKey: false, headers: [] })
assert.ok(avro !== null)
using java = await startJava(avro.subarray(5), 'plain')
using tunedJava = await startJava(avro.subarray(5), 'tuned')
using javaJson = await startJava(avro.subarray(5), 'json')

async function compare(format: string, operation: string, bytes: Buffer, ours: () => unknown, theirs: () => unknown): Promise<void> {
  const turns: Record<Side, number>[] = []
  for (let round = -WARM_UP_ROUNDS; round < rounds; round++) {
    const turn = {
      samsa: await rate(ours),
      java: await java.turn(operation),
      tunedJava: await tunedJava.turn(operation),
      javaJson: await javaJson.turn(operation),
      confluent: await rate(theirs),
    }
    if (round >= 0) turns.push(turn)
  }
  const speed = (side: Side): string => figure(median(turns.map((turn) => turn[side])))
  const compared = (side: Side): string => `${speed(side)} | ${median(turns.map((turn) => turn.samsa / turn[side])).toFixed(2)}`
  console.log(
    `| ${format}, ${operation} | ${bytes.length} | ${speed('samsa')} | ${compared('confluent')} | ${compared('java')} | ${compared('tunedJava')} | ${compared('javaJson')} |`,
  )
}

console.log(
  "| records/s | bytes | Samsa | Confluent | ratio | Java's Avro, plain | ratio | Java's Avro, tuned | ratio | Java's Avro as JSON | ratio |\n|---|---|---|---|---|---|---|---|---|---|---|",
)
for (const [format, schema] of Object.entries(orderSchemas)) {
  const context = { topic: format, isKey: false, headers: [] }
  const [serialize, deserialize] = [schemaSerializer(registry, schema), schemaDeserializer(registry, schema)]
  const bytes = await serialize(order, context)
  assert.ok(bytes !== null)
  // The copy has ordinary strings, and not slices of the payload's text.
  const value = structuredClone(await deserialize.read(bytes, context))
  const config = { validate: true, subjectNameStrategyType: 'TOPIC' }
  const reader = new confluent[`${format}Deserializer`](client, confluent.SerdeType.VALUE, config)
  const theirValue = await reader.deserialize(format, bytes)
  const writer = new confluent[`${format}Serializer`](client, confluent.SerdeType.VALUE, {
    ...config,
    useLatestVersion: true,
    ...(format === 'Protobuf' && { registry: reader.fileRegistry }),
  })
  assert.deepEqual(await writer.serialize(format, theirValue), bytes)

  const operations = {
    serialize: [() => serialize(value, context), () => writer.serialize(format, theirValue)],
    deserialize: [() => deserialize.prepare(bytes, context) ?? deserialize(bytes, context), () => reader.deserialize(format, bytes)],
  } as const
  for (const [operation, [ours, theirs]] of Object.entries(operations)) await compare(format, operation, bytes, ours, theirs)
  if (format !== 'Json') continue
  assert.deepEqual([writeOrder(value).subarray(5), readOrder(bytes)], [bytes.subarray(5), value])
  await compare('Json by hand', 'serialize', bytes, () => writeOrder(value), operations.serialize[1])
  await compare('Json by hand', 'deserialize', bytes, () => readOrder(bytes), operations.deserialize[1])
}
