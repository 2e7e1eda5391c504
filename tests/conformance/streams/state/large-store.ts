#!/usr/bin/env node
// `large-store.ts BOOTSTRAP STATE_DIR GIB`: an application fills one partition of a store, updates
// it, restarts and checks it. Each input stands for 1,000 keys.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { Kafka } from '@samsa/client'
import { Prng } from '@samsa/stdx'
import { KafkaStreams, QueryableStores, Serdes, Stores, StreamsBuilder } from '@samsa/streams'

const [bootstrapServers = '', stateDir = '', gib = ''] = process.argv.slice(2)
const VALUE_BYTES = 1000
const KEYS_PER_INPUT = 1000
/** One of this many inputs comes a second time. */
const UPDATE_EVERY = 50
const inputs = Math.ceil((Number(gib) * 2 ** 30) / VALUE_BYTES / KEYS_PER_INPUT)
const noise = randomBytes(1 << 20)

const keyOf = (index: number): string =>
  `${(Math.imul(index, 0x9e3779b1) >>> 0).toString(36)}-${index}`
const valueOf = (index: number, version: number): Buffer =>
  noise.subarray((index % 999_983) + version, (index % 999_983) + version + VALUE_BYTES)
const finalValueOf = (index: number): Buffer =>
  valueOf(index, Math.floor(index / KEYS_PER_INPUT) % UPDATE_EVERY === 0 ? 1 : 0)

const fills = Array.from({ length: inputs }, (_, input) => ({ key: String(input), value: '0' }))
const records = [
  ...fills,
  ...fills.filter((_, input) => input % UPDATE_EVERY === 0).map(({ key }) => ({ key, value: '1' })),
]
const processed = Promise.withResolvers<void>()
const large = Stores.keyValue('large', {
  key: Serdes.string,
  value: Serdes.bytes,
  logging: false,
  caching: true,
})
const builder = new StreamsBuilder()
builder.stream('large-input').process(
  (context) => ({
    process({ key, value }) {
      const [store, first, version] = [
        context.getStateStore(large),
        Number(key) * KEYS_PER_INPUT,
        Number(value),
      ]
      for (let index = first; index < first + KEYS_PER_INPUT; index++) {
        if (version > 0) assert.ok(store.get(keyOf(index))?.equals(valueOf(index, 0)))
        store.put(keyOf(index), valueOf(index, version))
      }
      if (context.recordMetadata()?.offset === records.length - 1) processed.resolve()
    },
  }),
  { stores: [large] },
)
// Otherwise V8's young generation, and the dead buffers that it holds, take more than the store.
const youngGenerationLimitEnabled = true
const config = { bootstrapServers, stateDir, applicationId: 'large', youngGenerationLimitEnabled }

{
  const kafka = new Kafka({ bootstrapServers })
  await using admin = kafka.admin()
  await using producer = kafka.producer()
  ;(await admin.createTopics([{ name: 'large-input', partitions: 1 }])).all()
  await producer.sendBatch('large-input', records)
  await using writing = new KafkaStreams(builder.build(), config)
  await writing.start()
  await Promise.race([processed.promise, writing.stopped()])
}

await using streams = new KafkaStreams(builder.build(), config)
await streams.start()
const store = streams.store(QueryableStores.keyValue<string, Buffer>('large'))
const prng = new Prng(1)
let [rows, previous] = [0, '']
for (const { key, value } of store.all()) {
  assert.ok(
    key > previous && value.equals(finalValueOf(Number(key.slice(key.indexOf('-') + 1)))),
    key,
  )
  previous = key
  if (++rows % 1000 > 0) continue
  const index = prng.below(inputs * KEYS_PER_INPUT)
  assert.ok(store.get(keyOf(index))?.equals(finalValueOf(index)))
  await new Promise(setImmediate)
}
assert.equal(rows, inputs * KEYS_PER_INPUT)
const metric = (name: string): number =>
  streams.metrics().find((candidate) => candidate.name === name)?.value ?? 0
const { user, system } = process.cpuUsage()
console.log(
  `${rows} keys, ${(metric('live-sst-files-size') / 2 ** 30).toFixed(2)} GiB in ${metric('number-open-files')} files, ${Math.round((user + system) / 1e6)} s of CPU`,
)
