// kafkajs-stream: a slow reader, whose back pressure leaves batches partly resolved.
import { once } from 'node:events'
import { Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { Kafka } from 'kafkajs'
import { ConsumerStream, ProducerStream } from 'kafkajs-stream'

const { BROKERS, TOPIC } = process.env
const kafka = new Kafka({ brokers: [BROKERS] })
const chunks = Array.from({ length: 50 }, (_, index) => Buffer.alloc(10_000, index))
await once(Readable.from(chunks).pipe(new ProducerStream(kafka, { topic: TOPIC })), 'finish')
const expected = Buffer.concat(chunks)
let read = Buffer.alloc(0)
for await (const chunk of new ConsumerStream(kafka, {
  config: { groupId: TOPIC },
  topic: { topic: TOPIC, fromBeginning: true },
})) {
  read = Buffer.concat([read, chunk])
  if (read.length >= expected.length) break
  await setTimeout(20)
}
console.log(read.length, read.equals(expected))
process.exit()
