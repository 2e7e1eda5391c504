// A worker with default settings, for the topic and share group of one name. The key of a job says
// what it does. The worker prints `done key megabytes` for each, with the size of its buffers.
import { writeSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from '@samsa/client'
import type { ShareRecord } from '@samsa/client'

const [bootstrapServers = '', name = '', form] = process.argv.slice(2)
const consumer = new Kafka({ bootstrapServers }).shareConsumer({ groupId: name }).subscribe(name)
let startMs: number | undefined

async function eachRecord({ key }: ShareRecord): Promise<void> {
  const [, action, amount] = String(key).split(':')
  const ms = Number(amount)
  startMs ??= performance.now()
  if (action === 'fail' && performance.now() - startMs < ms) throw new Error('unavailable')
  if (action === 'block') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  if (action === 'sleep' || action === 'crash') await sleep(ms)
  if (action === 'crash') process.exit(1)
  writeSync(1, `done ${String(key)} ${process.memoryUsage().arrayBuffers >> 20}\n`)
}

if (form === 'run') await consumer.run({ concurrency: 20, eachRecord, onError() {} })
else if (form === 'loop') for await (const job of consumer) await eachRecord(job)
else for (;;) for (const job of await consumer.poll()) await eachRecord(job)
