// node native-code.ts PROJECT_OF_SAMSA PROJECT_OF_CLIENT: an installed platform has the native code
// of a clone. An installed client has less, and each of its codecs must work all the same.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createRequire } from 'node:module'

const [server = '', client = ''] = process.argv.slice(2)
const requireIn = (project: string) => createRequire(`${project}/`)
const { startPlatform }: typeof import('@samsa/platform') = requireIn(server)('samsa')
const { Kafka }: typeof import('@samsa/client') = requireIn(client)('@samsa/client')

await using platform = await startPlatform({ dataDirectory: 'samsa-data', services: [], port: 0 })
await using kafka = new Kafka({ bootstrapServers: platform.bootstrapServers })
// Both sides look for native code after half a megabyte.
const value = randomBytes(400_000).toString('hex')
for (const topic of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
  await kafka.producer({ compressionType: topic }).send({ topic, value })
  const consumer = kafka.consumer({ valueDeserializer: 'string' })
  consumer.assign([{ topic, partition: 0, offset: 0 }])
  const [record] = await Array.fromAsync(consumer.records({ untilEnd: true }))
  assert.ok(record?.value === value, topic)
}

const warning = once(process, 'warning', { signal: AbortSignal.timeout(10_000) })
kafka.producer({ compressionType: 'lz4', compressionLz4Level: 12 })
assert.match(String(await warning), /lz4.level has no effect/)

const loaded = Object.keys(requireIn(server).cache).filter((file) => file.endsWith('koffi.node'))
assert.deepEqual(
  loaded.map((file) => file.startsWith(server)),
  process.platform === 'linux' ? [true] : [],
  'only the platform has Koffi',
)
