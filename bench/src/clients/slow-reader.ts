// One measurement of ../backlog.ts. It prints by how much the memory has grown at most since the
// library was loaded: what is alive after a garbage collection, and what is resident.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const [reader = '', bootstrapServers = '', topic = '', seconds, handlerMs] = process.argv.slice(1)
const groupId = `backlog-${process.pid}`
const began = Promise.withResolvers<void>()
let handled = 0

async function handle(): Promise<void> {
  began.resolve()
  await sleep(Number(handlerMs))
  handled++
}

/** Loads the library, and returns the function that starts to consume. */
async function load(): Promise<() => Promise<unknown>> {
  if (reader.endsWith('kafkajs')) {
    const { Kafka }: typeof import('kafkajs') = await import(reader)
    const consumer = new Kafka({ brokers: [bootstrapServers], logLevel: 0 }).consumer({ groupId })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    return () => consumer.run({ eachMessage: handle })
  }
  if (reader === 'streams') {
    const { KafkaStreams, StreamsBuilder } = await import('@samsa/streams')
    const builder = new StreamsBuilder()
    builder.stream(topic).foreach(handle)
    const stateDir = mkdtempSync(join(tmpdir(), 'samsa-backlog-'))
    process.on('exit', () => rmSync(stateDir, { recursive: true }))
    const streams = new KafkaStreams(builder.build(), {
      bootstrapServers,
      applicationId: groupId,
      stateDir,
    })
    return () => streams.start()
  }
  const { Kafka } = await import('@samsa/client')
  const consumer = new Kafka({ bootstrapServers }).consumer({
    groupId,
    autoOffsetReset: 'earliest',
  })
  consumer.subscribe([topic])
  if (reader === 'run') return () => consumer.run({ eachRecord: handle }).finished
  return async () => {
    for await (const _record of consumer) await handle()
  }
}

function measure(): { live: number; resident: number } {
  const resident = process.memoryUsage.rss()
  // Buffers are freed in the background, and the second collection waits for that.
  for (const _ of [1, 2]) gc?.()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return { live: heapUsed + arrayBuffers, resident }
}

const start = await load()
const before = measure()
void start()
await began.promise
const samples = [before]
for (const endMs = Date.now() + Number(seconds) * 1000; Date.now() < endMs; await sleep(500))
  samples.push(measure())
const peakMiB = (kind: 'live' | 'resident'): number =>
  Number(((Math.max(...samples.map((sample) => sample[kind])) - before[kind]) / 2 ** 20).toFixed(1))
console.log(
  JSON.stringify({ 'live MiB': peakMiB('live'), 'resident MiB': peakMiB('resident'), handled }),
)
process.exit()
